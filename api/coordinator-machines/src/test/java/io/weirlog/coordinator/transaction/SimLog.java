package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/// What a simulated log of `__transactions` is like, and the topic that is written to.
final class SimLog {
    static final TopicId TOPIC = new TopicId(new UUID(0, 1));

    private SimLog() {}

    /// All partitions of that topic.
    record Partitions() implements KnownPartitions {
        @Override
        public long metadataIndex() {
            return 1;
        }

        @Override
        public boolean contains(TopicPartition partition) {
            return partition.topicId().equals(TOPIC);
        }
    }

    /// The latest record of each key, at its place, and no tombstones.
    static List<TransactionRecord> compacted(List<TransactionRecord> log) {
        return latest(log)
                .filter(record -> !(record instanceof TransactionRecord.IdRemoved
                        || record instanceof TransactionRecord.WriteForgotten))
                .toList();
    }

    private static Stream<TransactionRecord> latest(List<TransactionRecord> log) {
        Map<Object, TransactionRecord> latest = new LinkedHashMap<>();
        for (var record : log) {
            var key = key(record);
            latest.remove(key);
            latest.put(key, record);
        }
        return latest.values().stream();
    }

    private static Object key(TransactionRecord record) {
        return switch (record) {
            case TransactionRecord.StateChanged(var id, var _) -> id;
            case TransactionRecord.IdRemoved(var id) -> id;
            case TransactionRecord.WriteCommitted(var write) -> write.key().request();
            case TransactionRecord.WriteForgotten(var request) -> request;
        };
    }

    /// The log of a replica that copied up to `copied` before compaction, and the rest after it. The rest keeps its
    /// tombstones: a replica that would miss one copies the whole log again.
    static List<TransactionRecord> mixed(List<TransactionRecord> log, int copied) {
        return Stream.concat(log.subList(0, copied).stream(), latest(log.subList(copied, log.size())))
                .toList();
    }
}
