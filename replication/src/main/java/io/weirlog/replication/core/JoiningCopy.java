package io.weirlog.replication.core;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.Optional;
import java.util.OptionalLong;

/// Keeps a follower with `durability=page-cache` out of the in-sync set until its copy is durable (R8). Once it is in
/// sync, a reassignment may delete the replicas that synced those records long ago.
///
/// The follower syncs when it has caught up, and holds back the acknowledgement that would let it join. Later records
/// do not wait for a sync, because a follower that is always one sync behind might never reach a busy leader.
/// A follower that has not joined soon after that sync needs another one.
final class JoiningCopy {
    private static final long SYNC_COUNTS_MILLIS = 1_000;

    private final LogOutline log;
    private final LeaderEpoch leaderEpoch;
    private boolean isJoining;
    private Optional<Offset> caughtUpAt = Optional.empty();
    private OptionalLong syncedAtMillis = OptionalLong.empty();

    JoiningCopy(LogOutline log, LeaderEpoch leaderEpoch) {
        this.log = log;
        this.leaderEpoch = leaderEpoch;
    }

    void assigned(boolean complete) {
        isJoining = !complete;
        if (complete) {
            forgetSync();
        }
    }

    /// Forgets the last sync, because the log may have been truncated or have fallen behind since the last session.
    void accepted(Offset leaderWatermark) {
        forgetSync();
        appended(leaderWatermark);
    }

    /// Notes when the log has caught up. A new leader's watermark may be stale, so only a record of its epoch proves
    /// that this log has all earlier records.
    void appended(Offset leaderWatermark) {
        if (couldJoin(leaderWatermark)
                && caughtUpAt.isEmpty()
                && log.latestEpoch().equals(Optional.of(leaderEpoch))) {
            caughtUpAt = Optional.of(log.end());
        }
    }

    /// Notes when the copy became durable, and returns whether that sync has just become too old for joining.
    boolean expireSync(long nowMillis) {
        if (syncedAtMillis.isEmpty()) {
            if (caughtUpAt.isPresent() && !log.syncedEnd().isBefore(caughtUpAt.get())) {
                syncedAtMillis = OptionalLong.of(nowMillis);
            }
            return false;
        }
        var isOver = nowMillis - syncedAtMillis.getAsLong() >= SYNC_COUNTS_MILLIS;
        if (isOver) {
            forgetSync();
        }
        return isOver;
    }

    boolean needsTicks() {
        return syncedAtMillis.isPresent();
    }

    private void forgetSync() {
        caughtUpAt = Optional.empty();
        syncedAtMillis = OptionalLong.empty();
    }

    /// Whether only synced records may be acknowledged.
    boolean awaitsSync(Offset leaderWatermark) {
        return couldJoin(leaderWatermark)
                && caughtUpAt.map(log.syncedEnd()::isBefore).orElse(true);
    }

    private boolean couldJoin(Offset leaderWatermark) {
        return isJoining && !log.end().isBefore(leaderWatermark);
    }
}
