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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The programs of `docs/guides/languages.md` run side by side in Go and Ruby, at three nodes with TLS and logins.
@Needs({Tool.GO_GRPC, Tool.RUBY_GRPC})
@Tag("long")
@Timeout(600)
class LanguagesTest {
    private static final String ADMIN_TOKEN = "a-token-that-nobody-can-guess-".repeat(2);
    /// Without a cache, Go compiles gRPC and its own library.
    private static final long BUILD_SECONDS = 300;

    private final String network = "127.71." + Networks.claim() + ".";

    @TempDir
    private Path folder;

    @AutoClose
    private ServerProcesses nodes;

    @AutoClose
    private WeirlogClient client;

    @BeforeEach
    void start() throws Exception {
        for (var language : List.of("go", "ruby")) {
            try (var build = Run.shell("./build", EXAMPLES.resolve(language))) {
                build.success(BUILD_SECONDS);
            }
        }
        var names = "nodes," + network + "1," + network + "2," + network + "3";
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
        client = WeirlogClient.builder()
                .bootstrap(nodes.addresses())
                .tls(TlsOptions.trusting(authority()))
                .token(ADMIN_TOKEN)
                .build();
    }

    private Path authority() {
        return folder.resolve("tls/ca.crt");
    }

    /// Runs the page's commands for a topic, and starts the programs with the token that the last one prints.
    private Shop open(String topic, String... command) throws IOException {
        var addresses = String.join(",", nodes.addresses());
        var output = new ArrayList<String>();
        for (var line : Repository.shellCommands(PAGE)) {
            var words = new ArrayList<>(List.of(line.replace("purchases", topic).split(" ")));
            assertEquals("weirlog", words.removeFirst());
            words.addAll(List.of("-b", addresses, "--tls-ca", authority().toString(), "--token", ADMIN_TOKEN));
            output.addAll(Command.run(words.toArray(String[]::new)).success());
        }
        var environment = Map.of(
                "WEIRLOG_BOOTSTRAP_SERVER", addresses,
                "WEIRLOG_TLS_CA", authority().toString(),
                "WEIRLOG_TOKEN", output.getLast(),
                "RUBYLIB", EXAMPLES.resolve("ruby/target").toString());
        return new Shop(topic, List.of(command), environment);
    }

    @Test
    void theyLoseNothingAndStoreNothingTwiceThroughAStopAndTwoKills() throws Exception {
        try (var go = open("go", EXAMPLES.resolve("go/target/shop").toString());
                var ruby = open("ruby", "ruby", EXAMPLES.resolve("ruby/shop.rb").toString());
                var load = new LoadThreads()) {
            var shops = List.of(go, ruby);
            try {
                shops.forEach(shop -> shop.feed(load));
                awaitProgress(shops);
                // A second member gets records only after the first has given up a partition.
                shops.forEach(Shop::addConsumer);
                awaitProgress(shops);
                stopOneNodeAndKillTwo(shops);
                load.finish();
                for (var shop : shops) {
                    shop.verify(client);
                    shop.verifyThatAWrongTokenEndsThem();
                }
            } finally {
                shops.forEach(System.out::println);
            }
        }
    }

    /// The programs begin at the first node and move to the next, so each fault usually hits the broker that they use.
    private void stopOneNodeAndKillTwo(List<Shop> shops) throws InterruptedException {
        nodes.run(1).stop();
        awaitProgress(shops);
        for (int id = 2; id <= 3; id++) {
            nodes.start(id - 1);
            eventually(
                    "the cluster is healthy", () -> client.admin().checkHealth().isEmpty());
            awaitProgress(shops);
            nodes.kill(id);
            awaitProgress(shops);
        }
    }

    private static void awaitProgress(List<Shop> shops) throws InterruptedException {
        for (var shop : shops) {
            shop.awaitProgress();
        }
    }
}
