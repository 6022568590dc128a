package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.QueueDescription;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// The pages of one partition, and the counts of their jobs. Only [Pages] changes them.
final class SourcePages {
    private final NavigableSet<Parked> all = new TreeSet<>(Parked.BY_START);
    private final NavigableSet<Parked> unblocked = new TreeSet<>(Parked.BY_START);
    private final NavigableSet<Parked> due = new TreeSet<>(Parked.BY_DUE_TIME);
    private long jobs;
    private long readyJobs;
    private long waitingJobs;
    private long dyingJobs;
    private long bytes;

    long jobs() {
        return jobs;
    }

    long bytes() {
        return bytes;
    }

    Optional<Parked> first() {
        return all.isEmpty() ? Optional.empty() : Optional.of(all.first());
    }

    boolean hasReady() {
        return readyJobs > 0;
    }

    boolean isReady(Parked parked) {
        return (parked.first().attempts() > 0 ? due : unblocked).contains(parked);
    }

    /// @param retries whether to look among retries or among first attempts
    Optional<Parked> firstReady(boolean retries) {
        var ready = retries ? due : unblocked;
        return ready.isEmpty() ? Optional.empty() : Optional.of(ready.first());
    }

    /// Returns a copy, so the caller may change the pages.
    List<Parked> all() {
        return List.copyOf(all);
    }

    /// Returns a copy of the pages that may have jobs between the offsets.
    List<Parked> between(long from, long to) {
        return all.stream()
                .takeWhile(parked -> parked.start() < to)
                .filter(parked -> parked.offsets().end() > from)
                .toList();
    }

    long jobsBetween(long from, long to) {
        return between(from, to).stream()
                .mapToLong(parked -> parked.offsets().slice(from, to).count())
                .sum();
    }

    boolean contains(long offset) {
        return jobsBetween(offset, offset + 1) > 0;
    }

    void index(Parked parked, boolean contained) {
        if (contained) {
            all.add(parked);
        } else {
            all.remove(parked);
            setReady(parked, false);
        }
        int sign = contained ? 1 : -1;
        long count = sign * parked.offsets().count();
        bytes += sign * QueueMemory.pageBytes(parked.page());
        jobs += count;
        if (parked.isDying()) {
            dyingJobs += count;
        } else if (parked.isWaiting()) {
            waitingJobs += count;
        }
    }

    void setReady(Parked parked, boolean isReady) {
        var ready = parked.first().attempts() > 0 ? due : unblocked;
        if (isReady ? ready.add(parked) : ready.remove(parked)) {
            long count = parked.hasKey() ? 1 : parked.offsets().count();
            readyJobs += isReady ? count : -count;
        }
    }

    QueueDescription.Backlog backlog() {
        long blocked = jobs - readyJobs - waitingJobs - dyingJobs;
        return new QueueDescription.Backlog(0, readyJobs, 0, waitingJobs, blocked, 0, dyingJobs);
    }
}
