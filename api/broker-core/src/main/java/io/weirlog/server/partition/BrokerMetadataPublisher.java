package io.weirlog.server.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogRoom;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Cordon;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.core.CutDetails;
import io.weirlog.replication.core.PartitionMetadata;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.server.InternalTopics;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies metadata changes to this broker: opens the replicas that are assigned to it and drops the others.
public final class BrokerMetadataPublisher implements MetadataListener {
    private static final long NOTHING_YET = -1;

    private static final Logger LOG = LoggerFactory.getLogger(BrokerMetadataPublisher.class);

    private final BrokerId self;
    private final ReplicaManager partitions;
    private final TopicSettings settings;
    private final FormerLogs former;
    private final TrashPolicies trashPolicies = new TrashPolicies();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition applied = lock.newCondition();
    private final AtomicLong uncleanElections = new AtomicLong();
    /// Used by the feed's thread only.
    private boolean strayChecked;

    /// Replicas that may not join in-sync sets, and the image of the last assignments. Guarded by this object, whose
    /// monitor also keeps assignments in order.
    private Map<BrokerId, Set<TopicPartition>> barred = Map.of();

    private volatile MetadataImage assigned = MetadataImage.EMPTY;
    /// The metadata index up to which partitions have got their roles; −1 before the first snapshot. Guarded by `lock`.
    private long appliedIndex = NOTHING_YET;

    public BrokerMetadataPublisher(BrokerId self, ReplicaManager partitions, TopicSettings settings) {
        this.self = self;
        this.partitions = partitions;
        this.settings = settings;
        this.former = new FormerLogs(self, partitions, settings);
    }

    @Override
    public synchronized void onSnapshot(MetadataImage image) {
        assigned = image;
        applyCordon(image);
        publishToDisks(image);
        if (!strayChecked) {
            former.atStart(image);
            strayChecked = true;
        }
        // A directory's stored history position vouches for all its logs, so stray logs must be set aside first.
        remember(image, true);
        former.afterSnapshot(image);
        // The logs of internal topics come first, in case not all logs fit into the heap.
        image.topics().stream()
                .sorted(Comparator.comparing(topic -> !LogRoom.isInternal(topic.name())))
                .forEach(topic -> assign(image, topic));
        applied(image.index());
    }

    private void publishToDisks(MetadataImage image) {
        trashPolicies.publish(image, partitions.disks().trash());
        partitions.disks().producers().storeIdleTimes(Feature.IDLE_TIMES.isIn(image.featureLevel()));
    }

    @Override
    public synchronized void onEvents(MetadataImage image, List<MetadataEvent> events) {
        if (image.isRecovering() != assigned.isRecovering()
                || image.isRehearsing() != assigned.isRehearsing()
                || image.pausesWrites() != assigned.pausesWrites()) {
            onSnapshot(image); // The config of every log changes.
            return;
        }
        remember(image, events.stream().anyMatch(BrokerMetadataPublisher::isUrgent));
        assigned = image;
        applyCordon(image);
        publishToDisks(image);
        var standings = new HashSet<BrokerId>();
        for (var event : events) {
            switch (event) {
                case MetadataEvent.TopicCreated(var topic) -> assign(image, topic.id());
                case MetadataEvent.TopicDeleted deleted -> former.deleted(image, deleted.id());
                case MetadataEvent.TopicRenamed _ -> {} // It precedes the subscription.
                case MetadataEvent.HistoryChanged _ -> LOG.debug("the history or its recovery changed");
                case MetadataEvent.PartitionChanged changed -> partitionChanged(image, changed);
                case MetadataEvent.ArchiveHeadChanged(var id, var _) ->
                    image.topic(id.topicId()).ifPresent(topic -> assign(image, topic, id.partition()));
                case MetadataEvent.ArchivePrefixesChanged _ -> prefixesChanged(image);
                case MetadataEvent.ArchivesForgotten _, MetadataEvent.RestoreAdvanced _ ->
                    LOG.debug("the archive's folders changed");
                case MetadataEvent.TrashChanged _ -> LOG.debug("the trash changed");
                case MetadataEvent.RebalanceChanged(var rebalance) ->
                    LOG.debug("the rebalance is {}", rebalance.state());
                case MetadataEvent.ProducerIdsAllocated(var next) ->
                    LOG.debug("producer ids are allocated up to {}", next);
                case MetadataEvent.SiteChanged(var site) ->
                    LOG.info("the cluster's role is {} in term {}", site.role(), site.term());
                case MetadataEvent.SchemaIdsLeaped _ -> LOG.debug("schema ids have leaped");
                case MetadataEvent.SchemaIdsReserved(var next) -> LOG.debug("schema ids are reserved up to {}", next);
                case MetadataEvent.BrokerChanged(var broker) -> standings.add(broker.id());
                case MetadataEvent.GenerationsChanged(var broker, var generations) ->
                    LOG.debug("the directories of broker {} have the generations {}", broker, generations);
                case MetadataEvent.DirectoriesAssigned _ -> LOG.debug("directories of replicas were recorded");
                case MetadataEvent.BrokerUnregistered(var id) -> LOG.debug("broker {} unregistered", id);
                case MetadataEvent.BrokerRegistered(var broker) -> standings.add(broker.id());
                case MetadataEvent.PartitionsCreated created -> assign(image, created.topicId());
                case MetadataEvent.TopicConfigsChanged changed -> assign(image, changed.topicId());
                case MetadataEvent.SettingsChanged _ -> LOG.debug("settings changed");
                case MetadataEvent.ControllerRegistered(var controller) ->
                    LOG.debug("controller {} registered", controller.id());
                case MetadataEvent.RoomRegistered(var id, var room) -> LOG.debug("node {} has {}", id, room);
                case MetadataEvent.ControllerUnregistered(var id) -> LOG.debug("controller {} unregistered", id);
                case MetadataEvent.FeatureLevelFinalized(var level) ->
                    LOG.info("the cluster works at feature level {} now", level);
                case MetadataEvent.AccessChanged _ -> LOG.debug("users, tokens, rules or quotas changed");
            }
        }
        standingsChanged(image, standings);
        // The level applies last, because a topic of the image may reuse the name of one that these events delete.
        if (events.stream().anyMatch(MetadataEvent.FeatureLevelFinalized.class::isInstance)) {
            image.topics().forEach(topic -> assign(image, topic));
        }
        applied(image.index());
    }

    private void partitionChanged(MetadataImage image, MetadataEvent.PartitionChanged changed) {
        if (changed.election().filter(election -> !election.clean()).isPresent()
                && changed.partition().leader().equals(Optional.of(self))) {
            uncleanElections.incrementAndGet();
        }
        image.topic(changed.topicId())
                .ifPresent(topic -> assign(image, topic, changed.partition().partition()));
    }

    /// The unclean elections that this broker has won since its start.
    public long uncleanElections() {
        return uncleanElections.get();
    }

    /// A topic that a recovery has found may be tiered only once the cluster has an archive.
    private void prefixesChanged(MetadataImage image) {
        if (image.isRecovering()) {
            image.topics().forEach(topic -> assign(image, topic));
        }
    }

    private void applyCordon(MetadataImage image) {
        var cordon = image.broker(self).map(BrokerImage::cordon).orElse(Cordon.NONE);
        partitions.moves().cordon(cordon.directories(), cordon.evacuated());
    }

    private void remember(MetadataImage image, boolean isUrgent) {
        image.position().ifPresent(position -> partitions.disks().marks().advance(position.text(), isUrgent));
    }

    /// Returns false for the events that busy brokers cause all the time, since each would cost a sync on every disk.
    private static boolean isUrgent(MetadataEvent event) {
        return !(event instanceof MetadataEvent.GenerationsChanged
                || event instanceof MetadataEvent.DirectoriesAssigned
                || event instanceof MetadataEvent.ArchiveHeadChanged);
    }

    private void applied(long index) {
        lock.lock();
        try {
            appliedIndex = index;
            applied.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Ignores a topic that was already deleted, because a later event handles the deletion.
    private void assign(MetadataImage image, TopicId topic) {
        image.topic(topic).ifPresent(found -> assign(image, found));
    }

    private void assign(MetadataImage image, TopicImage topic) {
        hosted(topic).forEach(partition -> partitions.assignments().assign(assignment(image, topic, partition)));
    }

    /// Assigns one partition, or removes its replica if this broker no longer hosts it.
    private void assign(MetadataImage image, TopicImage topic, int number) {
        var partition = topic.partitions().get(number);
        if (partition.isHostedBy(self)) {
            partitions.assignments().assign(assignment(image, topic, partition));
        } else {
            former.removed(image, new TopicPartition(topic.id(), number), partition);
        }
    }

    /// Keeps these replicas, and no others, from joining the in-sync sets of the partitions that this broker leads.
    public synchronized void bar(Map<BrokerId, Set<TopicPartition>> replicas) {
        var before = barred;
        barred = replicas;
        var brokers = new HashSet<>(before.keySet());
        brokers.addAll(replicas.keySet());
        brokers.removeIf(broker -> Objects.equals(before.get(broker), replicas.get(broker)));
        standingsChanged(assigned, brokers);
    }

    /// Updates the partitions led here that have a replica on one of the brokers. Their leaders need its broker
    /// epoch, and whether it may join in-sync sets. This broker's own standing matters to its eligible replicas,
    /// which cut no records while it is fenced.
    private void standingsChanged(MetadataImage image, Set<BrokerId> brokers) {
        if (brokers.isEmpty()) {
            return;
        }
        partitions.hosted().ids().stream()
                .filter(id -> image.partition(id)
                        .filter(partition -> needsStanding(partition, brokers))
                        .isPresent())
                .sorted()
                .forEach(id -> assign(image, image.topic(id.topicId()).orElseThrow(), id.partition()));
    }

    private boolean needsStanding(PartitionImage partition, Set<BrokerId> brokers) {
        if (partition.leader().equals(Optional.of(self))) {
            return partition.replicas().stream().anyMatch(other -> !other.equals(self) && brokers.contains(other));
        }
        return brokers.contains(self)
                && partition.isHostedBy(self)
                && partition.eligibleLeaderReplicas().contains(self);
    }

    private List<PartitionImage> hosted(TopicImage topic) {
        return topic.partitions().stream()
                .filter(partition -> partition.isHostedBy(self))
                .toList();
    }

    private PartitionAssignment assignment(MetadataImage image, TopicImage topic, PartitionImage partition) {
        var topicSettings = settings.of(topic);
        var standings = new HashMap<BrokerId, PartitionMetadata.Standing>();
        var id = new TopicPartition(topic.id(), partition.partition());
        for (var replica : partition.replicas()) {
            boolean isBarred = !replica.equals(self)
                    && barred.getOrDefault(replica, Set.of()).contains(id);
            image.broker(replica)
                    .ifPresent(broker -> standings.put(
                            replica,
                            new PartitionMetadata.Standing(
                                    broker.epoch(), !broker.fenced() && !broker.draining() && !isBarred)));
        }
        return new PartitionAssignment(
                id,
                topic.name(),
                // A log from another metadata history gets no leader, so it stays unchanged until it is compared.
                partition.leader().filter(_ -> !partition.review().foreign().contains(self)),
                new PartitionMetadata(
                        partition.leaderEpoch(),
                        partition.partitionEpoch(),
                        partition.replicas(),
                        partition.inSyncReplicas(),
                        image.minInSync(topic, partition),
                        standings,
                        partition.lineage().skipped()),
                Set.copyOf(partition.addingReplicas()),
                new PartitionAssignment.Elections(
                        Set.copyOf(partition.eligibleLeaderReplicas()),
                        topicSettings.uncleanElection(),
                        partition.cleanSince(),
                        Set.copyOf(partition.review().foreign()),
                        Set.copyOf(partition.review().discarded()),
                        cutDetails(topic),
                        partition.lineage().cuts()),
                image.holdsRecords() || partition.review().isPending()
                        ? settings.held(topic, image)
                        : topicSettings.logConfig(),
                // A compacted topic gets no archive head, because its archive is only a backup.
                topicSettings.logConfig().localRetention().isPresent()
                        ? topic.archiveHead(id.partition())
                        : Optional.empty());
    }

    private static CutDetails cutDetails(TopicImage topic) {
        return InternalTopics.isInternal(topic.name()) ? CutDetails.COMMON_PART : CutDetails.ALL;
    }

    /// Waits until this broker has followed the metadata up to `metadataIndex`, and its own partitions of these topics
    /// are open in their roles, or have failed to.
    ///
    /// @return false on timeout
    public boolean awaitOpen(Collection<TopicImage> topics, long metadataIndex, Duration timeout)
            throws InterruptedException {
        var nanosLeft = timeout.toNanos();
        lock.lock();
        try {
            while (appliedIndex < metadataIndex) {
                if (nanosLeft <= 0) {
                    return false;
                }
                nanosLeft = applied.awaitNanos(nanosLeft);
            }
        } finally {
            lock.unlock();
        }
        var ids = topics.stream()
                .flatMap(topic ->
                        hosted(topic).stream().map(partition -> new TopicPartition(topic.id(), partition.partition())))
                .toList();
        return partitions.assignments().awaitOpen(ids, TimeUnit.NANOSECONDS.toMillis(nanosLeft));
    }

    /// The metadata index up to which partitions were handed their roles; 0 before the first snapshot.
    public long appliedIndex() {
        lock.lock();
        try {
            return Math.max(0, appliedIndex);
        } finally {
            lock.unlock();
        }
    }
}
