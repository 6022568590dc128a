package io.weirlog.server.grpc.consume;

import com.google.protobuf.Duration;
import io.grpc.Status;
import io.weirlog.common.Futures;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.group.GroupPort;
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

/// Manages a Consume stream's group membership: joins, sends heartbeats, and applies the coordinator's assignments to
/// the stream.
///
/// ```
/// joining --answered--> member --unknown to the coordinator--> joining, without partitions
///                       member --no answer for a session--> in doubt --answered--> member
/// any --another stream takes over this member, another process uses its instance id,
///       the subscription is invalid, or the group is full--> the stream ends
/// ```
/// A member in doubt gets no more records, because others may own its partitions. Only a coordinator knows whether they
/// do: a newly elected one restarts every member's session timeout.
///
/// One heartbeat is in flight at a time, and long-polls the coordinator for changes. When the stream has a change to
/// report, such as an acknowledged revocation, it sends a new heartbeat at once and ignores the previous one's
/// response. Used only on the stream's sequential executor.
final class GroupMembership {
    private static final int SESSION_MILLIS_DEFAULT = 10_000;
    private static final int REBALANCE_MILLIS_DEFAULT = 60_000;
    private static final long CALL_MILLIS_MAX = 5_000;
    private static final long RETRY_MILLIS = 200;
    /// Limits the wait for a response to a quarter of the session timeout. Members send three heartbeats per session,
    /// so the one after a lost heartbeat still arrives in time.
    private static final int ANSWERS_PER_SESSION = 4;

    private static final Duration AT_ONCE = Duration.getDefaultInstance();

    private final GroupPort port;
    private final Stream stream;
    private final GroupSubscription group;
    private final MemberSubscription subscription;
    private final long sessionMillis;
    private String memberId;
    private int memberEpoch;
    /// How long the next heartbeat may wait at the coordinator for changes.
    private long newsMillis = RETRY_MILLIS;
    /// How long to wait for the response in addition to `newsMillis`.
    private long answerMillis = CALL_MILLIS_MAX;
    /// When the last heartbeat that was answered had been sent.
    private long answeredNanos = System.nanoTime();
    /// The owned partitions by assignment number, including those whose revocation is not acknowledged yet.
    private final Map<Integer, TopicPartition> owned = new TreeMap<>();
    private final Set<Integer> revoking = new HashSet<>();
    private int lastAssignment;
    /// The number of the newest heartbeat. Responses to older ones are ignored.
    private long heartbeat;
    private final PendingAssignments pendingAssignments;
    private final GroupCommits commits;
    /// The result of the latest join request.
    private CompletableFuture<HeartbeatResponse> joining = new CompletableFuture<>();

    private boolean announced;
    private boolean left;

    /// The operations that the membership calls on its stream.
    interface Stream {
        /// Runs a task on the stream's executor, unless the stream has ended.
        void execute(Runnable task);

        void send(ConsumeResponse response);

        /// Called once, when the stream first becomes a member.
        void joined(String memberId);

        /// Called for each answer of the coordinator, with the rest of the session that the answer proves.
        void confirmed(long leftMillis);

        /// Resolves each partition's start from its committed offset, or else from the stream's start position. Omits
        /// partitions that cannot be resolved now.
        CompletableFuture<List<PendingAssignments.Found>> find(
                Collection<TopicPartition> partitions, Map<TopicPartition, CommittedOffset> committed);

        /// Starts reading the resolved partitions. Notifies the client, and the membership through [#reads].
        void begin(Map<Integer, TopicPartition> found, int memberEpoch);

        /// Returns a lower bound of the partition's log end, based on the batches sent.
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
                // Copy the enum's number: the coordinator may know an assignor that this broker does not.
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
        stream.confirmed(Math.max(0, sessionMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - answeredNanos)));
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
                || reason == ErrorReason.ERROR_REASON_GROUP_NOT_EMPTY // Kafka clients use the group.
                || problem.getCode() == Status.Code.INVALID_ARGUMENT.value()
                || isFull(problem)) {
            stream.fail(problem);
        } else {
            // Double the timeout, because the answer may be slow rather than lost.
            answerMillis = Math.min(CALL_MILLIS_MAX, 2 * answerMillis);
            newsMillis = 0;
            doubtInTime();
            later(this::sendHeartbeat);
        }
    }

    /// Returns whether the join was refused because the group is full, which lasts until a member leaves. A coordinator
    /// that is only busy includes a retry delay.
    private boolean isFull(Problem problem) {
        return memberEpoch == 0
                && problem.getReason() == ErrorReason.ERROR_REASON_OVERLOADED
                && !problem.hasRetryDelay();
    }

    /// Suspends delivery once a session timeout has passed since the last answered heartbeat was sent.
    private void doubtInTime() {
        if (memberEpoch == 0) {
            return; // The stream has not joined yet, so it has no partitions.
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

    /// Drops all partitions, which other members may own by now, and joins under a new member id.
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

    /// Records that the stream has started reading these partitions.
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

    /// Handles the client's acknowledgement of a revocation. Earlier commits must finish first, because the next owner
    /// starts at the committed offsets.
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

    void commit(Commit commit) {
        var member = CommitOffsetsRequest.newBuilder()
                .setGroupId(group.getGroupId())
                .setMemberId(memberId)
                .setMemberEpoch(memberEpoch)
                .build();
        commits.commit(commit, member, owned, lastAssignment);
    }

    /// Ends the membership after the client's half-close. The client can still receive responses.
    ///
    /// @return completes when the commit results have been sent and the leave request has finished
    CompletableFuture<?> finish() {
        return CompletableFuture.allOf(commits.told(), leave());
    }

    /// The stream has ended. A static member stays until its session times out: it may come back.
    ///
    /// @return completes when the leave request has succeeded or failed, or at once if there is none to wait for
    CompletableFuture<?> leave() {
        pendingAssignments.keep(Set.of());
        if (left || !group.getInstanceId().isEmpty()) {
            left = true;
            return CompletableFuture.completedFuture(null);
        }
        left = true;
        var member = LeaveRequest.newBuilder().setGroupId(group.getGroupId()).setMemberId(memberId);
        if (memberEpoch == 0) {
            // A pending join may still succeed and would block partitions for a session timeout, so leave after it. Do
            // not wait for that, because there may be no coordinator.
            var _ = joining.thenCompose(joined ->
                    port.leave(member.setMemberEpoch(joined.getMemberEpoch()).build(), CALL_MILLIS_MAX));
            return CompletableFuture.completedFuture(null);
        }
        var request = member.setMemberEpoch(memberEpoch).build();
        // Pending commits need the membership, so they must finish before the member leaves.
        return commits.settled().thenCompose(_ -> port.leave(request, CALL_MILLIS_MAX));
    }
}
