package io.weirlog.server.queue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.history.RecentMetrics;
import io.weirlog.server.metrics.DynamicGauge;
import io.weirlog.server.partition.RestoredTopics;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metrics of the queues that this broker coordinates. They are collected at intervals, so a scrape never waits.
///
/// Totals are gauges: they belong to the queue, and move to another broker with its coordinator.
public final class QueueMeters implements AutoCloseable {
    /// Limits the queues with metrics, since each has 14 series. The queues with the oldest jobs are kept.
    private static final int QUEUES_MAX = 500;

    private static final Comparator<QueueDescription> OLDEST_FIRST = Comparator.comparingLong(
                    (QueueDescription queue) -> queue.oldestMillis().orElse(Long.MAX_VALUE))
            .thenComparing(QueueDescription::name);
    private static final long ANSWER_SECONDS_MAX = 5;
    private static final Logger LOG = LoggerFactory.getLogger(QueueMeters.class);

    private final Coordinators<QueueRequest, QueueReply> coordinators;
    private final Supplier<MetadataImage> images;
    private final RecentMetrics history;
    private final DynamicGauge jobs;
    private final DynamicGauge outcomes;
    private final DynamicGauge oldest;
    private final DynamicGauge idle;
    private final DynamicGauge full;
    private final ScheduledExecutorService timer = Timers.named("weirlog-queue-meters");

    public QueueMeters(
            Coordinators<QueueRequest, QueueReply> coordinators,
            Supplier<MetadataImage> images,
            MeterRegistry registry,
            RecentMetrics history,
            Duration interval) {
        this.coordinators = coordinators;
        this.images = images;
        this.history = history;
        this.jobs = new DynamicGauge("weirlog.queue.jobs", "Jobs in each state", registry);
        this.outcomes = new DynamicGauge(
                "weirlog.queue.outcomes", "Outcomes of jobs and attempts since the queue's creation", registry);
        this.oldest = new DynamicGauge("weirlog.queue.oldest.seconds", "Age of the oldest unfinished job", registry);
        this.idle =
                new DynamicGauge("weirlog.queue.idle.workers", "Requests and streams that wait for a job", registry);
        this.full = new DynamicGauge("weirlog.queue.full", "1 if a limit keeps new jobs back", registry);
        var _ = Scheduler.every(interval, timer, "queue-meters", this::measure);
    }

    private void measure() {
        try {
            var queues = new TreeSet<>(OLDEST_FIRST);
            for (var partition : coordinators.partitions()) {
                collect(partition, queues);
            }
            publishUnlessClosed(queues);
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /// The lock keeps a late round from registering gauges after [#close].
    private synchronized void publishUnlessClosed(Collection<QueueDescription> queues) {
        if (!timer.isShutdown()) {
            publish(queues);
        }
    }

    private void collect(TopicPartition partition, NavigableSet<QueueDescription> queues) throws InterruptedException {
        try {
            var after = Optional.<String>empty();
            do {
                var answer = coordinators
                        .ask(partition, new QueueRequest.ListQueues(after, QUEUES_MAX))
                        .get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
                if (!(answer instanceof Answer.Given<QueueReply> replied
                        && replied.reply() instanceof QueueReply.Listed page)) {
                    return;
                }
                // The jobs of a standby's queue grow old and are deleted, while the primary works them.
                page.queues().stream()
                        .filter(queue -> !RestoredTopics.areClosedByMirror(
                                images.get(), queue.settings().topics().keySet()))
                        .forEach(queues::add);
                while (queues.size() > QUEUES_MAX) {
                    queues.removeLast();
                }
                after = page.hasMore() ? Optional.of(page.queues().getLast().name()) : Optional.empty();
            } while (after.isPresent());
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            LOG.debug("could not measure the queues of {}", partition, e);
        }
    }

    private void publish(Collection<QueueDescription> queues) {

        jobs.set(rows(queues, "state", QueueMeters::states));
        outcomes.set(rows(queues, "outcome", QueueMeters::totals));
        ToDoubleFunction<QueueDescription> age =
                queue -> Math.max(0, queue.nowMillis() - queue.oldestMillis().orElse(queue.nowMillis())) / 1e3;
        oldest.set(rows(queues, age));
        idle.set(rows(queues, QueueDescription::waitingTakes));
        full.set(rows(queues, queue -> queue.full().isPresent() ? 1 : 0));
        for (var queue : queues) {
            var states = states(queue);
            history.recordQueue(
                    queue.name(),
                    states.getOrDefault("ready", 0L),
                    states.getOrDefault("leased", 0L),
                    age.applyAsDouble(queue));
        }
    }

    private static Map<String, Long> states(QueueDescription queue) {
        var jobs = queue.backlog();
        return Map.of(
                "ready",
                jobs.unread() + jobs.ready(),
                "leased",
                jobs.leased() + jobs.pending(),
                "waiting",
                jobs.waiting() + jobs.blocked(),
                "dying",
                jobs.dying(),
                "dead",
                queue.deadLetters());
    }

    private static Map<String, Long> totals(QueueDescription queue) {
        var totals = queue.totals();
        return Map.of(
                "done",
                totals.done(),
                "dead",
                totals.dead(),
                "gone",
                totals.gone() - totals.goneBy().onPurpose(),
                "dropped",
                totals.goneBy().onPurpose(),
                "retried",
                totals.retried(),
                "expired",
                totals.expired());
    }

    private static Map<Tags, Double> rows(
            Collection<QueueDescription> queues, ToDoubleFunction<QueueDescription> value) {
        var rows = new HashMap<Tags, Double>();
        queues.forEach(queue -> rows.put(Tags.of("queue", queue.name()), value.applyAsDouble(queue)));
        return rows;
    }

    private static Map<Tags, Double> rows(
            Collection<QueueDescription> queues, String label, Function<QueueDescription, Map<String, Long>> values) {
        var rows = new HashMap<Tags, Double>();
        for (var queue : queues) {
            values.apply(queue)
                    .forEach((name, value) -> rows.put(Tags.of("queue", queue.name(), label, name), (double) value));
        }
        return rows;
    }

    @Override
    public synchronized void close() {
        timer.shutdownNow();
        publish(List.of());
    }
}
