package io.weirlog.bench.load;

import io.weirlog.bench.ProcessorUse;
import io.weirlog.bench.cluster.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.concurrent.TimeUnit;

/// Times single records of a quiet partition, one after the other, while something else loads the cluster.
final class Probe implements AutoCloseable {
    static final int RECORD_BYTES = 100;

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int WARM_UP_RECORDS = 300;
    private static final Polling UNPAUSED = new Polling(180, 0);

    private final Side side;
    private final Contender.Writer writer;
    private final Polling.Condition<RuntimeException> arrived;

    private record Sample(double millis, ProcessorUse before, ProcessorUse after) {}

    /// @param arrived waits a while for an acknowledged record to reach its reader, and returns whether it has
    Probe(Side side, String topic, Polling.Condition<RuntimeException> arrived) {
        this.side = side;
        this.writer = side.clients().writer(topic, Side.AT_ONCE);
        this.arrived = arrived;
    }

    void warmUp() throws IOException, InterruptedException {
        for (var i = 0; i < WARM_UP_RECORDS; i++) {
            send();
        }
    }

    void send() throws IOException, InterruptedException {
        var outcome = new Workload.Counted();
        writer.send(0, new byte[RECORD_BYTES], outcome);
        writer.flush();
        outcome.requireSuccess(1);
        UNPAUSED.until("the record is read", arrived);
    }

    void measure(String row, int rounds, Duration duration) throws Exception {
        var endNanos = System.nanoTime() + duration.toNanos();
        measureUntil(row, rounds, () -> System.nanoTime() - endNanos >= 0);
    }

    /// Divides the time until the end into equal rounds, and adds the median of each. A slow record counts once for
    /// each interval that it took, or the quick records between two stalls would outnumber it.
    void measureUntil(String row, int rounds, Polling.Condition<Exception> end) throws Exception {
        var samples = new ArrayList<Sample>();
        UNPAUSED.until("the load ends: " + row, () -> {
            if (end.holds()) {
                return true;
            }
            var before = ProcessorUse.now();
            var beganNanos = System.nanoTime();
            send();
            var nanos = System.nanoTime() - beganNanos;
            TimeUnit.NANOSECONDS.sleep(INTERVAL_NANOS - nanos);
            var sample = new Sample(nanos / 1e6, before, ProcessorUse.now());
            samples.addAll(Collections.nCopies((int) Math.max(1, nanos / INTERVAL_NANOS), sample));
            return false;
        });
        if (samples.size() < rounds) {
            throw new IllegalStateException("the load ended before it was measured: " + row);
        }
        for (var round = 0; round < rounds; round++) {
            var part = samples.subList(round * samples.size() / rounds, (round + 1) * samples.size() / rounds);
            var millis = part.stream().mapToDouble(Sample::millis).sorted().toArray();
            side.add(
                    row + ", p50 ms",
                    millis[millis.length / 2],
                    part.getFirst().before(),
                    part.getLast().after());
            side.add(row + ", slowest ms", millis[millis.length - 1]);
        }
    }

    @Override
    public void close() {
        writer.close();
    }
}
