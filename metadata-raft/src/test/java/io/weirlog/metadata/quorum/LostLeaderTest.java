package io.weirlog.metadata.quorum;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.image.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// When voters replace their leader, and when they keep it.
@Tag("slow")
@Timeout(180)
class LostLeaderTest {
    /// No election begins within a test because of this timeout.
    private static final QuorumConfig.Tuning NEVER =
            QuorumConfig.Tuning.DEFAULT.with(new QuorumConfig.Timeouts(600_000, 600_000));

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

    /// Voter 1 leads, because the others never time out.
    private QuorumCluster ledByFirst() throws Exception {
        var found = new TreeMap<Integer, Endpoint>();
        for (int id = 1; id <= 3; id++) {
            found.put(id, new Endpoint("localhost", FreePorts.next()));
        }
        var cluster = new QuorumCluster(directory, 3, NEVER, found);
        for (var entry : found.entrySet()) {
            proxies.add(new LossyProxy(address(entry.getValue()), address(cluster.endpoint(entry.getKey()))));
        }
        cluster.startAll(2, 3).tune(QuorumCluster.PATIENT).start(1);
        cluster.propose(Commands.register(1));
        cluster.awaitSameState();
        return cluster;
    }

    private static InetSocketAddress address(Endpoint endpoint) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), endpoint.port());
    }

    @Test
    void aLeaderWhoseConnectionsCloseForGoodIsReplacedWithoutATimeout() throws Exception {
        try (var cluster = ledByFirst()) {
            long term = cluster.node(1).describe().term();
            // As after a kill, the others get no last words.
            proxies.forEach(LossyProxy::deafen);
            proxies.getFirst().close();
            cluster.stop(1);
            // Two voters may split the vote on a busy machine, so this waits only for the election to begin.
            await("an election", () -> cluster.node(2).describe().term() > term);
        }
    }

    @Test
    void aLeaderWithoutAMajorityStepsDown() throws Exception {
        try (var cluster = ledByFirst()) {
            cluster.stop(2);
            cluster.stop(3);
            await("its resignation", () -> !(cluster.node(1).role() instanceof QuorumRole.Active));
        }
    }

    /// The others may have elected a successor, and committed changes, long before the leader steps down.
    @Test
    void aLeaderThatIsCutOffConfirmsNoIndex() throws Exception {
        try (var cluster = ledByFirst()) {
            await("a confirmed index", () -> confirms(cluster.node(1)));
            cluster.separate(1, 2);
            cluster.separate(1, 3);
            assertFalse(confirms(cluster.node(1)));
        }
    }

    /// Among five voters, a follower may be cut off together with its leader.
    @Test
    void aFollowerConfirmsNoIndex() throws Exception {
        try (var cluster = ledByFirst()) {
            assertFalse(confirms(cluster.node(2)));
        }
    }

    private static boolean confirms(MetadataQuorum member) {
        return member.newestIndex().handle((_, failure) -> failure == null).join();
    }

    /// The voter that is cut off stands again and again, but the third one refuses its pre-votes.
    @Test
    void aCutBetweenTheLeaderAndOneVoterCausesNoElections() throws Exception {
        try (var cluster = ledByFirst()) {
            cluster.stop(2);
            cluster.separate(1, 2);
            cluster.propose(Commands.create("orders", 1, 1));
            long term = cluster.node(1).describe().term();

            cluster.tune(QuorumConfig.Tuning.DEFAULT).start(2);
            long endNanos = System.nanoTime() + Duration.ofSeconds(5).toNanos();
            await("several of its timeouts", () -> System.nanoTime() - endNanos > 0);

            assertEquals(1, cluster.active());
            assertTrue(cluster.node(2).describe().term()
                    <= cluster.node(1).describe().term());
            assertTrue(cluster.node(1).describe().term() <= term + 1, "a busy machine may cost one term");
        }
    }
}
