package io.weirlog.coordinator.group;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Decides how long a classic group waits before its next generation begins: until all members have joined, but at most
/// for their longest rebalance timeout.
///
/// A new coordinator first waits for former members that are not stored. Some notice the change late, above all
/// if the machine of the last coordinator is gone. Until all are back they need not join, and go on reading. A
/// member is gone if it has not come within the longest of their session timeouts, at most
/// [GroupConfig#RETURN_MILLIS_MAX].
final class JoinPhase {
    private final GroupConfig config;
    private final ClassicMembers members;
    private long sinceMillis;
    private long notBeforeMillis;
    /// Whether each new member extends the wait by the initial rebalance delay.
    private boolean isGathering;
    private boolean isReturning;
    private int formerMembers;
    /// The former members that have returned or left; at most `formerMembers` entries.
    private final NavigableSet<MemberId> returned = new TreeSet<>();
    /// The time at which the wait for the previous coordinator's members ends.
    private long returnEndMillis;

    JoinPhase(GroupConfig config, ClassicMembers members) {
        this.config = config;
        this.members = members;
    }

    /// @param wasEmpty if true, the initial delay applies, so that members that start together join one generation
    void begin(boolean wasEmpty, Moment now) {
        isGathering = wasEmpty;
        sinceMillis = now.monotonicMillis();
        notBeforeMillis = sinceMillis;
    }

    /// Starts waiting for the previous coordinator's members.
    ///
    /// @param formerCount how many there were; 0 if that is not known
    /// @param sessionMillis the longest of their session timeouts
    void beginReturn(int formerCount, int sessionMillis, Moment now) {
        begin(true, now);
        isReturning = true;
        formerMembers = formerCount;
        returnEndMillis = sinceMillis + Math.min(sessionMillis, GroupConfig.RETURN_MILLIS_MAX);
    }

    /// Records that a former member has returned or left.
    void returned(MemberId member, Moment now) {
        if (isReturning && returned.size() < formerMembers) {
            returned.add(member);
            if (returned.size() == formerMembers) {
                returnEndMillis = Math.min(returnEndMillis, now.monotonicMillis());
            }
        }
    }

    boolean isReturning() {
        return isReturning;
    }

    /// Returns whether former members are still awaited. Meanwhile, those that are back need not rejoin.
    boolean awaitsReturn(Moment now) {
        return isReturning && now.monotonicMillis() < returnEndMillis;
    }

    /// Extends the initial delay, if it applies, because a new member has joined.
    void newcomer(Moment now) {
        if (isGathering) {
            notBeforeMillis = Math.max(notBeforeMillis, now.monotonicMillis() + config.initialRebalanceMillis());
        }
    }

    /// Restarts the phase when no member has rejoined, but static members still may until their sessions expire.
    void prolong(Moment now) {
        end();
        sinceMillis = now.monotonicMillis();
    }

    void end() {
        isReturning = false;
        returned.clear();
    }

    long lastsMillis(Moment now) {
        return now.monotonicMillis() - sinceMillis;
    }

    boolean isOver(Moment now) {
        return now.monotonicMillis() >= endMillis();
    }

    /// Returns the time at which the phase ends if no further request arrives.
    long endMillis() {
        if (isReturning) {
            var isAnybodyMissing = !members.all(ClassicMember::isJoining);
            return returnEndMillis + (isAnybodyMissing ? rebalanceMillis() : 0);
        }
        if (members.isEmpty()) {
            return sinceMillis;
        }
        var last = sinceMillis + Math.max(rebalanceMillis(), isGathering ? config.initialRebalanceMillis() : 0);
        if (!members.all(ClassicMember::isJoining)) {
            return last;
        }
        var awaitedMillis =
                isGathering ? notBeforeMillis : members.awaitedUntilMillis().orElse(notBeforeMillis);
        return Math.min(Math.max(notBeforeMillis, awaitedMillis), last);
    }

    int rebalanceMillis() {
        return Math.clamp(members.rebalanceMillis(), 1, config.rebalanceMillisMax());
    }
}
