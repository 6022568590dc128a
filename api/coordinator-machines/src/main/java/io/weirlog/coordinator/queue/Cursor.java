package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A queue's stored position in one partition. Each record before it is in a [Slot], in a [Page] or finished, and so
/// is each of [Marks#singles].
///
/// Leases and generations take their numbers from one counter of the queue. Each new number is stored in the cursor
/// that it concerns, so the largest `serial` restores the counter.
///
/// @param generation changes with each seek. Slots of other generations and leases with lower numbers are void (Q5).
/// @param unresolved present until the leader has found the start; `position` means nothing until then
public record Cursor(
        long generation,
        long serial,
        Optional<Start> unresolved,
        Position position,
        Totals totals,
        Marks marks,
        KickRange kick) {
    /// @param repeatsBefore the offset from which a seek has moved the cursor back; otherwise 0
    /// @param dropped the ascending offsets of jobs that an operator dropped while they had no slot
    /// @param began see [StartOffsets]
    /// @param singles the ascending offsets of dead letters that were kicked alone, and opened ahead of the cursor
    public record Marks(long repeatsBefore, List<Long> dropped, OptionalLong began, List<Long> singles) {
        public static final Marks NONE = new Marks(0, List.of());

        public Marks {
            dropped = List.copyOf(dropped);
            singles = List.copyOf(singles);
        }

        public Marks(long repeatsBefore, List<Long> dropped) {
            this(repeatsBefore, dropped, OptionalLong.empty(), List.of());
        }
    }

    public Cursor(long generation, long serial, Optional<Start> unresolved, Position position, Totals totals) {
        this(generation, serial, unresolved, position, totals, Marks.NONE, KickRange.NONE);
    }

    static Cursor starting(long generation, Start start, Totals totals) {
        return new Cursor(generation, generation, Optional.of(start), Position.at(0), totals);
    }

    Cursor at(Position moved) {
        return new Cursor(generation, serial, Optional.empty(), moved, totals, marks, kick);
    }

    Cursor with(KickRange range) {
        return new Cursor(generation, serial, unresolved, position, totals, marks, range);
    }

    Cursor withSerial(long last) {
        return new Cursor(generation, last, unresolved, position, totals, marks, kick);
    }

    Cursor counting(Totals.Kind kind, long count) {
        return with(totals.plus(kind, count), marks);
    }

    Cursor with(Totals newTotals, Marks newMarks) {
        return new Cursor(generation, serial, unresolved, position, newTotals, newMarks, kick);
    }
}
