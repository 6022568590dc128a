package io.weirlog.coordinator;

/// Decides when a member's session has expired.
///
/// After a pause of its process, a coordinator may still have unread heartbeats. So it checks a member some time before
/// it may fence it. If that check or the fencing runs very late, it waits the same time again. A fencing that is only a
/// little late waits for the next tick, which follows the heartbeats that are queued at the coordinator.
public final class SessionExpiry {
    /// The session timeout divided by this number is the delay between the early check and the fencing.
    private static final int LOOKS_PER_SESSION = 4;

    private long lookedAtMillis;
    private long deferredAtMillis = Long.MIN_VALUE;

    public SessionExpiry(long nowMillis) {
        lookedAtMillis = nowMillis;
    }

    /// Skips the early check if a former coordinator has seen the part of the session in which it was due.
    public void resume(long overdueAtMillis, int sessionMillis) {
        lookedAtMillis = Math.min(lookedAtMillis, overdueAtMillis - patienceMillis(sessionMillis));
    }

    /// Returns the time of the next check.
    ///
    /// @param overdueAtMillis the time at which the member expires without a further heartbeat
    public long dueAtMillis(long overdueAtMillis, int sessionMillis) {
        var lookAt = overdueAtMillis - patienceMillis(sessionMillis);
        return lookedAtMillis < lookAt ? lookAt : fencedAtMillis(overdueAtMillis, sessionMillis);
    }

    /// Runs an expiry check.
    ///
    /// @return whether the timeout has passed, and the coordinator was running during its last part
    public boolean look(long overdueAtMillis, int sessionMillis, long nowMillis) {
        var lookAt = overdueAtMillis - patienceMillis(sessionMillis);
        var fencedAt = fencedAtMillis(overdueAtMillis, sessionMillis);
        if (lookedAtMillis < lookAt || nowMillis > fencedAt + patienceMillis(sessionMillis)) {
            if (nowMillis >= lookAt) {
                lookedAtMillis = nowMillis;
            }
            return false;
        }
        if (nowMillis > fencedAt && deferredAtMillis < fencedAt) {
            deferredAtMillis = nowMillis;
            return false;
        }
        return nowMillis >= fencedAt;
    }

    private long fencedAtMillis(long overdueAtMillis, int sessionMillis) {
        long earliest = Math.max(deferredAtMillis, lookedAtMillis + patienceMillis(sessionMillis));
        return Math.max(overdueAtMillis, earliest);
    }

    private static long patienceMillis(int sessionMillis) {
        return sessionMillis / LOOKS_PER_SESSION;
    }
}
