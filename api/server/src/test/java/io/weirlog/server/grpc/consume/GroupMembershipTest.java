package io.weirlog.server.grpc.consume;

import static io.weirlog.fixture.Await.await;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupError;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.group.GroupPort;
import io.weirlog.server.group.GroupProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.Commit;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.CommitPosition;
import io.weirlog.v1.CommitResult;
import io.weirlog.v1.Committed;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.FetchOffsetsResponse;
import io.weirlog.v1.GroupSubscription;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.LeaveRequest;
import io.weirlog.v1.LeaveResponse;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TopicPartitions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A member whose coordinator and stream answer when the test says so.
class GroupMembershipTest {
    private static final TopicId TOPIC = new TopicId(new UUID(0, 1));

    private final Coordinator coordinator = new Coordinator();
    private final Reader reader = new Reader();
    private final GroupMembership member = new GroupMembership(
            coordinator,
            reader,
            ConsumeInitial.newBuilder()
                    .setGroup(GroupSubscription.newBuilder()
                            .setGroupId("readers")
                            .setSessionTimeout(ProtoTimes.duration(20)))
                    .build());

    /// One request and its answer.
    private record Call<Q, R>(Q request, CompletableFuture<R> answer) {}

    private static final class Coordinator implements GroupPort {
        final Deque<Call<HeartbeatRequest, HeartbeatResponse>> heartbeats = new ConcurrentLinkedDeque<>();
        final Deque<Call<FetchOffsetsRequest, FetchOffsetsResponse>> lookups = new ArrayDeque<>();
        final Deque<Call<CommitOffsetsRequest, CommitOffsetsResponse>> commits = new ArrayDeque<>();
        final List<LeaveRequest> left = new ArrayList<>();

        private static <Q, R> CompletableFuture<R> asked(Deque<Call<Q, R>> calls, Q request) {
            var answer = new CompletableFuture<R>();
            calls.add(new Call<>(request, answer));
            return answer;
        }

        @Override
        public CompletableFuture<HeartbeatResponse> heartbeat(HeartbeatRequest request, long waitMillisMax) {
            return asked(heartbeats, request);
        }

        @Override
        public CompletableFuture<LeaveResponse> leave(LeaveRequest request, long waitMillisMax) {
            left.add(request);
            return CompletableFuture.completedFuture(LeaveResponse.getDefaultInstance());
        }

        @Override
        public CompletableFuture<CommitOffsetsResponse> commit(CommitOffsetsRequest request, long waitMillisMax) {
            return asked(commits, request);
        }

        @Override
        public void reached(TopicPartition partition, long end) {}

        @Override
        public CompletableFuture<FetchOffsetsResponse> offsets(FetchOffsetsRequest request, long waitMillisMax) {
            return asked(lookups, request);
        }

        /// Answers the newest heartbeat.
        void assign(int epoch, List<TopicPartition> assigned, List<TopicPartition> revoking) {
            heartbeats
                    .removeLast()
                    .answer()
                    .complete(HeartbeatResponse.newBuilder()
                            .setMemberEpoch(epoch)
                            .addAllAssigned(PendingAssignments.messages(assigned))
                            .addAllRevoking(PendingAssignments.messages(revoking))
                            .build());
        }

        /// Has fenced the member when its newest heartbeat comes.
        void fence() {
            var problem = Problem.newBuilder().setReason(ErrorReason.ERROR_REASON_UNKNOWN_MEMBER);
            heartbeats.removeLast().answer().completeExceptionally(new ProblemException(problem.build()));
        }

        void refuse(GroupReply.Refused refused) {
            var problem = GroupProblems.problem(refused, "readers");
            heartbeats.removeLast().answer().completeExceptionally(new ProblemException(problem));
        }

        /// Moves, or is not heard in time.
        void giveNoAnswer() {
            var problem = Problem.newBuilder()
                    .setCode(Status.Code.UNAVAILABLE.value())
                    .setReason(ErrorReason.ERROR_REASON_NOT_COORDINATOR);
            heartbeats.removeLast().answer().completeExceptionally(new ProblemException(problem.build()));
        }

        /// Has committed the same offset for each partition asked for.
        void tellOffsets(long offset) {
            var call = lookups.removeFirst();
            var response = FetchOffsetsResponse.newBuilder();
            for (var topic : call.request().getPartitionsList()) {
                topic.getPartitionsList()
                        .forEach(partition -> response.addOffsets(CommittedOffset.newBuilder()
                                .setTopicId(topic.getTopicId())
                                .setPartition(partition)
                                .setNextOffset(offset)));
            }
            call.answer().complete(response.build());
        }

        void acceptCommit() {
            var call = commits.removeFirst();
            var response = CommitOffsetsResponse.newBuilder();
            call.request().getOffsetsList().forEach(_ -> response.addResults(CommitResult.getDefaultInstance()));
            call.answer().complete(response.build());
        }
    }

    /// Where nothing is committed it begins at 70, which time changes.
    private final class Reader implements GroupMembership.Stream {
        final Map<Integer, TopicPartition> reads = new TreeMap<>();
        final List<ConsumeResponse> sent = new ArrayList<>();
        private final Map<Integer, TopicPartition> found = new HashMap<>();
        private volatile boolean held;
        private @Nullable Problem failure;

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void send(ConsumeResponse response) {
            sent.add(response);
        }

        @Override
        public void joined(String memberId) {}

        @Override
        public void confirmed(long leftMillis) {}

        @Override
        public CompletableFuture<List<PendingAssignments.Found>> find(
                Collection<TopicPartition> partitions, Map<TopicPartition, CommittedOffset> committed) {
            List<PendingAssignments.Found> all = new ArrayList<>();
            for (var partition : partitions) {
                var assignment = found.size() + 1;
                found.put(assignment, partition);
                var toCommit = committed.containsKey(partition) ? OptionalLong.empty() : OptionalLong.of(70);
                all.add(new PendingAssignments.Found(assignment, partition, toCommit));
            }
            return CompletableFuture.completedFuture(all);
        }

        @Override
        public void begin(Map<Integer, TopicPartition> begun, int memberEpoch) {
            reads.putAll(begun);
            member.reads(begun);
        }

        @Override
        public long reached(int assignment) {
            return 0;
        }

        @Override
        public void stop(int assignment) {}

        @Override
        public void hold(boolean now) {
            held = now;
        }

        @Override
        public void remove(int assignment) {
            reads.remove(assignment);
        }

        @Override
        public void fail(Problem problem) {
            failure = problem;
        }

        Committed lastCommitted() {
            return sent.getLast().getCommitted();
        }
    }

    private static List<TopicPartition> partitions(int... numbers) {
        return Arrays.stream(numbers)
                .mapToObj(number -> new TopicPartition(TOPIC, number))
                .toList();
    }

    @BeforeEach
    void join() {
        member.begin();
    }

    @AfterEach
    void itHasNotFailed() {
        assertNull(reader.failure);
    }

    /// Until somebody leaves, which may be never.
    @Test
    void whoFindsTheGroupFullIsTold() {
        coordinator.refuse(new GroupReply.Refused(GroupError.LIMIT_REACHED, "no more than 1000 members"));
        assertEquals("no more than 1000 members", requireNonNull(reader.failure).getMessage());
        reader.failure = null;
    }

    @Test
    void whoFindsMembersOfAnotherProtocolIsTold() {
        coordinator.refuse(new GroupReply.Refused(GroupError.INCONSISTENT_PROTOCOL, "Kafka's clients are in it"));
        assertEquals("Kafka's clients are in it", requireNonNull(reader.failure).getMessage());
        reader.failure = null;
    }

    @Test
    void whoFindsTheCoordinatorBusyAsksAgain() throws Exception {
        coordinator.refuse(new GroupReply.Refused(GroupError.BUSY, "too many requests"));
        await("it asks again", () -> !coordinator.heartbeats.isEmpty());
    }

    /// Whoever gets the partition next may read it while the lookup is still under way.
    @Test
    void whatIsTakenAwayWhileItsStartIsLookedUpIsNotRead() {
        coordinator.assign(1, partitions(0, 1), List.of());
        coordinator.assign(2, partitions(0), partitions(1));
        coordinator.tellOffsets(5);
        assertEquals(partitions(0), List.copyOf(reader.reads.values()));
        var owned = coordinator.heartbeats.getLast().request().getOwnedList();
        assertFalse(owned.stream().anyMatch(topic -> topic.getPartitionsList().contains(1)), owned::toString);
    }

    /// What the first lookup found was committed before another member had the partition.
    @Test
    void whatComesBackIsLookedUpAnew() {
        coordinator.assign(1, partitions(0), List.of());
        coordinator.assign(2, List.of(), partitions(0));
        coordinator.assign(3, partitions(0), List.of());
        coordinator.tellOffsets(5);
        assertEquals(Map.of(), reader.reads);
        coordinator.tellOffsets(9);
        assertEquals(partitions(0), List.copyOf(reader.reads.values()));
    }

    /// Others own by then what it had been given.
    @Test
    void whoIsFencedWhileItLooksUpOrCommitsAStartBeginsAnew() {
        coordinator.assign(1, partitions(0, 1), List.of());
        coordinator.fence();
        coordinator.tellOffsets(5);
        assertEquals(Map.of(), reader.reads);
        coordinator.assign(1, partitions(0), List.of());
        coordinator.lookups.removeFirst().answer().complete(FetchOffsetsResponse.getDefaultInstance());
        coordinator.fence();
        coordinator.acceptCommit();
        assertEquals(Map.of(), reader.reads);
        assertEquals(0, coordinator.heartbeats.getLast().request().getMemberEpoch());
        coordinator.assign(1, partitions(1), List.of());
        coordinator.tellOffsets(9);
        assertEquals(partitions(1), List.copyOf(reader.reads.values()));
    }

    /// Whether others have its partitions by now only a coordinator can tell. One that has just taken over gives it
    /// another session.
    @Test
    void whoGetsNoAnswerForASessionStaysAMemberAndIsSentNoRecords() throws Exception {
        coordinator.assign(3, partitions(0, 1), List.of());
        coordinator.tellOffsets(5);
        var member = coordinator.heartbeats.getLast().request().getMemberId();
        coordinator.giveNoAnswer();
        await("it is sent no records", () -> reader.held);
        await("it asks again", () -> !coordinator.heartbeats.isEmpty());
        var again = coordinator.heartbeats.getLast().request();
        assertEquals(member, again.getMemberId());
        assertEquals(3, again.getMemberEpoch());
        assertEquals(PendingAssignments.messages(partitions(0, 1)), again.getOwnedList());
        coordinator.assign(3, partitions(0, 1), List.of());
        await("it reads on", () -> !reader.held);
        assertEquals(partitions(0, 1), List.copyOf(reader.reads.values()));
        assertEquals(List.of(), reader.sent);
    }

    @Test
    void aStartThatTimeChangesIsCommittedBeforeAnythingIsRead() {
        coordinator.assign(4, partitions(0, 1), List.of());
        coordinator.lookups.removeFirst().answer().complete(FetchOffsetsResponse.getDefaultInstance());
        assertEquals(Map.of(), reader.reads);
        var commit = coordinator.commits.getFirst().request();
        assertEquals(4, commit.getMemberEpoch());
        assertEquals(
                List.of(70L, 70L),
                commit.getOffsetsList().stream()
                        .map(offset -> offset.getNextOffset())
                        .toList());
        coordinator.acceptCommit();
        assertEquals(partitions(0, 1), List.copyOf(reader.reads.values()));
    }

    @Test
    void aMemberMayHaveMorePartitionsThanOneRequestNames() {
        var all = partitions(IntStream.range(0, 12_345).toArray());
        coordinator.assign(1, all, List.of());
        while (!coordinator.lookups.isEmpty()) {
            var asked = coordinator.lookups.getFirst().request().getPartitionsList();
            assertTrue(
                    asked.stream().mapToInt(TopicPartitions::getPartitionsCount).sum()
                            <= PendingAssignments.PARTITIONS_AT_ONCE);
            coordinator.tellOffsets(5);
        }
        assertEquals(all.size(), reader.reads.size());
    }

    @Test
    void onePositionWithoutAnAssignmentKeepsNoOtherFromBeingCommitted() {
        coordinator.assign(1, partitions(0), List.of());
        coordinator.tellOffsets(5);
        member.commit(Commit.newBuilder()
                .setCommitId(3)
                .addPositions(CommitPosition.newBuilder().setAssignment(99).setNextOffset(7))
                .addPositions(CommitPosition.newBuilder().setAssignment(1).setNextOffset(6))
                .build());
        var offsets = coordinator.commits.getFirst().request().getOffsetsList();
        assertEquals(
                List.of(6L),
                offsets.stream().map(offset -> offset.getNextOffset()).toList());
        assertEquals(Uuids.bytes(TOPIC), offsets.getFirst().getTopicId());
        coordinator.acceptCommit();
        var committed = reader.lastCommitted();
        assertEquals(3, committed.getCommitId());
        assertEquals(
                List.of(99),
                committed.getProblemsList().stream()
                        .map(one -> one.getAssignment())
                        .toList());
        assertTrue(committed.hasProblem());
    }

    /// It has not heard yet that it has lost the partition: that is no mistake of its.
    @Test
    void aCommitForALostPartitionIsToldSo() {
        coordinator.assign(1, partitions(0), List.of());
        coordinator.tellOffsets(5);
        coordinator.fence();
        member.commit(Commit.newBuilder()
                .addPositions(CommitPosition.newBuilder().setAssignment(1).setNextOffset(6))
                .addPositions(CommitPosition.newBuilder().setAssignment(2).setNextOffset(6))
                .build());
        assertEquals(
                List.of(ErrorReason.ERROR_REASON_PARTITION_NOT_OWNED, ErrorReason.ERROR_REASON_INVALID_REQUEST),
                reader.lastCommitted().getProblemsList().stream()
                        .map(one -> one.getProblem().getReason())
                        .toList());
    }

    /// It would keep its partitions from the others for a whole session.
    @Test
    void whoGoesBeforeItIsToldThatItIsAMemberLeavesAllTheSame() {
        var id = coordinator.heartbeats.getLast().request().getMemberId();
        assertTrue(member.leave().isDone());
        assertEquals(List.of(), coordinator.left);
        coordinator.assign(7, partitions(0), List.of());
        var leave = coordinator.left.getFirst();
        assertEquals(id, leave.getMemberId());
        assertEquals(7, leave.getMemberEpoch());
        assertEquals(Map.of(), reader.reads);
    }

    /// The client has said its last word, and still learns what became of it.
    @Test
    void itLeavesOnceItsCommitsAreAnswered() {
        coordinator.assign(1, partitions(0), List.of());
        coordinator.tellOffsets(5);
        member.commit(Commit.newBuilder()
                .addPositions(CommitPosition.newBuilder().setAssignment(1).setNextOffset(6))
                .build());
        var finished = member.finish();
        assertFalse(finished.isDone());
        coordinator.acceptCommit();
        assertTrue(finished.isDone());
        assertTrue(reader.sent.getLast().hasCommitted());
    }
}
