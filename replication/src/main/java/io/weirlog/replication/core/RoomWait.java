package io.weirlog.replication.core;

import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/// The part of [RepairMachine] that decides for a replica whose disk is full. The replica keeps its log, and goes on
/// deleting records, because that may be the only way to free space.
public final class RoomWait {
    /// How often a replica with a full disk asks for its leader's log start. Each time, the leader also sends batches.
    public static final long FOLLOW_MILLIS = 5_000;
    /// The pause before a log that hit a full disk is reopened while it is still full. Each reopening reads its tail.
    static final long REOPEN_MILLIS = 30_000;

    private long neededBytes;
    private long followedMillis;
    private long reopenedMillis;

    public enum Step {
        WAIT,
        /// Takes the role that the metadata assign.
        RESUME,
        /// Reopens the log, and then takes that role.
        REOPEN_AND_RESUME,
        /// Reopens the log and stays out of service, so that the log can delete records again.
        REOPEN,
        /// Follows without room, because the leader's log start arrives only over the replication stream.
        FOLLOW
    }

    /// @param isPoisoned whether a write has failed since the log was opened
    public record Log(boolean isPoisoned, boolean mayBeReopened, boolean hasRole) {}

    /// @param neededBytes the bytes that the replica must write as soon as it resumes
    public void begun(long neededBytes, long nowMillis) {
        this.neededBytes = neededBytes;
        followedMillis = nowMillis;
        reopenedMillis = nowMillis;
    }

    /// Decides whether the wait ends. A leader usually resumes without room: its election means that no better replica
    /// was left, and leading rarely needs disk space.
    public Step resume(Log log, BooleanSupplier mayLeadAsItIs, LongPredicate hasRoomFor) {
        if (!log.mayBeReopened()) {
            return Step.WAIT;
        } else if (log.isPoisoned()) {
            return hasRoomFor.test(neededBytes) ? Step.REOPEN_AND_RESUME : Step.WAIT;
        }
        return mayLeadAsItIs.getAsBoolean() || hasRoomFor.test(neededBytes) ? Step.RESUME : Step.WAIT;
    }

    /// Decides what a replica does that cannot resume yet.
    public Step meanwhile(Log log, long nowMillis) {
        if (log.isPoisoned() && log.mayBeReopened() && nowMillis - reopenedMillis >= REOPEN_MILLIS) {
            reopenedMillis = nowMillis;
            return Step.REOPEN;
        } else if (!log.isPoisoned() && !log.hasRole() && nowMillis - followedMillis >= FOLLOW_MILLIS) {
            followedMillis = nowMillis;
            return Step.FOLLOW;
        }
        return Step.WAIT;
    }
}
