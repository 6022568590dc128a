package io.weirlog.client;

import io.weirlog.v1.AssignedPartition;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.Draining;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GroupSubscription;
import io.weirlog.v1.Pause;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Revoked;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// A group member's session. It replaces a broken stream with one that resumes the same membership. Only [#interrupt]
/// and [#stopWaiting] may be called from outside the consumer's thread.
final class GroupSession extends ReadingSession {
    private static final DeferredLog LOG = new DeferredLog(GroupSession.class);
    /// The start offset if the options have none. It is beyond every log, so the broker reports an error for a
    /// partition without a committed offset.
    static final long NOWHERE = Long.MAX_VALUE;

    private final GroupOptions options;
    private final GroupAssignments assignments = new GroupAssignments();
    private final GroupCommits commits;

    private boolean hasConnected;
    private String clusterId = "";
    private String memberId = "";
    /// The highest member epoch of any assignment on this stream.
    private int memberEpoch;
    /// The member id with which the next stream rejoins; empty to join as a new member.
    private String formerMemberId = "";
    private volatile boolean closing;

    GroupSession(GroupOptions options, Connections connections) {
        super(new ReadOptions(options), connections);
        this.options = options;
        this.commits = new GroupCommits(home::send, connections.config().requestTimeout());
    }

    @Override
    Address homeBroker() {
        return hasConnected ? connections.any() : connections.random();
    }

    @Override
    public ConsumeStream.Inbox inbox() {
        var asked = commits.begin();
        return new ConsumeStream.Inbox(
                this::arrived,
                message -> dealtWithAtOnce(asked, message),
                () -> commits.end(asked, GroupCommits.notOwned("the connection to the group's broker was lost")),
                true);
    }

    /// Handles a message on the network thread, so that commits complete without a poll and unused messages do not pile
    /// up.
    private boolean dealtWithAtOnce(CommitQueue asked, ConsumeResponse message) {
        if (message.hasCommitted()) {
            commits.answered(asked, message.getCommitted());
            return true;
        }
        if (message.getSources().hasLease()) {
            routes.renew(ReconnectingStream.nanos(message.getSources().getLease()));
            return message.getSources().getPartitionsCount() == 0;
        }
        return message.hasHeartbeat() || message.hasLag() || message.hasPreferred();
    }

    GroupAssignments assignments() {
        return assignments;
    }

    GroupCommits commits() {
        return commits;
    }

    Optional<String> memberId() {
        return memberId.isEmpty() ? Optional.empty() : Optional.of(memberId);
    }

    /// Returns a request that identifies this member, for commits outside the stream.
    CommitOffsetsRequest committer() {
        return CommitOffsetsRequest.newBuilder()
                .setGroupId(options.groupId())
                .setMemberId(memberId)
                .setMemberEpoch(memberEpoch)
                .build();
    }

    /// Gives up the membership and all positions. The next stream joins as a new member at the committed offsets.
    void joinAnew() {
        formerMemberId = "";
        home.leave();
    }

    @Override
    public ConsumeInitial initial() {
        hasConnected = true;
        shareBuffer();
        var group = GroupSubscription.newBuilder()
                .setGroupId(options.groupId())
                .addAllTopics(options.topics())
                .setTopicPattern(options.topicPattern())
                .setInstanceId(options.instanceId())
                .setMemberId(formerMemberId)
                .setDirectReads(true)
                .setAssignor(options.assignor().toProto())
                .setSessionTimeout(ToProto.nanos(options.sessionTimeout().toNanos()))
                .setRebalanceTimeout(ToProto.nanos(options.rebalanceTimeout().toNanos()));
        return Subscription.common(new ReadOptions(options), connections.config())
                .setGroup(group)
                .setStart(ToProto.start(options.start().orElseGet(() -> StartAt.offset(NOWHERE))))
                .setSeeksOnDamage(true)
                .setCredit(credit.open())
                .build();
    }

    @Override
    public ConsumeInitial.Builder directInitial() {
        return Subscription.common(new ReadOptions(options), connections.config())
                .setClusterId(clusterId);
    }

    @Override
    public StartAt start(PartitionReading reading) {
        return StartAt.offset(reading.position());
    }

    /// Only the group's stream reports errors, so a partition returns there after any problem of a direct stream.
    @Override
    boolean intercepts(PartitionReading reading, ConsumeResponse message) {
        if (message.hasProblem() && !routes.isHome(reading)) {
            routes.failed(reading);
            return true;
        }
        return message.hasPreferred() || assignments.isRevoking(reading.assignment());
    }

    @Override
    public void refusedBy(Address source, WeirlogException failure) {
        LOG.debug("{} refuses direct reads: {}", source, failure.getMessage());
    }

    @Override
    public void cameHome(PartitionReading reading) {
        resume(reading);
    }

    @Override
    public boolean isForCaller(ConsumeResponse message) {
        return switch (message.getResponseCase()) {
            case BATCH, END_OF_PARTITION, PROBLEM -> true;
            case INITIAL -> {
                memberId = message.getInitial().getMemberId();
                formerMemberId = memberId;
                clusterId = message.getInitial().getClusterId();
                yield false;
            }
            case ASSIGNED -> {
                assignments.assigned(message.getAssigned());
                memberEpoch = Math.max(memberEpoch, message.getAssigned().getMemberEpoch());
                message.getAssigned().getPartitionsList().forEach(this::begin);
                yield false;
            }
            case REVOKING -> {
                for (var number : message.getRevoking().getAssignmentsList()) {
                    assignments.reading(number).ifPresent(routes::remove);
                }
                assignments.revoking(message.getRevoking(), System.nanoTime());
                yield false;
            }
            case RESPONSE_NOT_SET -> {
                for (var source : message.getSources().getPartitionsList()) {
                    reading(source.getAssignment()).ifPresent(reading -> routes.offer(reading, source.getAddress()));
                }
                yield false;
            }
            case COMMITTED, LAG, HEARTBEAT, DRAINING, PREFERRED, THROTTLED -> false;
        };
    }

    private void begin(AssignedPartition assigned) {
        reading(assigned.getAssignment()).ifPresent(reading -> {
            if (assigned.hasLastLeaderEpoch() && reading.position() == assigned.getStartOffset()) {
                reading.startsAfter(new ReadEpoch(
                        OptionalInt.of(assigned.getLastLeaderEpoch()),
                        assigned.hasEpochReadFrom()
                                ? OptionalLong.of(assigned.getEpochReadFrom())
                                : OptionalLong.empty()));
            }
            if (!assigned.getSource().isEmpty()) {
                routes.beginAt(reading, assigned.getSource());
            } else if (reading.isPaused()) {
                send(ConsumeRequest.newBuilder().setPause(Pause.newBuilder().addAssignments(reading.assignment())));
            }
        });
    }

    @Override
    public boolean hasNews() {
        return closing || routes.hasChanged() || assignments.hasChange();
    }

    /// Works like [#tryAgain], but returns false if the partition has been failing for the request timeout.
    boolean waitsFor(PartitionReading reading, Problem problem) {
        return troubles.tryAgain(reading, problem);
    }

    @Override
    public void ended() {
        memberId = "";
        memberEpoch = 0;
        troubles.forget(reading -> true);
        assignments.ended();
        routes.ended();
    }

    /// Allows a retry after a stale epoch: the broker of a just-broken stream may still have been acting as this
    /// member.
    @Override
    public boolean outlives(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_STALE_MEMBER_EPOCH;
    }

    @Override
    public boolean leavesAtOnce(Draining draining) {
        var graceNanos = ReconnectingStream.nanos(draining.getGrace());
        if (graceNanos > 0) {
            assignments.leave(System.nanoTime() + graceNanos);
        }
        return graceNanos == 0 || assignments.hasLeft();
    }

    /// Revokes all partitions. The stream ends when the last one is released.
    void leaveWithin(Duration timeout) {
        assignments.leave(System.nanoTime() + timeout.toNanos());
    }

    @Override
    public Collection<PartitionReading> readings() {
        return assignments.readings();
    }

    @Override
    public Optional<PartitionReading> reading(PartitionRef partition) {
        return assignments.reading(partition);
    }

    @Override
    Optional<PartitionReading> reading(int assignment) {
        return assignments.isRevoking(assignment) ? Optional.empty() : assignments.reading(assignment);
    }

    /// Leaves half of the buffer to direct streams, unless the assigned partitions need none. A new stream therefore
    /// begins with half, because credit cannot be withdrawn.
    @Override
    void shareBuffer() {
        var isAlone = connections.config().bootstrapOnly() || (routes.isEmpty() && !assignments.isEmpty());
        credit.share(options.bufferRecords(), options.bufferBytes(), isAlone ? 1 : 2);
    }

    @Override
    public void shareBuffer(CreditWindow direct, long sources) {
        direct.share(options.bufferRecords(), options.bufferBytes(), 2 * sources);
    }

    /// Acknowledges a revocation. A member that is leaving closes the stream after its last partition instead.
    void letGo(List<Integer> partitions) {
        assignments.letGo(partitions);
        if (assignments.hasLeft()) {
            formerMemberId = "";
            home.leave();
        } else if (!assignments.isLeaving()) {
            send(ConsumeRequest.newBuilder().setRevoked(Revoked.newBuilder().addAllAssignments(partitions)));
        }
    }

    /// Makes the current and all later calls of [#next] return. Any thread may call it.
    void stopWaiting() {
        closing = true;
    }
}
