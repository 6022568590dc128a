package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.Start;
import java.util.Optional;
import java.util.OptionalLong;

/// Maintains where a queue began in a partition. No worker was offered the records before that offset, so
/// `retention.queue` must not take them for finished ones. The offset only falls.
final class StartOffsets {
    private StartOffsets() {}

    /// Returns `next` with the offset at which the queue began in this partition, if that offset is known.
    static Cursor carry(Source source, Cursor next) {
        var known = source.cursor().marks().began();
        if (known.isEmpty() && next.marks().began().isEmpty()) {
            known = find(source, next);
            if (known.isEmpty()) {
                return next;
            }
        }
        long began = Math.min(known.orElse(Long.MAX_VALUE), next.marks().began().orElse(Long.MAX_VALUE));
        return at(
                next,
                next.unresolved().isEmpty() ? Math.min(began, next.position().offset()) : began);
    }

    private static OptionalLong find(Source source, Cursor next) {
        if (next.unresolved().isEmpty()) {
            // A cursor of version 0.3.0 has no stored beginning, so derive it from the totals. They count each
            // offset since the beginning, unless a seek has moved the cursor.
            long passed = next.totals().finished()
                    + next.totals().skipped()
                    + source.backlog().open();
            return OptionalLong.of(Math.max(0, next.position().offset() - passed));
        }
        // A seek may replace a start that no leader has resolved yet.
        var replaced = source.cursor()
                .unresolved()
                .filter(_ -> next.generation() != source.cursor().generation());
        if (replaced.orElse(null) instanceof Start.At(var offset)) {
            return OptionalLong.of(offset.value());
        }
        return replaced.equals(Optional.of(Start.EARLIEST)) ? OptionalLong.of(0) : OptionalLong.empty();
    }

    /// Lowers the beginning to 0 once the log has no earlier records.
    static void follow(Source source, long logStart, Changes changes) {
        long began = source.cursor().marks().began().orElse(0);
        if (began > 0 && began <= logStart) {
            source.store(at(source.cursor(), 0), changes);
        }
    }

    static Cursor at(Cursor cursor, long began) {
        var marks = cursor.marks();
        return marks.began().equals(OptionalLong.of(began))
                ? cursor
                : cursor.with(
                        cursor.totals(),
                        new Cursor.Marks(
                                marks.repeatsBefore(), marks.dropped(), OptionalLong.of(began), marks.singles()));
    }
}
