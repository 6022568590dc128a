package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.Obstacle;
import io.weirlog.coordinator.queue.message.QueueRequest;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Tracks what holds up the dying and kicked jobs of one queue. Kept in memory only: movers and workers soon report to
/// a new coordinator.
final class Obstacles {
    private static final String NO_RECEIVER = "no present worker takes jobs from the dead topic, where kicked jobs lie";

    /// A worker without a job and without a waiting take counts as present for this time after its last take.
    static final long PRESENT_MILLIS = 5000;

    /// Movers repeat their report well within this time while its cause lasts.
    private static final long REPORT_MILLIS = 30_000;

    private final WorkQueue queue;
    private final Map<Obstacle.Kind, Report> reported = new EnumMap<>(Obstacle.Kind.class);

    /// The latest take that could get kicked jobs, and the latest that could not.
    private final Map<Boolean, Visit> visits = new HashMap<>();

    private long nowMillis;

    private record Report(Obstacle obstacle, long millis) {}

    private record Visit(String holder, long millis) {}

    Obstacles(WorkQueue queue) {
        this.queue = queue;
    }

    void report(Obstacle obstacle) {
        reported.values()
                .removeIf(old -> old.obstacle().partition().equals(obstacle.partition())
                        && old.obstacle().offset() == obstacle.offset());
        reported.put(obstacle.kind(), new Report(obstacle, nowMillis));
    }

    /// Notes the time, and the worker that sends a take.
    void observe(QueueRequest request, Changes changes) {
        nowMillis = changes.nowMillis();
        if (request instanceof QueueRequest.Take take
                && queue.settings().deadTopic().isPresent()
                && queue.takes().admission().correction(take.wish()).isEmpty()) {
            visits.put(receivesKicks(take), new Visit(take.holder(), nowMillis));
        }
    }

    private boolean receivesKicks(QueueRequest.Take take) {
        return queue.deadSources().limit(1).allMatch(source -> Admission.admits(take.wish(), source))
                && take.wish()
                        .partitions()
                        .map(only -> only.stream()
                                .flatMap(id -> queue.source(id).stream())
                                .anyMatch(Source::ofDeadTopic))
                        .orElse(true);
    }

    /// Whether the queue has workers, and none of them can get kicked jobs.
    private boolean lacksReceiver() {
        return hasWorker(false) && !hasWorker(true);
    }

    private boolean hasWorker(boolean receives) {
        var last = visits.get(receives);
        return queue.takes().anyWaits(take -> receivesKicks(take) == receives)
                || (last != null
                        && (nowMillis - last.millis() < PRESENT_MILLIS
                                || !queue.slots().leasedTo(last.holder()).isEmpty()));
    }

    /// Returns at most one obstacle of each kind.
    List<Obstacle> present() {
        var unreceived = queue.deadSources()
                .filter(source ->
                        queue.letters().room(source) > 0 || source.firstReady().isPresent())
                .findFirst()
                .filter(_ -> lacksReceiver())
                .map(source -> new Obstacle(
                        Obstacle.Kind.NO_RECEIVER,
                        queue.settings().deadTopic().orElse(""),
                        source.partition(),
                        source.firstReady().map(OpenSlot::start).orElse(source.offset()),
                        NO_RECEIVER));
        return Stream.concat(reported.values().stream().filter(this::holds).map(Report::obstacle), unreceived.stream())
                .toList();
    }

    private boolean holds(Report report) {
        return nowMillis - report.millis() < REPORT_MILLIS
                && queue.source(report.obstacle().partition())
                        .filter(source -> source.backlog().dying() > 0)
                        .isPresent();
    }
}
