package io.weirlog.bench.load;

import io.weirlog.bench.load.Contender.Writing;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/// One kind of load on one topic.
final class Workload {
    /// The number of distinct values, which keeps compression from exploiting identical records.
    private static final int VALUES = 1024;
    /// A sleeping thread wakes up about this much too late, so shorter waits spin.
    private static final long SPIN_NANOS = 60_000;

    private static final int LEAD_PART = 32;
    private static final int BURST_MEBIBYTES = 4;
    private static final Duration POLL_MAX = Duration.ofSeconds(10);

    private final Contender contender;
    private final String topic;
    private final byte[][] values;
    /// The array is empty if records have no keys.
    private final byte[][] keys;

    Workload(Contender contender, String topic, int valueBytes) {
        this(contender, topic, valueBytes, 0);
    }

    /// @param keys how many distinct keys the records take in turn, where the producer chooses the partition
    Workload(Contender contender, String topic, int valueBytes, int keys) {
        this.keys = IntStream.range(0, keys)
                .mapToObj(key -> ("key-" + key).getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
        this.contender = contender;
        this.topic = topic;
        this.values = new byte[VALUES][valueBytes];
        var random = new Random(valueBytes);
        for (var value : values) {
            random.nextBytes(value);
        }
    }

    String topic() {
        return topic;
    }

    byte[] key(long index) {
        return keys[(int) (index % keys.length)];
    }

    byte[] value(long index) {
        return values[(int) (index % VALUES)];
    }

    /// Writes at full speed. The producer chooses the partitions.
    Measured produce(Writing writing, long records) {
        return produce(writing, records, this::send);
    }

    /// Writes bursts at full speed until `isOver`. Their mean rate is the given one, if the cluster keeps up.
    Measured produceUntil(Writing writing, int mebibytesPerSecond, BooleanSupplier isOver) {
        try (var writer = contender.writer(topic, writing)) {
            var counted = new Counted();
            var watch = new Measured.Watch(contender.nodes());
            var beganNanos = System.nanoTime();
            var records = 0L;
            for (var bursts = 1L; !isOver.getAsBoolean(); bursts++) {
                while (records * values[0].length < (bursts * BURST_MEBIBYTES) << 20) {
                    send(writer, records++, counted);
                }
                awaitNanos(beganNanos + TimeUnit.SECONDS.toNanos(bursts * BURST_MEBIBYTES) / mebibytesPerSecond);
            }
            writer.flush();
            counted.requireSuccess(records);
            return watch.stop(records, records * values[0].length);
        }
    }

    void send(Contender.Writer writer, long index, Outcome outcome) {
        if (keys.length == 0) {
            writer.send(value(index), outcome);
        } else {
            writer.send(key(index), value(index), outcome);
        }
    }

    /// Writes at full speed, round-robin over the partitions, as many distinct keys would.
    Measured produceInTurn(Writing writing, long records, int partitions) {
        return produce(
                writing, records, (writer, i, outcome) -> writer.send((int) (i % partitions), value(i), outcome));
    }

    private interface Sending {
        void send(Contender.Writer writer, long index, Outcome outcome);
    }

    /// Sends some unmeasured records first, while the new producer connects and looks up leaders.
    private Measured produce(Writing writing, long records, Sending sending) {
        try (var writer = contender.writer(topic, writing)) {
            write(writer, records / LEAD_PART + 1, sending);
            var watch = new Measured.Watch(contender.nodes());
            write(writer, records, sending);
            return watch.stop(records, records * values[0].length);
        }
    }

    private static void write(Contender.Writer writer, long records, Sending sending) {
        var counted = new Counted();
        for (var i = 0L; i < records; i++) {
            sending.send(writer, i, counted);
        }
        writer.flush();
        counted.requireSuccess(records);
    }

    /// Reads from the beginning as many records as were written. The time includes the first poll, because
    /// Kafka's consumer has fetched up to 50 MiB from each broker when that returns. Closing is left out.
    Measured consume(long records) {
        try (var reader = contender.reader(topic)) {
            var watch = new Measured.Watch(contender.nodes());
            var read = read(reader, records);
            return watch.stop(read, read * values[0].length);
        }
    }

    static long read(Contender.Reader reader, long recordsMin) {
        var read = new long[1];
        while (read[0] < recordsMin) {
            var before = read[0];
            reader.poll(POLL_MAX, _ -> read[0]++);
            if (read[0] == before) {
                throw new IllegalStateException("nothing came after " + before + " of " + recordsMin + " records");
            }
        }
        return read[0];
    }

    /// Sends single records at a fixed rate. Latency counts from the scheduled send time, which avoids coordinated
    /// omission.
    ///
    /// @param lead an unmeasured period in which the new producer connects and looks up leaders
    /// @return latencies in microseconds
    Histogram latency(Writing writing, int recordsPerSecond, Duration lead, Duration duration) {
        var histogram = new Histogram(TimeUnit.MINUTES.toMicros(5), 3);
        var failure = new AtomicReference<Exception>();
        var untimed = new Counted();
        try (var writer = contender.writer(topic, writing)) {
            var first = recordsPerSecond * lead.toSeconds();
            var count = recordsPerSecond * duration.toSeconds();
            var beganNanos = System.nanoTime();
            for (var i = 0L; i < first + count; i++) {
                var dueNanos = beganNanos + i * TimeUnit.SECONDS.toNanos(1) / recordsPerSecond;
                awaitNanos(dueNanos);
                send(writer, i, i < first ? untimed : new Timed(histogram, failure, dueNanos));
            }
            writer.flush();
            untimed.requireSuccess(first);
            if (histogram.getTotalCount() != count) {
                throw new IllegalStateException(
                        histogram.getTotalCount() + " of " + count + " were acknowledged; " + failure);
            }
        }
        return histogram;
    }

    /// Waits until `System.nanoTime` reaches `dueNanos`.
    static void awaitNanos(long dueNanos) {
        for (var left = dueNanos - System.nanoTime(); left > 0; left = dueNanos - System.nanoTime()) {
            if (left > SPIN_NANOS) {
                LockSupport.parkNanos(left - SPIN_NANOS);
            } else {
                Thread.onSpinWait();
            }
        }
    }

    private static final class Timed extends Outcome {
        private final Histogram histogram;
        private final AtomicReference<Exception> lastFailure;
        private final long dueNanos;

        Timed(Histogram histogram, AtomicReference<Exception> lastFailure, long dueNanos) {
            this.histogram = histogram;
            this.lastFailure = lastFailure;
            this.dueNanos = dueNanos;
        }

        @Override
        void acknowledged() {
            synchronized (histogram) {
                histogram.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - dueNanos));
            }
        }

        @Override
        void failed(Exception failure) {
            lastFailure.set(failure);
        }
    }

    static final class Counted extends Outcome {
        private final LongAdder acknowledged = new LongAdder();
        private volatile String firstFailure = "";

        @Override
        void acknowledged() {
            acknowledged.increment();
        }

        @Override
        void failed(Exception failure) {
            firstFailure = String.valueOf(failure.getMessage());
        }

        void requireSuccess(long records) {
            if (acknowledged.sum() != records) {
                throw new IllegalStateException(
                        acknowledged.sum() + " of " + records + " records were acknowledged; " + firstFailure);
            }
        }
    }
}
