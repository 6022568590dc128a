package io.weirlog.kafka.records;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogSlice;
import io.weirlog.log.cache.Download;
import io.weirlog.record.BatchFormat;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.partition.DelayedFetch;
import io.weirlog.server.partition.IsolationLevel;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/// A fetch's result for one partition.
///
/// @param answer the response entry, records included
/// @param slices to be closed if the answer is not sent; none if the answer has a copy
/// @param more the condition to wait for; empty if the response must be sent at once, because it has news such as an
///     error, or more records are already available
/// @param isIdle whether the answer has no record for a client that may ask for it again. Its bytes end no wait.
record FetchedPartition(PartitionData answer, List<LogSlice> slices, Optional<More> more, boolean isIdle)
        implements DelayedFetch.Result {
    /// A wake-up condition: records become readable beyond `end`, or the download from the archive ends.
    record More(TopicPartition id, Offset end, IsolationLevel isolation, Optional<Download> download) {
        ReplicaManager.Watch watch(ReplicaManager partitions, Runnable wake) {
            if (download.isPresent()) {
                return download.get().watch(wake)::run;
            }
            return switch (isolation) {
                case READ_UNCOMMITTED -> partitions.watch(id, end, wake);
                case READ_COMMITTED -> partitions.watchStable(id, end, wake);
            };
        }
    }

    /// Returns a result without batches.
    static FetchedPartition of(PartitionData answer, Optional<More> more) {
        return new FetchedPartition(answer, List.of(), more, false);
    }

    /// Whether the answer has more than one empty batch, which a client may ask for again and again.
    static boolean delivers(PartitionData answer) {
        return answer.records().sizeInBytes() > BatchFormat.HEADER_BYTES;
    }

    int sizeBytes() {
        return answer.records().sizeInBytes();
    }

    @Override
    public void close() {
        slices.forEach(LogSlice::close);
    }
}
