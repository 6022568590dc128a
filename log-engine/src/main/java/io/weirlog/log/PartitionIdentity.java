package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// Identifies a log's partition. The id is authoritative (M4); the topic's name is for people.
public record PartitionIdentity(String topic, TopicPartition id) {
    /// Reads which topic a log's directory belongs to, without opening the log. Empty if the directory does not say.
    public static Optional<TopicId> topicIdIn(Storage storage, Path directory) throws IOException {
        return PartitionMetadataFile.read(storage, directory).flatMap(PartitionMetadataFile::topicId);
    }

    /// Reads the latest leader epoch of a log, without opening the log. Empty if the directory does not say.
    public static Optional<LeaderEpoch> lastEpochIn(Storage storage, Path directory) throws IOException {
        return EpochFile.read(storage, directory).flatMap(EpochHistory::latest);
    }

    /// The name of the partition's directory: `<topic>-<partition>`.
    public String directoryName() {
        return topic + "-" + id.partition();
    }

    @Override
    public String toString() {
        return directoryName() + " (topic id " + id.topicId() + ")";
    }
}
