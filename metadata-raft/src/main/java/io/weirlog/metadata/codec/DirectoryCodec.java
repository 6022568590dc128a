package io.weirlog.metadata.codec;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.MetadataCommand.AssignDirectories;
import io.weirlog.metadata.command.MetadataEvent.DirectoriesAssigned;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.image.ReplicaDirectories;
import io.weirlog.storage.v1.AssignDirectoriesRecord;
import io.weirlog.storage.v1.DirectoryReplicasRecord;
import io.weirlog.storage.v1.ReplicaDirectoriesRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// Encodes the data directories of replicas for commands, events and snapshots.
final class DirectoryCodec {
    private DirectoryCodec() {}

    private record Group(TopicId topic, Optional<UUID> directory) {}

    static AssignDirectoriesRecord encoded(AssignDirectories command) {
        return AssignDirectoriesRecord.newBuilder()
                .setBrokerEpoch(command.epoch().value())
                .setChanges(encoded(command.brokerId(), command.version(), command.directories()))
                .build();
    }

    static AssignDirectories decoded(RequestId requestId, AssignDirectoriesRecord record)
            throws MalformedRecordException {
        var changes = decoded(record.getChanges());
        return new AssignDirectories(
                requestId,
                changes.broker(),
                Fields.brokerEpoch(record.getBrokerEpoch()),
                changes.version(),
                changes.directories());
    }

    static ReplicaDirectoriesRecord encoded(BrokerId broker, ReplicaDirectories known) {
        var all = new LinkedHashMap<TopicPartition, Optional<UUID>>();
        known.byPartition().forEach((id, directory) -> all.put(id, Optional.of(directory)));
        return encoded(broker, known.version(), all);
    }

    /// @param directories in the order of the partitions
    static ReplicaDirectoriesRecord encoded(
            BrokerId broker, long version, Map<TopicPartition, Optional<UUID>> directories) {
        var groups = new LinkedHashMap<Group, List<Integer>>();
        directories.forEach(
                (id, directory) -> groups.computeIfAbsent(new Group(id.topicId(), directory), _ -> new ArrayList<>())
                        .add(id.partition()));
        var record = ReplicaDirectoriesRecord.newBuilder()
                .setBrokerId(broker.value())
                .setVersion(version);
        groups.forEach((group, partitions) -> {
            var replicas = DirectoryReplicasRecord.newBuilder()
                    .setTopicId(Fields.bytes(group.topic().value()))
                    .addAllPartitions(partitions);
            group.directory().ifPresent(directory -> replicas.setDirectory(Fields.bytes(directory)));
            record.addReplicas(replicas);
        });
        return record.build();
    }

    static DirectoriesAssigned decoded(ReplicaDirectoriesRecord record) throws MalformedRecordException {
        var directories = new TreeMap<TopicPartition, Optional<UUID>>();
        for (var replicas : record.getReplicasList()) {
            var directory = Fields.uuid(replicas.hasDirectory(), replicas.getDirectory());
            for (int partition : replicas.getPartitionsList()) {
                directories.put(Fields.partition(replicas.getTopicId(), partition), directory);
            }
        }
        return new DirectoriesAssigned(Fields.brokerId(record.getBrokerId()), record.getVersion(), directories);
    }
}
