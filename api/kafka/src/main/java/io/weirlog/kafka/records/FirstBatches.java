package io.weirlog.kafka.records;

import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.append.AppendResult;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;

/// Remembers producers whose batch with sequence 0 is in flight, or was refused and will come again. Thread-safe.
///
/// A producer that a partition does not know may begin at any sequence, because the partition may have forgotten it.
/// But a batch must not overtake a first batch that this port has seen: the records would change their order.
final class FirstBatches {
    private static final int PRODUCERS_MAX = 10_000;

    /// The producer may retry the batch at another broker, so entries must expire.
    static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /// A partition as requests name it, by its topic's id or name. The broker may not know it yet.
    record Partition(Uuid topicId, String topic, int index) {}

    private record Producer(Partition partition, long id, short epoch) {
        static Producer of(Partition partition, RecordBatch batch) {
            return new Producer(partition, batch.producerId(), batch.producerEpoch());
        }
    }

    /// When each first batch arrived last, the oldest first.
    private final LinkedHashMap<Producer, Long> arrivalNanos = new LinkedHashMap<>();

    /// Whether `arrivalNanos` has entries. It rarely does, so most appends skip the lock.
    private volatile boolean any;

    /// Notes a batch with sequence 0, and returns the receiver of its outcome.
    synchronized Consumer<AppendResult> arrived(Partition partition, RecordBatch batch, long nowNanos) {
        var producer = Producer.of(partition, batch);
        arrivalNanos.putLast(producer, nowNanos);
        if (arrivalNanos.size() > PRODUCERS_MAX) {
            arrivalNanos.pollFirstEntry();
        }
        any = true;
        return outcome -> {
            if (!comesAgain(outcome)) {
                forget(producer);
            }
        };
    }

    private static boolean comesAgain(AppendResult outcome) {
        return switch (outcome) {
            case AppendResult.NotAppended(var refusal) ->
                KafkaErrors.of(refusal).exception() instanceof RetriableException;
            case AppendResult.Unknown _ -> true;
            case AppendResult.InLog _ -> false;
        };
    }

    private synchronized void forget(Producer producer) {
        arrivalNanos.remove(producer);
        any = !arrivalNanos.isEmpty();
    }

    /// Whether the first batch of this batch's producer has yet to be appended.
    boolean isAwaited(Partition partition, RecordBatch batch, long nowNanos) {
        if (!any) {
            return false;
        }
        synchronized (this) {
            while (!arrivalNanos.isEmpty()
                    && nowNanos - arrivalNanos.firstEntry().getValue() > WAIT_NANOS_MAX) {
                arrivalNanos.pollFirstEntry();
            }
            any = !arrivalNanos.isEmpty();
            return arrivalNanos.containsKey(Producer.of(partition, batch));
        }
    }
}
