package io.weirlog.metadata.quorum;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Folders;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MembershipResult;
import io.weirlog.metadata.MembershipResult.Reason;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.VoterRules;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.Endpoint;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Voters come and go while the quorum works.
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
class MembershipTest {
    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void growsAndShrinksUnderAStreamOfTopics() throws Exception {
        var answered = new ConcurrentLinkedQueue<String>();
        var stop = new AtomicBoolean();
        try (var cluster = new QuorumCluster(directory, 1, QuorumClusterTest.SMALL).startAll(1)) {
            cluster.propose(Commands.register(1));
            var stream = CompletableFuture.runAsync(() -> createTopics(cluster, stop, answered));
            for (int id = 2; id <= 5; id++) {
                cluster.start(id);
                assertInstanceOf(QuorumRole.NotVoter.class, cluster.node(id).role(), "before it is added");
                cluster.awaitVote(id);
                awaitMore(answered);
            }
            assertEquals(List.of(1, 2, 3, 4, 5), cluster.voters());
            // The active one last, whichever it is: it hands over first.
            for (int removed = 0; removed < 4; removed++) {
                int id = removed == 1 ? cluster.active() : cluster.voters().getFirst();
                cluster.awaitRemoval(id);
                var gone = cluster.node(id);
                await("a clean end of " + id, () -> gone.role() instanceof QuorumRole.NotVoter);
                assertFalse(gone.failure().isDone(), "a removal that was asked for is no failure");
                cluster.stop(id);
                awaitMore(answered);
            }
            assertEquals(1, cluster.voters().size());
            stop.set(true);
            stream.join();
            var image = cluster.node(cluster.active()).feed().image();
            for (var name : answered) {
                assertTrue(image.topic(name).isPresent(), () -> name + " was answered and is gone");
            }
            System.out.println(answered.size() + " topics created while the voters changed 8 times");
        }
    }

    @Test
    @Tag("slow")
    void addsAVoterToWhichRatisStillSends() throws Exception {
        try (var cluster = new QuorumCluster(directory, 2, QuorumCluster.PATIENT).startAll(1, 2, 3)) {
            cluster.propose(Commands.register(1));
            sendTo(cluster.node(cluster.active()), 3, cluster.endpoint(3));

            cluster.awaitVote(3);
            assertEquals(List.of(1, 2, 3), cluster.voters());
        }
    }

    /// Causes the state that Ratis leaves when it restarts a voter's sender just as it removes that voter.
    private static void sendTo(MetadataQuorum leader, int id, Endpoint address) throws Exception {
        var server = (RaftServer) field(field(leader, "node"), "server");
        var role = field(server.getDivision(server.getGroupIds().iterator().next()), "role");
        var state = ((AtomicReference<?>) field(role, "leaderState")).get();
        var peer = RaftPeer.newBuilder()
                .setId(Integer.toString(id))
                .setAddress(address.toString())
                .build();
        server.getServerRpc().addRaftPeers(peer);
        var add = Objects.requireNonNull(state).getClass().getDeclaredMethod("addAndStartSenders", Collection.class);
        add.setAccessible(true);
        add.invoke(state, List.of(peer));
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        var field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    /// So that each change happens amid topics, however slow the machine is.
    private static void awaitMore(ConcurrentLinkedQueue<String> answered) {
        int before = answered.size();
        await("more topics", () -> answered.size() >= before + 5);
    }

    private static void createTopics(QuorumCluster cluster, AtomicBoolean stop, ConcurrentLinkedQueue<String> done) {
        for (int i = 0; !stop.get(); i++) {
            var name = "topic-" + i;
            try {
                assertInstanceOf(MetadataReply.TopicCreated.class, cluster.propose(Commands.create(name, 1, 1)));
            } catch (Exception e) {
                throw new AssertionError(e);
            }
            done.add(name);
        }
    }

    @Test
    @Tag("slow")
    void theLogSaysWhoVotesAfterARestart() throws Exception {
        try (var cluster = new QuorumCluster(directory, 1, QuorumCluster.PATIENT).startAll(1, 2, 3)) {
            cluster.propose(Commands.register(1));
            cluster.awaitVote(2);
            cluster.awaitVote(3);
            cluster.awaitSameState();
            for (int id = 1; id <= 3; id++) {
                cluster.stop(id);
            }
            cluster.startAll(2, 3);
            assertEquals(List.of(1, 2, 3), cluster.voters());
            assertInstanceOf(MetadataReply.TopicCreated.class, cluster.propose(Commands.create("orders", 1, 1)));
            cluster.start(1);
            cluster.awaitSameState();
            cluster.stop(2);
            assertInstanceOf(MetadataReply.TopicCreated.class, cluster.propose(Commands.create("clicks", 1, 1)));
        }
    }

    /// The procedure of docs/guides/scaling.md#controllers.
    @Test
    @Tag("slow")
    void aWipedVoterComesBackUnderItsOwnIdOnceItWasRemoved() throws Exception {
        try (var cluster = new QuorumCluster(directory, 3, QuorumClusterTest.SMALL).startAll(1, 2, 3)) {
            cluster.propose(Commands.register(1));
            for (int i = 0; i < 120; i++) {
                cluster.propose(Commands.create("topic-" + i, 1, 1));
            }
            int lost = cluster.active() == 3 ? 2 : 3;
            cluster.stop(lost);
            Folders.delete(cluster.folder(lost));
            cluster.awaitRemoval(lost);
            cluster.startToJoin(lost);
            cluster.awaitVote(lost);
            cluster.awaitSameState();
            assertEquals(List.of(1, 2, 3), cluster.voters());
            int active = cluster.active();
            int other = active == lost ? lost % 3 + 1 : 6 - lost - active;
            cluster.stop(other);
            assertInstanceOf(MetadataReply.TopicCreated.class, cluster.propose(Commands.create("last", 1, 1)));
            cluster.awaitSameState();
            assertEquals(121, cluster.node(lost).feed().image().topics().size());
        }
    }

    @Test
    @Tag("slow")
    void refusesWhatWouldRiskTheQuorum() throws Exception {
        try (var cluster = new QuorumCluster(directory, 3, QuorumCluster.PATIENT).startAll(1, 2, 3)) {
            cluster.propose(Commands.register(1));
            await(
                    "all voters have answered",
                    () -> cluster.node(cluster.active()).describe().voters().stream()
                            .allMatch(VoterRules::isWell));
            assertEquals(Reason.NOT_A_VOTER, refused(cluster.remove(9)));
            assertEquals(Reason.JOINER_UNREACHABLE, refused(cluster.add(4)), "nobody listens there");
            assertEquals(List.of(1, 2, 3), cluster.voters());
            var active = cluster.node(cluster.active());
            var other = new Endpoint("elsewhere", 1);
            assertEquals(
                    Reason.OTHER_ENDPOINT,
                    refused(active.addVoter(new BrokerId(2), other).get()));
            int down = cluster.active() == 3 ? 2 : 3;
            int up = 6 - down - cluster.active();
            cluster.stop(down);
            await(
                    "its silence to show",
                    () -> !VoterRules.isWell(
                            active.describe().voter(new BrokerId(down)).orElseThrow()));
            assertEquals(Reason.QUORUM_AT_RISK, refused(cluster.remove(up)));
            assertEquals(Reason.QUORUM_AT_RISK, refused(cluster.add(4)));
            var follower = cluster.node(up);
            assertEquals(
                    new MembershipResult.NotActive(java.util.Optional.of(new BrokerId(cluster.active()))),
                    follower.removeVoter(new BrokerId(down)).get());
            assertInstanceOf(MembershipResult.Done.class, cluster.remove(down));
            // Removed while it was away: it learns so from the others, which is no failure either.
            var late = cluster.start(down);
            await("its end", () -> late.role() instanceof QuorumRole.NotVoter);
            assertFalse(late.failure().isDone());
        }
    }

    private static Reason refused(MembershipResult result) {
        return assertInstanceOf(MembershipResult.Refused.class, result).reason();
    }
}
