package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import io.weirlog.bench.ProcessorUse;
import io.weirlog.bench.cluster.ThreadUse;
import io.weirlog.bench.load.Contender.Writing;
import io.weirlog.record.Compression;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/// The measurements of a cluster under load.
///
/// @param nodes the number of nodes, which is also the replication factor
record Cases(Figures figures, int nodes, int partitions, String acks, Compression compression, boolean idempotent) {
    static final String COMPILING = "% of the nodes' CPU in their compilers";

    private static final List<Duration> COMMIT_INTERVALS = List.of(Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final String CPU_EACH = "CPU µs per node and record";
    private static final String SWITCHES_EACH = "context switches per node and record";

    /// Threads that use less than the total divided by this number are not listed.
    private static final int THREADS_TOLD_FROM = 50;

    /// How often the written records are read. A single pass costs a node only a few CPU clock ticks, too few to
    /// measure.
    private static final int READINGS = 3;

    /// The writer beside a measured latency must load all contenders alike.
    private static final int BULK_BATCH_BYTES = 256 * 1024;

    private static final int DEFAULT_BATCH_BYTES = 128 * 1024;
    private static final int WARM_UP_BATCH_BYTES = 16 * 1024;
    private static final int WARM_UP_RECORD_BYTES = 512;
    private static final int WARM_UP_SMALL_RECORD_BYTES = 100;
    private static final int WARM_UP_MEBIBYTES = 48;
    private static final int WARM_UP_RATE = 4_000;
    private static final Duration WARM_UP_STEP = Duration.ofSeconds(2);
    private static final Duration LATENCY_LEAD = Duration.ofSeconds(1);
    private static final long BULK_MINUTES_MAX = 5;
    /// Makes topic names unique, because contenders may share a cluster and clients cache topics by name.
    private static final AtomicInteger TOPICS = new AtomicInteger();

    private static final Duration DEFAULT_LINGER = Duration.ofMillis(5);
    /// The length of an unmeasured first transaction, during which a new producer allocates memory and warms its
    /// connections.
    private static final Duration TRANSACTION_LEAD = Duration.ofMillis(20);
    /// This pause lets the previous transaction finish completely.
    private static final Duration COMMIT_APART = Duration.ofMillis(50);

    Cases withPartitions(int count) {
        return new Cases(figures, nodes, count, acks, compression, idempotent);
    }

    /// The client forms its batches by its own settings.
    private Writing writing() {
        return new Writing(acks, compression, Optional.empty(), idempotent);
    }

    Writing writing(Duration linger, int batchBytes) {
        return new Writing(acks, compression, linger, batchBytes, idempotent);
    }

    /// Each record is sent at once.
    Writing writingAtOnce() {
        return writing(Duration.ZERO, DEFAULT_BATCH_BYTES);
    }

    private interface Use {
        void of(Workload workload) throws Exception;
    }

    interface Written {
        void of(Measured written) throws IOException;
    }

    /// Uses a new topic, and deletes it afterwards. So the disk has nothing left to write during the next
    /// measurement, which gets the same pages of memory: in a virtual machine a page's first use can cost ten
    /// times as much.
    private void withTopic(Contender contender, int recordBytes, Use use) throws Exception {
        withTopic(contender, recordBytes, 0, use);
    }

    private void withTopic(Contender contender, int recordBytes, int keys, Use use) throws Exception {
        var topic = "load-" + TOPICS.incrementAndGet();
        contender.createTopic(topic, partitions, nodes);
        use.of(new Workload(contender, topic, recordBytes, keys));
        contender.deleteTopic(topic);
        contender.nodes().awaitGone(topic);
    }

    /// Sends small and large requests of each kind once. Three nodes on two processors need minutes of this until
    /// their code is compiled, and the compiler takes a third of the CPU time meanwhile.
    ///
    /// @param transactions whether to include transactions
    void warmUp(Contender contender, boolean transactions) throws Exception {
        withTopic(contender, WARM_UP_RECORD_BYTES, workload -> {
            var records = records(WARM_UP_MEBIBYTES, WARM_UP_RECORD_BYTES);
            workload.produce(writing(DEFAULT_LINGER, WARM_UP_BATCH_BYTES), records);
            workload.produce(writing(), records);
            workload.consume(2 * records);
            workload.latency(writingAtOnce(), WARM_UP_RATE, Duration.ZERO, WARM_UP_STEP);
            if (transactions) {
                inTransactions(contender, workload, load -> {
                    load.commit(partitions, Duration.ZERO, WARM_UP_STEP);
                    var _ = load.write(TRANSACTION_LEAD, WARM_UP_STEP.dividedBy(2));
                });
            }
            new Workload(contender, workload.topic(), WARM_UP_SMALL_RECORD_BYTES).produce(writing(), 4 * records);
        });
    }

    /// Writes at full speed, and reports that before the topic is deleted.
    void produce(Contender contender, int recordBytes, int mebibytes, Written written) throws Exception {
        var writing = writing();
        withTopic(
                contender,
                recordBytes,
                workload -> written.of(workload.produce(writing, records(mebibytes, recordBytes))));
    }

    /// Measures write throughput, then read throughput.
    void throughput(String name, Contender contender, int recordBytes, int mebibytes) throws Exception {
        throughput(name, contender, recordBytes, 0, mebibytes);
    }

    void throughput(String name, Contender contender, int recordBytes, int keys, int mebibytes) throws Exception {
        var records = records(mebibytes, recordBytes);
        withTopic(contender, recordBytes, keys, workload -> {
            var writing = writing();
            add(keysRow(keys) + "produce " + recordBytes + " B", name, workload.produce(writing, records));
            var read = workload.consume(records);
            for (var i = 1; i < READINGS; i++) {
                read = read.plus(workload.consume(records));
            }
            add(keysRow(keys) + "consume " + recordBytes + " B", name, read);
        });
    }

    void add(String row, String name, Measured measured) {
        figures.add(row + ", records/s", name, measured.recordsPerSecond());
        figures.add(row + ", MiB/s", name, measured.mebibytesPerSecond());
        figures.add(row + ", CPU s/million, client", name, measured.clientCpuSecondsPerMillion());
        figures.add(row + ", CPU s/million, all nodes", name, measured.nodesCpuSecondsPerMillion());
        figures.add(
                row + ", CPU s/million, all nodes without compilers",
                name,
                measured.nodesCpuSecondsPerMillionWithoutCompilers());
        figures.add(row + ", " + COMPILING, name, measured.compilersPercent());
        figures.add(row + ", % busy, the client's calling thread", name, measured.callerBusyPercent());
        figures.add(row + ", client allocates B/record", name, measured.clientAllocatedBytesPerRecord());
    }

    void latency(String name, Contender contender, int recordBytes, int keys, int rate, Duration measured)
            throws Exception {
        var row = keysRow(keys) + latencyRow(recordBytes, rate);
        withTopic(contender, recordBytes, keys, workload -> latency(row, name, contender, workload, rate, measured));
    }

    /// Measures records of 1 KiB, while another producer writes large batches to another topic of the same cluster.
    ///
    /// @param condition the beginning of the rows' names
    /// @param bulkRate the other producer's mebibytes per second; 0: there is none
    void latencyBeside(String condition, String name, Contender contender, int rate, int bulkRate, Duration measured)
            throws Exception {
        var bytes = LargeWrites.RECORD_BYTES;
        var row = condition + (bulkRate == 0 ? "" : "beside " + bulkRate + " MiB/s: ") + latencyRow(bytes, rate);
        withTopic(contender, bytes, workload -> {
            if (bulkRate == 0) {
                latency(row, name, contender, workload, rate, measured);
                return;
            }
            withTopic(contender, bytes, bulk -> {
                var isOver = new AtomicBoolean();
                var writing = writing(DEFAULT_LINGER, BULK_BATCH_BYTES);
                var written = new FutureTask<>(() -> bulk.produceUntil(writing, bulkRate, isOver::get));
                Thread.ofPlatform().daemon().start(written);
                try {
                    latency(row, name, contender, workload, rate, measured);
                } finally {
                    isOver.set(true);
                }
                var reached = written.get(BULK_MINUTES_MAX, TimeUnit.MINUTES).mebibytesPerSecond();
                figures.add(row + "MiB/s of the bulk writer", name, reached);
            });
        });
    }

    private void latency(String row, String name, Contender contender, Workload workload, int rate, Duration measured)
            throws IOException {
        var before = ThreadUse.of(contender.nodes());
        var machineBefore = ProcessorUse.now();
        var micros = workload.latency(writingAtOnce(), rate, LATENCY_LEAD, measured);
        var machine = ProcessorUse.now();
        var isFull = machine.isFullSince(machineBefore);
        var used = ThreadUse.of(contender.nodes()).since(before);
        figures.add(row + "p50 ms", name, micros.getValueAtPercentile(50) / 1e3, isFull);
        figures.add(row + "p99 ms", name, micros.getValueAtPercentile(99) / 1e3, isFull);
        figures.add(row + "p99.9 ms", name, micros.getValueAtPercentile(99.9) / 1e3, isFull);
        figures.add(row + "% of the processors busy", name, machine.busyPercentSince(machineBefore));
        addUse(row, name, used, rate * LATENCY_LEAD.plus(measured).toSeconds() * nodes);
    }

    /// @param appends the total number of appends on all nodes
    private void addUse(String row, String name, Map<String, ThreadUse.Use> byThread, long appends) {
        var all = ThreadUse.sum(byThread);
        figures.add(row + CPU_EACH, name, all.cpuNanos() / 1e3 / appends);
        figures.add(row + SWITCHES_EACH, name, (double) all.switches() / appends);
        figures.add(row + COMPILING, name, ThreadUse.compilersPercent(byThread));
        byThread.forEach((thread, use) -> {
            if (use.cpuNanos() * THREADS_TOLD_FROM >= all.cpuNanos()) {
                System.err.printf(
                        Locale.ROOT,
                        "  %-16s %6.1f µs and %5.2f switches per node and record%n",
                        thread,
                        use.cpuNanos() / 1e3 / appends,
                        (double) use.switches() / appends);
            }
        });
    }

    private static String keysRow(int keys) {
        return keys == 0 ? "" : keys + " keys: ";
    }

    static String latencyRow(int recordBytes, int rate) {
        return recordBytes + " B at " + rate + "/s, linger 0, ";
    }

    /// Measures large transactions of each size of records, and then small ones.
    void transactions(Contenders contenders, int rounds, List<Integer> recordBytes, Duration measured)
            throws Exception {
        for (var bytes : recordBytes) {
            for (var interval : COMMIT_INTERVALS) {
                contenders.inRounds(
                        "transactions", rounds, (name, one) -> transactions(name, one, bytes, interval, measured));
            }
        }
        contenders.inRounds("commits", rounds, (name, one) -> commits(name, one, recordBytes.getLast(), measured));
    }

    /// Measures transactions that write at full speed and commit after each `interval`.
    private void transactions(String name, Contender contender, int recordBytes, Duration interval, Duration measured)
            throws Exception {
        withTransactions(contender, recordBytes, load -> {
            var _ = load.write(TRANSACTION_LEAD, TRANSACTION_LEAD);
            var written = load.write(interval, measured);
            var row = transactionsRow(recordBytes, interval);
            figures.add(row + "records/s", name, written.measured().recordsPerSecond());
            figures.add(row + "ms each", name, written.millisPerTransaction());
        });
    }

    /// Measures small transactions over all partitions.
    private void commits(String name, Contender contender, int recordBytes, Duration measured) throws Exception {
        withTransactions(contender, recordBytes, load -> {
            addCommits(commitRow(partitions), name, load.commit(partitions, COMMIT_APART, measured));
            addCommits(
                    "the same without a pause between them, ", name, load.commit(partitions, Duration.ZERO, measured));
        });
    }

    private void withTransactions(Contender contender, int recordBytes, Consumer<TransactionLoad> use)
            throws Exception {
        withTopic(contender, recordBytes, workload -> inTransactions(contender, workload, use));
    }

    private void inTransactions(Contender contender, Workload workload, Consumer<TransactionLoad> use) {
        // Transactions require acks=all and idempotence.
        var writing = new Writing("all", compression, Optional.empty(), true);
        try (var writer = contender.transactionalWriter(workload.topic(), writing)) {
            var load = new TransactionLoad(contender.nodes(), workload, writer);
            load.writeToEach(partitions); // Connects, and looks up the leaders.
            use.accept(load);
        }
    }

    private void addCommits(String row, String name, Histogram micros) {
        figures.add(row + "p50 ms", name, micros.getValueAtPercentile(50) / 1e3);
        figures.add(row + "p99 ms", name, micros.getValueAtPercentile(99) / 1e3);
    }

    private static String transactionsRow(int recordBytes, Duration interval) {
        return "transactions of " + recordBytes + " B records, commit after " + interval.toMillis() + " ms, ";
    }

    private static String commitRow(int partitions) {
        return "transaction of a record in each of " + partitions + " partitions, ";
    }

    private static long records(int mebibytes, int bytes) {
        return ((long) mebibytes << 20) / bytes;
    }
}
