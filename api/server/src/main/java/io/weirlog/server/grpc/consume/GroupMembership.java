package io.weirlog.server.grpc.consume;

import com.google.protobuf.Duration;
import io.grpc.Status;
import io.weirlog.common.Futures;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.group.GroupPort;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.Commit;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GroupSubscription;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.LeaveRequest;
import io.weirlog.v1.MemberSubscription;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Revoking;
import io.weirlog.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A Consume stream's part in its group: joins for it, heartbeats for it, and turns what the coordinator says into
/// assignments of the stream.
///
/// ```
/// joining --answered--> member --no member any more--> joining, with nothing
///                       member --no answer for a session--> in doubt --answered--> member
/// any --another stream goes on as this member, another process under its instance id,
///       a subscription that cannot be, a group that is full--> the stream ends
/// ```
/// Others may own what a member in doubt has, so it is sent no more records. Whether they do, only a coordinator
/// knows: one that has just taken over gives every member another session.
///
/// One heartbeat is under way at any time and waits at the coordinator for news; when the stream itself has news,
/// such as a revocation that the client has acknowledged, another one goes at once, and the answer of the one
/// before counts no more. Used on the stream's sequential executor only.
final class GroupMembership {
    private static final int SESSION_MILLIS_DEFAULT = 10_000;
    private static final int REBALANCE_MILLIS_DEFAULT = 60_000;
    private static final long CALL_MILLIS_MAX = 5_000;
    private static final long RETRY_MILLIS = 200;
    /// Members are heard of three times in a session. So where one heartbeat is lost, the next one comes in time.
    private static final int ANSWERS_PER_SESSION = 4;

    private static final Duration AT_ONCE = Duration.getDefaultInstance();

    private final GroupPort port;
    private final Stream stream;
    private final GroupSubscription group;
    private final MemberSubscription subscription;
    private final long sessionMillis;
    private String memberId;
    private int memberEpoch;
    /// How long the next heartbeat may wait for news.
    private long newsMillis = RETRY_MILLIS;
    /// How long to wait for its answer besides.
    private long answerMillis = CALL_MILLIS_MAX;
    /// When the last heartbeat that was answered had been sent.
    private long answeredNanos = System.nanoTime();
    /// What the stream owns, revoked but unacknowledged ones too, by the numbers of its assignments.
    private final Map<Integer, TopicPartition> owned = new TreeMap<>();
    private final Set<Integer> revoking = new HashSet<>();
    private int lastAssignment;
    /// Of the newest heartbeat: answers of others are passed by.
    private long heartbeat;
    private final PendingAssignments pendingAssignments;
    private final GroupCommits commits;
    /// What becomes of the last wish to join.
    private CompletableFuture<HeartbeatResponse> joining = new CompletableFuture<>();

    private boolean announced;
    private boolean left;

    /// What the membership does to its stream.
    interface Stream {
        /// Runs a task on the stream's executor, unless the stream has ended.
        void execute(Runnable task);

        void send(ConsumeResponse response);

        /// The stream is a member now: told once.
        void joined(String memberId);

        /// Finds where to begin with these: at their committed offsets, or else at the stream's own start. Those
        /// that cannot be found now are left out.
        CompletableFuture<List<PendingAssignments.Found>> find(
                Collection<TopicPartition> partitions, Map<TopicPartition, CommittedOffset> committed);

        /// Begins to read what was found, and tells the client; then the membership, by [#reads].
        void begin(Map<Integer, TopicPartition> found, int memberEpoch);

        /// How far a partition's log has come at least, as its records that were sent tell.
        long reached(int assignment);

        /// Stops sending a partition's records.
        void stop(int assignment);

        /// Sends no records of any partition for as long as `held`.
        void hold(boolean held);

        /// Forgets a partition.
        void remove(int assignment);

        void fail(Problem problem);
    }

    GroupMembership(GroupPort port, Stream stream, ConsumeInitial initial) {
        this.port = port;
        this.stream = stream;
        this.pendingAssignments = new PendingAssignments(port, stream, CALL_MILLIS_MAX);
        this.commits = new GroupCommits(port, stream, CALL_MILLIS_MAX);
        this.group = initial.getGroup();
        this.memberId = group.getMemberId().isEmpty() ? UUID.randomUUID().toString() : group.getMemberId();
        this.sessionMillis = millis(group.hasSessionTimeout(), group.getSessionTimeout(), SESSION_MILLIS_DEFAULT);
        var rebalanceMillis =
                millis(group.hasRebalanceTimeout(), group.getRebalanceTimeout(), REBALANCE_MILLIS_DEFAULT);
        this.subscription = MemberSubscription.newBuilder()
                .addAllTopics(group.getTopicsList())
                .setTopicPattern(group.getTopicPattern())
                .setClientId(initial.getClientId())
                .setRack(initial.getRack())
                .setSessionTimeout(ProtoTimes.duration(sessionMillis))
                .setRebalanceTimeout(ProtoTimes.duration(rebalanceMillis))
                // By its number: this broker may not know it, and the coordinator may.
                .setAssignorValue(group.getAssignorValue())
                .build();
    }

    private static long millis(boolean given, Duration duration, long otherwise) {
        return given ? duration.getSeconds() * 1000 + duration.getNanos() / 1_000_000 : otherwise;
    }

    /// Joins the group.
    void begin() {
        sendHeartbeat();
    }

    // Heartbeats.

    private void sendHeartbeat() {
        var number = ++heartbeat;
        var sentNanos = System.nanoTime();
        var request = HeartbeatRequest.newBuilder()
                .setGroupId(group.getGroupId())
                .setMemberId(memberId)
                .setMemberEpoch(memberEpoch)
                .setInstanceId(group.getInstanceId())
                .addAllOwned(PendingAssignments.messages(owned.values()))
                .setMaxWait(ProtoTimes.duration(newsMillis));
        if (memberEpoch == 0) {
            request.setSubscription(subscription);
        }
        var answer = port.heartbeat(request.build(), answerMillis + newsMillis);
        if (memberEpoch == 0) {
            joining = answer;
        }
        var _ = answer.whenComplete((response, failure) -> stream.execute(() -> {
            if (number != heartbeat || left) {
                return;
            }
            if (failure == null) {
                answeredNanos = sentNanos;
                answerMillis = Math.min(CALL_MILLIS_MAX, sessionMillis / ANSWERS_PER_SESSION);
                stream.hold(false);
                answered(response);
            } else {
                failed(problem(failure));
            }
        }));
    }

    private void answered(HeartbeatResponse response) {
        memberEpoch = response.getMemberEpoch();
        newsMillis = millis(true, response.getHeartbeatInterval(), RETRY_MILLIS);
        if (!announced) {
            announced = true;
            stream.joined(memberId);
        }
        var assigned = partitions(response.getAssignedList());
        var taken = partitions(response.getRevokingList());
        List<Integer> revoked = new ArrayList<>();
        List<Integer> lost = new ArrayList<>();
        owned.forEach((assignment, partition) -> {
            if (!assigned.contains(partition) && !revoking.contains(assignment)) {
                (taken.contains(partition) ? revoked : lost).add(assignment);
            }
        });
        revoke(revoked, response.getRevokeWithin());
        revoke(lost, AT_ONCE);
        lost.forEach(this::forget);
        pendingAssignments.keep(assigned);
        assigned.removeAll(owned.values());
        pendingAssignments.begin(assigned, new PendingAssignments.Member(group.getGroupId(), memberId, memberEpoch));
        sendHeartbeat();
    }

    private static Set<TopicPartition> partitions(List<TopicPartitions> messages) {
        var all = new TreeSet<TopicPartition>();
        for (var message : messages) {
            var id = TopicId.fromBytes(message.getTopicId().toByteArray());
            message.getPartitionsList().forEach(number -> all.add(new TopicPartition(id, number)));
        }
        return all;
    }

    static Problem problem(Throwable failure) {
        var cause = Futures.cause(failure);
        return cause instanceof ProblemException told
                ? told.problem()
                : ServerProblems.internal("the group's coordinator could not be asked: see the broker's log");
    }

    private void failed(Problem problem) {
        var reason = problem.getReason();
        if (reason == ErrorReason.ERROR_REASON_UNKNOWN_MEMBER) {
            joinAnew();
        } else if (reason == ErrorReason.ERROR_REASON_STALE_MEMBER_EPOCH
                || reason == ErrorReason.ERROR_REASON_FENCED_MEMBER
                || reason == ErrorReason.ERROR_REASON_GROUP_NOT_EMPTY // Of Kafka's clients.
                || problem.getCode() == Status.Code.INVALID_ARGUMENT.value()
                || isFull(problem)) {
            stream.fail(problem);
        } else {
            // The answer may be slow rather than lost.
            answerMillis = Math.min(CALL_MILLIS_MAX, 2 * answerMillis);
            newsMillis = 0;
            doubtInTime();
            later(this::sendHeartbeat);
        }
    }

    /// Whether the group takes no further member until somebody leaves: nobody knows when. A coordinator that is
    /// only busy says when to ask again.
    private boolean isFull(Problem problem) {
        return memberEpoch == 0
                && problem.getReason() == ErrorReason.ERROR_REASON_OVERLOADED
                && !problem.hasRetryDelay();
    }

    /// Once a session has passed since the last heartbeat that was answered.
    private void doubtInTime() {
        if (memberEpoch == 0) {
            return; // It has nothing yet.
        }
        var answered = answeredNanos;
        var leftNanos = answered + TimeUnit.MILLISECONDS.toNanos(sessionMillis) - System.nanoTime();
        CompletableFuture.delayedExecutor(Math.max(0, leftNanos), TimeUnit.NANOSECONDS)
                .execute(() -> stream.execute(() -> {
                    if (answered == answeredNanos) {
                        stream.hold(true);
                    }
                }));
    }

    private void later(Runnable task) {
        var number = heartbeat;
        CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS)
                .execute(() -> stream.execute(() -> {
                    if (number == heartbeat && !left) {
                        task.run();
                    }
                }));
    }

    /// It may be that others own by now what it had.
    private void joinAnew() {
        var all = List.copyOf(owned.keySet());
        revoke(all.stream().filter(assignment -> !revoking.contains(assignment)).toList(), AT_ONCE);
        all.forEach(this::forget);
        pendingAssignments.keep(Set.of());
        memberId = UUID.randomUUID().toString();
        memberEpoch = 0;
        answerMillis = CALL_MILLIS_MAX;
        sendHeartbeat();
    }

    // Assignments.

    /// The stream reads these now.
    void reads(Map<Integer, TopicPartition> begun) {
        owned.putAll(begun);
        begun.keySet().forEach(assignment -> lastAssignment = Math.max(lastAssignment, assignment));
    }

    private void revoke(List<Integer> assignments, Duration within) {
        if (assignments.isEmpty()) {
            return;
        }
        revoking.addAll(assignments);
        assignments.forEach(stream::stop);
        stream.send(ConsumeResponse.newBuilder()
                .setRevoking(
                        Revoking.newBuilder().addAllAssignments(assignments).setDeadline(within))
                .build());
    }

    private void forget(int assignment) {
        owned.remove(assignment);
        revoking.remove(assignment);
        stream.remove(assignment);
    }

    /// The client has let go of these. What it has committed before has to arrive before: whoever gets them asks where
    /// to begin.
    void revoked(List<Integer> assignments) {
        var committing = commits.settled();
        if (committing.isDone()) {
            letGo(assignments);
        } else {
            var _ = committing.thenRun(() -> stream.execute(() -> {
                if (!left) {
                    letGo(assignments);
                }
            }));
        }
    }

    private void letGo(List<Integer> assignments) {
        var any = false;
        for (int assignment : assignments) {
            if (revoking.contains(assignment)) {
                forget(assignment);
                any = true;
            }
        }
        if (any) {
            sendHeartbeat();
        }
    }

    boolean isRevoking(int assignment) {
        return revoking.contains(assignment);
    }

    // Commits.

    void commit(Commit commit) {
        var member = CommitOffsetsRequest.newBuilder()
                .setGroupId(group.getGroupId())
                .setMemberId(memberId)
                .setMemberEpoch(memberEpoch)
                .build();
        commits.commit(commit, member, owned, lastAssignment);
    }

    /// The client says no more, and is still there to be told.
    ///
    /// @return completes when it has been told what became of its commits, and the coordinator that the member
    ///     leaves
    CompletableFuture<?> finish() {
        return CompletableFuture.allOf(commits.told(), leave());
    }

    /// The stream has ended. A static member stays until its session times out: it may come back.
    ///
    /// @return completes when the coordinator knows, or will not
    CompletableFuture<?> leave() {
        pendingAssignments.keep(Set.of());
        if (left || !group.getInstanceId().isEmpty()) {
            left = true;
            return CompletableFuture.completedFuture(null);
        }
        left = true;
        var member = LeaveRequest.newBuilder().setGroupId(group.getGroupId()).setMemberId(memberId);
        if (memberEpoch == 0) {
            // It may become a member still, and would keep partitions from the others for a session. Nobody waits
            // for that: there may be no coordinator.
            var _ = joining.thenCompose(joined ->
                    port.leave(member.setMemberEpoch(joined.getMemberEpoch()).build(), CALL_MILLIS_MAX));
            return CompletableFuture.completedFuture(null);
        }
        var request = member.setMemberEpoch(memberEpoch).build();
        // What is being committed is this member's: it has to arrive before.
        return commits.settled().thenCompose(_ -> port.leave(request, CALL_MILLIS_MAX));
    }
}
