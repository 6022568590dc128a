package io.weirlog.metadata.command;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/// What can be asked of the metadata. A command is plain data from a client or a node: it may be nonsense, and
/// the machine then refuses it. Time, randomness and defaults are in it already, put there by its proposer, so
/// that every voter computes the same.
public sealed interface MetadataCommand {
    RequestId requestId();

    /// Makes a broker known, or known again after a restart.
    ///
    /// @param incarnation drawn anew by each start of the broker's process
    /// @param endpoints addresses by the listener's name: `client`, `internal`, `raft`
    /// @param fenced whether the broker stays out of service until it is unfenced
    /// @param cleanlyStopped the epoch of the life that ended with everything flushed, if the broker has a record
    ///     of that: only then it is still trusted to have all that it acknowledged (R10, KIP-966)
    /// @param directories the ids of the folders that it keeps its logs in
    /// @param features the feature levels that it can work at
    /// @param bootId names the page cache that has kept all that the broker wrote: another one after its machine
    ///     went down, or a sync failed; empty if that cannot be told
    /// @param generations of the directories that could be read, by their ids: see [RecordGeneration]
    /// @param metadataIndex of the newest metadata that the broker had when it asked; empty up to version 0.2.0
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

        /// A broker of the first feature level that reports nothing of its previous run or its directories.
        public RegisterBroker(
                RequestId requestId,
                BrokerId brokerId,
                UUID incarnation,
                Optional<String> rack,
                Map<String, Endpoint> endpoints,
                boolean fenced) {
            this(
                    requestId,
                    brokerId,
                    incarnation,
                    rack,
                    endpoints,
                    fenced,
                    Optional.empty(),
                    List.of(),
                    FeatureRange.FIRST,
                    Optional.empty(),
                    Map.of(),
                    OptionalLong.empty());
        }
    }

    /// Takes a broker out of service: it is gone, or stops right now.
    record FenceBroker(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

    /// Takes out of service those of these lives of brokers that are in it, all at once: none of them can have
    /// taken over from another. Fenced one by one, each would seem to have led alone, and the records to be only
    /// where the last one was.
    record FenceBrokers(RequestId requestId, List<BrokerLife> lives) implements MetadataCommand {
        public FenceBrokers {
            lives = List.copyOf(lives);
        }
    }

    /// One life of a broker.
    record BrokerLife(BrokerId id, BrokerEpoch epoch) {}

    /// Puts a broker into service, or back into it. This ends a drain too.
    record UnfenceBroker(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

    /// Begins a controlled shutdown: the broker's leaderships move where another in-sync replica can take over,
    /// at once or as soon as one can. It stays in sync until it is fenced, so that nothing is acknowledged by
    /// fewer replicas than need be.
    record DrainBroker(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

    /// Ends a drain. A fenced broker stays fenced until the active controller has heard from it.
    record CancelDrain(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

    /// Changes the cordons of a broker, for this life and the following ones.
    record AlterCordon(RequestId requestId, BrokerId brokerId, CordonAction action, List<UUID> directories)
            implements MetadataCommand {
        public AlterCordon {
            directories = List.copyOf(directories);
        }
    }

    /// Records a generation that one of a broker's directories has stored durably. A later life that registers the
    /// directory with a lower one has an older copy of it (R10). A recorded generation is never lowered.
    record RecordGeneration(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch, UUID directory, long generation)
            implements MetadataCommand {}

    /// Records the data directories of some of a broker's replicas.
    ///
    /// @param version of the broker's recorded directories on which these changes are based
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

    /// Sets and removes the run-time values of node keys.
    ///
    /// @param node empty for the whole cluster
    /// @param expiryMillis of the values in `set`; empty if they are permanent
    /// @param nowMillis the proposer's time. The machine has no clock, and drops expired values by this one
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

    /// Changes the in-sync sets of partitions that one broker leads, or takes it out of those of its partitions whose
    /// logs have failed: each by a compare-and-set of its own (R9).
    ///
    /// @param leader who asks
    /// @param leaderBrokerEpoch of its registration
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
    /// @param candidates who is to lead a partition after an unclean election, by a look at the logs of its
    ///     replicas; for a partition without one, the machine takes the first replica that is there
    /// @param comparedAt the partition epochs at which the logs were compared; a partition that has changed
    ///     since stays as it is
    record ElectLeaders(
            RequestId requestId,
            ElectionKind kind,
            List<TopicPartition> partitions,
            Map<TopicPartition, BrokerId> candidates,
            Map<TopicPartition, Long> comparedAt)
            implements MetadataCommand {
        public ElectLeaders {
            partitions = List.copyOf(partitions);
            candidates = Map.copyOf(candidates);
            comparedAt = Map.copyOf(comparedAt);
        }

        public ElectLeaders(
                RequestId requestId,
                ElectionKind kind,
                List<TopicPartition> partitions,
                Map<TopicPartition, BrokerId> candidates) {
            this(requestId, kind, partitions, candidates, Map.of());
        }

        public ElectLeaders(RequestId requestId, ElectionKind kind, List<TopicPartition> partitions) {
            this(requestId, kind, partitions, Map.of());
        }
    }

    /// Moves partitions to other replicas, or calls that off. Each is decided by itself.
    ///
    /// @param moves at most `MetadataLimits.MOVES_PER_COMMAND_MAX`
    /// @param onlySettled refuses another target for what is on its way to one; otherwise the last one counts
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

    /// Begins an era of the history, or opens, advances or ends a recovery.
    record AlterHistory(RequestId requestId, HistoryRequest request) implements MetadataCommand {}

    /// Gives a broker a block of `MetadataLimits.PRODUCER_ID_BLOCK_IDS` producer ids that nobody else has.
    record AllocateProducerIds(RequestId requestId, BrokerId brokerId, BrokerEpoch epoch) implements MetadataCommand {}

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

    /// Creates topics, each decided by itself, in order.
    ///
    /// @param topics at most `MetadataLimits.TOPICS_PER_COMMAND_MAX`
    record CreateTopics(RequestId requestId, List<NewTopic> topics) implements MetadataCommand {
        public CreateTopics {
            topics = List.copyOf(topics);
        }
    }

    /// Deletes topics, each decided by itself, in order.
    ///
    /// @param topics at most `MetadataLimits.TOPICS_PER_COMMAND_MAX`
    record DeleteTopics(RequestId requestId, List<TopicRef> topics) implements MetadataCommand {
        public DeleteTopics {
            topics = List.copyOf(topics);
        }
    }

    /// Adds partitions to a topic, with its replication factor.
    ///
    /// @param partitions how many the topic is to have then: more than now
    /// @param replicas of each partition added, preferred leader first; empty to have them placed
    record CreatePartitions(RequestId requestId, TopicRef topic, int partitions, List<List<BrokerId>> replicas)
            implements MetadataCommand {
        public CreatePartitions {
            replicas = replicas.stream().map(List::copyOf).toList();
        }
    }

    /// Changes some of a topic's configs; the others stay.
    ///
    /// @param set values by key
    /// @param delete keys that go back to their defaults; one that has no value of its own stays so
    record AlterTopicConfigs(RequestId requestId, TopicRef topic, Map<String, String> set, Set<String> delete)
            implements MetadataCommand {
        public AlterTopicConfigs {
            // Sorted, so that the problems found are always told in the same order.
            set = Collections.unmodifiableMap(new TreeMap<>(set));
            delete = Collections.unmodifiableSet(new TreeSet<>(delete));
        }
    }

    /// Makes a member of the metadata quorum known to all nodes, or known anew after a restart.
    ///
    /// @param incarnation drawn anew by each start of the node's process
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

    /// Forgets a member that has left the quorum.
    ///
    /// @param incarnation as it was known: a member that is back since is kept
    record UnregisterController(RequestId requestId, BrokerId controllerId, UUID incarnation)
            implements MetadataCommand {}

    /// Lets the cluster work at a higher feature level, which all its nodes must support; there is no way back.
    record FinalizeFeatureLevel(RequestId requestId, int level) implements MetadataCommand {}

    /// Changes who may do what: a user, a token, rules or a quota.
    record AlterAccess(RequestId requestId, AccessRequest request) implements MetadataCommand {}

    /// Changes nothing. Each voter keeps the hash of its state here, and compares the one that it kept at an
    /// earlier check with the proposer's: voters that disagree are found out (M2).
    record CheckState(RequestId requestId, Optional<StateHash> earlier) implements MetadataCommand {}
}
