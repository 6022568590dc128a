package io.weirlog.kafka.records;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogSlice;
import io.weirlog.log.cache.Download;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.partition.DelayedFetch;
import io.weirlog.server.partition.IsolationLevel;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/// A fetch's result for one partition.
///
/// @param answer the response entry, records included
/// @param slice to be closed if the answer is not sent; empty if the answer has a copy
/// @param more the condition to wait for; empty if the response must be sent at once, because it has news such as an
///     error, or more records are already available
record FetchedPartition(PartitionData answer, Optional<LogSlice> slice, Optional<More> more)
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

    int sizeBytes() {
        return answer.records().sizeInBytes();
    }

    @Override
    public void close() {
        slice.ifPresent(LogSlice::close);
    }
}
