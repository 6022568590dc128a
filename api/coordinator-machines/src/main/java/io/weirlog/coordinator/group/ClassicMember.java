package io.weirlog.coordinator.group;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.SessionExpiry;
import io.weirlog.coordinator.Silence;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/// A member of a classic group, as its coordinator remembers it.
final class ClassicMember {
    private final MemberId id;
    private ClassicMetadata metadata;
    private long metadataBytes;
    private OpaqueBytes assignment = OpaqueBytes.EMPTY;
    /// The member's pending request. The client sends no heartbeats meanwhile, so the session timeout is suspended.
    private Optional<Waiting> waiting = Optional.empty();
    /// Whether the member has ever been part of a generation. Until then, its client may have vanished unnoticed.
    private boolean isIntroduced;
    /// Whether this is a static member that the current generation kept although it did not join.
    private boolean isAbsent;

    private final Silence silence;
    private final SessionExpiry sessionExpiry;

    private enum For {
        GENERATION,
        ASSIGNMENT
    }

    private record Waiting(For what, RequestNumber requestNumber) {}

    ClassicMember(MemberId id, ClassicMetadata metadata, Rules rules, long nowMillis) {
        this.id = id;
        this.metadata = metadata;
        metadataBytes = Footprints.classicMember(id, metadata);
        silence = new Silence(rules.silenceLimits(), nowMillis);
        sessionExpiry = new SessionExpiry(nowMillis);
    }

    /// Creates a member that the previous coordinator has stored.
    static ClassicMember of(GroupRecord.ClassicMemberChanged record, Group group, Rules rules, long nowMillis) {
        var member = new ClassicMember(record.member(), record.metadata(), rules, nowMillis);
        member.assignment = record.assignment();
        member.isAbsent = record.isAbsent();
        member.isIntroduced = true;
        var overdue = group.silences().get(member.id);
        if (overdue != null) {
            int sessionMillis = record.metadata().sessionMillis();
            member.silence.resume(overdue, sessionMillis);
            member.sessionExpiry.resume(member.silence.heardAtMillis() + sessionMillis, sessionMillis);
        }
        return member;
    }

    GroupRecord.ClassicMemberChanged toRecord(GroupId group) {
        return new GroupRecord.ClassicMemberChanged(group, id, metadata, assignment, isAbsent);
    }

    /// Creates a placeholder for a former member that is not stored. Its metadata are unknown until it rejoins.
    ///
    /// @param sessionMillis the longest session timeout of its generation, since its own is unknown
    /// @param rebalanceMillis the maximum rebalance timeout, since its own is unknown
    static ClassicMember returning(
            MemberId id,
            Optional<InstanceId> instance,
            int sessionMillis,
            int rebalanceMillis,
            Rules rules,
            long nowMillis) {
        var metadata = new ClassicMetadata(instance, "", "", sessionMillis, rebalanceMillis, "", List.of(), Set.of());
        var member = new ClassicMember(id, metadata, rules, nowMillis);
        member.isIntroduced = true;
        return member;
    }

    /// Creates the member for a new process with the same instance id. It inherits this member's assignment.
    ClassicMember successor(MemberId next, ClassicMetadata nextMetadata, Rules rules, long nowMillis) {
        var member = new ClassicMember(next, nextMetadata, rules, nowMillis);
        member.assignment = assignment;
        member.isIntroduced = isIntroduced;
        return member;
    }

    MemberId id() {
        return id;
    }

    ClassicMetadata metadata() {
        return metadata;
    }

    /// Keeps equal metadata, because the member's record would otherwise hold a second copy.
    void says(ClassicMetadata now) {
        if (!now.equals(metadata)) {
            metadata = now;
            metadataBytes = Footprints.classicMember(id, now);
        }
    }

    /// Returns whether the member has sent its protocols to this coordinator.
    boolean isKnown() {
        return !metadata.protocols().isEmpty();
    }

    /// Returns the member's metadata for the protocol, which the leader needs to assign.
    OpaqueBytes protocolMetadata(String protocol) {
        return metadata.protocols().stream()
                .filter(one -> one.name().equals(protocol))
                .map(ClassicMetadata.Protocol::metadata)
                .findFirst()
                .orElse(OpaqueBytes.EMPTY);
    }

    OpaqueBytes assignment() {
        return assignment;
    }

    /// Drops the assignment at the end of a join phase.
    void endGeneration() {
        assignment = OpaqueBytes.EMPTY;
        isAbsent = !isJoining();
    }

    boolean isIntroduced() {
        return isIntroduced;
    }

    boolean isAbsent() {
        return isAbsent;
    }

    void assign(OpaqueBytes own) {
        assignment = own;
    }

    /// Returns the member's memory use, excluding its assignment.
    long metadataBytes() {
        return metadataBytes;
    }

    /// Returns the member's estimated heap size, including its assignment.
    long bytes() {
        return metadataBytes + assignment.size();
    }

    boolean isJoining() {
        return waitsFor(For.GENERATION);
    }

    private boolean waitsFor(For what) {
        return waiting.filter(one -> one.what == what).isPresent();
    }

    /// Holds the member's JoinGroup request until the next generation begins.
    void awaitGeneration(RequestNumber requestNumber, Changes changes) {
        await(new Waiting(For.GENERATION, requestNumber), changes);
    }

    /// Holds the member's SyncGroup request until the leader sends the assignments.
    void awaitAssignment(RequestNumber requestNumber, Changes changes) {
        await(new Waiting(For.ASSIGNMENT, requestNumber), changes);
    }

    private void await(Waiting next, Changes changes) {
        answer(ClassicRefusals.askedAgain(id), changes);
        waiting = Optional.of(next);
        heard(changes.now());
    }

    /// Answers the pending JoinGroup request at the start of a generation.
    void beginGeneration(GroupReply reply, Changes changes) {
        isIntroduced = true;
        answer(reply, changes);
    }

    /// Answers the pending request, if any, and then restarts the session timeout.
    void answer(GroupReply reply, Changes changes) {
        waiting.ifPresent(one -> {
            changes.answer(one.requestNumber, reply);
            silence.answered(changes.now().monotonicMillis());
        });
        waiting = Optional.empty();
    }

    void heard(Moment now) {
        silence.heard(now.monotonicMillis());
    }

    void beat(Moment now) {
        silence.beat(now.monotonicMillis(), 0);
    }

    void disconnected(Moment now) {
        silence.disconnected(OptionalInt.empty(), metadata.sessionMillis(), now.monotonicMillis());
    }

    boolean isOverdue() {
        return silence.isOverdue();
    }

    /// See [Silence#step].
    Optional<Silence.Overdue> stepSilence(Moment now) {
        return waiting.isEmpty() ? silence.step(metadata.sessionMillis(), now.monotonicMillis()) : Optional.empty();
    }

    long silentMillis(Moment now) {
        return now.monotonicMillis() - silence.heardAtMillis();
    }

    /// Returns the time of the next check; empty while the timeout is suspended.
    OptionalLong dueAtMillis() {
        var patience = patienceMillis();
        if (patience.isEmpty()) {
            return OptionalLong.empty();
        }
        long due = sessionExpiry.dueAtMillis(silence.heardAtMillis() + patience.getAsInt(), patience.getAsInt());
        return OptionalLong.of(waiting.isEmpty() ? Math.min(due, silence.stepAtMillis(metadata.sessionMillis())) : due);
    }

    /// Runs an expiry check. Returns whether the member has been silent for too long.
    boolean isGone(Moment now) {
        var patience = patienceMillis();
        return patience.isPresent()
                && sessionExpiry.look(
                        silence.heardAtMillis() + patience.getAsInt(), patience.getAsInt(), now.monotonicMillis());
    }

    private OptionalInt patienceMillis() {
        if (waiting.isEmpty()) {
            return OptionalInt.of(silence.timeoutMillis(metadata.sessionMillis()));
        }
        return isIntroduced ? OptionalInt.empty() : OptionalInt.of(GroupConfig.FIRST_JOIN_MILLIS_MAX);
    }
}
