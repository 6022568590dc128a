package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Invariant;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RestoreStep;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.ControllerImage;
import io.weirlog.metadata.image.DeletedArchive;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.MetadataSize;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.ReplicaDirectories;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TrashTable;
import io.weirlog.metadata.placement.BrokerLoads.BrokerLoad;
import io.weirlog.metadata.room.ClusterRoom;
import io.weirlog.metadata.room.TableRoom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import org.pcollections.TreePMap;

/// The complete, immutable state of the metadata machine. Each state shares most of its structure with the previous
/// one, so old states are cheap to keep and readers need no lock.
public final class MetadataState {
    public static final MetadataState EMPTY =
            new MetadataState(0, Nodes.NONE, TopicTable.EMPTY, NextIds.NONE, AccessImage.EMPTY, RequestLog.EMPTY);

    private final long index;
    private final Nodes nodes;
    private final TopicTable topics;
    private final NextIds ids;
    private final AccessImage access;
    private final RequestLog requests;

    private record NextIds(long producer, long schema, MetadataEvent.SchemaIdsLeaped schemaLeap) {
        static final NextIds NONE = new NextIds(0, 0, new MetadataEvent.SchemaIdsLeaped(0, 0));
    }

    private MetadataState(
            long index, Nodes nodes, TopicTable topics, NextIds ids, AccessImage access, RequestLog requests) {
        this.index = index;
        this.nodes = nodes;
        this.topics = topics;
        this.ids = ids;
        this.access = access;
        this.requests = requests;
    }

    /// The state that a snapshot describes.
    ///
    /// @param events the events that build the state from the empty one
    /// @param answers in the order of the log
    public static MetadataState restore(long index, Collection<MetadataEvent> events, Collection<KeptAnswer> answers) {
        var state = EMPTY;
        for (var event : events) {
            state = state.evolve(event);
        }
        var requests = state.requests;
        for (var answer : answers) {
            requests = requests.plus(answer);
        }
        return new MetadataState(index, state.nodes, state.topics, state.ids, state.access, requests);
    }

    /// Returns the index of the last applied command, or 0 before the first. No command has index 0, because the log
    /// begins with an entry of Raft's own.
    public long index() {
        return index;
    }

    /// The metadata index of a later entry of the Raft log. The two differ once a recovery has skipped indexes.
    public long indexOf(long logIndex) {
        return logIndex + history().skipped();
    }

    /// The entry of the Raft log that led to this state.
    public long logIndex() {
        return index - history().skipped();
    }

    public MetadataLineage history() {
        return nodes.history();
    }

    public SiteImage site() {
        return nodes.site();
    }

    /// Returns the brokers, sorted by id.
    public TreePMap<BrokerId, BrokerImage> brokers() {
        return nodes.brokers();
    }

    /// Returns the registered controllers, ordered by id.
    public TreePMap<BrokerId, ControllerImage> controllers() {
        return nodes.controllers();
    }

    /// The recorded generations of each broker's directories, in the order of the brokers' and the directories' ids.
    public TreePMap<BrokerId, Map<UUID, Long>> generations() {
        return nodes.generations();
    }

    /// The recorded generations of a broker's directories, by their ids.
    public Map<UUID, Long> generations(BrokerId broker) {
        return nodes.generations().getOrDefault(broker, Map.of());
    }

    public TreePMap<BrokerId, ReplicaDirectories> replicaDirectories() {
        return nodes.directories();
    }

    public ReplicaDirectories replicaDirectories(BrokerId broker) {
        return nodes.directories().getOrDefault(broker, ReplicaDirectories.NONE);
    }

    /// The run-time node settings, in [SettingImage#ORDER]. Expired ones stay until the next change.
    public List<SettingImage> settings() {
        return nodes.settings();
    }

    /// The rooms that the nodes have registered, in the order of their ids.
    public TreePMap<BrokerId, NodeRoom> rooms() {
        return nodes.rooms();
    }

    public ClusterRoom room() {
        return new ClusterRoom(
                rooms(),
                has(Feature.BOUNDED_METADATA)
                        ? MetadataRoom.sharedBytes(this)
                        : topics.heapBytes() + MetadataSize.ofRules(access.ruleCount()),
                this::replicaCount,
                id -> topics.existing(id.topicId()).partitions().get(id.partition()));
    }

    /// Estimates the heap that this state takes on each node.
    public long heapBytes() {
        return MetadataRoom.heapBytes(this);
    }

    /// Whether the node is a registered broker or controller.
    public boolean isRegistered(BrokerId node) {
        return brokers().containsKey(node) || controllers().containsKey(node);
    }

    public int featureLevel() {
        return nodes.featureLevel();
    }

    /// Whether the cluster's feature level includes this feature.
    public boolean has(Feature feature) {
        return feature.isIn(featureLevel());
    }

    public TopicTable topics() {
        return topics;
    }

    /// The lowest producer id that is still free.
    public long nextProducerId() {
        return ids.producer();
    }

    /// The lowest schema id that is still free.
    public long nextSchemaId() {
        return ids.schema();
    }

    /// The last leap of the schema ids. Its count is 0 before the first.
    public MetadataEvent.SchemaIdsLeaped lastSchemaLeap() {
        return ids.schemaLeap();
    }

    /// Returns the users, tokens, roles, rules and quotas.
    public AccessImage access() {
        return access;
    }

    public RequestLog requests() {
        return requests;
    }

    /// The active rebalance, or else the last one.
    public Optional<RebalanceImage> rebalance() {
        return nodes.rebalance();
    }

    public ArchiveTable archives() {
        return nodes.archives();
    }

    public MetadataState withArchives(ArchiveTable changed) {
        return with(nodes.withArchives(changed));
    }

    public TrashTable trash() {
        return nodes.trash();
    }

    public MetadataState withTrash(TrashTable changed) {
        return with(nodes.withTrash(changed));
    }

    /// Counts the broker's replicas, including those that reassignments are adding or removing.
    public int replicaCount(BrokerId broker) {
        return load(broker).replicas();
    }

    BrokerLoad load(BrokerId broker) {
        return topics.load(broker);
    }

    public boolean acceptsReplicas(BrokerId broker) {
        var image = brokers().get(broker);
        return image != null && isServing(broker) && !image.isCordoned();
    }

    /// Whether a broker is registered, unfenced and not draining. Elections prefer such brokers.
    boolean isServing(BrokerId broker) {
        var image = brokers().get(broker);
        return image != null && !image.fenced() && !image.draining();
    }

    /// Whether a broker may be in sync and lead.
    boolean isLive(BrokerId broker) {
        var image = brokers().get(broker);
        return image != null && !image.fenced();
    }

    /// Returns the state after one event. This is a pure function, so any node can rebuild the state from the events.
    public MetadataState evolve(MetadataEvent event) {
        return switch (event) {
            case MetadataEvent.TopicCreated(var topic) ->
                with(topics.plus(topic))
                        .withArchives(archives().afterCreation(topic))
                        .withTrash(TrashRules.afterCreation(this, topic));
            case MetadataEvent.TopicDeleted deleted -> without(deleted.id(), deleted.user());
            case MetadataEvent.TopicRenamed(var id, var name) -> with(topics.renamed(id, name));
            case MetadataEvent.PartitionsCreated created -> with(topics.grown(created.topicId(), created.added()));
            case MetadataEvent.TopicConfigsChanged changed ->
                with(topics.configured(changed.topicId(), changed.configs()))
                        .withTrash(TrashRules.afterChange(this, changed.topicId(), changed.configs()));
            case MetadataEvent.PartitionChanged(var topic, var _, var partition, var _) ->
                with(topic, List.of(partition));
            case MetadataEvent.DirectoriesAssigned assigned ->
                with(nodes.withDirectories(DirectoryRules.afterAssignment(this, assigned)));
            case MetadataEvent.BrokerRegistered(var broker) ->
                with(nodes.withDirectories(DirectoryRules.afterRegistration(this, broker)))
                        .with(broker);
            case MetadataEvent.BrokerChanged(var broker) -> with(broker);
            case MetadataEvent.BrokerUnregistered(var id) ->
                with(nodes.withBrokers(brokers().minus(id))
                                .withGenerations(id, Map.of())
                                .withHistory(history().with(history().recovery().without(id)))
                                .withDirectories(replicaDirectories().minus(id)))
                        .withoutRemainsOf(id);
            case MetadataEvent.GenerationsChanged(var id, var changed) -> with(nodes.withGenerations(id, changed));
            case MetadataEvent.ControllerRegistered(var controller) ->
                with(nodes.withControllers(controllers().plus(controller.id(), controller)));
            case MetadataEvent.ControllerUnregistered(var id) ->
                with(nodes.withControllers(controllers().minus(id))).withoutRemainsOf(id);
            case MetadataEvent.RoomRegistered(var node, var room) -> with(nodes.withRooms(rooms().plus(node, room)));
            case MetadataEvent.SettingsChanged changed ->
                withSetting(nodes.withSettings(SettingRules.evolved(settings(), changed)));
            case MetadataEvent.FeatureLevelFinalized(var level) ->
                withSetting(nodes.withFeatureLevel(level)).withoutRefusalTexts();
            case MetadataEvent.HistoryChanged(var history) -> with(nodes.withHistory(history));
            case MetadataEvent.SiteChanged(var site) -> with(nodes.withSite(site));
            case MetadataEvent.RebalanceChanged(var rebalance) -> with(nodes.withRebalance(rebalance));
            case MetadataEvent.ArchiveHeadChanged(var partition, var head) -> with(topics.archived(partition, head));
            case MetadataEvent.ArchivePrefixesChanged(var prefix, var adopted) ->
                withArchives(new ArchiveTable(
                        Optional.of(prefix),
                        adopted,
                        archives().deleted(),
                        archives().restores()));
            case MetadataEvent.ArchivesForgotten(var upTo) ->
                withArchives(archives().without(one -> one.index() <= upTo));
            case MetadataEvent.TrashChanged(var request) -> withTrash(TrashRules.after(this, request));
            case MetadataEvent.RestoreAdvanced(var step) -> after(step);
            case MetadataEvent.ProducerIdsAllocated(var next) ->
                with(new NextIds(next, ids.schema(), ids.schemaLeap()));
            case MetadataEvent.SchemaIdsReserved(var next) -> with(new NextIds(ids.producer(), next, ids.schemaLeap()));
            case MetadataEvent.SchemaIdsLeaped leap ->
                new MetadataState(
                        index, nodes, topics, new NextIds(ids.producer(), ids.schema(), leap), access, requests);
            case MetadataEvent.AccessChanged(var change) ->
                new MetadataState(index, nodes, topics, ids, access.evolve(change), requests);
        };
    }

    /// Returns the state after all events. Consecutive changes of a topic's partitions replace the topic only once,
    /// because the loss of a zone changes every partition of the cluster.
    MetadataState evolve(List<MetadataEvent> events) {
        var state = this;
        for (int next = 0; next < events.size(); ) {
            if (events.get(next) instanceof MetadataEvent.PartitionChanged first) {
                var changed = ascendingChanges(first.topicId(), events.subList(next, events.size()));
                state = state.with(first.topicId(), changed);
                next += changed.size();
            } else {
                state = state.evolve(events.get(next++));
            }
        }
        return state;
    }

    /// Returns the leading changes of the topic's partitions, as long as their numbers rise.
    private static List<PartitionImage> ascendingChanges(TopicId topic, List<MetadataEvent> events) {
        var changed = new ArrayList<PartitionImage>();
        for (var event : events) {
            if (!(event instanceof MetadataEvent.PartitionChanged change)
                    || !change.topicId().equals(topic)
                    || (!changed.isEmpty()
                            && change.partition().partition()
                                    <= changed.getLast().partition())) {
                break;
            }
            changed.add(change.partition());
        }
        return changed;
    }

    /// @param changed each partition at most once
    private MetadataState with(TopicId topic, List<PartitionImage> changed) {
        return with(nodes.withDirectories(DirectoryRules.afterRemoval(this, topic, changed, PartitionImage::replicas)))
                .with(topics.with(topic, changed));
    }

    private MetadataState withSetting(Nodes changed) {
        var next = with(changed);
        return next.withTrash(TrashRules.afterSetting(this, next));
    }

    private MetadataState after(RestoreStep step) {
        var restores = archives().restores();
        return switch (step) {
            case RestoreStep.Begun begun -> withArchives(archives().with(restores.after(begun)));
            case RestoreStep.Entries entries -> withArchives(archives().with(restores.after(entries)));
            case RestoreStep.TopicFinished(var id) -> with(topics.restored(id));
        };
    }

    private MetadataState withoutRemainsOf(BrokerId unregistered) {
        var rooms = isRegistered(unregistered) ? rooms() : rooms().minus(unregistered);
        return with(nodes.withRooms(rooms)
                .withSettings(settings().stream()
                        .filter(one -> one.node().map(this::isRegistered).orElse(true))
                        .toList()));
    }

    private MetadataState without(TopicId deleted, OptionalLong user) {
        var topic = topics.existing(deleted);
        var rest = with(nodes.withDirectories(
                        DirectoryRules.afterRemoval(this, deleted, topic.partitions(), _ -> List.of())))
                .with(topics.minus(deleted))
                .withArchives(archives().afterDeletion(this, new DeletedArchive(topic, index, user)))
                .withTrash(TrashRules.afterDeletion(this, topic, user));
        return has(Feature.DELETED_TOPICS_ARE_REMEMBERED) ? rest.remembering(List.of(deleted)) : rest;
    }

    /// This state with more ids of deleted topics, oldest first: see [TopicTable#deleted].
    public MetadataState remembering(List<TopicId> deleted) {
        return with(topics.remembering(deleted));
    }

    private MetadataState with(NextIds next) {
        Invariant.check(next.producer() > ids.producer() || next.schema() > ids.schema(), "%s after %s", next, ids);
        return new MetadataState(index, nodes, topics, next, access, requests);
    }

    private MetadataState with(BrokerImage broker) {
        return with(nodes.withBrokers(brokers().plus(broker.id(), broker))
                .withHistory(HistoryRules.afterChangeOf(broker, history())));
    }

    private MetadataState with(Nodes changed) {
        return new MetadataState(index, changed, topics, ids, access, requests);
    }

    private MetadataState with(TopicTable changed) {
        return new MetadataState(index, nodes, changed, ids, access, requests);
    }

    /// Applies the `events` of the log entry at index `at`. Nodes outside the quorum follow the metadata this way.
    public MetadataState followed(long at, List<MetadataEvent> events) {
        return advancedTo(at).evolve(events);
    }

    /// Returns this state without the cached replies, which nodes outside the quorum do not need.
    public MetadataState withoutRequests() {
        return with(RequestLog.EMPTY);
    }

    /// Advances the index to `at`, and drops the cached replies that fall out of the window.
    MetadataState advancedTo(long at) {
        Invariant.check(at > index, "M2: index %s after %s", at, index);
        return new MetadataState(at, nodes, topics, ids, access, requests.expiredAt(at));
    }

    /// Caches the reply to the command at [#index] for retries.
    MetadataState answered(MetadataCommand command, MetadataReply reply) {
        var subject =
                has(Feature.REQUESTS_ARE_TOLD_APART) ? OptionalInt.of(RequestSubject.of(command)) : OptionalInt.empty();
        var id = has(Feature.REQUEST_IDS_PER_USER)
                ? command.requestId()
                : command.requestId().withoutOwner();
        return with(
                has(Feature.BOUNDED_METADATA)
                        ? requests.plus(new KeptAnswer(id, index, KeptAnswer.withoutTexts(reply), subject))
                                .within(TableRoom.ANSWERS.bytesMax(rooms()))
                        : requests.plus(new KeptAnswer(id, index, reply, subject)));
    }

    private MetadataState withoutRefusalTexts() {
        return has(Feature.BOUNDED_METADATA) ? with(requests.withoutTexts()) : this;
    }

    private MetadataState with(RequestLog changed) {
        return new MetadataState(index, nodes, topics, ids, access, changed);
    }
}
