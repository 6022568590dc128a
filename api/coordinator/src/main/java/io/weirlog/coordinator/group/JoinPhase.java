package io.weirlog.coordinator.group;

import io.weirlog.coordinator.Moment;
import java.util.NavigableSet;
import java.util.TreeSet;

/// How long a classic group waits for members to join before its next generation begins: until all have, but for no
/// longer than the slowest of them may take.
///
/// After a change of coordinators it waits for the former members first. Some notice the change late, above all
/// if the machine of the last coordinator is gone. Until all are back they need not join, and go on reading. A
/// member is gone if it has not come within the longest of their session timeouts, at most
/// [GroupConfig#RETURN_MILLIS_MAX].
final class JoinPhase {
    private final GroupConfig config;
    private final ClassicMembers members;
    private long sinceMillis;
    private long notBeforeMillis;
    /// Whether others may come whom the group does not know yet.
    private boolean isGathering;
    private boolean isReturning;
    private int formerMembers;
    /// Former members that have come, or left, since. No more than there were.
    private final NavigableSet<MemberId> returned = new TreeSet<>();
    /// When former members need not be waited for any longer.
    private long returnEndMillis;

    JoinPhase(GroupConfig config, ClassicMembers members) {
        this.config = config;
        this.members = members;
    }

    /// @param wasEmpty then members that start together join one generation
    void begin(boolean wasEmpty, Moment now) {
        isGathering = wasEmpty;
        sinceMillis = now.monotonicMillis();
        notBeforeMillis = sinceMillis;
    }

    /// Members come again that the last coordinator had. Who they are, this one does not know.
    ///
    /// @param formerCount how many there were; 0 if that is not known
    /// @param sessionMillis the longest of their session timeouts
    void beginReturn(int formerCount, int sessionMillis, Moment now) {
        begin(true, now);
        isReturning = true;
        formerMembers = formerCount;
        returnEndMillis = sinceMillis + Math.min(sessionMillis, GroupConfig.RETURN_MILLIS_MAX);
    }

    /// A former member has come, or will not come any more.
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

    /// Whether members may go on as they are: others have to come before it is of use to join again.
    boolean awaitsReturn(Moment now) {
        return isReturning && now.monotonicMillis() < returnEndMillis;
    }

    /// Somebody has joined who was no member.
    void newcomer(Moment now) {
        if (isGathering) {
            notBeforeMillis = Math.max(notBeforeMillis, now.monotonicMillis() + config.initialRebalanceMillis());
        }
    }

    /// Nobody who could go on has joined, but static members may do so until their sessions are over.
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

    /// When it is over if nothing happens.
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
