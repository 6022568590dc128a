package io.weirlog.cli.drill;

import io.weirlog.cli.Console;
import io.weirlog.fixture.FreePorts;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The cluster of `docs/guides/setup.md` for nodes in this process: `cluster init` and `cluster unpack` write each
/// node's
/// configuration, with TLS, logins, and an archive for every topic. The nodes have equal ports on
/// loopback addresses of their own.
final class Bundles {
    /// A busy machine must not add faults, and the test's disk needs no ballast. A stopped broker is noticed by its
    /// connection.
    private static final String FOR_TESTS = "-c shutdown.grace=0ms -c broker.session.timeout.ms=6000"
            + " -c disk.timeout.ms=30000 -c internal.topics.check.interval=200ms -c disk.ballast=0 -c http.port=off";

    private static final Map<String, Integer> PORTS_ON_PAGES = Map.of("client", 7171, "internal", 7172, "raft", 7173);

    private final Path folder;

    Bundles(Path folder) {
        this.folder = folder;
    }

    static String host(int node) {
        return "127.0.0." + (10 + node);
    }

    AdminLogin login() {
        return new AdminLogin(folder.resolve("cluster"));
    }

    Path store() {
        return folder.resolve("archive");
    }

    /// Returns a file of the folder that a service has at `/etc/weirlog`.
    Path installed(int node, String file) {
        return folder.resolve("etc-" + node).resolve(file);
    }

    /// Writes and unpacks the bundles of a new cluster, and declares the pages' names for its addresses.
    ///
    /// @param controllers nodes 1 to this number vote
    /// @param options further words for `cluster init`
    TestCluster create(int size, int controllers, String options, Operator operator) throws IOException {
        var line = new StringBuilder(FOR_TESTS);
        for (int id = 1; id <= size; id++) {
            line.append(" %s=%c".formatted(host(id), (char) ('a' + id - 1)));
            line.append(id <= controllers ? " --controller " : " --no-controller ")
                    .append(host(id));
        }
        for (var onPages : PORTS_ON_PAGES.entrySet()) {
            int port = FreePorts.next();
            line.append(" -c %s.port=%d".formatted(onPages.getKey(), port));
            for (int id = 1; id <= size; id++) {
                operator.showing(host(id) + ":" + port, "node-" + id + ":" + onPages.getValue());
            }
        }
        Files.createDirectory(store());
        operator.showing(store(), "/mnt/archive");
        install(size, line + " --archive " + store() + " " + options);
        return nodes(size, controllers);
    }

    /// Runs `cluster init`, and unpacks the bundles of nodes 1 to `size`.
    void install(int size, String options) {
        var words = new ArrayList<>(
                List.of("cluster", "init", "--out", login().folder().toString()));
        words.addAll(List.of(options.strip().split(" +")));
        succeed(words.toArray(String[]::new));
        for (int id = 1; id <= size; id++) {
            succeed(
                    "cluster",
                    "unpack",
                    login().folder().resolve(host(id) + ".bundle").toString(),
                    "--to=" + installed(id, ""),
                    "--data-dir=" + folder.resolve("node-" + id));
        }
    }

    /// Starts no node yet.
    TestCluster nodes(int size, int controllers) {
        return new TestCluster(
                size,
                controllers,
                id -> NodeSetup.of(installed(id, "weirlog.yaml"))
                        .with(NodeKeys.CLIENT_HOST, host(id))
                        .withClient(login()::addTo)
                        .withChannel(node -> login().channel(node.clientAddress())));
    }

    private static void succeed(String... arguments) {
        Console.run(arguments).succeeded();
    }
}
