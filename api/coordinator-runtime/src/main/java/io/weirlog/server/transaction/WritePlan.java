package io.weirlog.server.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.WriteKey;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.v1.Acks;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.Compression;
import io.weirlog.v1.GroupOffsets;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.RecordList;
import io.weirlog.v1.WriteResponse;
import io.weirlog.v1.WrittenRecords;
import java.util.List;
import java.util.Optional;

/// An atomic write whose records have been assigned to partitions.
///
/// @param key identifies the answer that the coordinator stores. Without it, no failure proves that nothing was
///     written.
/// @param parts no two are for the same partition
public record WritePlan(
        Optional<WriteKey> key,
        List<Part> parts,
        Optional<GroupOffsets> offsets,
        Optional<JobReceipts> receipts,
        long timeoutMillis) {
    public record Part(TopicPartition id, String topic, Compression compression, RecordList records) {
        public AppendRequest.Builder append(long timeoutMillis) {
            return AppendRequest.newBuilder()
                    .setTopic(topic)
                    .setTopicId(Uuids.bytes(id.topicId()))
                    .setPartition(id.partition())
                    .setAcks(Acks.ACKS_ALL)
                    .setTimeout(ProtoTimes.duration(timeoutMillis))
                    .setCompression(compression)
                    .setRecords(records);
        }

        /// Returns the answer to a request that consists of this part, and was stored without a transaction.
        public WriteResponse written(AppendResponse response) {
            var appended = response.getResults(0).getAppended();
            return WriteResponse.newBuilder()
                    .addRecords(WrittenRecords.newBuilder()
                            .setTopic(topic)
                            .setTopicId(Uuids.bytes(id.topicId()))
                            .setPartition(id.partition())
                            .setBaseOffset(appended.getBaseOffset())
                            .setRecordCount(appended.getRecordCount())
                            .setLeaderEpoch(appended.getLeaderEpoch()))
                    .setRepeated(appended.getRepeated())
                    .setVisible(true)
                    .build();
        }

        Part slice(int from, int to) {
            var some = RecordList.newBuilder()
                    .addAllRecords(records.getRecordsList().subList(from, to));
            return new Part(id, topic, compression, some.build());
        }
    }

    /// Returns a copy whose timeout is at most `millis`.
    public WritePlan within(long millis) {
        return new WritePlan(key, parts, offsets, receipts, Math.min(timeoutMillis, millis));
    }
}
