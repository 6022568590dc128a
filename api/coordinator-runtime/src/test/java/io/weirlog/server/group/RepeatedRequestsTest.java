package io.weirlog.server.group;

import static io.weirlog.server.SomeBrokers.relayTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.coordinator.CoordinatorCall;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.coordinator.LoneBroker;
import io.weirlog.server.coordinator.TopicCreation;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.LeaveRequest;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.MemberSubscription;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.OffsetReset;
import io.weirlog.v1.SetOffsetsRequest;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A coordinator that does not learn that its log has taken a change: its successor is asked the same again.
@Timeout(60)
class RepeatedRequestsTest {
    private static final String GROUP = "readers";
    private static final String TOPIC = "orders";
    private static final long END = 1_000;
    private static final long WAIT_MILLIS = 30_000;

    private final Relay relay = relayTo(Optional.empty(), 1);
    private LoneBroker broker;
    private Coordinators<GroupRequest, GroupReply> coordinators;
    private CoordinatorCalls<GroupRequest, GroupReply> calls;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new LoneBroker(folder);
        broker.create(TOPIC, 1);
        broker.create(OffsetsTopic.NAME, 1);
        coordinators = broker.coordinate(new GroupKind(GroupConfig.DEFAULT));
        calls = calls(broker.topics(), _ -> CompletableFuture.failedFuture(new AssertionError("all topics are there")));
    }

    @AfterEach
    void stop() {
        broker.close();
        relay.close();
    }

    private CoordinatorCalls<GroupRequest, GroupReply> calls(TopicLookup topics, MetadataClient metadata) {
        return new CoordinatorCalls<>(
                topics,
                coordinators,
                new TopicCreation(OffsetsTopic.TOPIC, topics, metadata, _ -> {}, broker.executor()),
                relay,
                RelayedRpc.GROUPS,
                broker.executor());
    }

    private <M, A> A call(CoordinatorCall<M, A, GroupRequest, GroupReply> call, M request) throws Exception {
        return calls.call(call, request, WAIT_MILLIS).get();
    }

    private <M, A> A callAndLoseTheAnswer(CoordinatorCall<M, A, GroupRequest, GroupReply> call, M request)
            throws Exception {
        broker.faults().losesNextAnswer.set(true);
        var response = call(call, request);
        assertEquals(false, broker.faults().losesNextAnswer.get(), "nothing was appended");
        return response;
    }

    @Test
    void whoHasLeftIsToldSo() throws Exception {
        var joined = callAndLoseTheAnswer(
                GroupRpcs.HEARTBEAT,
                HeartbeatRequest.newBuilder()
                        .setGroupId(GROUP)
                        .setMemberId("a")
                        .setSubscription(MemberSubscription.newBuilder().addTopics(TOPIC))
                        .build());
        var leave = LeaveRequest.newBuilder()
                .setGroupId(GROUP)
                .setMemberId("a")
                .setMemberEpoch(joined.getMemberEpoch())
                .build();
        callAndLoseTheAnswer(GroupRpcs.LEAVE, leave);
        assertRefused(ErrorReason.ERROR_REASON_UNKNOWN_MEMBER, GroupRpcs.LEAVE, leave);
    }

    /// Each coordinator would let it wait for news anew, and the member hear nothing for a whole session.
    @Test
    void aHeartbeatIsAnsweredWhileItsCoordinatorMovesAgainAndAgain() throws Exception {
        var join = HeartbeatRequest.newBuilder()
                .setGroupId(GROUP)
                .setMemberId("a")
                .setSubscription(MemberSubscription.newBuilder().addTopics(TOPIC))
                .build();
        var epoch = call(GroupRpcs.HEARTBEAT, join).getMemberEpoch();
        var heartbeat = HeartbeatRequest.newBuilder()
                .setGroupId(GROUP)
                .setMemberId("a")
                .setMemberEpoch(epoch)
                .setMaxWait(com.google.protobuf.Duration.newBuilder().setSeconds(5))
                .build();
        var answer = calls.call(GroupRpcs.HEARTBEAT, heartbeat, 8_000);
        for (long offset = 0; !answer.isDone(); offset++) {
            callAndLoseTheAnswer(
                    GroupRpcs.COMMIT_OFFSETS,
                    CommitOffsetsRequest.newBuilder()
                            .setGroupId("tools")
                            .addOffsets(
                                    OffsetCommit.newBuilder().setTopic(TOPIC).setNextOffset(offset))
                            .build());
        }
        assertEquals(epoch, answer.get().getMemberEpoch());
    }

    private static CommitOffsetsRequest commit(long offset) {
        return CommitOffsetsRequest.newBuilder()
                .setGroupId(GROUP)
                .addOffsets(OffsetCommit.newBuilder().setTopic(TOPIC).setNextOffset(offset))
                .build();
    }

    /// Its log may be closed while it is read. Nobody else would coordinate its groups.
    @Test
    void aCoordinatorThatFailsWhileItLoadsIsFollowedByAnother() throws Exception {
        var _ = call(GroupRpcs.COMMIT_OFFSETS, commit(1));
        broker.faults().failsNextView.set(true);
        var _ = callAndLoseTheAnswer(GroupRpcs.COMMIT_OFFSETS, commit(2));
        assertEquals(false, broker.faults().failsNextView.get(), "none has failed");
    }

    /// A member that waits for it would take itself for one for as long.
    @Test
    void aCoordinatorHereIsNoMoreWaitedForThanAnotherOne() throws Exception {
        var _ = call(GroupRpcs.COMMIT_OFFSETS, commit(1));
        broker.faults().isSilent.set(true);
        var answer = calls.call(GroupRpcs.COMMIT_OFFSETS, commit(2), 200);
        var failure = assertThrows(ExecutionException.class, () -> answer.get(5, TimeUnit.SECONDS));
        assertInstanceOf(ProblemException.class, failure.getCause());
    }

    /// Another broker has just made it. The active controller would be asked as fast as it answers.
    @Test
    void theTopicOfGroupsIsNotMadeAgainAndAgainWhileItsNewsIsOnItsWay() {
        var asked = new AtomicInteger();
        var older = new LocalFeed();
        var early = calls(
                new TopicLookup(older, LoneBroker.SELF, CompletableFuture::new, broker.executor()),
                _ -> asked.incrementAndGet() < 1_000
                        ? CompletableFuture.completedFuture(
                                new MetadataReply.Rejected(RejectReason.TOPIC_ALREADY_EXISTS, "it is there"))
                        : CompletableFuture.failedFuture(new AssertionError("asked again and again")));
        var answer = early.call(GroupRpcs.COMMIT_OFFSETS, commit(1), 300);
        var failure = assertThrows(ExecutionException.class, () -> answer.get(20, TimeUnit.SECONDS));
        assertInstanceOf(ProblemException.class, failure.getCause());
        assertTrue(asked.get() < 10, asked + " times");
        older.close();
    }

    @Test
    void aShiftMovesTheGroupOnceAndADeletedGroupIsDeleted() throws Exception {
        callAndLoseTheAnswer(
                GroupRpcs.COMMIT_OFFSETS,
                CommitOffsetsRequest.newBuilder()
                        .setGroupId(GROUP)
                        .addOffsets(OffsetCommit.newBuilder().setTopic(TOPIC).setNextOffset(500))
                        .build());
        var resets = new OffsetResets(broker.topics(), calls, RepeatedRequestsTest::ends, InstantSource.system());
        var shift = SetOffsetsRequest.newBuilder()
                .setGroupId(GROUP)
                .setRequestId(Uuids.bytes(new UUID(1, 2)))
                .addOffsets(OffsetReset.newBuilder().setTopic(TOPIC).setShiftBy(-100))
                .build();
        broker.faults().losesNextAnswer.set(true);
        // The client has lost its answers, too.
        for (int times = 0; times < 3; times++) {
            var moved = resets.set(shift, WAIT_MILLIS).get().getResults(0);
            assertEquals(500, moved.getOldOffset());
            assertEquals(400, moved.getNewOffset());
        }
        var delete = DeleteGroupRequest.newBuilder().setGroupId(GROUP).build();
        callAndLoseTheAnswer(GroupRpcs.DELETE_GROUP, delete);
        assertRefused(ErrorReason.ERROR_REASON_UNKNOWN_GROUP, GroupRpcs.DELETE_GROUP, delete);
    }

    @Test
    void aResetWhoseSearchByTimeFailsSkipsNothing() throws Exception {
        call(GroupRpcs.COMMIT_OFFSETS, commit(1));
        var problem = ServerProblems.overloaded("searches");
        LogEnds failing = request -> ends(request)
                .thenApply(listed -> List.of(
                        listed.get(0),
                        listed.get(1),
                        ListedOffset.newBuilder().setProblem(problem).build()));
        var resets = new OffsetResets(broker.topics(), calls, failing, InstantSource.system());
        var request = SetOffsetsRequest.newBuilder().setGroupId(GROUP);
        request.addOffsetsBuilder()
                .setTopic(TOPIC)
                .setPartition(0)
                .getAgeBuilder()
                .setSeconds(60);

        assertEquals(
                problem,
                resets.set(request.build(), WAIT_MILLIS).get().getResults(0).getProblem());
    }

    private <M, A> void assertRefused(
            ErrorReason reason, CoordinatorCall<M, A, GroupRequest, GroupReply> call, M request) {
        var failure = assertThrows(ExecutionException.class, () -> call(call, request));
        var told = assertInstanceOf(ProblemException.class, failure.getCause());
        assertEquals(reason, told.problem().getReason());
    }

    private static CompletableFuture<List<ListedOffset>> ends(ListOffsetsRequest request) {
        return CompletableFuture.completedFuture(request.getPartitionsList().stream()
                .map(query -> ListedOffset.newBuilder()
                        .setOffset(query.getPosition().hasLatest() ? END : 0)
                        .build())
                .toList());
    }
}
