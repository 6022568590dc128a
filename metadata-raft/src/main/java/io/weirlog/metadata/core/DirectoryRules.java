package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.MetadataCommand.AssignDirectories;
import io.weirlog.metadata.command.MetadataCommand.RegisterBroker;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.ReplicaDirectories;
import io.weirlog.metadata.image.TopicImage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.pcollections.TreePMap;

/// Records each replica's data directory, so that after the loss of a directory only its replicas are distrusted (R10).
/// Nothing is recorded below the level of [Feature#REPLICA_DIRECTORIES].
final class DirectoryRules {
    private DirectoryRules() {}

    /// Ignores a duplicate or stale report. The broker reads the outcome from the metadata.
    static Decision assign(MetadataState state, AssignDirectories command) {
        if (command.directories().size() > MetadataLimits.DIRECTORY_CHANGES_PER_COMMAND_MAX) {
            return Decision.reject(
                    RejectReason.LIMIT_EXCEEDED,
                    "directories of %s replicas in one command, at most %s are allowed"
                            .formatted(command.directories().size(), MetadataLimits.DIRECTORY_CHANGES_PER_COMMAND_MAX));
        }
        return BrokerRules.guarded(state, command.brokerId(), command.epoch(), broker -> {
            var reply = new MetadataReply.Done(state.index());
            if (command.version() != state.replicaDirectories(broker.id()).version()) {
                return new Decision(List.of(), reply);
            }
            var changes = new TreeMap<>(command.directories());
            changes.keySet().removeIf(id -> !replicas(state, id).contains(broker.id()));
            changes.replaceAll((_, directory) -> directory.filter(broker.directories()::contains));
            return new Decision(
                    List.of(new MetadataEvent.DirectoriesAssigned(broker.id(), command.version() + 1, changes)), reply);
        });
    }

    private static List<BrokerId> replicas(MetadataState state, TopicPartition id) {
        return state.topics()
                .byId(id.topicId())
                .flatMap(topic -> topic.partition(id.partition()))
                .map(PartitionImage::replicas)
                .orElse(List.of());
    }

    /// The table refers to the state's own ids of topics and directories. A decoded event has a copy of them for almost
    /// every replica, which would take more heap than the table itself.
    static TreePMap<BrokerId, ReplicaDirectories> afterAssignment(
            MetadataState state, MetadataEvent.DirectoriesAssigned event) {
        var registered = Optional.ofNullable(state.brokers().get(event.broker()))
                .map(BrokerImage::directories)
                .orElse(List.of());
        var changes = new LinkedHashMap<TopicPartition, Optional<UUID>>();
        event.directories().forEach((id, directory) -> {
            var topic = state.topics().byId(id.topicId()).map(TopicImage::id).orElse(id.topicId());
            changes.put(
                    new TopicPartition(topic, id.partition()),
                    directory.map(copy -> registered.contains(copy) ? registered.get(registered.indexOf(copy)) : copy));
        });
        return state.replicaDirectories()
                .plus(event.broker(), state.replicaDirectories(event.broker()).with(event.version(), changes));
    }

    /// Returns what each replica of a restarted broker may have lost. Assumes the worst if its directory is unknown.
    static Function<TopicPartition, PreviousShutdown> formerEnds(
            MetadataState state, BrokerImage former, RegisterBroker next) {
        var worst = PreviousShutdown.of(state, former, next);
        // Restoring a snapshot of a running host rolls back all directories, even those whose generation looks current.
        boolean allMayBeOlder = GenerationRules.hasOlderCopy(state, next)
                && !next.cleanlyStopped().equals(Optional.of(former.epoch()));
        if (worst != PreviousShutdown.PARTLY_WIPED || allMayBeOlder) {
            return _ -> worst;
        }
        var recorded = state.replicaDirectories(former.id());
        var ofOthers = PreviousShutdown.ofProcess(state, former, next);
        return id -> recorded.of(id)
                        .filter(directory -> isSound(state, next, directory))
                        .isPresent()
                ? ofOthers
                : worst;
    }

    private static boolean isSound(MetadataState state, RegisterBroker next, UUID directory) {
        return next.directories().contains(directory) && !GenerationRules.isOlder(state, next, directory);
    }

    /// Forgets the replicas in directories that the broker no longer has: it may create them elsewhere.
    static TreePMap<BrokerId, ReplicaDirectories> afterRegistration(MetadataState state, BrokerImage broker) {
        var lost = state.replicaDirectories(broker.id()).byPartition().entrySet().stream()
                .filter(entry -> !broker.directories().contains(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        return without(state.replicaDirectories(), broker.id(), lost);
    }

    /// Forgets the replicas of these partitions, except those on the brokers that stay.
    static TreePMap<BrokerId, ReplicaDirectories> afterRemoval(
            MetadataState before,
            TopicId topic,
            List<PartitionImage> partitions,
            Function<PartitionImage, List<BrokerId>> staying) {
        var table = before.replicaDirectories();
        for (var partition : table.isEmpty() ? List.<PartitionImage>of() : partitions) {
            var id = new TopicPartition(topic, partition.partition());
            for (var broker : replicas(before, id)) {
                table = staying.apply(partition).contains(broker) ? table : without(table, broker, List.of(id));
            }
        }
        return table;
    }

    private static TreePMap<BrokerId, ReplicaDirectories> without(
            TreePMap<BrokerId, ReplicaDirectories> table, BrokerId broker, List<TopicPartition> partitions) {
        var known = table.get(broker);
        return known == null ? table : table.plus(broker, known.without(partitions));
    }
}
