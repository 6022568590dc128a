package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.SessionExpiry;
import io.weirlog.coordinator.Silence;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

/// The in-memory state of a member. Each new coordinator starts it afresh, apart from a stored silence.
final class Session {
    /// The revocation time of each partition whose revocation is unacknowledged.
    private final NavigableMap<TopicPartition, Long> revokedAtMillis = new TreeMap<>();

    private final Silence silence;
    private final SessionExpiry sessionExpiry;
    private Optional<Waiter> waiter = Optional.empty();

    /// The newest epoch that the member has named to this coordinator, or has begun by a join or a release.
    private OptionalInt knownEpoch = OptionalInt.empty();

    private OptionalLong movingSinceMillis = OptionalLong.empty();
    private Optional<Report> report = Optional.empty();
    /// The address of a gRPC member. It is not stored, because each heartbeat brings it again.
    private String host = "";
    /// A classic member gets its assignment in this version. All clients read the initial one.
    private int subscriptionVersion;

    /// The partitions that a classic member still held in the JoinGroup request that was answered with `epoch`.
    record Report(int epoch, NavigableSet<TopicPartition> held) {}

    /// A long-polling heartbeat.
    ///
    /// @param instance the instance id under which the sender joined
    /// @param knownEpoch the newest member epoch that the sender knows
    record Waiter(RequestNumber requestNumber, Optional<InstanceId> instance, int knownEpoch, long untilMillis) {}

    Session(Silence.Limits limits, long nowMillis) {
        silence = new Silence(limits, nowMillis);
        sessionExpiry = new SessionExpiry(nowMillis);
    }

    /// Continues the silence that the previous coordinator has stored.
    void resume(Silence.Overdue overdue, MemberMetadata metadata) {
        silence.resume(overdue, metadata.sessionMillis());
        sessionExpiry.resume(overdueAtMillis(metadata), shorterMillis(metadata));
    }

    Silence silence() {
        return silence;
    }

    /// Returns for how long the member's answers have shown that its partitions move; empty if they do not.
    OptionalLong movingMillis(boolean isMoving, long nowMillis) {
        movingSinceMillis = isMoving ? OptionalLong.of(movingSinceMillis.orElse(nowMillis)) : OptionalLong.empty();
        return isMoving ? OptionalLong.of(nowMillis - movingSinceMillis.getAsLong()) : OptionalLong.empty();
    }

    /// Keeps the known address if the caller has none.
    void heardFrom(Caller caller) {
        host = caller.host().isEmpty() ? host : caller.host();
    }

    String host() {
        return host;
    }

    void knows(int epoch) {
        knownEpoch = OptionalInt.of(Math.max(epoch, knownEpoch.orElse(epoch)));
    }

    OptionalInt knownEpoch() {
        return knownEpoch;
    }

    void reported(Report one, int version) {
        report = Optional.of(one);
        subscriptionVersion = version;
    }

    int subscriptionVersion() {
        return subscriptionVersion;
    }

    /// Returns the report of this epoch only once, because the member then gets partitions that the report lacks.
    Optional<Report> takeReport(int epoch) {
        var taken = report.filter(one -> one.epoch() == epoch);
        if (taken.isPresent()) {
            report = Optional.empty();
        }
        return taken;
    }

    long silentMillis(long nowMillis) {
        return nowMillis - silence.heardAtMillis();
    }

    void revoking(CurrentAssignment current, long nowMillis) {
        revokedAtMillis.keySet().retainAll(current.revoking().keySet());
        current.revoking().keySet().forEach(partition -> revokedAtMillis.putIfAbsent(partition, nowMillis));
    }

    /// How long the oldest revocation has not been acknowledged; empty if there is none.
    OptionalLong revokingMillis(long nowMillis) {
        return revokedAtMillis.values().stream()
                .mapToLong(since -> nowMillis - since)
                .max();
    }

    Optional<Waiter> waiter() {
        return waiter;
    }

    void waits(Waiter one) {
        waiter = Optional.of(one);
    }

    void waitsNoMore() {
        waiter = Optional.empty();
    }

    /// Returns the time of the next check, or the deadline of the waiting heartbeat if that is earlier.
    long dueAtMillis(MemberMetadata metadata) {
        var due = sessionExpiry.dueAtMillis(overdueAtMillis(metadata), shorterMillis(metadata));
        due = Math.min(due, silence.stepAtMillis(metadata.sessionMillis()));
        return waiter.isPresent() ? Math.min(due, waiter.get().untilMillis()) : due;
    }

    /// Runs an expiry check.
    ///
    /// @return whether the member may be fenced
    boolean look(MemberMetadata metadata, long nowMillis) {
        return sessionExpiry.look(overdueAtMillis(metadata), shorterMillis(metadata), nowMillis);
    }

    private long overdueAtMillis(MemberMetadata metadata) {
        var overdue = silence.heardAtMillis() + timeoutMillis(metadata);
        for (var since : revokedAtMillis.values()) {
            overdue = Math.min(overdue, since + metadata.rebalanceMillis());
        }
        return overdue;
    }

    int timeoutMillis(MemberMetadata metadata) {
        return silence.timeoutMillis(metadata.sessionMillis());
    }

    private int shorterMillis(MemberMetadata metadata) {
        return Math.min(timeoutMillis(metadata), metadata.rebalanceMillis());
    }
}
