package io.weirlog.bench.load;

import io.weirlog.bench.Turns;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.bench.load.Contender.Writer;
import io.weirlog.bench.load.Contender.Writing;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// Runs each [ComparedLoad] with one contender's client, which gets no settings from here.
public final class ComparedTurns implements Turns {
    static final String MEDIAN = "p50 ms";
    static final String TAIL = "p99 ms";

    private static final int PARTITIONS = 6;
    private static final int KEYS = 10_000;
    private static final int LARGE_BYTES = 1024;
    private static final int SMALL_BYTES = 100;
    private static final int MANY_PRODUCERS = 200;
    /// A new producer sends this many records before the clock starts, while it connects and looks up leaders.
    private static final int LEAD_RECORDS = 4096;

    private static final int RECORDS_BETWEEN_CLOCKS = 256;
    /// Beyond this volume the kernel would begin to write Kafka's records to the disk.
    private static final long TURN_BYTES_MAX = 256L << 20;
    /// This many records are stored for each second of a turn, and read twice.
    private static final int STORED_RECORDS_PER_SECOND = 200_000;

    private static final int READINGS = 2;
    /// A paced turn is this many times as long as one at full speed, because it has few records.
    private static final int PACED_LENGTHS = 2;

    private static final Duration PACED_LEAD = Duration.ofMillis(200);
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private final Contender contender;
    private final Map<ComparedLoad, Long> lastBytes = new EnumMap<>(ComparedLoad.class);
    private @Nullable Workload stored;

    public ComparedTurns(WeirlogNodes nodes) {
        this(new WeirlogContender(nodes, "fsync"));
    }

    ComparedTurns(Contender contender) {
        this.contender = contender;
    }

    @Override
    public Map<String, Double> take(String name, Duration length, long seed) throws Exception {
        var load = ComparedLoad.valueOf(name);
        var paced = length.multipliedBy(PACED_LENGTHS);
        return switch (load.kind()) {
            case READING -> read(STORED_RECORDS_PER_SECOND * length.toMillis() / 1000);
            case FULL_SPEED ->
                load == ComparedLoad.KEYED
                        ? withTopic(SMALL_BYTES, KEYS, workload -> write(load, workload, length))
                        : withTopic(LARGE_BYTES, 0, workload -> write(load, workload, length));
            case RECEIPT -> withTopic(LARGE_BYTES, KEYS, workload -> receipt(load, workload, paced, seed));
            case COST -> withTopic(SMALL_BYTES, KEYS, workload -> cost(load, workload, paced, seed));
        };
    }

    private interface Use {
        Map<String, Double> of(Workload workload) throws Exception;
    }

    private Map<String, Double> withTopic(int valueBytes, int keys, Use use) throws Exception {
        var workload = newTopic(valueBytes, keys);
        var figures = use.of(workload);
        contender.deleteTopic(workload.topic());
        contender.nodes().awaitGone(workload.topic());
        return figures;
    }

    private Workload newTopic(int valueBytes, int keys) throws Exception {
        var topic = "turn-" + UUID.randomUUID();
        contender.createTopic(topic, PARTITIONS, contender.nodes().count());
        return new Workload(contender, topic, valueBytes, keys);
    }

    /// Sends for the turn's length. The clock runs until the last record is acknowledged.
    private Map<String, Double> write(ComparedLoad load, Workload workload, Duration length) throws IOException {
        var valueBytes = workload.value(0).length;
        try (var writer = contender.writer(workload.topic(), Writing.DEFAULTS)) {
            var counted = new Workload.Counted();
            greet(writer, workload, counted);
            for (var i = 0; i < LEAD_RECORDS; i++) {
                workload.send(writer, i, counted);
            }
            writer.flush();
            touchMemory(lastBytes.getOrDefault(load, 0L) * contender.nodes().count() * 3 / 2);
            var costs = new NodeCosts(contender.nodes());
            var endNanos = System.nanoTime() + length.toNanos();
            var records = 0L;
            while (System.nanoTime() - endNanos < 0 && records * valueBytes < TURN_BYTES_MAX) {
                for (var i = 0; i < RECORDS_BETWEEN_CLOCKS; i++) {
                    workload.send(writer, records++, counted);
                }
            }
            writer.flush();
            var figures = costs.stop(records, valueBytes);
            counted.requireSuccess(PARTITIONS + LEAD_RECORDS + records);
            lastBytes.put(load, records * valueBytes);
            return figures;
        }
    }

    /// Sends one record to each partition, which connects a new producer to all leaders.
    private static void greet(Writer writer, Workload workload, Outcome outcome) {
        for (var partition = 0; partition < PARTITIONS; partition++) {
            writer.send(partition, new byte[workload.value(0).length], outcome);
        }
    }

    /// Writes to this much memory and frees it. A virtual machine may hand free pages to its host, and the next write
    /// to one then costs ten times as much. That cost would fall on whichever contender needs such pages first.
    private static void touchMemory(long bytes) {
        try (var arena = Arena.ofConfined()) {
            var _ = arena.allocate(bytes);
        }
    }

    /// Reads records that the contender's own producer has written. Each reading has a new consumer.
    private Map<String, Double> read(long records) throws Exception {
        if (stored == null) {
            stored = newTopic(LARGE_BYTES, 0);
            var _ = stored.produce(Writing.DEFAULTS, records);
        }
        var readers = Stream.generate(stored::topic)
                .limit(READINGS)
                .map(contender::reader)
                .toList();
        try {
            var costs = new NodeCosts(contender.nodes());
            var read = 0L;
            for (var reader : readers) {
                read += Workload.read(reader, records);
            }
            var figures = costs.stop(read, LARGE_BYTES);
            figures.remove(NodeCosts.SYNCS);
            return figures;
        } finally {
            readers.forEach(Contender.Reader::close);
        }
    }

    /// Each value begins with the moment at which it was due, or with 0 if it does not count.
    private Map<String, Double> receipt(ComparedLoad load, Workload workload, Duration length, long seed)
            throws Exception {
        var lead = moments(load, PACED_LEAD, seed);
        var moments = moments(load, length, seed);
        var records = PARTITIONS + lead.length + moments.length;
        var writing = load == ComparedLoad.SMALL_REQUESTS ? Side.AT_ONCE : Writing.DEFAULTS;
        try (var reader = contender.reader(workload.topic());
                var writer = contender.writer(workload.topic(), writing)) {
            var received = new FutureTask<>(() -> receive(reader, records));
            Thread.ofPlatform().daemon().start(received);
            var counted = new Workload.Counted();
            greet(writer, workload, counted);
            writer.flush();
            pace(lead, false, (i, _) -> writer.send(workload.key(i), new byte[LARGE_BYTES], counted));
            writer.flush();
            var costs = new NodeCosts(contender.nodes());
            pace(moments, load != ComparedLoad.SMALL_REQUESTS, (i, dueNanos) -> {
                var value = ByteBuffer.wrap(workload.value(i).clone()).putLong(dueNanos);
                writer.send(workload.key(i), value.array(), counted);
            });
            var micros = received.get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
            var figures = costs.stop(moments.length, LARGE_BYTES);
            writer.flush();
            counted.requireSuccess(records);
            figures.put(MEDIAN, micros.getValueAtPercentile(50) / 1e3);
            figures.put(TAIL, micros.getValueAtPercentile(99) / 1e3);
            return figures;
        }
    }

    private static Histogram receive(Contender.Reader reader, int records) {
        var micros = new Histogram(3);
        var left = new int[] {records};
        while (left[0] > 0) {
            reader.poll(WAIT_MAX, value -> {
                left[0]--;
                var dueNanos = ByteBuffer.wrap(value).getLong();
                if (dueNanos != 0) {
                    micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - dueNanos));
                }
            });
        }
        return micros;
    }

    private Map<String, Double> cost(ComparedLoad load, Workload workload, Duration length, long seed)
            throws IOException {
        var moments = moments(load, length, seed);
        var writers = Stream.generate(() -> contender.writer(workload.topic(), Writing.DEFAULTS))
                .limit(load == ComparedLoad.PRODUCERS ? MANY_PRODUCERS : 1)
                .toList();
        try {
            var counted = new Workload.Counted();
            writers.forEach(writer -> greet(writer, workload, counted));
            writers.forEach(Writer::flush);
            var random = new Random(seed);
            var costs = new NodeCosts(contender.nodes());
            pace(moments, false, (i, _) -> workload.send(writers.get(random.nextInt(writers.size())), i, counted));
            writers.forEach(Writer::flush);
            var figures = costs.stop(moments.length, SMALL_BYTES);
            counted.requireSuccess((long) PARTITIONS * writers.size() + moments.length);
            return figures;
        } finally {
            writers.forEach(Writer::close);
        }
    }

    /// Returns random moments at the load's rate, in ascending nanoseconds from the turn's beginning.
    private static long[] moments(ComparedLoad load, Duration length, long seed) {
        var count = Math.max(1, load.recordsPerSecond() * length.toMillis() / 1000);
        return new Random(seed).longs(count, 0, length.toNanos()).sorted().toArray();
    }

    private interface Sending {
        void send(int index, long dueNanos);
    }

    /// @param isExact whether to spin just before each moment. At high rates that would take a whole processor.
    private static void pace(long[] moments, boolean isExact, Sending sending) {
        var beganNanos = System.nanoTime();
        for (var i = 0; i < moments.length; i++) {
            var dueNanos = beganNanos + moments[i];
            while (!isExact && dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            Workload.awaitNanos(dueNanos);
            sending.send(i, dueNanos);
        }
    }

    @Override
    public void close() {
        contender.close();
    }
}
