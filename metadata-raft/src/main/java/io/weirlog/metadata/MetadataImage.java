package io.weirlog.metadata;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.FeatureGate;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.core.StopCheck;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.ControllerImage;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TrashTable;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The cluster's metadata at one log index. It is immutable, so a request that keeps it sees one consistent state.
public final class MetadataImage {
    /// The metadata before the first command.
    public static final MetadataImage EMPTY = new MetadataImage(MetadataState.EMPTY);

    private final MetadataState state;

    private MetadataImage(MetadataState state) {
        this.state = state;
    }

    public static MetadataImage of(MetadataState state) {
        return new MetadataImage(state);
    }

    /// The index of the last command that this image includes; 0 before the first. A reply with an index is
    /// visible in every image of at least that index.
    public long index() {
        return state.index();
    }

    public MetadataLineage history() {
        return state.history();
    }

    /// Returns the cluster's identity, or empty text below feature level 4. Unlike the cluster id it is random, so only
    /// copies of these metadata share it.
    public String clusterIdentity() {
        return history().eras().isEmpty()
                ? ""
                : HexFormat.of().toHexDigits(history().origin());
    }

    /// Returns the cluster's role. Without [io.weirlog.metadata.core.Feature#SITES], only its topics' marks tell that.
    public SiteImage site() {
        return state.site();
    }

    /// Returns this image's position in the metadata history, or empty below feature level 4.
    public Optional<HistoryPosition> position() {
        var eras = history().eras();
        return eras.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new HistoryPosition(history().origin(), eras.getLast().id(), index()));
    }

    public MetadataLineage.Relation relationTo(HistoryPosition position) {
        return history().relationTo(position, index());
    }

    /// Whether a recovery is open, so that nothing may be deleted (M6).
    public boolean isRecovering() {
        return history().recovery().open();
    }

    /// Whether this standby rehearses a failover. Nothing is uploaded meanwhile.
    public boolean isRehearsing() {
        return site().role() == SiteImage.Role.REHEARSING;
    }

    /// Whether a recovery or a rehearsal suspends retention, compaction and the deletion of records.
    public boolean holdsRecords() {
        return isRecovering() || isRehearsing();
    }

    /// Whether tiered topics refuse appends until `archive resume` or its recovery ends.
    public boolean pausesWrites() {
        return history().recovery().pausesWrites();
    }

    /// Whether an open recovery may still find partitions of the topic that this image lacks.
    public boolean mayAdopt(TopicId id) {
        return isRecovering() && !state.topics().deleted().contains(id);
    }

    public Optional<TopicImage> topic(String name) {
        return state.topics().byName(name);
    }

    public Optional<TopicImage> topic(TopicId id) {
        return state.topics().byId(id);
    }

    /// Returns the empty string if there is no such topic.
    public String topicName(TopicId id) {
        return topic(id).map(TopicImage::name).orElse("");
    }

    public Optional<PartitionImage> partition(TopicPartition partition) {
        return topic(partition.topicId()).flatMap(topic -> topic.partition(partition.partition()));
    }

    /// Returns the partitions that match, ordered by topic name. This scans all partitions.
    public List<TopicPartition> partitions(Predicate<PartitionImage> condition) {
        return topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(condition)
                        .map(partition -> new TopicPartition(topic.id(), partition.partition())))
                .toList();
    }

    public Optional<ArchiveHead> archiveHead(TopicPartition partition) {
        return topic(partition.topicId()).flatMap(topic -> topic.archiveHead(partition.partition()));
    }

    /// The cluster's folder in the object store, without a slash; empty if the cluster has never had an archive.
    public Optional<String> archivePrefix() {
        return state.archives().prefix();
    }

    /// All topics in the order of their names: a view, nothing is copied.
    public Collection<TopicImage> topics() {
        return state.topics().byNames();
    }

    /// The topics whose names come after `name`, in the order of their names: the next page of a listing.
    public Collection<TopicImage> topicsAfter(String name) {
        return state.topics().byNamesAfter(name);
    }

    /// Returns the topics that are known to be deleted (M3). Only a bounded number of recent deletions is kept.
    public Set<TopicId> deletedTopics() {
        return state.topics().deleted().stream()
                .filter(id -> topic(id).isEmpty())
                .collect(Collectors.toSet());
    }

    public TrashTable trash() {
        return state.trash();
    }

    /// How many partitions all topics have together.
    public int partitionCount() {
        return state.topics().partitionCount();
    }

    /// Returns the topics that count for a quota, in the order of their names.
    public Stream<TopicImage> topics(CapacitySubject.Topics subject) {
        return state.topics().of(subject);
    }

    public long partitionCount(CapacitySubject.Topics subject) {
        return state.topics().partitionCount(subject);
    }

    public Optional<BrokerImage> broker(BrokerId id) {
        return Optional.ofNullable(state.brokers().get(id));
    }

    /// All registered brokers in the order of their ids, fenced ones included.
    public Collection<BrokerImage> brokers() {
        return state.brokers().values();
    }

    /// Returns the registered controllers, ordered by id.
    public Collection<ControllerImage> controllers() {
        return state.controllers().values();
    }

    public Optional<ControllerImage> controller(BrokerId id) {
        return Optional.ofNullable(state.controllers().get(id));
    }

    /// Returns the users, tokens, rules and quotas. The instance is replaced only when one of them changes.
    public AccessImage access() {
        return state.access();
    }

    public int featureLevel() {
        return state.featureLevel();
    }

    /// Whether the cluster still has to be raised to [FeatureRange#FLOOR]. No broker of this version serves until then.
    public boolean isBelowFloor() {
        return featureLevel() < FeatureRange.FLOOR;
    }

    /// The highest feature level that every registered node supports: what the cluster can be raised to.
    public int featureLevelMax() {
        return Stream.concat(
                        brokers().stream().map(BrokerImage::features),
                        controllers().stream().map(ControllerImage::features))
                .mapToInt(FeatureRange::max)
                .min()
                .orElse(featureLevel());
    }

    /// Returns the reply that `command` would get in this state, without changing anything. The index in the reply only
    /// estimates the index of a real proposal.
    public MetadataReply dryRun(MetadataCommand command) {
        return FeatureGate.refusal(featureLevel(), command)
                .<MetadataReply>map(refusal -> refusal)
                .orElseGet(() ->
                        MetadataMachine.apply(state, state.index() + 1, command).reply());
    }

    /// Whether `broker` can be stopped now without harm to any partition.
    public StopCheck canStop(BrokerId broker) {
        return StopCheck.of(state, broker);
    }

    /// Returns how many in-sync replicas the partition needs to acknowledge writes with acks=all.
    public int minInSync(TopicImage topic, PartitionImage partition) {
        return StopCheck.minInSync(state, topic, partition);
    }

    public MetadataState state() {
        return state;
    }

    @Override
    public String toString() {
        return "metadata at " + index();
    }
}
