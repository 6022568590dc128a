package io.weirlog.common;

/// The leader epochs that a partition has passed in its last leap after a cold start (ADR 66). Rules that count
/// elections leave them out, because nobody has led in them.
///
/// @param after the last epoch before the leap
public record SkippedEpochs(int after, int count) {
    public static final SkippedEpochs NONE = new SkippedEpochs(0, 0);

    public SkippedEpochs {
        Invariant.check(isValid(after, count), "%d epochs are skipped after epoch %d", count, after);
    }

    public static boolean isValid(int after, int count) {
        return after >= 0 && count >= 0 && (long) after + count < Integer.MAX_VALUE;
    }

    /// Returns the epoch of the election that followed this one.
    public LeaderEpoch next(LeaderEpoch epoch) {
        return epoch.value() == after ? new LeaderEpoch(after + count + 1) : epoch.next();
    }

    /// Returns the number of the epoch before this one, or -1 for epoch 0.
    public int previous(LeaderEpoch epoch) {
        return epoch.value() == after + count + 1 ? after : epoch.value() - 1;
    }
}
