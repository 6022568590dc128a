package io.weirlog.coordinator;

import java.util.Optional;
import java.util.OptionalInt;

/// Measures how long a member of a group has been silent, across changes of its coordinator.
///
/// A member that misses a heartbeat is overdue. Its coordinator then stores the length of the silence in steps, and a
/// successor continues from the last step. Only monotonic clocks are used, and the time without a coordinator does not
/// count. So the sum never exceeds the real silence (G4).
///
/// Classic members do not report their heartbeat interval, so it is measured.
public final class Silence {
    /// A long session has longer steps, so that one silence takes at most this many records.
    private static final int STEPS_PER_SESSION_MAX = 45;

    /// Steps end on a grid of this many points per step, so that members which fall silent together share an append.
    private static final int GRID_PER_STEP = 4;

    private static final int MISSED_HEARTBEATS = 2;

    private final Limits limits;
    private long heardAtMillis;
    private long beatAtMillis;
    /// The last two intervals between heartbeats.
    private int intervalMillis;

    private int formerIntervalMillis;
    private int intervalsMeasured;
    private int announcedMillis;
    /// The stored part of the present silence; 0 if the member is not overdue.
    private int storedMillis;

    private long storeNotBeforeMillis = Long.MIN_VALUE;
    private Optional<Disconnection> disconnection = Optional.empty();

    /// @param overdueMillisMin the shortest silence that is stored
    /// @param heartbeatMillisAssumed the heartbeat interval until it is measured
    /// @param stepMillisMin the shortest time between two records about one silence
    /// @param returnMillisMin the time that an overdue member has at least to find a new coordinator
    /// @param reconnectMillisMin the time that a disconnected member has at least to connect again
    public record Limits(
            int overdueMillisMin,
            int heartbeatMillisAssumed,
            int stepMillisMin,
            int returnMillisMin,
            int reconnectMillisMin) {
        public static final Limits DEFAULT = new Limits(4_000, 5_000, 1_000, 5_000, 3_000);
    }

    /// The stored state of an overdue member.
    ///
    /// @param silentMillis how long its coordinators have not heard from it, at least
    /// @param heartbeatMillis its heartbeat interval, as far as it is known
    public record Overdue(int silentMillis, int heartbeatMillis) {}

    private record Disconnection(long atMillis, int heartbeatMillis) {}

    public Silence(Limits limits, long nowMillis) {
        this.limits = limits;
        heardAtMillis = nowMillis;
        beatAtMillis = nowMillis;
        intervalMillis = limits.heartbeatMillisAssumed();
    }

    /// Continues the silence that a former coordinator has stored. Call it only on a new instance.
    public void resume(Overdue overdue, int sessionMillis) {
        intervalMillis = overdue.heartbeatMillis();
        storedMillis = overdue.silentMillis();
        heardAtMillis -= Math.clamp(storedMillis, 0, inheritedMillisMax(sessionMillis));
    }

    /// A successor leaves the member time to find it. That is at least a heartbeat interval, because the Kafka port
    /// answers classic heartbeats by itself while the coordinator loads.
    private int inheritedMillisMax(int sessionMillis) {
        return Math.max(0, sessionMillis - Math.max(limits.returnMillisMin(), heartbeatMillis()));
    }

    /// Notes any request of the member.
    public void heard(long nowMillis) {
        heardAtMillis = nowMillis;
        storedMillis = 0;
        disconnection = Optional.empty();
    }

    /// Notes the time of a heartbeat, in addition to [#heard].
    ///
    /// @param announced the longest interval that the coordinator may ask for next; 0 if the member chooses it
    public void beat(long nowMillis, int announced) {
        formerIntervalMillis = intervalMillis;
        intervalMillis = Math.clamp(nowMillis - beatAtMillis, 0, Integer.MAX_VALUE);
        intervalsMeasured = Math.min(intervalsMeasured + 1, MISSED_HEARTBEATS);
        announcedMillis = announced;
        beatAtMillis = nowMillis;
    }

    /// Begins the silence anew after a request has waited, because the member sent no heartbeats meanwhile.
    public void answered(long nowMillis) {
        heardAtMillis = nowMillis;
        beatAtMillis = nowMillis;
    }

    /// Shortens the timeout to two heartbeats, until the member's next request.
    ///
    /// @param heartbeatMillis the interval that the member was last told; empty if it chooses its own
    public void disconnected(OptionalInt heartbeatMillis, int sessionMillis, long nowMillis) {
        // Kafka recommends an interval of at most a third of the session timeout.
        int measured = intervalsMeasured < MISSED_HEARTBEATS ? sessionMillis / 3 : heartbeatMillis();
        disconnection = Optional.of(new Disconnection(nowMillis, heartbeatMillis.orElse(measured)));
    }

    private int heartbeatMillis() {
        return Math.max(announcedMillis, Math.max(intervalMillis, formerIntervalMillis));
    }

    public long heardAtMillis() {
        return heardAtMillis;
    }

    /// Returns the silence after which the member is removed.
    public int timeoutMillis(int sessionMillis) {
        if (disconnection.isEmpty()) {
            return sessionMillis;
        }
        long missedMillis = (long) MISSED_HEARTBEATS * disconnection.get().heartbeatMillis();
        long reconnectMillis = disconnection.get().atMillis() + limits.reconnectMillisMin() - heardAtMillis;
        return (int) Math.min(sessionMillis, Math.max(missedMillis, reconnectMillis));
    }

    /// Whether the last result of [#step] or [#resume] still holds.
    public boolean isOverdue() {
        return storedMillis > 0;
    }

    /// Returns when [#step] is due; `Long.MAX_VALUE` if a successor could make no use of another step.
    public long stepAtMillis(int sessionMillis) {
        long lateMillis = Math.max(limits.overdueMillisMin(), heartbeatMillis() * 6L / 5);
        long silentMillis = Math.max(lateMillis, (long) storedMillis + stepMillis(sessionMillis));
        if (storedMillis >= inheritedMillisMax(sessionMillis) || silentMillis >= sessionMillis) {
            return Long.MAX_VALUE;
        }
        long gridMillis = limits.stepMillisMin() / GRID_PER_STEP;
        return Math.ceilDiv(Math.max(heardAtMillis + silentMillis, storeNotBeforeMillis), gridMillis) * gridMillis;
    }

    private int stepMillis(int sessionMillis) {
        return Math.max(limits.stepMillisMin(), sessionMillis / STEPS_PER_SESSION_MAX);
    }

    /// Returns the state to store, if a step is due. A coordinator that is late was paused, and first reads the
    /// heartbeats that have arrived.
    public Optional<Overdue> step(int sessionMillis, long nowMillis) {
        long dueMillis = stepAtMillis(sessionMillis);
        if (nowMillis < dueMillis) {
            return Optional.empty();
        }
        if (nowMillis > dueMillis + limits.stepMillisMin()) {
            storeNotBeforeMillis = nowMillis + limits.stepMillisMin();
            return Optional.empty();
        }
        storedMillis = (int) Math.min(nowMillis - heardAtMillis, sessionMillis);
        return Optional.of(new Overdue(storedMillis, heartbeatMillis()));
    }
}
