package io.weirlog.metadata.quorum;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Real Raft groups of several voters.
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class QuorumClusterTest {
    /// Small enough for a few hundred commands to make snapshots and to fill several log files.
    static final QuorumConfig.Tuning SMALL =
            new QuorumConfig.Tuning(50, 16 << 10, Duration.ofSeconds(10)).with(QuorumCluster.PATIENT.timeouts());

    @TempDir
    Path directory;

    @Test
    void threeVotersAgreeAndOutliveTheirLeader() throws Exception {
        try (var cluster = new QuorumCluster(directory, 3, QuorumCluster.PATIENT).startAll(1, 2, 3)) {
            int first = cluster.active();
            cluster.propose(Commands.register(1));
            var create = Commands.create("orders", 3, 1);
            var created = assertInstanceOf(MetadataReply.TopicCreated.class, cluster.propose(create));
            cluster.awaitSameState();
            for (var node : cluster.nodes()) {
                node.awaitReady(Duration.ofSeconds(10));
                assertEquals(
                        first,
                        switch (node.role()) {
                            case QuorumRole.Active _ -> first;
                            case QuorumRole.Following(var leader) -> leader.value();
                            case QuorumRole.Searching _, QuorumRole.NotVoter _ -> 0;
                        });
            }
            var term = ((QuorumRole.Active) cluster.node(first).role()).term();
            int other = first == 1 ? 2 : 1;
            var heard = new CopyOnWriteArrayList<QuorumRole>();
            var subscription = cluster.node(other).onRoleChange(heard::add);
            await("a listener hears of the role", () -> heard.contains(new QuorumRole.Following(new BrokerId(first))));

            cluster.stop(first);
            int second = cluster.active();
            await(
                    "the listener hears of the change",
                    () -> other == second
                            ? heard.getLast() instanceof QuorumRole.Active
                            : heard.getLast().equals(new QuorumRole.Following(new BrokerId(second))));
            subscription.close();
            assertNotEquals(first, second);
            assertTrue(((QuorumRole.Active) cluster.node(second).role()).term() > term);
            assertEquals(created, cluster.propose(create), "a retry after the failover gets the first answer");
            cluster.propose(Commands.create("clicks", 2, 1));
            cluster.start(first);
            cluster.awaitSameState();

            cluster.stop(1);
            cluster.stop(2);
            cluster.stop(3);
            cluster.startAll(1, 2, 3);
            cluster.active();
            cluster.awaitSameState();
            assertEquals(2, cluster.node(1).feed().image().topics().size());
        }
    }

    /// Raft holds locks while it answers. It must not wait for whoever asks again from within an answer.
    @Test
    void anAnswerMayAskTheNextQuestion() throws Exception {
        try (var cluster = new QuorumCluster(directory, 3, QuorumConfig.Tuning.DEFAULT).startAll(1, 2, 3)) {
            // The questions fail if another voter leads by then.
            await(() -> askInTurn(cluster.node(cluster.active()), 50).get(30, TimeUnit.SECONDS));
        }
    }

    private static CompletableFuture<Boolean> askInTurn(MetadataQuorum node, int questions) {
        var last = node.newestIndex();
        for (int question = 1; question < questions; question++) {
            last = last.thenCompose(_ -> node.newestIndex());
        }
        return last.handle((_, failure) -> failure == null);
    }

    @Test
    @Tag("slow")
    void fiveVotersOutliveTwo() throws Exception {
        try (var cluster = new QuorumCluster(directory, 5, QuorumConfig.Tuning.DEFAULT).startAll(1, 2, 3, 4, 5)) {
            cluster.propose(Commands.register(1));
            cluster.stop(cluster.active());
            cluster.stop(cluster.active());
            assertInstanceOf(MetadataReply.TopicCreated.class, cluster.propose(Commands.create("orders", 3, 1)));
            cluster.awaitSameState();
        }
    }

    @Test
    void aMinorityDecidesNothing() throws Exception {
        try (var cluster = new QuorumCluster(
                        directory, 3, new QuorumConfig.Tuning(50, 16 << 10, Duration.ofMillis(1_500)))
                .startAll(1, 2, 3)) {
            cluster.propose(Commands.register(1));
            int active = cluster.active();
            for (int id = 1; id <= 3; id++) {
                if (id != active) {
                    cluster.stop(id);
                }
            }
            var alone = cluster.node(active);
            await("no longer active", () -> !(alone.role() instanceof QuorumRole.Active));
            var outcome = alone.client().propose(Commands.create("lost", 1, 1));
            var failure = assertThrows(Exception.class, outcome::get);
            assertInstanceOf(MetadataUnavailableException.class, failure.getCause());
            assertTrue(alone.feed().image().topic("lost").isEmpty());
            assertFalse(alone.failure().isDone());
        }
    }

    @Test
    @Tag("slow")
    void aVoterThatWasAwayGetsASnapshot() throws Exception {
        try (var cluster = new QuorumCluster(directory, 3, SMALL).startAll(1, 2, 3)) {
            cluster.propose(Commands.register(1));
            int away = cluster.active() == 3 ? 2 : 3;
            cluster.stop(away);
            long awaySince = cluster.node(cluster.active()).feed().image().index();
            for (int i = 0; i < 200; i++) {
                cluster.propose(Commands.create("topic-" + i, 4, 1));
            }
            cluster.start(away);
            cluster.awaitSameState();
            assertEquals(200, cluster.node(away).feed().image().topics().size());
            // The entries that it missed are in nobody's log any more, so it can only have got a snapshot.
            long first = firstLogIndex(cluster.raft(cluster.active(), "current"));
            assertTrue(first > awaySince, () -> "the log begins at " + first + ", away since " + awaySince);
        }
    }

    @Test
    @Tag("slow")
    @Timeout(300)
    void aSnapshotMayBeLargerThanAMessage() throws Exception {
        try (var cluster = new QuorumCluster(directory, 3, SMALL).startAll(1, 2, 3)) {
            cluster.propose(Commands.register(7));
            cluster.propose(new MetadataCommand.FinalizeFeatureLevel(Commands.request(), 2));
            int away = cluster.active() == 3 ? 2 : 3;
            cluster.stop(away);
            for (int i = 0; i < 12; i++) {
                cluster.propose(longRules(i));
            }
            for (int i = 0; i < 60; i++) {
                cluster.propose(Commands.register(7));
            }
            var state = cluster.node(cluster.active()).feed().image().state();
            int bytes = SnapshotCodec.encode(state).length;
            assertTrue(bytes > 8 << 20, () -> bytes + " bytes");
            cluster.start(away);
            cluster.awaitSameState();
        }
    }

    /// Returns a command that adds 790 KB to a snapshot. As many bytes of partitions take seconds to place and encode.
    private static MetadataCommand longRules(int round) {
        var resource = ResourcePattern.literal(ResourceType.GROUP, "g".repeat(990) + round);
        var rules = IntStream.range(0, 400)
                .mapToObj(i -> new AccessRule(resource, "u".repeat(990) + i, HostPattern.ANY, Operation.READ, true))
                .toList();
        return new MetadataCommand.AlterAccess(Commands.request(), new AccessRequest.AlterRules(List.of(), rules));
    }

    private static long firstLogIndex(Path log) {
        return List.of(log.toFile().list()).stream()
                .filter(name -> name.matches("log_(inprogress_)?\\d+(-\\d+)?"))
                .mapToLong(name -> Long.parseLong(name.replaceAll("log_(?:inprogress_)?(\\d+).*", "$1")))
                .min()
                .orElseThrow();
    }
}
