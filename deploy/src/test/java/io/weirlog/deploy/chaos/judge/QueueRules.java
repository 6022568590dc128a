package io.weirlog.deploy.chaos.judge;

import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Place;
import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;

/// A job is done at least once or ends as dead. It runs neither before it is due nor before earlier jobs of its key.
final class QueueRules {
    /// The history's clock is monotonic, and the brokers' is not.
    private static final long CLOCK_TOLERANCE_MILLIS = 100;
    /// A clock is set back only after its span has ended.
    private static final long CLOCK_RESET_MILLIS = 10_000;

    private QueueRules() {}

    /// Checks a queue whose workers write each result in the transaction that settles its job.
    static void checkOrdered(Recording recording, List<Span> spans, Findings findings) {
        var writes = checkPuts(recording, findings);
        writes.checkProcessedOnce();
        checkOrder(recording, writes, findings);
        checkDelays(recording, spans, findings);
        findings.count("dead letters", writes.items(Place.DEAD).count());
        if (recording.stored(Place.OUTPUT).isEmpty()) {
            findings.add(Kind.VACUOUS, "no job has a result");
        }
    }

    /// Checks a queue without results, order or dead letters.
    static void checkShared(Recording recording, Findings findings) {
        var worked = recording.all(Event.Worked.class).map(Event.Worked::job).collect(Collectors.toSet());
        checkPuts(recording, findings)
                .items(Place.INPUT)
                .filter(job -> !worked.contains(job))
                .forEach(job -> findings.add(Kind.NOT_PROCESSED, "no worker got %s", job));
    }

    private static Writes checkPuts(Recording recording, Findings findings) {
        var writes = new Writes(recording, findings);
        writes.checkNothingAdded();
        writes.checkNothingMissing();
        var jobs = writes.items(Place.INPUT).collect(Collectors.toSet());
        recording
                .all(Event.Worked.class)
                .filter(worked -> !jobs.contains(worked.job()))
                .forEach(worked -> findings.add(
                        Kind.UNCOMMITTED_READ, "a worker got %s, which the final read lacks", worked.job()));
        findings.count("jobs", jobs.size());
        return writes;
    }

    /// A job can die of expired leases that no worker saw, so only jobs with a result bind their successors. A late
    /// delivery under an expired lease is no fault.
    private static void checkOrder(Recording recording, Writes writes, Findings findings) {
        var resultOffsets = new HashMap<Item, Long>();
        recording.stored(Place.OUTPUT).forEach(row -> resultOffsets.putIfAbsent(row.item(), row.offset()));
        var predecessors = new HashMap<Item, Item>();
        var lastOfKey = new HashMap<String, Item>();
        writes.items(Place.INPUT).distinct().forEach(job -> {
            var before = resultOffsets.containsKey(job) ? lastOfKey.put(job.key(), job) : lastOfKey.get(job.key());
            if (before != null) {
                predecessors.put(job, before);
                if (resultOffsets.getOrDefault(job, Long.MAX_VALUE) < resultOffsets.getOrDefault(before, 0L)) {
                    findings.add(Kind.JOB_OUT_OF_ORDER, "the result of %s precedes that of %s", job, before);
                }
            }
        });
        var done = new HashSet<Item>();
        recording.all(Event.Worked.class).forEach(worked -> {
            var before = predecessors.get(worked.job());
            if (before != null && !done.contains(before)) {
                findings.add(Kind.JOB_OUT_OF_ORDER, "%s ran before %s was done", worked.job(), before);
            }
            if (worked.done()) {
                done.add(worked.job());
            }
        });
    }

    private static void checkDelays(Recording recording, List<Span> spans, Findings findings) {
        record Delay(long putMillis, long dueMillis) {}
        var clockSteps =
                spans.stream().filter(span -> span.kind().contains("clock")).toList();
        var delays = new HashMap<Item, Delay>();
        for (var timed : recording.events()) {
            if (timed.event() instanceof Event.Delayed(var job, var dueMillis)) {
                delays.put(job, new Delay(timed.atMillis(), dueMillis));
            } else if (timed.event() instanceof Event.Worked worked
                    && delays.get(worked.job()) instanceof Delay(var putMillis, var dueMillis)
                    && timed.atMillis() < dueMillis - CLOCK_TOLERANCE_MILLIS
                    && clockSteps.stream()
                            .noneMatch(step -> step.overlaps(putMillis - CLOCK_RESET_MILLIS, timed.atMillis()))) {
                findings.add(
                        Kind.JOB_EARLY,
                        "%s ran at %d ms and was due at %d ms",
                        worked.job(),
                        timed.atMillis(),
                        dueMillis);
            }
        }
        findings.count("delayed jobs", delays.size());
    }
}
