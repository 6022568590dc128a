package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.v1.ListSchemaVersionsRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three registry clients of others write and read each other's records in all formats, with references. They run at
/// the same time, each at another broker, over TLS and with logins. The programs are in `deploy/programs/schemas`.
@Timeout(400)
@Tag("side-by-side")
@Tag("long")
@Needs({Tool.REGISTRY_JS, Tool.REGISTRY_PYTHON, Tool.PYTHON_PROTOC})
class RegistryClientsTest {
    private static final Path HOME = Programs.HOME.resolve("schemas");
    private static final Path PYTHON = Repository.ROOT.resolve(".ci/target/confluent/bin/python");
    private static final String ADMIN_TOKEN = "0123456789abcdef0123456789abcdef";
    private static final String PASSWORD = "two books and a lamp";
    private static final List<String> TOPICS = List.of("shop-avro", "shop-protobuf", "shop-json");
    private static final long WAIT_SECONDS = 180;

    @TempDir
    private Path folder;

    private final List<String> connection = new ArrayList<>(List.of("--token", ADMIN_TOKEN));
    /// Confluent's client for JavaScript loads the libraries of clouds, which must not look for theirs.
    private final Map<String, String> environment = new HashMap<>(
            Map.of("AWS_EC2_METADATA_DISABLED", "true", "METADATA_SERVER_DETECTION", "none", "no_proxy", "*"));

    private Path ca() {
        return folder.resolve("tls/ca.crt");
    }

    private Run startCluster() throws Exception {
        var tls = folder.resolve("tls");
        Command.run("tls", "init", tls.toString(), "--node", "localhost").success();
        var arguments = new ArrayList<>(List.of("dev --nodes 3 --port 0 --kafka 0 --schemas 0".split(" ", -1)));
        arguments.addAll(List.of("--data-dir", folder.resolve("data").toString()));
        Stream.of(
                        "auth.mode=on",
                        "auth.admin.token.file=" + Files.writeString(folder.resolve("admin-token"), ADMIN_TOKEN),
                        "http.port=off",
                        "http.records.enable=false",
                        "tls.mode=on",
                        "tls.ca=" + ca(),
                        "tls.certificate=" + tls.resolve("localhost.crt"),
                        "tls.key=" + tls.resolve("localhost.key"))
                .forEach(setting -> arguments.addAll(List.of("-c", setting)));
        return Run.weirlog(arguments.toArray(String[]::new));
    }

    private static String printed(Run cluster, String prefix) throws InterruptedException {
        return cluster.line(line -> line.startsWith(prefix), WAIT_SECONDS).substring(prefix.length());
    }

    private List<String> admin(String input, String command) {
        var arguments = Stream.concat(Stream.of(command.split(" ", -1)), connection.stream());
        return Command.runWithInput(input, arguments.toArray(String[]::new)).success();
    }

    private void prepare(Run cluster) throws InterruptedException {
        connection.addAll(List.of("-b", printed(cluster, "ready "), "--tls-ca", ca().toString()));
        admin(PASSWORD + "\n", "user add ann --password-file -");
        // The KafkaJS client gives each new subject a level.
        admin("", "acl add ann --read shop* --write shop* --group shop* --operation alter-configs:topic:shop*");
        TOPICS.forEach(topic -> admin("", "topic create " + topic));
        var descriptors = folder.resolve("shop.pb");
        try (var protoc = Run.shell("protoc --include_imports -o '" + descriptors + "' shop/order.proto", HOME)) {
            protoc.success();
        }
        environment.putAll(Map.of(
                "KAFKA",
                printed(cluster, "kafka "),
                "CA_FILE",
                ca().toString(),
                "LOGIN",
                "ann",
                "PASSWORD",
                PASSWORD,
                "TOKEN",
                admin("", "token create ann").getLast(),
                "DESCRIPTORS",
                descriptors.toString(),
                "RECORDS",
                Integer.toString(expected(true).size())));
    }

    private Run start(String interpreter, String program, String registry) {
        var builder = new ProcessBuilder(interpreter, program).directory(HOME.toFile());
        builder.environment().putAll(environment);
        builder.environment().put("REGISTRY", registry);
        return Run.of(builder);
    }

    /// KafkaJS writes Protobuf without the index of the message, so its program writes a second record with one.
    private static Set<String> expected(boolean needsIndex) {
        var lines = new TreeSet<String>();
        for (var topic : TOPICS) {
            for (var writer : List.of("python", "javascript", "kafkajs")) {
                boolean unreadable = needsIndex && topic.equals("shop-protobuf") && writer.equals("kafkajs");
                lines.add("read %s %s: %s".formatted(topic, writer, unreadable ? "unreadable" : writer + " 250 EUR"));
            }
        }
        lines.add("read shop-protobuf kafkajs-indexed: kafkajs-indexed 250 EUR");
        return lines;
    }

    private static void assertReads(Set<String> expected, Run program) throws InterruptedException {
        var read = program.success(WAIT_SECONDS).stream().filter(line -> line.startsWith("read "));
        assertEquals(expected, new TreeSet<>(read.toList()), program::output);
    }

    @Test
    void theyReadEachOthersRecords() throws Exception {
        try (var cluster = startCluster()) {
            prepare(cluster);
            var registries = printed(cluster, "schemas ").split(",", -1);
            assertEquals(3, Set.of(registries).size());
            try (var python = start(PYTHON.toString(), "with_confluent.py", registries[0]);
                    var javascript = start("node", "with-confluent.js", registries[1]);
                    var kafkaJs = start("node", "with-kafkajs.js", registries[2])) {
                for (var program : List.of(python, javascript, kafkaJs)) {
                    program.line("written"::equals, WAIT_SECONDS);
                }
                assertReads(expected(true), python);
                assertReads(expected(true), javascript);
                assertReads(expected(false), kafkaJs);
            }
            assertEachSchemaIsStoredOnce(printed(cluster, "ready "));
        }
    }

    /// Only the addresses differ from the page. Node reads Python's record too.
    @Test
    @Needs(Tool.NODE_LIBRARY)
    void theSnippetsOfTheManualRun() throws Exception {
        var modules = Files.createDirectories(folder.resolve("node_modules"));
        Files.createSymbolicLink(modules.resolve("weirlog"), Repository.ROOT.resolve("api/node"));
        Files.createSymbolicLink(modules.resolve("@confluentinc"), HOME.resolve("node_modules/@confluentinc"));
        environment.put("PYTHONPATH", Repository.ROOT.resolve("api/python/src").toString());
        var data = folder.resolve("data").toString();
        try (var node = Run.weirlog("dev", "--port", "0", "--schemas", "0", "--data-dir", data)) {
            var broker = printed(node, "ready ");
            var registry = printed(node, "schemas ");
            var schema = HOME.resolve("shop/money.avsc").toString();
            Command.run("schema", "register", "prices-value", schema, "-b", broker)
                    .success();
            var page = Files.readString(Repository.ROOT.resolve("docs/guides/schemas.md"))
                    .replace("127.0.0.1:7171", broker)
                    .replace("http://127.0.0.1:8081", registry);

            try (var python = start(PYTHON.toString(), snippet(page, "python", "snippet.py"), registry)) {
                assertTrue(
                        python.success(WAIT_SECONDS).contains("{'cents': 250, 'currencyCode': 'EUR'}"), python::output);
            }
            try (var javascript = start("node", snippet(page, "js", "snippet.mjs"), registry)) {
                var lines = javascript.success(WAIT_SECONDS);
                var expected = List.of(
                        "Money { cents: 250, currencyCode: 'EUR' }", "Money { cents: 990, currencyCode: 'USD' }");
                assertTrue(lines.containsAll(expected), javascript::output);
            }
        }
    }

    /// Saves the page's only snippet in that language, and returns its path.
    private String snippet(String page, String language, String file) throws IOException {
        var snippets = Pattern.compile("(?ms)^```" + language + "\n(.*?)^```")
                .matcher(page)
                .results()
                .toList();
        assertEquals(1, snippets.size(), language);
        return Files.writeString(folder.resolve(file), snippets.getFirst().group(1))
                .toString();
    }

    /// The clients have sent each schema in several forms: with other white space, and as text or as a descriptor.
    private void assertEachSchemaIsStoredOnce(String bootstrap) {
        try (var client = WeirlogClient.builder()
                .bootstrap(bootstrap.split(",", -1))
                .token(ADMIN_TOKEN)
                .tls(TlsOptions.trusting(ca()))
                .build()) {
            var versions = client.schemas().versions(ListSchemaVersionsRequest.getDefaultInstance());
            assertEquals(2 * TOPICS.size(), versions.size(), versions::toString);
        }
    }
}
