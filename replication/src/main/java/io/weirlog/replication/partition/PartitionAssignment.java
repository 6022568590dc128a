package io.weirlog.replication.partition;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Fork;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.EpochEnd;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.core.CutDetails;
import io.weirlog.replication.core.PartitionMetadata;
import io.weirlog.replication.core.ReplicationStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// The metadata of a partition that this broker hosts. Replication learns about the metadata only through this record.
///
/// @param adding replicas that a reassignment adds
/// @param elections who may lead besides the in-sync replicas
/// @param archive the archive head, if the topic is tiered and has a committed head
public record PartitionAssignment(
        TopicPartition id,
        String topic,
        Optional<BrokerId> leader,
        PartitionMetadata metadata,
        Set<BrokerId> adding,
        Elections elections,
        LogConfig logConfig,
        Optional<ArchiveHead> archive) {
    /// @param eligible replicas outside the in-sync set that still have all acknowledged records (R11)
    /// @param unclean `unclean.leader.election.enable`
    /// @param cleanSince no election after the beginning of this epoch was unclean; empty if that is not recorded
    /// @param foreign replicas whose logs come from a lost metadata history, until a recovery has judged them
    /// @param discarded replicas whose logs a recovery has rejected, until their brokers have set them aside
    /// @param cutDetails what a leader may tell a follower whose log it does not continue
    /// @param cuts the forks at which the partition's records were dropped on purpose
    public record Elections(
            Set<BrokerId> eligible,
            boolean unclean,
            Optional<LeaderEpoch> cleanSince,
            Set<BrokerId> foreign,
            Set<BrokerId> discarded,
            CutDetails cutDetails,
            List<Fork> cuts) {
        public static final Elections IN_SYNC_ONLY = new Elections(Set.of(), false, Optional.empty());

        public Elections {
            eligible = Set.copyOf(eligible);
            foreign = Set.copyOf(foreign);
            discarded = Set.copyOf(discarded);
            cuts = List.copyOf(cuts);
        }

        public Elections(Set<BrokerId> eligible, boolean unclean, Optional<LeaderEpoch> cleanSince) {
            this(eligible, unclean, cleanSince, Set.of(), Set.of(), CutDetails.ALL, List.of());
        }
    }

    public PartitionAssignment {
        adding = Set.copyOf(adding);
    }

    /// Creates the assignment of a partition without a running reassignment.
    public PartitionAssignment(
            TopicPartition id,
            String topic,
            Optional<BrokerId> leader,
            PartitionMetadata metadata,
            LogConfig logConfig) {
        this(id, topic, leader, metadata, Set.of(), Elections.IN_SYNC_ONLY, logConfig, Optional.empty());
    }

    /// Creates the assignment of a new partition whose only replica is its leader.
    public static PartitionAssignment alone(TopicPartition id, String topic, BrokerId leader, LogConfig logConfig) {
        var replicas = List.of(leader);
        var standing = new PartitionMetadata.Standing(new BrokerEpoch(0), true);
        var metadata = new PartitionMetadata(new LeaderEpoch(0), 0, replicas, replicas, 1, Map.of(leader, standing));
        return new PartitionAssignment(id, topic, Optional.of(leader), metadata, logConfig);
    }

    public LeaderEpoch leaderEpoch() {
        return metadata.leaderEpoch();
    }

    /// Returns the end of the archived records. No replica needs to have the records before it.
    public Offset archivedEnd() {
        return archive.map(ArchiveHead::end).orElse(Offset.ZERO);
    }

    /// Returns the offset from which a log may have records that a cut has dropped (R14). A log that has begun or
    /// copied a later epoch has obeyed the cut, and one without an epoch has no records.
    public Optional<Offset> missedCut(Optional<LeaderEpoch> latestEpoch, Function<LeaderEpoch, EpochEnd> epochEnds) {
        return latestEpoch.flatMap(latest -> elections.cuts().stream()
                .filter(cut -> cut.mayBeMissedBy(latest.value()))
                .flatMap(cut -> Stream.concat(
                        Stream.of(new Offset(cut.offset())),
                        cut.keptEpoch().map(epochEnds).map(EpochEnd::endOffset).stream()))
                .min(Offset::compareTo));
    }

    public boolean isLedBy(BrokerId broker) {
        return leader.equals(Optional.of(broker));
    }

    /// Returns whether a reassignment is adding the replica, and it is not in sync yet.
    boolean isOnlyAdded(BrokerId replica) {
        return stateOf(replica) == ReplicationStream.Replica.ADDING;
    }

    ReplicationStream.Replica stateOf(BrokerId replica) {
        if (metadata.inSync().contains(replica)) {
            return ReplicationStream.Replica.IN_SYNC;
        }
        return adding.contains(replica) ? ReplicationStream.Replica.ADDING : ReplicationStream.Replica.OUT_OF_SYNC;
    }

    /// Whether the controller counts on the replica to have all acknowledged records, and may elect it cleanly (R2).
    public boolean isComplete(BrokerId replica) {
        return metadata.inSync().contains(replica) || elections.eligible().contains(replica);
    }

    /// Whether the controller may still compare this replica's log with the leader's, and prefer it. It does so before
    /// it puts a crashed broker into service.
    boolean awaitsComparison(BrokerId replica) {
        return elections.eligible().contains(replica)
                && metadata.standing(replica)
                        .filter(standing -> !standing.mayJoin())
                        .isPresent();
    }

    /// Returns whether the partition has a leader, and this replica is neither in sync nor eligible.
    public boolean onlyFollows(BrokerId replica) {
        return leader.isPresent() && !isComplete(replica);
    }

    /// Whether the replica may give up committed records that its leader lacks (R12). A topic that allows unclean
    /// elections consents to that: its last complete replica leads with whatever it has ([ShortLog]).
    boolean allowsLossAt(BrokerId replica) {
        return elections.unclean() && !metadata.inSync().contains(replica);
    }

    /// Whether the records that a replica counts as committed are those of this partition. After an unclean election a
    /// replica that is not complete may have had others at these offsets.
    boolean sharesHistoryWith(BrokerId replica) {
        return isComplete(replica)
                || (!elections.unclean() && elections.cleanSince().equals(Optional.of(new LeaderEpoch(0))));
    }

    /// Whether only one of the two logs belongs to a lost metadata history, and awaits its comparison.
    boolean areOfDifferentHistories(BrokerId one, BrokerId other) {
        return elections.foreign().contains(one) != elections.foreign().contains(other);
    }

    boolean hasCompleteBesides(BrokerId replica) {
        return metadata.replicas().stream().anyMatch(other -> !other.equals(replica) && isComplete(other));
    }

    /// Returns whether the partition's metadata are unchanged since its creation, and it began without records. A
    /// partition that is added after a cold start has a high leader epoch, but is clean since epoch 0.
    public boolean isNew() {
        return metadata.partitionEpoch() == 0
                && elections.cleanSince().orElse(metadata.leaderEpoch()).value() == 0;
    }

    /// Returns the partition's display and directory name, such as `orders-3`.
    public String displayName() {
        return topic + "-" + id.partition();
    }
}
