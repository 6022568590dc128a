package io.weirlog.bench.load;

import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.load.Contender.TransactionalWriter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// Writes transactions to one topic, one after the other.
final class TransactionLoad {
    private final Nodes nodes;
    private final Workload workload;
    private final TransactionalWriter writer;
    /// The number of the next record.
    private long next;

    /// @param workload supplies the record values
    TransactionLoad(Nodes nodes, Workload workload, TransactionalWriter writer) {
        this.nodes = nodes;
        this.workload = workload;
        this.writer = writer;
    }

    record Written(Measured measured, long transactions) {
        double millisPerTransaction() {
            return measured.wall().toNanos() / 1e6 / transactions;
        }
    }

    /// Writes at full speed, and commits each transaction after `interval`. The commit waits for in-flight records,
    /// as with any producer.
    Written write(Duration interval, Duration duration) {
        var watch = new Measured.Watch(nodes);
        var first = next;
        var transactions = 0L;
        var beganNanos = System.nanoTime();
        while (System.nanoTime() - beganNanos < duration.toNanos()) {
            var openedNanos = System.nanoTime();
            writer.write(transaction -> {
                do {
                    transaction.send(workload.value(next++));
                } while (System.nanoTime() - openedNanos < interval.toNanos());
            });
            transactions++;
        }
        var records = next - first;
        return new Written(watch.stop(records, records * workload.value(0).length), transactions);
    }

    /// Writes one record to each partition and commits.
    void writeToEach(int partitions) {
        writer.write(transaction -> {
            for (var partition = 0; partition < partitions; partition++) {
                transaction.send(partition, workload.value(next++));
            }
        });
    }

    /// Writes one record to each partition and commits, again and again.
    ///
    /// @param pause from the end of one transaction to the beginning of the next
    /// @return microseconds from the first record to the end of the commit
    Histogram commit(int partitions, Duration pause, Duration duration) {
        var micros = new Histogram(TimeUnit.MINUTES.toMicros(5), 3);
        var endNanos = System.nanoTime() + duration.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            var begunNanos = System.nanoTime();
            writeToEach(partitions);
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - begunNanos));
            Workload.awaitNanos(System.nanoTime() + pause.toNanos());
        }
        return micros;
    }
}
