package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Clients that were made from the contract alone, without a line of ours, do the main job.
@Tag("side-by-side")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExamplesTest {
    /// Reading gRPC's headers takes a compiler long on a busy machine.
    private static final long BUILD_SECONDS = 300;

    @TempDir
    private static Path copies;

    @TempDir
    private static Path dataDir;

    private Optional<DevNode> node = Optional.empty();

    /// The first test that is not skipped starts the node.
    @BeforeEach
    void start() throws InterruptedException {
        if (node.isEmpty()) {
            node = Optional.of(DevNode.start(dataDir));
        }
    }

    private String address() {
        return node.orElseThrow().address;
    }

    @AfterAll
    void stop() {
        node.ifPresent(DevNode::close);
    }

    @Test
    @Needs({Tool.PYTHON_GRPC, Tool.PYTHON_PROTOC})
    @Tag("long")
    void python() throws Exception {
        roundTrip("python-lines", "/usr/bin/python3 weirlog_client.py", "python", "append", "fetch");
        documentedCommandsWork("python");
    }

    @Test
    @Needs(Tool.NODE_GRPC)
    @Tag("slow")
    void node() throws Exception {
        roundTrip("node-lines", "node weirlog-client.js", "node", "produce", "consume");
        documentedCommandsWork("node");
    }

    @Test
    @Needs(Tool.CPP_GRPC)
    @Tag("long")
    void cpp() throws Exception {
        try (var build = Run.shell("./build tour.cc", Repository.EXAMPLES.resolve("cpp"))) {
            assertEquals(0, build.exitCode(BUILD_SECONDS), build.output());
        }
        documentedCommandsWork("cpp");
        survives("cpp", "./build tour.cc && target/tour");
    }

    @Test
    @Tag("long")
    void aCheckoutInstallsTheJavaLibrary(@TempDir Path repository) throws Exception {
        assertEquals(
                List.of("-javadoc.jar", "-sources.jar", ".jar"), install("standalone", Repository.ROOT, repository));
    }

    /// Upon the library that the tarball has, with Java 17 where that is to be had.
    @Test
    @Tag("long")
    void java(@TempDir Path share, @TempDir Path repository) throws Exception {
        Libraries.packageIn(share);
        assertEquals(List.of("-sources.jar", ".jar"), install("install-file", share.resolve("java"), repository));
        var home = copies.resolve("java");
        try (var copy = Run.shell("cp -a java " + home, Repository.EXAMPLES)) {
            copy.success();
        }
        var first = Repository.shellCommands(home.resolve("README.md")).getFirst();
        var command = withJava17(first.replace("127.0.0.1:7171", address()), repository);
        try (var run = Run.shell(command, home)) {
            assertEquals(0, run.exitCode(BUILD_SECONDS), run.output());
            // Maven sets colours back, and newer versions of Java warn of what its libraries do.
            var said = run.lines().stream()
                    .map(line -> line.replaceAll("\u001b\\[[0-9;]*m", ""))
                    .filter(line -> !line.isBlank() && !line.startsWith("WARNING: "))
                    .toList();
            assertEquals(List.of("written to first-0@0", "0 two books"), said);
        }
    }

    /// Runs the guide's command that has this word. The library goes to a local repository of its own, in which
    /// everything else is Maven's. Returns the endings of the installed jars.
    private static List<String> install(String word, Path folder, Path repository) throws Exception {
        var usual = System.getProperty("user.home") + "/.m2/repository";
        var local = System.getProperty("localRepository", System.getProperty("maven.repo.local", usual));
        var linked = "ln -s LOCAL/* . && rm -f io && mkdir io && ln -s LOCAL/io/* io && rm -f io/weirlog";
        try (var run = Run.shell(linked.replace("LOCAL", local), repository)) {
            run.success();
        }
        var install = Repository.shellCommands(Repository.ROOT.resolve("docs/guides/client.md")).stream()
                .filter(command -> command.contains(word))
                .findFirst()
                .orElseThrow();
        try (var run = Run.shell(withJava17(install, repository), folder)) {
            assertEquals(0, run.exitCode(BUILD_SECONDS), run.output());
        }
        try (var library = Files.walk(repository.resolve("io/weirlog"))) {
            return library.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".jar"))
                    .map(name -> name.replaceAll("^weirlog-client-[0-9.]*[0-9]", ""))
                    .sorted()
                    .toList();
        }
    }

    private static String withJava17(String maven, Path repository) {
        return "for jdk in /usr/lib/jvm/*17*; do [ ! -x $jdk/bin/javac ] || export JAVA_HOME=$jdk; done; "
                + "export MAVEN_OPTS=\"-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}\"; "
                + maven.replace("mvn ", "mvn -Dmaven.repo.local=" + repository + " ");
    }

    /// What it writes is read back; that it is when brokers go, the conformance kit shows. The folder is copied out
    /// of the checkout before, as for somebody's own program.
    private void survives(String folder, String tour) throws InterruptedException {
        createTopic("survive-" + folder);
        var home = copies.resolve(folder);
        try (var copy =
                Run.shell("tar -c --exclude=__pycache__ " + folder + " | tar -x -C " + copies, Repository.EXAMPLES)) {
            copy.success();
        }
        var command = tour + " survive " + address() + " survive-" + folder + " 100";
        try (var run = Run.shell(command, home)) {
            assertEquals(1, run.exitCode(), run.output());
            assertTrue(run.output().contains("WEIRLOG_PROTO"), run.output());
        }
        // The contract is a copy too, like the one in the archive.
        var contract = copies.resolve("proto-" + folder);
        try (var copy = Run.shell("cp -a proto/src/main/proto " + contract, Repository.ROOT)) {
            copy.success();
        }
        try (var run = Run.shell("export WEIRLOG_PROTO=" + contract + "; " + command, home)) {
            assertEquals(List.of("100 records written and read back once and in order"), run.success());
        }
    }

    private void roundTrip(String topic, String client, String folder, String write, String read)
            throws InterruptedException {
        createTopic(topic);
        var home = Repository.EXAMPLES.resolve(folder);
        var place = " " + address() + " " + topic;
        try (var writing = Run.shell("printf 'first\nsecond ü\nthird\n' | " + client + " " + write + place, home)) {
            assertEquals(List.of("3 records appended"), writing.success());
        }
        try (var reading = Run.shell(client + " " + read + place, home)) {
            assertEquals(List.of("first", "second ü", "third"), reading.success());
        }
        try (var refused = Run.shell(client + " " + read + " " + address() + " nowhere", home)) {
            assertEquals(1, refused.exitCode(), refused.output());
            assertTrue(refused.output().contains("nowhere"), refused.output());
        }
    }

    /// The README's commands, but for those that install something.
    private void documentedCommandsWork(String folder) throws IOException, InterruptedException {
        var _ = Command.run("topic", "delete", "lines", "-b", address());
        createTopic("lines");
        var home = Repository.EXAMPLES.resolve(folder);
        var commands = Repository.shellCommands(home.resolve("README.md")).stream()
                .filter(command -> !command.startsWith("apt-get") && !command.startsWith("npm"))
                .filter(command -> !command.startsWith("./build"))
                .toList();
        assertEquals(2, commands.size(), commands.toString());
        for (var command : commands) {
            try (var run = Run.shell(command.replace("127.0.0.1:7171", address()), home)) {
                assertTrue(run.success().getLast().startsWith("1000"), run.output());
            }
        }
    }

    private void createTopic(String name) {
        Command.run("topic", "create", name, "-p", "1", "-b", address()).success();
    }
}
