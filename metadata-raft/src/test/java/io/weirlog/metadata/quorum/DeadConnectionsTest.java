package io.weirlog.metadata.quorum;

import static io.weirlog.fixture.Await.await;

import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.image.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Connections between voters whose other end is gone without a word, as when a pod comes back with another address:
/// they do not break, and nobody answers.
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class DeadConnectionsTest {
    private static final int VOTERS = 3;

    /// The first is that of voter 1.
    private final List<LossyProxy> proxies = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void close() throws IOException {
        for (var proxy : proxies) {
            proxy.close();
        }
    }

    private QuorumCluster cluster() throws IOException {
        var found = IntStream.rangeClosed(1, VOTERS)
                .boxed()
                .collect(Collectors.toMap(id -> id, _ -> new Endpoint("localhost", FreePorts.next())));
        var cluster = new QuorumCluster(directory, VOTERS, QuorumConfig.Tuning.DEFAULT, found);
        for (var entry : new TreeMap<>(found).entrySet()) {
            proxies.add(new LossyProxy(address(entry.getValue()), address(cluster.endpoint(entry.getKey()))));
        }
        return cluster;
    }

    private static InetSocketAddress address(Endpoint endpoint) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), endpoint.port());
    }

    @Test
    @Tag("slow")
    void aVoterThatIsReachedByNewConnectionsOnlyIsReached() throws Exception {
        try (var cluster = cluster().startAll(1, 2, 3)) {
            cluster.propose(Commands.register(1));
            cluster.awaitSameState();
            int silent = cluster.active() % VOTERS + 1;
            proxies.get(silent - 1).deafen();
            cluster.propose(Commands.create("orders", 3, 1));
            cluster.awaitSameState();

            // Those between the followers too: one of them needs the other's vote.
            proxies.forEach(LossyProxy::deafen);
            cluster.stop(cluster.active());
            cluster.propose(Commands.create("clicks", 3, 1));
            cluster.awaitSameState();
        }
    }

    @Test
    void aLeaderWhoseLargeEntryIsStuckLetsTheOthersElect() throws Exception {
        try (var cluster = cluster().startAll(1, 2, 3)) {
            cluster.propose(Commands.register(1));
            cluster.awaitSameState();
            int faulty = cluster.active();
            var leader = cluster.node(faulty);
            proxies.forEach(proxy -> proxy.loseAbove(1_500));
            var _ = leader.client().propose(Commands.create("large", 1, 1, Map.of("key", "x".repeat(4_000))));
            await(
                    "the entry is lost",
                    () -> proxies.stream()
                            .allMatch(proxy -> proxy.lostBytes() > 0 || proxies.indexOf(proxy) == faulty - 1));

            var _ = leader.handOverAndStay(Duration.ofSeconds(2));

            await("another controller is active", () -> cluster.active() != faulty);
            cluster.propose(Commands.create("small", 1, 1));
        }
    }

    /// Two that start at the same time may get each other's addresses, and who knows the former ones finds the
    /// wrong one.
    @Test
    @Tag("slow")
    void aVoterIsFoundThoughAnotherOneHasItsFormerAddress() throws Exception {
        try (var cluster = cluster()) {
            var third = proxies.get(2);
            third.leadTo(address(cluster.endpoint(2)));
            cluster.startAll(1, 2);
            cluster.propose(Commands.register(1));
            third.leadTo(address(cluster.endpoint(3)));
            cluster.start(3);
            cluster.propose(Commands.create("orders", 1, 1));
            cluster.awaitSameState();
        }
    }
}
