package io.weirlog.coordinator.queue;

/// Counts the outcomes of records since the queue was created.
///
/// @param dead buried or out of attempts, with or without a dead letter
/// @param gone lost before they were finished: to retention, truncation, compaction or the deletion of their topic
/// @param skipped offsets without a job: markers, aborted records, and records compacted before the queue came to them
/// @param retried attempts that a worker reported as failed
/// @param expired attempts whose lease ran out
public record Totals(long done, long dead, long gone, long skipped, long retried, long expired) {
    public static final Totals ZERO = new Totals(0, 0, 0, 0, 0, 0);

    enum Kind {
        DONE,
        DEAD,
        GONE,
        SKIPPED,
        RETRIED,
        EXPIRED
    }

    Totals plus(Kind kind, long count) {
        return switch (kind) {
            case DONE -> new Totals(done + count, dead, gone, skipped, retried, expired);
            case DEAD -> new Totals(done, dead + count, gone, skipped, retried, expired);
            case GONE -> new Totals(done, dead, gone + count, skipped, retried, expired);
            case SKIPPED -> new Totals(done, dead, gone, skipped + count, retried, expired);
            case RETRIED -> new Totals(done, dead, gone, skipped, retried + count, expired);
            case EXPIRED -> new Totals(done, dead, gone, skipped, retried, expired + count);
        };
    }

    Totals plus(Totals that) {
        return new Totals(
                done + that.done,
                dead + that.dead,
                gone + that.gone,
                skipped + that.skipped,
                retried + that.retried,
                expired + that.expired);
    }
}
