package io.weirlog.kafka.migrate;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.StateBatch;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Finds the first unfinished records of one share group. The start offset that Kafka lists usually precedes the last
/// acknowledged records. Only the share coordinator's state names them, and reading it needs CLUSTER_ACTION.
final class ShareStates {
    /// The delivery states of KIP-932 after which a record is not delivered again.
    private static final byte ACKNOWLEDGED = 2;
    private static final byte ARCHIVED = 4;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Reader reader;
    private final Duration patience;
    /// A transient failure that outlasted the patience. The group's other partitions do not wait for it again.
    private Optional<String> outage = Optional.empty();

    /// Sends one request to a partition's share coordinator.
    interface Reader {
        PartitionResult read(TopicIdPartition partition, int leaderEpoch) throws IOException;
    }

    /// @param patience how long the requests for one partition are repeated
    ShareStates(Reader reader, Duration patience) {
        this.reader = reader;
        this.patience = patience;
    }

    /// Returns the position that Kafka lists. A partition from which the group has never fetched has the offset -1.
    static SourceGroup.Position listed(@Nullable SharePartitionOffsetInfo info) {
        return info == null
                ? new SourceGroup.Position(-1, "")
                : new SourceGroup.Position(
                        info.startOffset(),
                        "",
                        info.lag().map(OptionalLong::of).orElseGet(OptionalLong::empty),
                        Optional.empty());
    }

    /// Returns the position of the first unfinished record. After a failure it returns the listed position, which skips
    /// nothing, with the cause.
    SourceGroup.Position exact(TopicIdPartition partition, @Nullable SharePartitionOffsetInfo info) {
        var listed = listed(info);
        if (info == null || listed.lag().equals(OptionalLong.of(0))) {
            return listed;
        }
        if (outage.isPresent()) {
            return listed.unverified(outage.get());
        }
        try {
            var state = read(partition, info.leaderEpoch().orElse(0));
            long start = firstUnfinished(state.startOffset(), state.stateBatches());
            return new SourceGroup.Position(Math.max(start, listed.offset()), "", listed.lag(), Optional.empty());
        } catch (IOException | KafkaException e) {
            var cause = SourceException.of("its share coordinator cannot be read", e)
                    .getMessage();
            if (isTransient(e)) {
                outage = Optional.of(cause);
            }
            return listed.unverified(cause);
        }
    }

    /// The request must name the leader epoch that the coordinator has recorded.
    /// Kafka refuses a lower one, also -1, and would store a higher one.
    /// The listed epoch can be too low after a reset of the offsets, so it rises in steps.
    private PartitionResult read(TopicIdPartition partition, int listedEpoch) throws IOException {
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        int epoch = listedEpoch;
        while (true) {
            try {
                var state = reader.read(partition, epoch);
                var error = Errors.forCode(state.errorCode());
                if (error == Errors.FENCED_LEADER_EPOCH && System.nanoTime() - deadlineNanos < 0) {
                    epoch++;
                } else if (error == Errors.NONE) {
                    return state;
                } else {
                    throw error.exception(state.errorMessage());
                }
            } catch (IOException | KafkaException e) {
                if (!isTransient(e)
                        || System.nanoTime() - deadlineNanos >= 0
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private static boolean isTransient(Exception failure) {
        return failure instanceof IOException || failure instanceof RetriableException;
    }

    /// @param batches sorted by offset
    static long firstUnfinished(long start, List<StateBatch> batches) {
        long next = start;
        for (var batch : batches) {
            if (batch.firstOffset() <= next
                    && (batch.deliveryState() == ACKNOWLEDGED || batch.deliveryState() == ARCHIVED)) {
                next = Math.max(next, batch.lastOffset() + 1);
            }
        }
        return next;
    }
}
