package io.weirlog.metadata.ratis;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.controller.ActiveClock;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/// Remembers when this voter last heard from a leader, and tells a dead leader from a silent one. Thread-safe.
///
/// | event                                          | the leader is                           |
/// |------------------------------------------------|-----------------------------------------|
/// | its message arrives, or its port accepts       | connected                               |
/// | its stream breaks                              | gone, unless connected again in 100 ms  |
/// | another voter sends entries of a current term  | replaced by that voter                  |
final class LeaderContact {
    static final long RECONNECT_MILLIS_MAX = 100;

    /// Brokers have not yet found a leader that lasted less than this, so its successor starts as after an outage.
    private static final long LED_MILLIS_MIN = 1_000;

    private final ActiveClock clock;
    private Optional<BrokerId> leader = Optional.empty();
    private long term;
    private long sinceMillis;
    private long heardMillis;
    private OptionalLong brokenMillis = OptionalLong.empty();

    /// @param millis a monotonic clock
    LeaderContact(LongSupplier millis) {
        this.clock = new ActiveClock(millis);
    }

    /// Returns the time without pauses of this process. A gap of more than 250 ms between two calls is such a pause.
    synchronized long tick() {
        return clock.getAsLong();
    }

    synchronized void heard(BrokerId sender, long senderTerm) {
        if (senderTerm < term) {
            return;
        }
        term = senderTerm;
        heardMillis = tick();
        brokenMillis = OptionalLong.empty();
        if (!is(sender)) {
            leader = Optional.of(sender);
            sinceMillis = heardMillis;
        }
    }

    /// Returns whether `voter` is the leader, and was connected until now.
    synchronized boolean broke(BrokerId voter) {
        boolean isNews = is(voter) && brokenMillis.isEmpty();
        if (isNews) {
            brokenMillis = OptionalLong.of(tick());
        }
        return isNews;
    }

    /// The port of `voter` has accepted a connection. A paused process does that too, so the silence goes on.
    synchronized void reached(BrokerId voter) {
        if (is(voter)) {
            brokenMillis = OptionalLong.empty();
        }
    }

    synchronized boolean isGone(BrokerId voter) {
        return is(voter) && brokenMillis.isPresent() && tick() - brokenMillis.getAsLong() >= RECONNECT_MILLIS_MAX;
    }

    /// Returns the last leader and forgets it, because a voter that succeeds itself has no predecessor.
    synchronized Optional<FormerLeader> take() {
        var former = leader.filter(_ -> heardMillis - sinceMillis >= LED_MILLIS_MIN)
                .map(id -> new FormerLeader(id, tick() - heardMillis, isGone(id)));
        leader = Optional.empty();
        return former;
    }

    private boolean is(BrokerId voter) {
        return leader.equals(Optional.of(voter));
    }
}
