package io.weirlog.coordinator.group;

/// Judges whether a member's time is over.
///
/// After a pause of its process, a coordinator has still to read the heartbeats that came meanwhile. So it looks
/// for a member some time before it may fence it, and if that look or the fencing comes late, it waits as long
/// again.
final class SessionExpiry {
    /// The time between the look and the fencing is this part of a session.
    private static final int LOOKS_PER_SESSION = 4;

    private long lookedAtMillis;

    SessionExpiry(long nowMillis) {
        lookedAtMillis = nowMillis;
    }

    /// When to look next.
    ///
    /// @param overdueAtMillis when the member's time is over if nothing is heard of it
    long dueAtMillis(long overdueAtMillis, int sessionMillis) {
        var lookAt = overdueAtMillis - patienceMillis(sessionMillis);
        return lookedAtMillis < lookAt ? lookAt : fencedAtMillis(overdueAtMillis, sessionMillis);
    }

    /// Looks for the member.
    ///
    /// @return whether its time is over, and the coordinator has been awake for the last part of it
    boolean look(long overdueAtMillis, int sessionMillis, long nowMillis) {
        var lookAt = overdueAtMillis - patienceMillis(sessionMillis);
        var fencedAt = fencedAtMillis(overdueAtMillis, sessionMillis);
        if (lookedAtMillis < lookAt || nowMillis > fencedAt + patienceMillis(sessionMillis)) {
            if (nowMillis >= lookAt) {
                lookedAtMillis = nowMillis;
            }
            return false;
        }
        return nowMillis >= fencedAt;
    }

    private long fencedAtMillis(long overdueAtMillis, int sessionMillis) {
        return Math.max(overdueAtMillis, lookedAtMillis + patienceMillis(sessionMillis));
    }

    private static long patienceMillis(int sessionMillis) {
        return sessionMillis / LOOKS_PER_SESSION;
    }
}
