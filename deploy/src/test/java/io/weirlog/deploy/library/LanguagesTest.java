package io.weirlog.deploy.library;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.deploy.library.LanguagesPageTest.EXAMPLES;
import static io.weirlog.deploy.library.LanguagesPageTest.PAGE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.LoadThreads;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The programs of `docs/guides/languages.md` run at three nodes with TLS and logins, through a restart and two kills.
@Tag("long")
@Timeout(600)
class LanguagesTest {
    private static final String ADMIN_TOKEN = "a-token-that-nobody-can-guess-".repeat(2);
    private static final String NAME = "brokers.test";
    /// Without a cache, Go compiles gRPC and its own library, and C++ its stubs.
    private static final long BUILD_SECONDS = 300;
    /// The producers' pause while a node starts, which needs the processors and must catch up.
    private static final Duration WHILE_STARTING = Duration.ofMillis(500);

    private final String network = "127.71." + Networks.claim() + ".";

    @TempDir
    private Path folder;

    @AutoClose
    private ServerProcesses nodes;

    @AutoClose
    private WeirlogClient client;

    @AutoClose
    private NameServer dns;

    @BeforeEach
    void start() throws Exception {
        var names = "nodes," + NAME + "," + network + "1," + network + "2," + network + "3";
        Command.run("tls", "init", folder.resolve("tls").toString(), "--node", names)
                .success();
        var settings = List.of(
                "http.port=off",
                "tls.mode=on",
                "tls.ca=" + authority(),
                "tls.certificate=" + folder.resolve("tls/nodes.crt"),
                "tls.key=" + folder.resolve("tls/nodes.key"),
                "auth.mode=on",
                "auth.admin.token.file=" + Files.writeString(folder.resolve("token"), ADMIN_TOKEN),
                "topic.defaults.min.insync.replicas=2");
        nodes = new ServerProcesses(folder, 3, id -> network + id, _ -> List.of(), settings);
        nodes.startAll();
        dns = new NameServer(List.of(network + 1, network + 2, network + 3));
        client = WeirlogClient.builder()
                .bootstrap(nodes.addresses())
                .tls(TlsOptions.trusting(authority()))
                .token(ADMIN_TOKEN)
                .build();
    }

    private Path authority() {
        return folder.resolve("tls/ca.crt");
    }

    /// Builds the programs, runs the page's commands for a topic of the language's name, and starts the programs with
    /// the token that the last command prints.
    private Shop open(String topic, String... command) throws Exception {
        var home = EXAMPLES.resolve(topic);
        if (Files.exists(home.resolve("build"))) {
            try (var build = Run.shell("./build", home)) {
                build.success(BUILD_SECONDS);
            }
            home = home.resolve("target");
        }
        var addresses = String.join(",", nodes.addresses());
        var output = new ArrayList<String>();
        for (var line : Repository.shellCommands(PAGE)) {
            var words = new ArrayList<>(List.of(line.replace("purchases", topic).split(" ")));
            assertEquals("weirlog", words.removeFirst());
            words.addAll(List.of("-b", addresses, "--tls-ca", authority().toString(), "--token", ADMIN_TOKEN));
            output.addAll(Command.run(words.toArray(String[]::new)).success());
        }
        var environment = Map.of(
                "WEIRLOG_TARGET",
                "dns://" + dns.address() + "/" + NAME + ":7171",
                "WEIRLOG_TLS_CA",
                authority().toString(),
                "WEIRLOG_TOKEN",
                output.getLast(),
                "GRPC_GO_RETRY",
                "on",
                // Otherwise Node's gRPC ignores the name server in the target.
                "GRPC_NODE_USE_ALTERNATIVE_RESOLVER",
                "true");
        return new Shop(topic, home, List.of(command), environment);
    }

    @Test
    @Needs(Tool.GO_GRPC)
    void goLosesDoublesAndReordersNoneOf5000Records() throws Exception {
        try (var go = open("go", EXAMPLES.resolve("go/target/shop").toString())) {
            // Each call waits for its commit, so one producer would take minutes. Many more would outrun the worker.
            IntStream.range(1, 8).forEach(_ -> go.addProducer());
            // A second member gets records only after the first has given up a partition.
            go.addConsumer();
            go.addConsumer();
            survive(List.of(go), 5_000);
        }
    }

    @Test
    @Needs({Tool.RUBY_GRPC, Tool.PYTHON_GRPC, Tool.PYTHON_PROTOC, Tool.NODE_GRPC, Tool.CPP_GRPC})
    void theOtherLanguagesDoAlike() throws Exception {
        try (var cpp = open("cpp", EXAMPLES.resolve("cpp/target/shop").toString());
                var ruby = open("ruby", "ruby", "-I", ".", "../shop.rb");
                var python = open("python", "/usr/bin/python3", "shop.py");
                var node = open("node", "node", "shop.mjs")) {
            survive(List.of(cpp, ruby, python, node), 40);
        }
    }

    private void survive(List<Shop> shops, int recordsMin) throws InterruptedException {
        try (var load = new LoadThreads()) {
            shops.forEach(shop -> shop.feed(load));
            // Each node fails once, so each leader and each coordinator moves. The records are spread over the faults.
            for (int id = 1; id <= 3; id++) {
                awaitProgress(shops, recordsMin * id / 4);
                if (id == 1) {
                    nodes.run(id).stop();
                } else {
                    nodes.kill(id);
                }
                awaitProgress(shops, 0);
                shops.forEach(shop -> shop.pace(WHILE_STARTING));
                nodes.start(id);
                eventually(
                        "the cluster is healthy",
                        () -> client.admin().checkHealth().isEmpty());
                shops.forEach(shop -> shop.pace(Duration.ZERO));
            }
            awaitProgress(shops, recordsMin);
            load.finish();
            for (var shop : shops) {
                shop.verify(client);
                shop.verifyThatAWrongTokenEndsThem();
            }
        } finally {
            shops.forEach(System.out::println);
        }
    }

    private static void awaitProgress(List<Shop> shops, int recordsMin) throws InterruptedException {
        for (var shop : shops) {
            shop.awaitProgress(recordsMin);
        }
    }
}
