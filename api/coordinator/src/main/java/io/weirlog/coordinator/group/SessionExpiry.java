package io.weirlog.coordinator.group;

/// Decides when a member's session has expired.
///
/// After a pause of its process, a coordinator may still have unread heartbeats. So it checks a member some time before
/// it may fence it. If that check or the fencing runs late, it waits the same time again.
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
