package io.weirlog.deploy.compatibility;

import static io.weirlog.deploy.compatibility.BehaviourNode.ADDRESS;
import static io.weirlog.fixture.Await.await;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.behaviour.EffectiveSettings;
import io.weirlog.deploy.behaviour.JavaPrograms;
import io.weirlog.deploy.behaviour.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/// Runs the programs of the latest release that rely on defaults. The name of each result begins with its program.
final class BehaviourPrograms {
    /// The programs of [#runOn].
    static final List<String> CLIENTS = List.of("java", "script", "kafkajs", "python", "node", "installer");

    /// The programs of [#runAlone].
    static final List<String> ALONE = List.of("dev", "node-sources");

    /// The libraries and the command line that the programs use.
    enum Using {
        RELEASE,
        TODAY
    }

    private static final Released RELEASE = Released.LATEST;
    private static final int KAFKA_PORT = 9092;

    private final Using using;
    private final Path folder;
    private final Map<Library, Path> libraries = new EnumMap<>(Library.class);

    BehaviourPrograms(Using using, Path folder) throws IOException, InterruptedException {
        this.using = using;
        this.folder = folder;
        for (var library : Library.values()) {
            libraries.put(library, using == Using.RELEASE ? library.released(folder) : library.today());
        }
    }

    /// Runs the clients side by side, because each mostly waits.
    Results runOn(BehaviourNode node) throws Exception {
        var results = new Results();
        var settings = List.of("http.port=off", "kafka.port=" + KAFKA_PORT, BehaviourNode.REGISTRY);
        var programs = new ArrayList<Callable<List<String>>>(List.of(this::java));
        libraries.forEach((library, home) -> programs.add(() -> libraryProgram(library, home, results)));
        programs.add(
                () -> output("node", "deploy/programs/kafkajs-behaviour.js", BehaviourNode.HOST + ":" + KAFKA_PORT));
        try (var _ = node.start(emptyFolder(), settings);
                var threads = Executors.newCachedThreadPool()) {
            for (var program : threads.invokeAll(programs)) {
                results.read(program.get());
            }
        }
        var token = Files.writeString(folder.resolve("admin-token"), AdminSession.TOKEN);
        try (var _ = node.start(
                        emptyFolder(), List.of("http.port=off", "auth.mode=on", "auth.admin.token.file=" + token));
                var session = new AdminSession(List.of(ADDRESS))) {
            results.put(
                    "installer: dead letters after it has lost its rights", lettersWithoutCreator(session.client()));
        }
        return results;
    }

    /// Runs the programs that need no cluster of the test's.
    Results runAlone() throws IOException, InterruptedException {
        var results = new Results();
        var script = new DevScript(using == Using.RELEASE ? RELEASE.prefix() : List.of(), results);
        script.plain(emptyFolder());
        script.archive(emptyFolder());
        results.read(output("node", "api/node/test/defaults.mjs", String.valueOf(libraries.get(Library.NODE))));
        return results;
    }

    private List<String> java() throws Exception {
        if (using != Using.RELEASE) {
            return JavaPrograms.run(ADDRESS, emptyFolder());
        }
        return output(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                RELEASE.home() + "/lib/*:deploy/target/test-classes",
                JavaPrograms.class.getName(),
                ADDRESS,
                emptyFolder().toString());
    }

    private List<String> libraryProgram(Library library, Path home, Results results) throws InterruptedException {
        var program = switch (library) {
            case PYTHON ->
                new ProcessBuilder(
                        "env",
                        "PYTHONPATH=" + home + "/src",
                        "/usr/bin/python3",
                        "tests/released/behaviour.py",
                        ADDRESS);
            case NODE -> new ProcessBuilder("node", "test/released/behaviour.mjs", ADDRESS, home.toString());
        };
        try (var run = Run.of(program.directory(library.today().toFile()));
                var settings = new EffectiveSettings(ADDRESS, results)) {
            run.line("joined"::equals);
            settings.topic(library.language());
            settings.group(library.language());
            settings.queue(library.language());
            return run.input("").success();
        }
    }

    /// Only the broker decides this result, so it always uses today's library.
    private static long lettersWithoutCreator(WeirlogClient admin) {
        var queue = "installed";
        var access = admin.admin().access();
        var rules = List.of(
                AccessRule.allow("installer", AccessOperation.ALL, ResourceType.TOPIC, queue + "*"),
                AccessRule.allow("installer", AccessOperation.ALL, ResourceType.GROUP, queue));
        access.alterRules(List.of(), rules, false);
        var token = access.createToken("installer", Duration.ofHours(1), "").text();
        try (var installer =
                WeirlogClient.builder().bootstrap(ADDRESS).token(token).build()) {
            installer.queues().create(queue);
        }
        access.alterRules(rules, List.of(), false);
        var queues = admin.queues();
        queues.put(List.of(ProducerRecord.of(queue, "job")));
        queues.settle(queues.take(queue, 1, Duration.ofMinutes(1)).getFirst(), JobResult.bury("hopeless"));
        await(
                "the letter is copied or refused",
                () -> queues.describe(queue).figures().deadLetters() > 0
                        || Command.run("explain", "queue", queue, "-b", ADDRESS, "--token", AdminSession.TOKEN)
                                .output()
                                .contains("'installer'"));
        return queues.describe(queue).figures().deadLetters();
    }

    private static List<String> output(String... command) throws InterruptedException {
        try (var run = Run.of(new ProcessBuilder(command).directory(Repository.ROOT.toFile()))) {
            return run.success();
        }
    }

    private Path emptyFolder() throws IOException {
        return Files.createTempDirectory(folder, "run");
    }
}
