package io.weirlog.metadata.codec;

import io.weirlog.common.InvariantViolation;
import io.weirlog.metadata.command.Election;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.storage.v1.BrokerUnregisteredEventRecord;
import io.weirlog.storage.v1.ControllerUnregisteredEventRecord;
import io.weirlog.storage.v1.ElectionRecord;
import io.weirlog.storage.v1.EventRecord;
import io.weirlog.storage.v1.FeatureLevelFinalizedEventRecord;
import io.weirlog.storage.v1.PartitionChangedEventRecord;
import io.weirlog.storage.v1.PartitionsCreatedEventRecord;
import io.weirlog.storage.v1.ProducerIdsAllocatedEventRecord;
import io.weirlog.storage.v1.TopicConfigsChangedEventRecord;
import io.weirlog.storage.v1.TopicRenamedEventRecord;
import java.util.ArrayList;
import java.util.Optional;

/// Encodes metadata events for the nodes that follow them, as `EventRecord` of `weirlog.storage.v1`.
public final class EventCodec {
    private static final StoredEnum<ElectionReason, io.weirlog.storage.v1.ElectionReason> REASONS =
            new StoredEnum<>(ElectionReason.class, io.weirlog.storage.v1.ElectionReason.class, "ELECTION_REASON_");

    private EventCodec() {}

    public static EventRecord record(MetadataEvent event) {
        var record = EventRecord.newBuilder();
        switch (event) {
            case MetadataEvent.TopicCreated(var topic) -> record.setTopicCreated(ImageCodec.record(topic));
            case MetadataEvent.TopicDeleted(var id, var name, var user) -> {
                var deleted = record.getTopicDeletedBuilder()
                        .setTopicId(Fields.bytes(id.value()))
                        .setName(name);
                user.ifPresent(deleted::setDeletedBy);
            }
            case MetadataEvent.TopicRenamed(var id, var name) ->
                record.setTopicRenamed(TopicRenamedEventRecord.newBuilder()
                        .setTopicId(Fields.bytes(id.value()))
                        .setName(name));
            case MetadataEvent.PartitionsCreated created -> record.setPartitionsCreated(encoded(created));
            case MetadataEvent.TopicConfigsChanged(var id, var topic, var configs) ->
                record.setTopicConfigsChanged(TopicConfigsChangedEventRecord.newBuilder()
                        .setTopicId(Fields.bytes(id.value()))
                        .setTopic(topic)
                        .addAllConfigs(Fields.configs(configs)));
            case MetadataEvent.ControllerRegistered(var controller) ->
                record.setControllerRegistered(ImageCodec.record(controller));
            case MetadataEvent.ControllerUnregistered(var id) ->
                record.setControllerUnregistered(
                        ControllerUnregisteredEventRecord.newBuilder().setControllerId(id.value()));
            case MetadataEvent.RoomRegistered(var node, var room) ->
                record.setRoomRegistered(NodeCodec.encoded(node, room));
            case MetadataEvent.FeatureLevelFinalized(var level) ->
                record.setFeatureLevelFinalized(
                        FeatureLevelFinalizedEventRecord.newBuilder().setLevel(level));
            case MetadataEvent.BrokerRegistered(var broker) -> record.setBrokerRegistered(ImageCodec.record(broker));
            case MetadataEvent.BrokerChanged(var broker) -> record.setBrokerChanged(ImageCodec.record(broker));
            case MetadataEvent.BrokerUnregistered(var id) ->
                record.setBrokerUnregistered(
                        BrokerUnregisteredEventRecord.newBuilder().setBrokerId(id.value()));
            case MetadataEvent.SettingsChanged changed -> record.setSettingsChanged(SettingCodec.encoded(changed));
            case MetadataEvent.DirectoriesAssigned(var broker, var version, var changes) ->
                record.setDirectoriesAssigned(DirectoryCodec.encoded(broker, version, changes));
            case MetadataEvent.GenerationsChanged(var broker, var generations) ->
                record.setGenerationsChanged(GenerationCodec.encoded(broker, generations));
            case MetadataEvent.HistoryChanged(var history) -> record.setHistoryChanged(HistoryCodec.encoded(history));
            case MetadataEvent.RebalanceChanged(var rebalance) ->
                record.setRebalanceChanged(RebalanceCodec.encoded(rebalance));
            case MetadataEvent.ArchiveHeadChanged(var partition, var head) ->
                record.setArchiveHeadChanged(ArchiveCodec.encoded(partition, head));
            case MetadataEvent.ArchivePrefixesChanged(var prefix, var adopted) ->
                record.setArchivePrefixesChanged(ArchiveCodec.encoded(prefix, adopted));
            case MetadataEvent.ArchivesForgotten(var upTo) -> record.setArchivesForgottenUpToIndex(upTo);
            case MetadataEvent.TrashChanged(var request) -> record.setTrashChanged(TrashCodec.encoded(request));
            case MetadataEvent.RestoreAdvanced(var step) -> record.setRestoreAdvanced(RestoreCodec.encoded(step));
            case MetadataEvent.SiteChanged(var site) -> record.setSiteChanged(SiteCodec.encoded(site));
            case MetadataEvent.SchemaIdsReserved(var next) -> record.setNextSchemaId(next);
            case MetadataEvent.SchemaIdsLeaped leap -> record.setSchemaLeap(HistoryCodec.record(leap));
            case MetadataEvent.ProducerIdsAllocated(var next) ->
                record.setProducerIdsAllocated(
                        ProducerIdsAllocatedEventRecord.newBuilder().setNextProducerId(next));
            case MetadataEvent.AccessChanged(var change) -> record.setAccessChanged(AccessCodec.encoded(change));
            case MetadataEvent.PartitionChanged changed -> record.setPartitionChanged(encoded(changed));
        }
        return record.build();
    }

    /// @throws MalformedRecordException if the record contradicts itself or holds an event that this version does
    ///     not know
    public static MetadataEvent event(EventRecord record) throws MalformedRecordException {
        try {
            return decoded(record);
        } catch (InvariantViolation e) {
            throw new MalformedRecordException("an inconsistent metadata event", e);
        }
    }

    private static MetadataEvent decoded(EventRecord record) throws MalformedRecordException {
        return switch (record.getEventCase()) {
            case TOPIC_CREATED -> new MetadataEvent.TopicCreated(ImageCodec.image(record.getTopicCreated()));
            case TOPIC_DELETED ->
                new MetadataEvent.TopicDeleted(
                        Fields.topicId(record.getTopicDeleted().getTopicId()),
                        record.getTopicDeleted().getName(),
                        Fields.user(
                                record.getTopicDeleted().hasDeletedBy(),
                                record.getTopicDeleted().getDeletedBy()));
            case BROKER_REGISTERED ->
                new MetadataEvent.BrokerRegistered(ImageCodec.image(record.getBrokerRegistered()));
            case BROKER_CHANGED -> new MetadataEvent.BrokerChanged(ImageCodec.image(record.getBrokerChanged()));
            case BROKER_UNREGISTERED ->
                new MetadataEvent.BrokerUnregistered(
                        Fields.brokerId(record.getBrokerUnregistered().getBrokerId()));
            case SETTINGS_CHANGED -> SettingCodec.decoded(record.getSettingsChanged());
            case DIRECTORIES_ASSIGNED -> DirectoryCodec.decoded(record.getDirectoriesAssigned());
            case GENERATIONS_CHANGED -> GenerationCodec.decoded(record.getGenerationsChanged());
            case HISTORY_CHANGED -> new MetadataEvent.HistoryChanged(HistoryCodec.decoded(record.getHistoryChanged()));
            case REBALANCE_CHANGED ->
                new MetadataEvent.RebalanceChanged(RebalanceCodec.decoded(record.getRebalanceChanged()));
            case ARCHIVE_HEAD_CHANGED -> ArchiveCodec.event(record.getArchiveHeadChanged());
            case ARCHIVE_PREFIXES_CHANGED -> ArchiveCodec.event(record.getArchivePrefixesChanged());
            case ARCHIVES_FORGOTTEN_UP_TO_INDEX ->
                new MetadataEvent.ArchivesForgotten(record.getArchivesForgottenUpToIndex());
            case TRASH_CHANGED -> new MetadataEvent.TrashChanged(TrashCodec.request(record.getTrashChanged()));
            case RESTORE_ADVANCED -> new MetadataEvent.RestoreAdvanced(RestoreCodec.step(record.getRestoreAdvanced()));
            case SCHEMA_LEAP -> HistoryCodec.leap(record.getSchemaLeap());
            case SITE_CHANGED -> new MetadataEvent.SiteChanged(SiteCodec.decoded(record.getSiteChanged()));
            case NEXT_SCHEMA_ID -> new MetadataEvent.SchemaIdsReserved(record.getNextSchemaId());
            case PRODUCER_IDS_ALLOCATED ->
                new MetadataEvent.ProducerIdsAllocated(
                        record.getProducerIdsAllocated().getNextProducerId());
            case TOPIC_RENAMED ->
                new MetadataEvent.TopicRenamed(
                        Fields.topicId(record.getTopicRenamed().getTopicId()),
                        record.getTopicRenamed().getName());
            case PARTITION_CHANGED -> decoded(record.getPartitionChanged());
            case PARTITIONS_CREATED -> decoded(record.getPartitionsCreated());
            case TOPIC_CONFIGS_CHANGED ->
                new MetadataEvent.TopicConfigsChanged(
                        Fields.topicId(record.getTopicConfigsChanged().getTopicId()),
                        record.getTopicConfigsChanged().getTopic(),
                        Fields.configs(record.getTopicConfigsChanged().getConfigsList()));
            case CONTROLLER_REGISTERED ->
                new MetadataEvent.ControllerRegistered(ImageCodec.image(record.getControllerRegistered()));
            case CONTROLLER_UNREGISTERED ->
                new MetadataEvent.ControllerUnregistered(
                        Fields.brokerId(record.getControllerUnregistered().getControllerId()));
            case ROOM_REGISTERED -> NodeCodec.event(record.getRoomRegistered());
            case FEATURE_LEVEL_FINALIZED ->
                new MetadataEvent.FeatureLevelFinalized(
                        record.getFeatureLevelFinalized().getLevel());
            case ACCESS_CHANGED -> new MetadataEvent.AccessChanged(AccessCodec.decoded(record.getAccessChanged()));
            case EVENT_NOT_SET -> throw new MalformedRecordException("no known metadata event");
        };
    }

    private static PartitionsCreatedEventRecord encoded(MetadataEvent.PartitionsCreated created) {
        var record = PartitionsCreatedEventRecord.newBuilder()
                .setTopicId(Fields.bytes(created.topicId().value()))
                .setTopic(created.topic())
                .setFirstPartition(
                        created.added().isEmpty()
                                ? 0
                                : created.added().getFirst().partition());
        created.added().forEach(partition -> record.addAdded(ImageCodec.record(partition)));
        return record.build();
    }

    private static MetadataEvent decoded(PartitionsCreatedEventRecord record) throws MalformedRecordException {
        var added = new ArrayList<PartitionImage>(record.getAddedCount());
        for (var partition : record.getAddedList()) {
            var id = Fields.partition(record.getTopicId(), record.getFirstPartition() + added.size());
            added.add(ImageCodec.image(id.partition(), partition));
        }
        return new MetadataEvent.PartitionsCreated(Fields.topicId(record.getTopicId()), record.getTopic(), added);
    }

    private static PartitionChangedEventRecord encoded(MetadataEvent.PartitionChanged changed) {
        var record = PartitionChangedEventRecord.newBuilder()
                .setTopicId(Fields.bytes(changed.topicId().value()))
                .setTopic(changed.topic())
                .setPartition(changed.partition().partition())
                .setImage(ImageCodec.record(changed.partition()));
        changed.election()
                .ifPresent(election -> record.setElection(ElectionRecord.newBuilder()
                        .setReason(REASONS.stored(election.reason()))
                        .setClean(election.clean())));
        return record.build();
    }

    private static MetadataEvent decoded(PartitionChangedEventRecord record) throws MalformedRecordException {
        var id = Fields.partition(record.getTopicId(), record.getPartition());
        return new MetadataEvent.PartitionChanged(
                id.topicId(),
                record.getTopic(),
                ImageCodec.image(id.partition(), record.getImage()),
                record.hasElection() ? Optional.of(decoded(record.getElection())) : Optional.empty());
    }

    private static Election decoded(ElectionRecord record) throws MalformedRecordException {
        return new Election(REASONS.constant(record.getReason()), record.getClean());
    }
}
