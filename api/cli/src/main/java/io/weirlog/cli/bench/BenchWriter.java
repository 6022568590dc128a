package io.weirlog.cli.bench;

import io.weirlog.cli.record.SendTally;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Interruption;
import io.weirlog.cli.support.LiveLine;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Acknowledgement;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.SendCallback;
import io.weirlog.client.WeirlogException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;

/// Writes records on a schedule for a given duration.
final class BenchWriter {
    private static final Duration FLUSH_MAX = Duration.ofMinutes(2);

    private final Producer producer;
    private final Interruption interruption;

    BenchWriter(Producer producer, Interruption interruption) {
        this.producer = producer;
        this.interruption = interruption;
    }

    /// The outcomes of one run's records, and their latencies from their scheduled send times.
    static final class Result {
        private final SendTally tally = new SendTally();
        private final Latencies latencies = new Latencies();
        private long sent;
        private Duration took = Duration.ZERO;

        SendTally tally() {
            return tally;
        }

        Latencies latencies() {
            return latencies;
        }

        /// Returns the time from the start to the last acknowledgement.
        Duration took() {
            return took;
        }

        void requireSuccess() throws CommandFailed {
            var failures = tally.failures();
            if (failures.isPresent()) {
                throw new CommandFailed(failures.get());
            }
        }

        /// @throws CommandFailed if the client fell more than 5% short of the requested rate
        void requireRate(int recordsPerSecond, Duration duration) throws CommandFailed {
            var wanted = recordsPerSecond * duration.toMillis() / 1_000;
            if (sent < wanted - wanted / 20) {
                throw new CommandFailed("the rate could not be sustained: " + Quantities.number(sent) + " of "
                        + Quantities.number(wanted) + " records were sent in time");
            }
        }
    }

    /// @param records creates a record from its scheduled send time
    /// @param acknowledged receives each acknowledgement and its arrival time
    /// @param live shows the progress
    Result write(
            OptionalInt rate,
            Duration duration,
            LongFunction<ProducerRecord> records,
            BiConsumer<Acknowledgement, Long> acknowledged,
            LiveLine live) {
        var result = new Result();
        var beganNanos = System.nanoTime();
        var pace = new Pace(rate);
        while (!interruption.isRequested()) {
            var dueNanos = pace.awaitNext();
            var nowNanos = System.nanoTime();
            if (Math.max(dueNanos - beganNanos, nowNanos - beganNanos) >= duration.toNanos()) {
                break;
            }
            result.tally.handing();
            producer.send(records.apply(dueNanos), new Timed(result, dueNanos, acknowledged));
            result.sent++;
            live.tell(nowNanos, () -> {
                var recent = result.latencies.recent();
                return Quantities.seconds(Duration.ofNanos(nowNanos - beganNanos)) + ": "
                        + Quantities.number(recent.getTotalCount()) + " records, p50 "
                        + BenchReport.millis(recent.getValueAtPercentile(50)) + " ms, p99 "
                        + BenchReport.millis(recent.getValueAtPercentile(99)) + " ms";
            });
        }
        producer.flush(FLUSH_MAX);
        result.took = Duration.ofNanos(System.nanoTime() - beganNanos);
        return result;
    }

    private record Timed(Result result, long dueNanos, BiConsumer<Acknowledgement, Long> acknowledged)
            implements SendCallback {
        @Override
        public void onAcknowledged(Acknowledgement acknowledgement) {
            var nowNanos = System.nanoTime();
            result.latencies.add(nowNanos - dueNanos);
            result.tally.onAcknowledged(acknowledgement);
            acknowledged.accept(acknowledgement, nowNanos);
        }

        @Override
        public void onFailed(WeirlogException failure) {
            result.tally.onFailed(failure);
        }
    }
}
