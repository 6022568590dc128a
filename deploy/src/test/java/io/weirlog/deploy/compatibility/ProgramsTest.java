package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Programs that users of the latest release have do the same with a node of this one.
///
/// `-Dweirlog.released.data=anew` notes anew what they are answered, by a node of that release.
@Timeout(300)
@Tag("long")
@Tag("side-by-side")
@Needs(Tool.RELEASED_VERSION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProgramsTest {
    private static final Path NODE_MODULES = Repository.ROOT.resolve("api/examples/node/node_modules");
    private static final Path SOURCES = Repository.ROOT.resolve("deploy/src/test/released");

    private final int httpPort = FreePorts.next();

    private Path folder = Path.of("");
    private Run node;
    private String address;

    Released release() {
        return Released.V0_2_0;
    }

    @BeforeAll
    void start(@TempDir Path empty) throws InterruptedException {
        folder = empty;
        release().files(); // A build takes none of a test's time.
        var dataDir = folder.resolve("data").toString();
        var builder = Run.weirlogBuilder("dev", "--data-dir", dataDir, "--port", "0");
        builder.environment().put("WEIRLOG_HTTP_PORT", Integer.toString(httpPort));
        if (release().isKeptAnew()) {
            builder.command().addAll(0, release().prefix());
        }
        node = Run.of(builder);
        address = node.line(line -> line.startsWith("ready ")).substring("ready ".length());
        create("greetings");
    }

    @AfterAll
    void stop() {
        node.close();
    }

    /// Before the others, whose topics would be listed.
    @Test
    @Order(1)
    void http() throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            play("http.txt", request -> overHttp(client, request));
        }
    }

    private Exchange overHttp(HttpClient client, String request) throws IOException, InterruptedException {
        var parts = request.split(" ", 3);
        var asked = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + parts[1]))
                .timeout(Duration.ofSeconds(60))
                .header("Content-Type", "application/json")
                .method(parts[0], parts.length < 3 ? BodyPublishers.noBody() : BodyPublishers.ofString(parts[2]));
        var answered = client.send(asked.build(), BodyHandlers.ofString());
        var body = parts[1].equals("/metrics") ? metricNames(answered.body()) : answered.body();
        return Exchange.of(request, answered.statusCode(), body);
    }

    private static String metricNames(String body) {
        return body.lines()
                .filter(line -> line.startsWith("# TYPE weirlog_"))
                .map(line -> '"' + line.substring("# TYPE ".length()) + '"')
                .collect(Collectors.joining(",", "[", "]"));
    }

    /// Today's commands answer as the released ones did.
    @Test
    @Order(2)
    void answersOfCommands() throws Exception {
        play("commands.txt", request -> {
            var parts = request.split(" < ", 2);
            var builder = Run.weirlogBuilder((parts[0] + " -o json").split(" "));
            builder.environment().put("WEIRLOG_BOOTSTRAP_SERVER", address);
            if (release().isKeptAnew()) {
                builder.command().addAll(0, release().prefix());
            }
            try (var run = Run.of(builder).input(parts.length < 2 ? "" : parts[1] + "\n")) {
                var code = run.exitCode();
                var json = run.lines().stream().filter(line -> line.startsWith("{") || line.startsWith("["));
                return Exchange.of(request, code, json.collect(Collectors.joining(",", "[", "]")));
            }
        });
    }

    private interface Player {
        Exchange answered(String request) throws IOException, InterruptedException;
    }

    private void play(String name, Player player) throws IOException, InterruptedException {
        var file = release().kept().resolve(name);
        var now = new ArrayList<Exchange>();
        var broken = new ArrayList<String>();
        for (var exchange : Exchange.read(file)) {
            var again = player.answered(exchange.request());
            now.add(again);
            if (!release().isKeptAnew() && !exchange.isKeptBy(again)) {
                broken.add(exchange + "\n is now " + again.answer());
            }
        }
        if (release().isKeptAnew()) {
            Exchange.write(file, now);
        }
        assertTrue(now.size() > 5 && broken.isEmpty(), () -> String.join("\n", broken));
    }

    @Test
    @Needs({Tool.PYTHON_GRPC, Tool.PYTHON_PROTOC})
    void python() throws Exception {
        example("python", "/usr/bin/python3 weirlog_client.py", "append", "fetch", "/usr/bin/python3 tour.py");
    }

    @Test
    @Needs(Tool.NODE_GRPC)
    void node() throws Exception {
        var module = "NODE_PATH='" + NODE_MODULES + "' node ";
        example("node", module + "weirlog-client.js", "produce", "consume", module + "tour.js");
    }

    private void example(String language, String client, String write, String read, String tour) throws Exception {
        var home = release().files().resolve("api/examples").resolve(language);
        create(language);
        var place = " " + address + " " + language;
        try (var writing = Run.shell("printf 'first\nsecond ü\n' | " + client + " " + write + place, home)) {
            assertEquals(List.of("2 records appended"), writing.success());
        }
        try (var reading = Run.shell(client + " " + read + place, home)) {
            assertEquals(List.of("first", "second ü"), reading.success());
        }
        create(language + "-tour");
        try (var survive = Run.shell(tour + " survive" + place + "-tour 100", home)) {
            assertEquals(List.of("100 records written and read back once and in order"), survive.success());
        }
    }

    /// The programs of this release and of those before it.
    @Test
    void java() throws Exception {
        for (var writtenFor : EnumSet.range(Released.V0_1_0, release())) {
            javaProgram(writtenFor);
        }
    }

    /// Runs it with the library that it was compiled against, and with today's in its place.
    private void javaProgram(Released writtenFor) throws Exception {
        var classes = folder.resolve("classes-" + writtenFor.version()).toString();
        var source = SOURCES.resolve(writtenFor.version()).resolve("Program.java");
        var compiler = ToolProvider.getSystemJavaCompiler();
        var library = jars(release().home());
        assertEquals(
                0,
                compiler.run(null, null, null, "--release", "17", "-d", classes, "-cp", library, source.toString()),
                "the program compiles");
        var answers = writtenFor.kept().resolve("program.txt");
        for (var lib : List.of(library, jars(Repository.ROOT.resolve("deploy/target/weirlog")))) {
            var java = Path.of(System.getProperty("java.home"), "bin/java").toString();
            var command = List.of(java, "-XX:TieredStopAtLevel=1", "-cp", classes + ":" + lib, "Program", address);
            var said = withoutWarnings(Run.of(new ProcessBuilder(command)).success());
            if (writtenFor.isKeptAnew() && lib.equals(library)) {
                Files.write(answers, said);
            }
            assertEquals(Files.readAllLines(answers), said, lib);
        }
    }

    private static String jars(Path home) throws IOException {
        try (var files = Files.list(home.resolve("lib"))) {
            return files.map(Path::toString).collect(Collectors.joining(":"));
        }
    }

    /// Those of the JVM, which the launcher keeps away by options, and those that the client logs.
    private static List<String> withoutWarnings(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.isBlank() && !line.startsWith("WARNING: "))
                .filter(line -> !line.matches("\\S+Z WARN .*"))
                .toList();
    }

    /// Released commands with a node of this version.
    @Test
    void commands() throws Exception {
        weirlog("topic", "create", "commands", "-p", "1", "-c", "retention.ms=3600000");
        try (var produce = Run.of(released("produce", "commands", "--key-separator", ":"))) {
            produce.input("ann:two books\nbob:a lamp\n").success();
        }
        var read = weirlog("consume", "commands", "--group", "readers", "--max-records", "2", "--print", "key,value");
        assertEquals(List.of("ann\ttwo books", "bob\ta lamp"), read);
        for (var command : List.of("cluster health", "broker describe 1", "group describe readers")) {
            weirlog(command.split(" "));
        }
    }

    private void create(String topic) {
        try (var client = WeirlogClient.connect(address)) {
            client.admin().createTopic(NewTopic.named(topic).withPartitions(1));
        }
    }

    /// The released command, which has to succeed.
    private List<String> weirlog(String... arguments) throws InterruptedException {
        try (var run = Run.of(released(arguments))) {
            return run.success();
        }
    }

    private ProcessBuilder released(String... arguments) throws InterruptedException {
        var builder = Run.weirlogBuilder(arguments);
        builder.command().addAll(0, release().prefix());
        builder.environment().put("WEIRLOG_BOOTSTRAP_SERVER", address);
        return builder;
    }
}
