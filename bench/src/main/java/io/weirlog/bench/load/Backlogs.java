package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.client.Job;
import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.Queues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// Measures what jobs cost while they wait behind a held key, or for a retry.
///
/// One cluster serves all sizes. Each measurement has a new queue, whose coordinator is killed at the end.
final class Backlogs {
    private static final int NODES = 3;
    /// The chart limits a node to 2 GiB, and the JVM takes a quarter.
    private static final String HEAP_OPTION = "-Xmx512m";

    private static final String HEAP = ": coordinator's live heap, MiB";
    private static final String FAILOVER = ": failover, ms";
    private static final double HEAP_GROWTH_MAX = 1.2;
    private static final double MIB = 1 << 20;
    private static final int TAKE_JOBS = 10_000;
    private static final Duration LONGER_THAN_THE_RUN = Duration.ofHours(6);
    private static final Duration WAIT_MAX = Duration.ofMinutes(3);
    private static final Polling READING = new Polling(WAIT_MAX.toSeconds(), 0);
    private static final Polling RECOVERY = new Polling(WAIT_MAX.toSeconds(), 100);

    private final WeirlogContender cluster;
    private final Queues queues;
    private final Figures figures;

    private enum Kind {
        KEY("behind a key"),
        RETRY("waiting for a retry");

        private final String label;

        Kind(String label) {
            this.label = label;
        }
    }

    private Backlogs(WeirlogContender cluster, Figures figures) {
        this.cluster = cluster;
        this.queues = cluster.client().queues();
        this.figures = figures;
    }

    /// Prints a column for each size, compared with the first. After a failure it prints the figures so far.
    static void measure(List<Integer> sizes) throws Exception {
        var columns = sizes.stream().map(Backlogs::column).toList();
        var figures = new Figures(columns, columns.getFirst());
        var goals = new Goals();
        for (var kind : Kind.values()) {
            columns.stream().skip(1).forEach(column -> goals.atMost(HEAP_GROWTH_MAX, kind.label + HEAP, column));
        }
        var extras = new WeirlogNodes.Extras(false, HEAP_OPTION);
        try (var folder = TemporaryDirectory.create();
                var cluster =
                        new WeirlogContender(WeirlogNodes.started(folder.path(), NODES, Map.of(), extras), "fsync")) {
            var backlogs = new Backlogs(cluster, figures);
            for (int i = 0; i < sizes.size(); i++) {
                backlogs.measureSize("backlog-" + i, sizes.get(i), i == sizes.size() - 1);
            }
        } finally {
            QueueLoad.print("Backlogs in one partition, with 512 MiB of heap", figures, goals);
        }
    }

    private static String column(int size) {
        return size + " jobs";
    }

    /// Both queues read one topic: `size` jobs of one key, and then two with other keys.
    private void measureSize(String topic, int size, boolean isLast) throws Exception {
        fill(topic, size);
        long beganNanos = System.nanoTime();
        try (var reader = cluster.reader(topic)) {
            var read = new AtomicLong();
            READING.until("the topic is read", () -> {
                reader.poll(Duration.ofSeconds(1), _ -> read.incrementAndGet());
                return read.get() > size;
            });
            addMillis("sequential read by a consumer, ms", size, beganNanos);
        }
        for (var kind : Kind.values()) {
            var queue = WeirlogQueue.newName();
            var settings = QueueSettings.builder()
                    .deadTopic("")
                    .lease(LONGER_THAN_THE_RUN)
                    .orderByKey(kind == Kind.KEY);
            queues.create(queue, Map.of(topic, 0), settings.build());
            int killed = measureQueue(queue, kind, size);
            if (!isLast || kind == Kind.KEY) {
                queues.delete(queue);
                cluster.nodes().start(killed);
                RECOVERY.until(
                        "all replicas are in sync", () -> cluster.isInSync(topic) && cluster.isInSync("__queues"));
            }
        }
    }

    private void fill(String topic, int size) throws Exception {
        cluster.createTopic(topic, 1, NODES);
        var counted = new Workload.Counted();
        try (var producer = cluster.client().producer(ProducerOptions.builder().build())) {
            var job = ProducerRecord.of(topic, "hot", "a short job");
            for (int i = 0; i < size; i++) {
                producer.send(job, counted);
            }
            producer.send(ProducerRecord.of(topic, "before failover", "job"), counted);
            producer.send(ProducerRecord.of(topic, "after failover", "job"), counted);
            producer.flush(WAIT_MAX);
        }
        counted.requireSuccess(size + 2);
    }

    /// Returns the node that it has killed.
    private int measureQueue(String queue, Kind kind, int size) throws Exception {
        // Measure a baseline, because the nodes' heaps differ with their roles and their age.
        add(
                kind.label + ": live heap before, MiB",
                size,
                cluster.nodes().process(coordinator(queue)).liveHeapBytes() / MIB);
        if (kind == Kind.KEY) {
            takeAt(queue, 0, 1);
        } else {
            retryAll(queue, size);
        }
        long beganNanos = System.nanoTime();
        takeAt(queue, size, 1);
        addMillis(kind.label + ": until another key's job, ms", size, beganNanos);

        // The preferred leader may have taken over meanwhile.
        int coordinator = coordinator(queue);
        var process = cluster.nodes().process(coordinator);
        add(kind.label + HEAP, size, process.liveHeapBytes() / MIB);

        beganNanos = System.nanoTime();
        process.kill();
        RECOVERY.until(
                "the coordinator's process has ended", () -> process.cpu().isZero());
        takeAt(queue, size + 1, 1);
        addMillis(kind.label + FAILOVER, size, beganNanos);

        var after = queues.describe(queue).figures();
        if (after.unfinished() != size + 2 || after.waiting() != (kind == Kind.KEY ? size - 1 : size)) {
            throw new IllegalStateException("the backlog of " + size + " jobs has changed: " + after);
        }
        return coordinator;
    }

    private int coordinator(String queue) {
        return queues.describe(queue).summary().coordinator().broker().value();
    }

    private void retryAll(String queue, int size) {
        long beganNanos = System.nanoTime();
        for (int next = 0; next < size; ) {
            var jobs = takeAt(queue, next, Math.min(TAKE_JOBS, size - next));
            queues.settle(jobs, JobResult.retry("", LONGER_THAN_THE_RUN));
            next += jobs.size();
        }
        addMillis(Kind.RETRY.label + ": failing each job once, ms", size, beganNanos);
    }

    private List<Job> takeAt(String queue, int offset, int jobsMax) {
        var jobs = queues.take(queue, jobsMax, WAIT_MAX);
        if (jobs.isEmpty() || jobs.getFirst().record().offset() != offset) {
            throw new IllegalStateException("expected the job at offset " + offset + ", and got "
                    + jobs.stream().limit(1).toList());
        }
        return jobs;
    }

    private void addMillis(String row, int size, long beganNanos) {
        add(row, size, (System.nanoTime() - beganNanos) / 1e6);
    }

    private void add(String row, int size, double value) {
        System.err.printf("%s: %s: %.1f%n", column(size), row, value);
        figures.add(row, column(size), value);
    }
}
