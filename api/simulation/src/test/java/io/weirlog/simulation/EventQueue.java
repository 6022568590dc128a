package io.weirlog.simulation;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The events of a run that are yet to come, earliest first.
///
/// A heap with the times in an array of their own. Most events are timeouts that wait for long, and a
/// `PriorityQueue` spends a tenth of a run on fetching them from memory to compare them.
final class EventQueue {
    private static final int FIRST_CAPACITY = 1024;

    private long[] times = new long[FIRST_CAPACITY];
    private @Nullable Event[] events = new Event[FIRST_CAPACITY];
    private int size;
    private long added;

    private record Event(int tieBreak, long number, Runnable action) {
        boolean goesBefore(Event that) {
            return tieBreak == that.tieBreak ? number < that.number : tieBreak < that.tieBreak;
        }
    }

    /// @param tieBreak of events at the same time the lowest is first; if these are equal too, the oldest
    void add(long atMicros, int tieBreak, Runnable action) {
        if (size == times.length) {
            times = Arrays.copyOf(times, 2 * size);
            events = Arrays.copyOf(events, 2 * size);
        }
        var event = new Event(tieBreak, added++, action);
        var place = size++;
        while (place > 0 && goesBefore(atMicros, event, (place - 1) / 2)) {
            move((place - 1) / 2, place);
            place = (place - 1) / 2;
        }
        times[place] = atMicros;
        events[place] = event;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /// When the first event is due; there must be one.
    long firstMicros() {
        return times[Objects.checkIndex(0, size)];
    }

    Runnable removeFirst() {
        var first = event(0);
        var last = event(--size);
        var lastMicros = times[size];
        var place = 0;
        for (var child = 1; child < size; child = 2 * place + 1) {
            if (child + 1 < size && goesBefore(times[child + 1], event(child + 1), child)) {
                child++;
            }
            if (goesBefore(lastMicros, last, child)) {
                break;
            }
            move(child, place);
            place = child;
        }
        times[place] = lastMicros;
        events[place] = last;
        events[size] = null;
        return first.action();
    }

    private boolean goesBefore(long atMicros, Event event, int place) {
        return atMicros == times[place] ? event.goesBefore(event(place)) : atMicros < times[place];
    }

    private Event event(int place) {
        return Objects.requireNonNull(events[place]);
    }

    private void move(int from, int to) {
        times[to] = times[from];
        events[to] = events[from];
    }
}
