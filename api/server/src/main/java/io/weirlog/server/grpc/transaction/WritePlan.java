package io.weirlog.server.grpc.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.v1.Compression;
import io.weirlog.v1.GroupOffsets;
import io.weirlog.v1.RecordList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// A request that is to be written as a whole, with a partition for each record.
///
/// @param contentHash tells another request under the same id
/// @param parts no two are for the same partition
record WritePlan(UUID request, long contentHash, List<Part> parts, Optional<GroupOffsets> offsets, long timeoutMillis) {
    record Part(TopicPartition id, String topic, Compression compression, RecordList records) {}

    /// The same, with no more time than that.
    WritePlan within(long millis) {
        return new WritePlan(request, contentHash, parts, offsets, Math.min(timeoutMillis, millis));
    }
}
