package io.weirlog.coordinator.queue;

/// The kicked dead letters that follow the cursor in a partition of the dead topic.
///
/// @param end one past the last kicked letter. A job that dies again lies beyond it, and waits for the next kick.
/// @param letters the kicked letters that the cursor has not passed
/// @param redrives whether they go back to their original topics rather than to the workers
/// @param trimmed whether retention has overtaken the cursor since the kick
/// @param truncated whether a truncation has lowered the end
public record KickRange(long end, long letters, boolean redrives, boolean trimmed, boolean truncated) {
    public static final KickRange NONE = new KickRange(0, 0, false, false, false);

    KickRange minus(long passed) {
        return passed >= letters ? NONE : new KickRange(end, letters - passed, redrives, trimmed, truncated);
    }
}
