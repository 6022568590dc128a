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
import io.weirlog.v1.RecordForm;
import io.weirlog.v1.Resume;
import io.weirlog.v1.Revoked;
import io.weirlog.v1.Routing;
import io.weirlog.wire.Framed;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/// A group member's session. It replaces a broken stream with one that resumes the same membership. Only [#interrupt]
/// and [#stopWaiting] may be called from outside the consumer's thread.
final class GroupSession implements ReconnectingStream.Owner, PartitionReader.Source {
    private static final int BATCH_BYTES_MAX = 1024 * 1024;
    /// The start offset if the options have none. It is beyond every log, so the broker reports an error for a
    /// partition without a committed offset.
    static final long NOWHERE = Long.MAX_VALUE;

    private final GroupOptions options;
    private final UnaryCalls calls;
    private final ReconnectingStream life;
    private final CreditWindow credit;
    private final GroupAssignments assignments = new GroupAssignments();
    private final GroupCommits commits;
    private final TransientErrorRetries troubles;
    private final Semaphore arrivals = new Semaphore(0);
    private final GroupRoutes routes;
    private final GroupInbox messages;

    private boolean hasConnected;
    private String clusterId = "";
    private String memberId = "";
    /// The highest member epoch of any assignment on this stream.
    private int memberEpoch;
    /// The member id with which the next stream rejoins; empty to join as a new member.
    private String formerMemberId = "";
    private volatile boolean closing;

    GroupSession(GroupOptions options, UnaryCalls calls) {
        this.options = options;
        this.calls = calls;
        var connections = calls.connections();
        var timeout = connections.config().requestTimeout();
        this.life = new ReconnectingStream(
                connections, () -> hasConnected ? connections.any() : connections.random(), this);
        this.credit = new CreditWindow(options.bufferRecords(), options.bufferBytes());
        this.commits = new GroupCommits(life::send, timeout);
        this.troubles = new TransientErrorRetries(timeout.toNanos());
        this.routes = new GroupRoutes(options, connections, life, this::directInitial, arrivals::release);
        this.messages = new GroupInbox(life, credit, routes, arrivals, this::hasNews);
    }

    @Override
    public ConsumeStream.Inbox inbox() {
        var asked = commits.begin();
        return new ConsumeStream.Inbox(
                arrivals::release,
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
        life.leave();
    }

    /// Returns the next message about a partition, which the caller must close. Returns empty on timeout, after an
    /// assignment change, and sometimes earlier.
    ///
    /// @throws WeirlogException on a non-retriable error, or if no broker was reachable for the request timeout
    Optional<Framed<ConsumeResponse>> next(long timeoutNanos) throws InterruptedException {
        return messages.next(timeoutNanos);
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
        return anyInitial()
                .setGroup(group)
                .setStart(ToProto.start(options.start().orElseGet(() -> StartAt.offset(NOWHERE))))
                .setSeeksOnDamage(true)
                .setCredit(credit.open())
                .build();
    }

    /// A direct stream never seeks, so its broker must validate the first read of each assignment.
    private ConsumeInitial directInitial() {
        return anyInitial()
                .setClusterId(clusterId)
                .setRouting(Routing.ROUTING_LEADER_ONLY)
                .build();
    }

    private ConsumeInitial.Builder anyInitial() {
        return ConsumeInitial.newBuilder()
                .setClientId(calls.connections().config().clientId())
                .setIsolation(options.isolation().toProto())
                .setForm(RecordForm.RECORD_FORM_BATCHES)
                .setRack(options.rack())
                // Cap the message size, because the last message may exceed the remaining credit by its own size.
                .setMaxBatchBytes(Math.min(BATCH_BYTES_MAX, Math.max(1, options.bufferBytes() / 2)));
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
                assignments.revoking(message.getRevoking(), System.nanoTime());
                message.getRevoking().getAssignmentsList().forEach(routes::revoked);
                yield false;
            }
            case RESPONSE_NOT_SET -> {
                for (var source : message.getSources().getPartitionsList()) {
                    reading(source.getAssignment()).ifPresent(reading -> routes.moved(reading, source.getAddress()));
                }
                yield false;
            }
            case COMMITTED, LAG, HEARTBEAT, DRAINING, PREFERRED, THROTTLED -> false;
        };
    }

    private void begin(AssignedPartition assigned) {
        reading(assigned.getAssignment()).ifPresent(reading -> {
            routes.assigned(reading, assigned);
            if (reading.isPaused()) {
                send(ConsumeRequest.newBuilder().setPause(Pause.newBuilder().addAssignments(reading.assignment())));
            }
        });
    }

    @Override
    public boolean hasNews() {
        return closing || routes.hasChanged() || assignments.hasChange();
    }

    @Override
    public void tick() {
        for (var reading : troubles.takeDue()) {
            if (!reading.isPaused() && assignments.reading(reading.assignment()).isPresent()) {
                send(ConsumeRequest.newBuilder().setResume(Resume.newBuilder().addAssignments(reading.assignment())));
            }
        }
    }

    /// Works like [#tryAgain], but returns false if the partition has been failing for the request timeout.
    boolean waitsFor(PartitionReading reading, Problem problem) {
        return troubles.tryAgain(reading, problem);
    }

    /// @throws WeirlogException if the partition has been failing for the request timeout
    void tryAgain(PartitionReading reading, Problem problem) {
        if (!troubles.tryAgain(reading, problem)) {
            throw WeirlogException.of(problem);
        }
    }

    @Override
    public void ended() {
        memberId = "";
        memberEpoch = 0;
        troubles.forgetAll();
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
    public Optional<PartitionReading> reading(int assignment) {
        return assignments.isRevoking(assignment) ? Optional.empty() : assignments.reading(assignment);
    }

    @Override
    public void send(ConsumeRequest.Builder request) {
        if (!routes.take(request)) {
            life.send(request);
        }
    }

    @Override
    public void done(int records, int bytes) {
        messages.done(records, bytes);
    }

    /// Leaves half of the buffer to direct streams, unless the assigned partitions need none. A new stream therefore
    /// begins with half, because credit cannot be withdrawn.
    private void shareBuffer() {
        var isAlone = calls.connections().config().bootstrapOnly() || (routes.isEmpty() && !assignments.isEmpty());
        credit.share(options.bufferRecords(), options.bufferBytes(), isAlone ? 1 : 2);
    }

    void replenish() {
        shareBuffer();
        life.replenish(credit);
    }

    /// Acknowledges a revocation. A member that is leaving closes the stream after its last partition instead.
    void letGo(List<Integer> partitions) {
        assignments.letGo(partitions);
        if (assignments.hasLeft()) {
            formerMemberId = "";
            life.leave();
        } else if (!assignments.isLeaving()) {
            send(ConsumeRequest.newBuilder().setRevoked(Revoked.newBuilder().addAllAssignments(partitions)));
        }
    }

    /// Makes the current and all later calls of [#next] return. Any thread may call it.
    void stopWaiting() {
        closing = true;
    }

    /// Ends the stream and the membership. Current and later calls of [#next] end too.
    void interrupt() {
        life.interrupt();
        routes.close();
    }
}
