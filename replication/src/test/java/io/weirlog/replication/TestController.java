package io.weirlog.replication;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.core.CutDetails;
import io.weirlog.replication.core.IsrProposal;
import io.weirlog.replication.core.PartitionMetadata;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.partition.PartitionAssignment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The metadata of one partition, as a controller keeps them: changes of the in-sync set are compare-and-set.
final class TestController implements IsrController {
    private final TopicPartition id;
    private final LogConfig config;
    private final Consumer<PartitionAssignment> publish;
    private PartitionAssignment.Elections elections = PartitionAssignment.Elections.IN_SYNC_ONLY;
    private Optional<ArchiveHead> head = Optional.empty();
    private PartitionAssignment current;

    /// @param publish brings a new assignment to all brokers
    TestController(
            TopicPartition id,
            LogConfig config,
            List<BrokerId> replicas,
            int inSyncMin,
            Consumer<PartitionAssignment> publish) {
        this.id = id;
        this.config = config;
        this.publish = publish;
        this.current = assignment(
                Optional.of(replicas.getFirst()),
                new PartitionMetadata(
                        new LeaderEpoch(0), 0, replicas, replicas, inSyncMin, standings(replicas, Optional.empty())));
    }

    private static Map<BrokerId, PartitionMetadata.Standing> standings(
            List<BrokerId> replicas, Optional<BrokerId> fenced) {
        return replicas.stream()
                .collect(Collectors.toMap(
                        Function.identity(),
                        broker -> new PartitionMetadata.Standing(
                                new BrokerEpoch(1), !fenced.equals(Optional.of(broker)))));
    }

    private PartitionAssignment assignment(Optional<BrokerId> leader, PartitionMetadata metadata) {
        return new PartitionAssignment(id, "orders", leader, metadata, Set.of(), elections, config, head);
    }

    /// Returns the metadata of the next partition epoch.
    private PartitionMetadata changed(
            LeaderEpoch epoch, List<BrokerId> inSync, Map<BrokerId, PartitionMetadata.Standing> brokers) {
        var before = current.metadata();
        return new PartitionMetadata(
                epoch, before.partitionEpoch() + 1, before.replicas(), inSync, before.inSyncMin(), brokers);
    }

    /// Publishes a change of the elections or the archive's head.
    private void republish() {
        current = assignment(current.leader(), current.metadata());
        publish();
    }

    synchronized PartitionAssignment current() {
        return current;
    }

    synchronized void publish() {
        publish.accept(current);
    }

    /// Makes a live in-sync replica the leader, because the former one is gone.
    synchronized void elect(BrokerId leader) {
        var before = current.metadata();
        var gone = current.leader();
        var inSync = before.inSync().stream()
                .filter(replica -> !gone.equals(Optional.of(replica)))
                .toList();
        current = assignment(
                Optional.of(leader), changed(before.leaderEpoch().next(), inSync, standings(before.replicas(), gone)));
        publish();
    }

    /// Begins a new leader epoch with this in-sync set, led by its first member: after a restart of all brokers, or by
    /// an unclean election.
    synchronized void restartWith(List<BrokerId> inSync) {
        var before = current.metadata();
        current = assignment(
                inSync.stream().findFirst(), changed(before.leaderEpoch().next(), inSync, before.brokers()));
        publish();
    }

    /// Sets `unclean.leader.election.enable=true`.
    synchronized void allowUncleanElections() {
        elections = new PartitionAssignment.Elections(Set.of(), true, Optional.empty());
        republish();
    }

    /// Records that no election has been unclean, as feature level 3 does for a new partition.
    synchronized void recordCleanElections() {
        elections = new PartitionAssignment.Elections(Set.of(), false, Optional.of(new LeaderEpoch(0)));
        republish();
    }

    synchronized void limitTo(CutDetails details) {
        elections = new PartitionAssignment.Elections(
                Set.of(), false, Optional.empty(), Set.of(), Set.of(), details, List.of());
        republish();
    }

    /// Records how a recovery regards the replicas' logs.
    synchronized void review(Set<BrokerId> foreign, Set<BrokerId> discarded) {
        elections = new PartitionAssignment.Elections(
                Set.of(), false, Optional.empty(), foreign, discarded, CutDetails.ALL, List.of());
        republish();
    }

    /// Commits a head.
    synchronized void archive(long start, long end, int lastEpoch) {
        var contents = Optional.of(new ArchiveHead.Contents("manifest", 1, 0, new Offset(end), 1, 0))
                .filter(_ -> start < end);
        head = Optional.of(new ArchiveHead(
                new Offset(start), new Offset(end), Optional.of(new LeaderEpoch(lastEpoch)), 1, contents));
        republish();
    }

    synchronized void dropArchive() {
        head = Optional.empty();
        republish();
    }

    /// The broker may join again.
    synchronized void unfence() {
        var before = current.metadata();
        current = assignment(
                current.leader(),
                changed(before.leaderEpoch(), before.inSync(), standings(before.replicas(), Optional.empty())));
        publish();
    }

    @Override
    public synchronized CompletableFuture<List<Result>> alter(List<Change> changes) {
        var outcomes = changes.stream()
                .map(change -> change.partition().equals(id) ? alter(change.proposal()) : new Result.Refused(false))
                .toList();
        publish();
        return CompletableFuture.completedFuture(outcomes);
    }

    private Result alter(IsrProposal proposal) {
        var before = current.metadata();
        if (!proposal.leaderEpoch().equals(before.leaderEpoch())
                || proposal.partitionEpoch() != before.partitionEpoch()) {
            return new Result.Refused(true);
        }
        var inSync = proposal.inSync().stream().map(IsrProposal.Member::id).toList();
        if (inSync.isEmpty()) {
            return new Result.Refused(false); // The last complete replica stays.
        }
        // A leader that leaves hands over.
        boolean stays = current.leader().filter(inSync::contains).isPresent();
        var epoch = stays ? before.leaderEpoch() : before.leaderEpoch().next();
        current = assignment(
                stays ? current.leader() : inSync.stream().findFirst(), changed(epoch, inSync, before.brokers()));
        return new Result.Altered(epoch, before.partitionEpoch() + 1);
    }
}
