package io.weirlog.coordinator.group;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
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
    /// The one request that is not answered yet. While it waits, the client sends no heartbeats, and none are missed.
    private Optional<Waiting> waiting = Optional.empty();
    /// Whether it was ever told of a generation. Before, nobody knows whether its client is still there.
    private boolean isIntroduced;
    private long heardAtMillis;
    private final SessionExpiry sessionExpiry;

    private enum For {
        GENERATION,
        ASSIGNMENT
    }

    private record Waiting(For what, RequestNumber requestNumber) {}

    ClassicMember(MemberId id, ClassicMetadata metadata, long nowMillis) {
        this.id = id;
        this.metadata = metadata;
        metadataBytes = Footprints.classicMember(id, metadata);
        heardAtMillis = nowMillis;
        sessionExpiry = new SessionExpiry(nowMillis);
    }

    /// One of whom this coordinator knows nothing but that it was a member before. It has to join again.
    ///
    /// @param sessionMillis the longest of its generation: that may be its own
    /// @param rebalanceMillis as long as any member may take: it may have asked for that
    static ClassicMember returning(
            MemberId id, Optional<InstanceId> instance, int sessionMillis, int rebalanceMillis, long nowMillis) {
        var metadata = new ClassicMetadata(instance, "", "", sessionMillis, rebalanceMillis, "", List.of(), Set.of());
        var member = new ClassicMember(id, metadata, nowMillis);
        member.isIntroduced = true;
        return member;
    }

    /// The next process under the same instance id, with the assignment of the one before.
    ClassicMember successor(MemberId next, ClassicMetadata nextMetadata, long nowMillis) {
        var member = new ClassicMember(next, nextMetadata, nowMillis);
        member.assignment = assignment;
        member.isIntroduced = true;
        return member;
    }

    MemberId id() {
        return id;
    }

    ClassicMetadata metadata() {
        return metadata;
    }

    void says(ClassicMetadata now) {
        metadata = now;
        metadataBytes = Footprints.classicMember(id, now);
    }

    /// Whether it has told this coordinator what it can do.
    boolean isKnown() {
        return !metadata.protocols().isEmpty();
    }

    /// What the leader has to know of it.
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

    void assign(OpaqueBytes own) {
        assignment = own;
    }

    /// Its memory without the assignment.
    long metadataBytes() {
        return metadataBytes;
    }

    /// What it makes the coordinator keep in memory.
    long bytes() {
        return metadataBytes + assignment.size();
    }

    boolean isJoining() {
        return waitsFor(For.GENERATION);
    }

    private boolean waitsFor(For what) {
        return waiting.filter(one -> one.what == what).isPresent();
    }

    /// Its Join waits for the next generation.
    void awaitGeneration(RequestNumber requestNumber, Changes changes) {
        await(new Waiting(For.GENERATION, requestNumber), changes);
    }

    /// Its Sync waits for the leader's.
    void awaitAssignment(RequestNumber requestNumber, Changes changes) {
        await(new Waiting(For.ASSIGNMENT, requestNumber), changes);
    }

    private void await(Waiting next, Changes changes) {
        answer(ClassicRefusals.askedAgain(id), changes);
        waiting = Optional.of(next);
        heard(changes.now());
    }

    /// A generation has begun, for which it waited.
    void beginGeneration(GroupReply reply, Changes changes) {
        isIntroduced = true;
        answer(reply, changes);
    }

    /// Answers the request that waits, if there is one: from now on the client is heard of again.
    void answer(GroupReply reply, Changes changes) {
        waiting.ifPresent(one -> {
            changes.answer(one.requestNumber, reply);
            heard(changes.now());
        });
        waiting = Optional.empty();
    }

    void heard(Moment now) {
        heardAtMillis = now.monotonicMillis();
    }

    long silentMillis(Moment now) {
        return now.monotonicMillis() - heardAtMillis;
    }

    /// When to look whether it is still there; empty while it cannot be heard of.
    OptionalLong dueAtMillis() {
        var patience = patienceMillis();
        return patience.isPresent()
                ? OptionalLong.of(sessionExpiry.dueAtMillis(heardAtMillis + patience.getAsInt(), patience.getAsInt()))
                : OptionalLong.empty();
    }

    /// Looks for the member. Returns whether it has been silent for too long.
    boolean isGone(Moment now) {
        var patience = patienceMillis();
        return patience.isPresent()
                && sessionExpiry.look(heardAtMillis + patience.getAsInt(), patience.getAsInt(), now.monotonicMillis());
    }

    private OptionalInt patienceMillis() {
        if (waiting.isEmpty()) {
            return OptionalInt.of(metadata.sessionMillis());
        }
        return isIntroduced ? OptionalInt.empty() : OptionalInt.of(GroupConfig.FIRST_JOIN_MILLIS_MAX);
    }
}
