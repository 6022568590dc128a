package io.weirlog.metadata.command;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.metadata.image.SiteImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/// A command for the metadata state machine. Commands are unvalidated data from a client or a node, and the machine
/// rejects invalid ones. The proposer fills in times, random values and defaults, so that every voter computes the same
/// result.
public sealed interface MetadataCommand {
    RequestId requestId();

    /// Registers a new or restarted broker.
    ///
    /// @param incarnation a random id that is generated at each start of the broker's process
    /// @param endpoints addresses by the listener's name: `client`, `internal`, `raft`
    /// @param fenced whether the broker stays out of service until it is unfenced
    /// @param cleanlyStopped the broker epoch of the last clean shutdown, if the broker has a record of one. It
    ///     proves that the broker flushed all that it acknowledged (R10, KIP-966)
    /// @param directories the ids of the folders that it keeps its logs in
    /// @param features the feature levels that the broker supports
    /// @param bootId identifies the page cache that holds the broker's unsynced writes. It changes after a reboot
    ///     or a failed sync; empty if unknown
    /// @param generations the generations of the directories that could be read, by their ids: see
    ///     [RecordGeneration]
    /// @param metadataIndex the index of the newest metadata that the broker had when it asked; empty up to version
    ///     0.2.0
    record RegisterBroker(
            RequestId requestId,
            BrokerId brokerId,
            UUID incarnation,
            Optional<String> rack,
            Map<String, Endpoint> endpoints,
            boolean fenced,
            Optional<BrokerEpoch> cleanlyStopped,
            List<UUID> directories,
            FeatureRange features,
            Optional<UUID> bootId,
            Map<UUID, Long> generations,
            OptionalLong metadataIndex)
            implements MetadataCommand {
        public RegisterBroker {
            endpoints = Map.copyOf(endpoints);
            directories = List.copyOf(directories);
            generations = Collections.unmodifiableMap(new TreeMap<>(generations));
        }
    }

    /// Fences a broker that has failed or is stopping.
    record FenceBroker(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

    /// Fences several brokers atomically, so that none of them is elected in place of another. If they were fenced one
    /// by one, the last would appear to be the only replica with all records. Stale epochs and brokers that are
    /// already fenced are ignored.
    record FenceBrokers(RequestId requestId, List<BrokerLife> lives) implements MetadataCommand {
        public FenceBrokers {
            lives = List.copyOf(lives);
        }
    }

    /// One incarnation of a broker, identified by its broker epoch.
    record BrokerLife(BrokerId id, BrokerEpoch epoch) {}

    /// Puts a broker into service, or back into it. This ends a drain too.
    record UnfenceBroker(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

    /// Begins a controlled shutdown. Each of the broker's leaderships moves as soon as another in-sync replica can take
    /// over. The broker stays in sync until it is fenced, so that writes keep as many replicas as possible.
    record DrainBroker(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

    /// Ends a drain. A fenced broker stays fenced until the active controller has heard from it.
    record CancelDrain(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

    /// Changes the cordons of a broker. They persist across its restarts.
    record AlterCordon(RequestId requestId, BrokerId brokerId, CordonAction action, List<UUID> directories)
            implements MetadataCommand {
        public AlterCordon {
            directories = List.copyOf(directories);
        }
    }

    /// Records a generation that one of a broker's directories has stored durably. If the broker later registers the
    /// directory with a lower generation, it has an older copy (R10). A recorded generation is never lowered.
    record RecordGeneration(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch, UUID directory, long generation)
            implements MetadataCommand {}

    /// Records the data directories of some of a broker's replicas.
    ///
    /// @param version the version of the broker's recorded directories on which these changes are based
    /// @param directories an empty value makes a replica's directory unknown
    record AssignDirectories(
            RequestId requestId,
            BrokerId brokerId,
            BrokerEpoch epoch,
            long version,
            Map<TopicPartition, Optional<UUID>> directories)
            implements MetadataCommand {
        public AssignDirectories {
            directories = Collections.unmodifiableMap(new TreeMap<>(directories));
        }
    }

    /// Sets and removes run-time node settings.
    ///
    /// @param node empty for the whole cluster
    /// @param expiryMillis the expiry time of the values in `set`; empty if they are permanent
    /// @param nowMillis the proposer's time. The machine has no clock, and uses this time to drop expired values
    record AlterSettings(
            RequestId requestId,
            Optional<BrokerId> node,
            Map<String, String> set,
            Set<String> unset,
            OptionalLong expiryMillis,
            long nowMillis)
            implements MetadataCommand {
        public AlterSettings {
            set = Collections.unmodifiableMap(new TreeMap<>(set));
            unset = Collections.unmodifiableSet(new TreeSet<>(unset));
        }
    }

    /// Forgets a fenced broker that holds no replicas.
    record UnregisterBroker(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

    /// Changes the in-sync sets of partitions that a broker leads, or removes the broker from those of partitions
    /// whose logs have failed. Each change is a separate compare-and-set (R9).
    ///
    /// @param leader the requesting broker
    /// @param leaderBrokerEpoch the epoch of its registration
    /// @param changes at most `MetadataLimits.ISR_CHANGES_PER_COMMAND_MAX`
    record AlterIsr(RequestId requestId, BrokerId leader, BrokerEpoch leaderBrokerEpoch, List<IsrChange> changes)
            implements MetadataCommand {
        public AlterIsr {
            changes = List.copyOf(changes);
        }
    }

    /// Elects leaders for these partitions, if that is needed and can be done.
    ///
    /// @param partitions at most `MetadataLimits.ELECTIONS_PER_COMMAND_MAX`
    /// @param candidates the leaders for unclean elections, chosen by comparing the replicas' logs. For a partition
    ///     without a candidate, the machine takes the first available replica. In a preferred election, a candidate
    ///     is the in-sync successor of a leader whose disk is full
    /// @param comparedAt the partition epochs at which the logs were compared; a partition that has changed
    ///     since stays as it is
    /// @param forks the offsets to which readers go back after an unclean election; none if it loses no records.
    ///     The only complete replica names itself and `comparedAt` to record the fork of its shortened log
    record ElectLeaders(
            RequestId requestId,
            ElectionKind kind,
            List<TopicPartition> partitions,
            Map<TopicPartition, BrokerId> candidates,
            Map<TopicPartition, Long> comparedAt,
            Map<TopicPartition, Long> forks)
            implements MetadataCommand {
        public ElectLeaders {
            partitions = List.copyOf(partitions);
            candidates = Map.copyOf(candidates);
            comparedAt = Map.copyOf(comparedAt);
            forks = Map.copyOf(forks);
        }

        /// Elections that move no reader.
        public ElectLeaders(
                RequestId requestId,
                ElectionKind kind,
                List<TopicPartition> partitions,
                Map<TopicPartition, BrokerId> candidates,
                Map<TopicPartition, Long> comparedAt) {
            this(requestId, kind, partitions, candidates, comparedAt, Map.of());
        }

        public ElectLeaders(RequestId requestId, ElectionKind kind, List<TopicPartition> partitions) {
            this(requestId, kind, partitions, Map.of(), Map.of());
        }
    }

    /// Starts or cancels partition reassignments. Each move succeeds or fails independently.
    ///
    /// @param moves at most `MetadataLimits.MOVES_PER_COMMAND_MAX`
    /// @param onlySettled whether to reject a new target for a partition that is already being reassigned;
    ///     otherwise the latest target wins
    record AlterReassignments(RequestId requestId, List<ReplicaMove> moves, boolean onlySettled)
            implements MetadataCommand {
        public AlterReassignments {
            moves = List.copyOf(moves);
        }
    }

    /// Starts, advances, pauses, resumes or ends the cluster's rebalance.
    record AlterRebalance(RequestId requestId, RebalanceRequest request) implements MetadataCommand {}

    /// Changes the heads of the archive or its folders, or restores a topic from it.
    record AlterArchive(RequestId requestId, ArchiveRequest request) implements MetadataCommand {}

    /// Expires or erases entries of the trash, or records a restore from it.
    record AlterTrash(RequestId requestId, TrashRequest request) implements MetadataCommand {}

    /// Begins an era of the history, or opens, advances or ends a recovery.
    record AlterHistory(RequestId requestId, HistoryRequest request) implements MetadataCommand {}

    /// Replaces the cluster's role, unless its present version differs from that of `site`.
    ///
    /// @param closesTopics whether to close all shared topics to writers in the same step
    record AlterSite(RequestId requestId, SiteImage site, boolean closesTopics) implements MetadataCommand {}

    /// Gives a broker a block of `MetadataLimits.PRODUCER_ID_BLOCK_IDS` producer ids that nobody else has.
    record AllocateProducerIds(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

    /// Takes the schema ids from `first` to before `end`, unless one of them is taken. All lower ids then count as
    /// taken, so an empty range skips ids, and is never refused.
    record ReserveSchemaIds(RequestId requestId, long first, long end) implements MetadataCommand {}

    record CreateTopic(RequestId requestId, NewTopic topic) implements MetadataCommand {
        /// A topic whose replicas the machine places.
        public CreateTopic(
                RequestId requestId,
                String name,
                TopicId topicId,
                int partitions,
                int replicationFactor,
                Map<String, String> configs) {
            this(requestId, new NewTopic(name, topicId, partitions, replicationFactor, configs));
        }
    }

    record DeleteTopic(RequestId requestId, TopicRef topic) implements MetadataCommand {
        public DeleteTopic(RequestId requestId, String name) {
            this(requestId, new TopicRef.ByName(name));
        }

        public DeleteTopic(RequestId requestId, TopicId id) {
            this(requestId, new TopicRef.ById(id));
        }
    }

    /// Creates topics in order. Each succeeds or fails independently.
    ///
    /// @param topics at most `MetadataLimits.TOPICS_PER_COMMAND_MAX`
    record CreateTopics(RequestId requestId, List<NewTopic> topics) implements MetadataCommand {
        public CreateTopics {
            topics = List.copyOf(topics);
        }
    }

    /// Deletes topics in order. Each succeeds or fails independently.
    ///
    /// @param topics at most `MetadataLimits.TOPICS_PER_COMMAND_MAX`
    record DeleteTopics(RequestId requestId, List<TopicRef> topics) implements MetadataCommand {
        public DeleteTopics {
            topics = List.copyOf(topics);
        }
    }

    /// Adds partitions to a topic, with its replication factor.
    ///
    /// @param partitions the new total, which must exceed the current number
    /// @param replicas the replicas of each partition added, preferred leader first; empty to have them placed
    /// @param ifMirror the value that the topic's config `mirror` must have
    record CreatePartitions(
            RequestId requestId,
            TopicRef topic,
            int partitions,
            List<List<BrokerId>> replicas,
            Optional<String> ifMirror)
            implements MetadataCommand {
        public CreatePartitions(RequestId requestId, TopicRef topic, int partitions, List<List<BrokerId>> replicas) {
            this(requestId, topic, partitions, replicas, Optional.empty());
        }

        public CreatePartitions {
            replicas = replicas.stream().map(List::copyOf).toList();
        }
    }

    /// Changes some of a topic's configs; the others stay.
    ///
    /// @param set values by key
    /// @param delete the keys to reset to their defaults; keys that are not set are ignored
    /// @param ifMirror the value that the topic's config `mirror` must have before the change
    record AlterTopicConfigs(
            RequestId requestId, TopicRef topic, Map<String, String> set, Set<String> delete, Optional<String> ifMirror)
            implements MetadataCommand {
        public AlterTopicConfigs(RequestId requestId, TopicRef topic, Map<String, String> set, Set<String> delete) {
            this(requestId, topic, set, delete, Optional.empty());
        }

        public AlterTopicConfigs {
            // Sort, so that problems are always reported in the same order.
            set = Collections.unmodifiableMap(new TreeMap<>(set));
            delete = Collections.unmodifiableSet(new TreeSet<>(delete));
        }
    }

    /// Registers a new or restarted controller, so that all nodes can find it.
    ///
    /// @param incarnation a random id that is generated at each start of the node's process
    /// @param endpoints addresses by the listener's name: `internal`, `raft`
    record RegisterController(
            RequestId requestId,
            BrokerId controllerId,
            UUID incarnation,
            Map<String, Endpoint> endpoints,
            FeatureRange features)
            implements MetadataCommand {
        public RegisterController {
            endpoints = Map.copyOf(endpoints);
        }
    }

    /// Records how much a registered broker or controller can hold.
    record RegisterRoom(RequestId requestId, BrokerId node, NodeRoom room) implements MetadataCommand {}

    /// Forgets a member that has left the quorum.
    ///
    /// @param incarnation the expected incarnation; a controller that has since restarted stays registered
    record UnregisterController(RequestId requestId, BrokerId controllerId, UUID incarnation)
            implements MetadataCommand {}

    /// Raises the cluster's feature level irreversibly. All nodes must support the new level.
    record FinalizeFeatureLevel(RequestId requestId, int level) implements MetadataCommand {}

    /// As [FinalizeFeatureLevel], and renames the clients' topics whose names the new level reserves.
    record FinalizeWithRenames(RequestId requestId, int level) implements MetadataCommand {}

    /// Changes a user, a token, access rules or a quota.
    record AlterAccess(RequestId requestId, AccessRequest request) implements MetadataCommand {}

    /// Detects diverged voters without changing the metadata (M2). Each voter records the hash of its state at this
    /// entry, and compares its hash from an earlier check with the proposer's.
    record CheckState(RequestId requestId, Optional<StateHash> earlier) implements MetadataCommand {}
}
