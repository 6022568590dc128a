package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.Nodes;
import io.weirlog.record.Compression;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/// The measurements of `bench/queues`. Each is one turn of one contender, with a new queue and new workers.
final class QueueCases {
    static final String RATE = "jobs/s";
    static final String P50 = "p50 ms";
    static final String KEPT = "% of the rate before";
    /// Kafka's default for `max.poll.records`.
    static final int FULL_POLL = 500;

    /// Kafka's default batch size. Its brokers send a whole batch for one job, so larger batches would slow it down.
    private static final int SMALL_BATCH_BYTES = 16 << 10;

    private static final int LARGE_BATCH_BYTES = 128 << 10;
    private static final Duration LINGER = Duration.ofMillis(5);
    private static final Duration LEAD = Duration.ofMillis(500);
    private static final Duration ARRIVAL_MAX = Duration.ofSeconds(10);
    private static final int BEFORE_HOLD_PART = 5;
    private static final long START_SECONDS_MAX = 60;
    private static final AtomicInteger TOPICS = new AtomicInteger();

    private final Map<String, String> topics = new HashMap<>();
    private final List<String> faults;

    /// @param jobs the backlog
    /// @param measuredJobs a turn ends after this many jobs, before a partition runs dry
    /// @param work the time that a worker spends on a job
    record Shape(int partitions, int jobs, int measuredJobs, int workers, int jobsAtOnce, Duration work) {
        Shape withJobs(int count) {
            return new Shape(partitions, count, count - workers, workers, jobsAtOnce, work);
        }

        private void handle() {
            if (work.isPositive()) {
                Workload.awaitNanos(System.nanoTime() + work.toNanos());
            }
        }
    }

    /// Jobs per second.
    record Rates(double before, double during) {}

    /// @param faults gets a line for each turn whose jobs do not add up
    QueueCases(List<String> faults) {
        this.faults = faults;
    }

    /// Writes the backlog that each of the contender's turns works on.
    void fill(String name, Contender contender, Shape shape) throws Exception {
        var topic = createTopic(name, contender, shape.partitions());
        var counted = new Workload.Counted();
        int batchBytes = shape.jobsAtOnce() == 1 ? SMALL_BATCH_BYTES : LARGE_BATCH_BYTES;
        try (var writer = contender.writer(topic, writing(LINGER, batchBytes))) {
            for (int number = 0; number < shape.jobs(); number++) {
                writer.send(number % shape.partitions(), Jobs.value(number), counted);
            }
            writer.flush();
        }
        counted.requireSuccess(shape.jobs());
    }

    private static Contender.Writing writing(Duration linger, int batchBytes) {
        return new Contender.Writing("all", Compression.NONE, linger, batchBytes, true);
    }

    private String createTopic(String name, Contender contender, int partitions) throws Exception {
        var topic = "jobs-" + TOPICS.incrementAndGet();
        contender.createTopic(topic, partitions, contender.nodes().count());
        topics.put(name, topic);
        return topic;
    }

    void deleteTopic(String name, Contender contender) throws Exception {
        contender.deleteTopic(Objects.requireNonNull(topics.remove(name)));
    }

    JobQueue newQueue(String name, Contender contender, int partitions) throws Exception {
        return contender.queue(Objects.requireNonNull(topics.get(name)), partitions);
    }

    /// Works on the backlog until the time is over, or the measured jobs are done.
    void drain(String name, JobQueue queue, Nodes nodes, Shape shape, Duration duration, Figures figures)
            throws Exception {
        try (var workers = new Workers(queue, shape.jobs())) {
            var watch = workers.start(
                    shape.workers(), shape.jobsAtOnce(), _ -> shape.handle(), () -> new Measured.Watch(nodes));
            long handled = workers.await(shape.measuredJobs(), duration);
            var measured = watch.stop(handled, handled * Jobs.BYTES);
            finish(name, workers);
            figures.add(RATE, name, measured.recordsPerSecond());
            figures.add("CPU µs/job, all nodes", name, measured.nodesCpuSecondsPerMillion());
            figures.add("CPU µs/job, workers", name, measured.clientCpuSecondsPerMillion());
        }
    }

    /// Compares the rate of the workers before and while one more worker holds a job.
    ///
    /// @param started a barrier for all contenders, so that no start-up disturbs the first measurement
    Rates hold(String name, Contender contender, Shape shape, Duration duration, CyclicBarrier started)
            throws Exception {
        var released = new CompletableFuture<Void>();
        try (var queue = newQueue(name, contender, shape.partitions());
                var workers = new Workers(queue, shape.jobs())) {
            workers.start(shape.workers(), shape.jobsAtOnce(), _ -> shape.handle());
            started.await(START_SECONDS_MAX, TimeUnit.SECONDS);
            Thread.sleep(LEAD);
            double before = workers.rate(duration.dividedBy(BEFORE_HOLD_PART));
            workers.start(1, 1, _ -> released.join());
            double during = workers.rate(duration);
            released.complete(null);
            finish(name, workers);
            return new Rates(before, during);
        } finally {
            released.complete(null);
        }
    }

    /// Sends jobs to one waiting worker, and measures each from the moment at which it was due.
    void latency(String name, Contender contender, int rate, Duration duration, Figures figures) throws Exception {
        var topic = createTopic(name, contender, 1);
        long gapNanos = TimeUnit.SECONDS.toNanos(1) / rate;
        int first = (int) (LEAD.toNanos() / gapNanos);
        int count = first + (int) (duration.toNanos() / gapNanos);
        var nanos = new Histogram(3);
        var beganNanos = new AtomicLong();
        var counted = new Workload.Counted();
        try (var queue = newQueue(name, contender, 1);
                var workers = new Workers(queue, count);
                var writer = contender.writer(topic, writing(Duration.ZERO, SMALL_BATCH_BYTES))) {
            writer.send(Jobs.value(0), counted);
            workers.start(1, FULL_POLL, number -> {
                if (number >= first) {
                    nanos.recordValue(System.nanoTime() - beganNanos.get() - number * gapNanos);
                }
            });
            beganNanos.set(System.nanoTime());
            for (int number = 1; number < count; number++) {
                Workload.awaitNanos(beganNanos.get() + number * gapNanos);
                writer.send(Jobs.value(number), counted);
            }
            writer.flush();
            counted.requireSuccess(count);
            if (workers.await(count, ARRIVAL_MAX) < count) {
                faults.add(name + ": jobs did not arrive within " + ARRIVAL_MAX.toSeconds() + " s");
            }
            finish(name, workers);
        }
        deleteTopic(name, contender);
        figures.add(P50, name, nanos.getValueAtPercentile(50) / 1e6);
        figures.add("p99 ms", name, nanos.getValueAtPercentile(99) / 1e6);
    }

    private void finish(String name, Workers workers) {
        try {
            // Kafka's lag can be off by a few records after its consumers have closed.
            Consumer<String> report = name.equals(Contenders.KAFKA) ? System.out::println : faults::add;
            workers.finish().ifPresent(fault -> report.accept(name + ": " + fault));
        } catch (Exception e) {
            faults.add(name + ": " + e);
        }
    }
}
