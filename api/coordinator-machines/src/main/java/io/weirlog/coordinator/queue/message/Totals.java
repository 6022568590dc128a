package io.weirlog.coordinator.queue.message;

/// Counts the outcomes of records since the queue was created.
///
/// @param dead buried or out of attempts, with or without a dead letter
/// @param gone removed before they were finished
/// @param skipped offsets without a job, such as markers and aborted records
/// @param retried attempts that a worker reported as failed
/// @param expired attempts whose lease ran out
/// @param goneBy `gone` by cause, without the records that version 0.3.0 counted
public record Totals(
        long done, long dead, long gone, long skipped, long retried, long expired, GoneBy goneBy, Intake intake) {
    public static final Totals ZERO = new Totals(0, 0, 0, 0, 0, 0);

    /// Most causes never occur, and each partition of each queue has totals.
    public Totals {
        goneBy = goneBy.equals(GoneBy.ZERO) ? GoneBy.ZERO : goneBy;
        intake = intake.equals(Intake.ZERO) ? Intake.ZERO : intake;
    }

    /// @param compaction also counts the holes that were left by skipping damaged records
    /// @param operator dropped singly, or with a topic that was removed from the queue
    /// @param deletion records whose topic was deleted
    public record GoneBy(long retention, long compaction, long seek, long operator, long truncation, long deletion) {
        public static final GoneBy ZERO = new GoneBy(0, 0, 0, 0, 0, 0);

        /// The jobs that an operator chose to give up.
        public long onPurpose() {
            return seek + operator;
        }

        GoneBy plus(GoneBy that) {
            return new GoneBy(
                    retention + that.retention,
                    compaction + that.compaction,
                    seek + that.seek,
                    operator + that.operator,
                    truncation + that.truncation,
                    deletion + that.deletion);
        }
    }

    /// The jobs that have entered the queue; see `JobCounts`.
    ///
    /// @param repeated jobs that a backward seek made ready again
    public record Intake(long put, long repeated, long kicked) {
        public static final Intake ZERO = new Intake(0, 0, 0);

        public long sum() {
            return put + repeated + kicked;
        }

        Intake plus(Intake that) {
            return new Intake(put + that.put, repeated + that.repeated, kicked + that.kicked);
        }
    }

    public enum Kind {
        DONE,
        DEAD,
        GONE_BY_RETENTION,
        GONE_BY_COMPACTION,
        GONE_BY_SEEK,
        GONE_BY_OPERATOR,
        GONE_BY_TRUNCATION,
        GONE_BY_DELETION,
        SKIPPED,
        RETRIED,
        EXPIRED
    }

    public Totals(long done, long dead, long gone, long skipped, long retried, long expired) {
        this(done, dead, gone, skipped, retried, expired, GoneBy.ZERO, Intake.ZERO);
    }

    public long finished() {
        return done + dead + gone;
    }

    public Totals plus(Kind kind, long count) {
        return plus(
                switch (kind) {
                    case DONE -> new Totals(count, 0, 0, 0, 0, 0);
                    case DEAD -> new Totals(0, count, 0, 0, 0, 0);
                    case SKIPPED -> new Totals(0, 0, 0, count, 0, 0);
                    case RETRIED -> new Totals(0, 0, 0, 0, count, 0);
                    case EXPIRED -> new Totals(0, 0, 0, 0, 0, count);
                    case GONE_BY_RETENTION -> ofGone(count, new GoneBy(count, 0, 0, 0, 0, 0));
                    case GONE_BY_COMPACTION -> ofGone(count, new GoneBy(0, count, 0, 0, 0, 0));
                    case GONE_BY_SEEK -> ofGone(count, new GoneBy(0, 0, count, 0, 0, 0));
                    case GONE_BY_OPERATOR -> ofGone(count, new GoneBy(0, 0, 0, count, 0, 0));
                    case GONE_BY_TRUNCATION -> ofGone(count, new GoneBy(0, 0, 0, 0, count, 0));
                    case GONE_BY_DELETION -> ofGone(count, new GoneBy(0, 0, 0, 0, 0, count));
                });
    }

    private static Totals ofGone(long count, GoneBy reasons) {
        return new Totals(0, 0, count, 0, 0, 0, reasons, Intake.ZERO);
    }

    public Totals plus(Intake more) {
        return new Totals(done, dead, gone, skipped, retried, expired, goneBy, intake.plus(more));
    }

    public Totals plus(Totals that) {
        return new Totals(
                done + that.done,
                dead + that.dead,
                gone + that.gone,
                skipped + that.skipped,
                retried + that.retried,
                expired + that.expired,
                goneBy.plus(that.goneBy),
                intake.plus(that.intake));
    }
}
