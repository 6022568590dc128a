package io.weirlog.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataCommand.AllocateProducerIds;
import io.weirlog.metadata.command.MetadataCommand.AlterAccess;
import io.weirlog.metadata.command.MetadataCommand.AlterCordon;
import io.weirlog.metadata.command.MetadataCommand.AlterIsr;
import io.weirlog.metadata.command.MetadataCommand.AlterReassignments;
import io.weirlog.metadata.command.MetadataCommand.AlterRebalance;
import io.weirlog.metadata.command.MetadataCommand.AlterTopicConfigs;
import io.weirlog.metadata.command.MetadataCommand.AssignDirectories;
import io.weirlog.metadata.command.MetadataCommand.BrokerLife;
import io.weirlog.metadata.command.MetadataCommand.CancelDrain;
import io.weirlog.metadata.command.MetadataCommand.CheckState;
import io.weirlog.metadata.command.MetadataCommand.CreatePartitions;
import io.weirlog.metadata.command.MetadataCommand.CreateTopic;
import io.weirlog.metadata.command.MetadataCommand.CreateTopics;
import io.weirlog.metadata.command.MetadataCommand.DeleteTopic;
import io.weirlog.metadata.command.MetadataCommand.DeleteTopics;
import io.weirlog.metadata.command.MetadataCommand.DrainBroker;
import io.weirlog.metadata.command.MetadataCommand.ElectLeaders;
import io.weirlog.metadata.command.MetadataCommand.FenceBroker;
import io.weirlog.metadata.command.MetadataCommand.FenceBrokers;
import io.weirlog.metadata.command.MetadataCommand.FinalizeFeatureLevel;
import io.weirlog.metadata.command.MetadataCommand.RecordGeneration;
import io.weirlog.metadata.command.MetadataCommand.RegisterBroker;
import io.weirlog.metadata.command.MetadataCommand.RegisterController;
import io.weirlog.metadata.command.MetadataCommand.UnfenceBroker;
import io.weirlog.metadata.command.MetadataCommand.UnregisterBroker;
import io.weirlog.metadata.command.MetadataCommand.UnregisterController;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.storage.v1.AlterSiteRecord;
import io.weirlog.storage.v1.BrokerLifeRecord;
import io.weirlog.storage.v1.CommandRecord;
import io.weirlog.storage.v1.FenceBrokersRecord;
import io.weirlog.storage.v1.FinalizeFeatureLevelRecord;
import io.weirlog.storage.v1.ReserveSchemaIdsRecord;
import java.nio.ByteBuffer;
import java.util.List;

/// Encodes commands for the Raft log, as `CommandRecord` of `weirlog.storage.v1`.
public final class CommandCodec {
    private CommandCodec() {}

    public static byte[] encode(MetadataCommand command) {
        var record = CommandRecord.newBuilder()
                .setRequestId(Fields.bytes(command.requestId().value()));
        command.requestId().owner().ifPresent(record::setRequestOwner);
        switch (command) {
            case RegisterBroker register -> record.setRegisterBroker(NodeCodec.encoded(register));
            case FenceBroker fence -> record.setFenceBroker(life(fence.brokerId(), fence.epoch()));
            case FenceBrokers fence ->
                record.setFenceBrokers(FenceBrokersRecord.newBuilder()
                        .addAllBrokers(fence.lives().stream()
                                .map(one -> life(one.id(), one.epoch()))
                                .toList()));
            case UnfenceBroker unfence -> record.setUnfenceBroker(life(unfence.brokerId(), unfence.epoch()));
            case DrainBroker drain -> record.setDrainBroker(life(drain.brokerId(), drain.epoch()));
            case AlterCordon alter -> record.setAlterCordon(NodeCodec.encoded(alter));
            case CancelDrain cancel -> record.setCancelDrain(life(cancel.brokerId(), cancel.epoch()));
            case MetadataCommand.AlterSettings alter -> record.setAlterSettings(SettingCodec.encoded(alter));
            case AssignDirectories assign -> record.setAssignDirectories(DirectoryCodec.encoded(assign));
            case RecordGeneration generation -> record.setRecordGeneration(GenerationCodec.encoded(generation));
            case UnregisterBroker unregister ->
                record.setUnregisterBroker(life(unregister.brokerId(), unregister.epoch()));
            case AlterIsr alter -> record.setAlterIsr(IsrCodec.encoded(alter));
            case ElectLeaders elect -> record.setElectLeaders(PlacementCodec.encoded(elect));
            case AlterReassignments alter -> record.setAlterReassignments(PlacementCodec.encoded(alter));
            case MetadataCommand.AlterArchive alter -> record.setAlterArchive(ArchiveCodec.encoded(alter.request()));
            case MetadataCommand.AlterTrash alter -> record.setAlterTrash(TrashCodec.encoded(alter.request()));
            case MetadataCommand.AlterHistory alter -> record.setAlterHistory(HistoryCodec.encoded(alter.request()));
            case AlterRebalance alter -> record.setAlterRebalance(RebalanceCodec.encoded(alter.request()));
            case AllocateProducerIds allocate ->
                record.setAllocateProducerIds(life(allocate.brokerId(), allocate.epoch()));
            case MetadataCommand.AlterSite(var _, var site, var closesTopics) ->
                record.setAlterSite(AlterSiteRecord.newBuilder()
                        .setSite(SiteCodec.encoded(site))
                        .setClosesTopics(closesTopics));
            case MetadataCommand.ReserveSchemaIds(var _, var first, var end) ->
                record.setReserveSchemaIds(
                        ReserveSchemaIdsRecord.newBuilder().setFirst(first).setEnd(end));
            case CreateTopic create -> record.setCreateTopic(TopicCodec.encoded(create.topic()));
            case DeleteTopic delete -> record.setDeleteTopic(TopicCodec.encoded(delete.topic()));
            case CreateTopics create -> record.setCreateTopics(TopicCodec.encoded(create));
            case DeleteTopics delete -> record.setDeleteTopics(TopicCodec.encoded(delete));
            case CreatePartitions create -> record.setCreatePartitions(TopicCodec.encoded(create));
            case AlterTopicConfigs alter -> record.setAlterTopicConfigs(TopicCodec.encoded(alter));
            case RegisterController register -> record.setRegisterController(NodeCodec.encoded(register));
            case MetadataCommand.RegisterRoom(var _, var node, var room) ->
                record.setRegisterRoom(NodeCodec.encoded(node, room));
            case UnregisterController unregister -> record.setUnregisterController(NodeCodec.encoded(unregister));
            case MetadataCommand.FinalizeWithRenames level ->
                record.setFinalizeWithRenames(
                        FinalizeFeatureLevelRecord.newBuilder().setLevel(level.level()));
            case FinalizeFeatureLevel level ->
                record.setFinalizeFeatureLevel(
                        FinalizeFeatureLevelRecord.newBuilder().setLevel(level.level()));
            case AlterAccess alter -> record.setAlterAccess(AccessCodec.encoded(alter.request()));
            case CheckState check -> record.setCheckState(NodeCodec.encoded(check));
        }
        return record.build().toByteArray();
    }

    /// @throws MalformedRecordException if the bytes are damaged or hold a command that this version does not know
    public static MetadataCommand decode(ByteBuffer bytes) throws MalformedRecordException {
        CommandRecord record;
        try {
            record = CommandRecord.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedRecordException("no metadata command", e);
        }
        var requestId = Fields.requestId(record.getRequestId(), record.hasRequestOwner(), record.getRequestOwner());
        return switch (record.getCommandCase()) {
            case REGISTER_BROKER -> NodeCodec.decoded(requestId, record.getRegisterBroker());
            case FENCE_BROKER -> life(requestId, record.getFenceBroker(), FenceBroker::new);
            case FENCE_BROKERS -> new FenceBrokers(requestId, lives(record.getFenceBrokers()));
            case UNFENCE_BROKER -> life(requestId, record.getUnfenceBroker(), UnfenceBroker::new);
            case DRAIN_BROKER -> life(requestId, record.getDrainBroker(), DrainBroker::new);
            case ALTER_CORDON -> NodeCodec.decoded(requestId, record.getAlterCordon());
            case CANCEL_DRAIN -> life(requestId, record.getCancelDrain(), CancelDrain::new);
            case ALTER_SETTINGS -> SettingCodec.decoded(requestId, record.getAlterSettings());
            case ASSIGN_DIRECTORIES -> DirectoryCodec.decoded(requestId, record.getAssignDirectories());
            case RECORD_GENERATION -> GenerationCodec.decoded(requestId, record.getRecordGeneration());
            case UNREGISTER_BROKER -> life(requestId, record.getUnregisterBroker(), UnregisterBroker::new);
            case ALTER_ISR -> IsrCodec.decoded(requestId, record.getAlterIsr());
            case ELECT_LEADERS -> PlacementCodec.decoded(requestId, record.getElectLeaders());
            case ALTER_REASSIGNMENTS -> PlacementCodec.decoded(requestId, record.getAlterReassignments());
            case ALTER_ARCHIVE ->
                new MetadataCommand.AlterArchive(requestId, ArchiveCodec.request(record.getAlterArchive()));
            case ALTER_TRASH -> new MetadataCommand.AlterTrash(requestId, TrashCodec.request(record.getAlterTrash()));
            case ALTER_HISTORY ->
                new MetadataCommand.AlterHistory(requestId, HistoryCodec.decoded(record.getAlterHistory()));
            case ALTER_REBALANCE -> new AlterRebalance(requestId, RebalanceCodec.decoded(record.getAlterRebalance()));
            case ALTER_SITE ->
                new MetadataCommand.AlterSite(
                        requestId,
                        SiteCodec.decoded(record.getAlterSite().getSite()),
                        record.getAlterSite().getClosesTopics());
            case RESERVE_SCHEMA_IDS ->
                new MetadataCommand.ReserveSchemaIds(
                        requestId,
                        record.getReserveSchemaIds().getFirst(),
                        record.getReserveSchemaIds().getEnd());
            case ALLOCATE_PRODUCER_IDS -> life(requestId, record.getAllocateProducerIds(), AllocateProducerIds::new);
            case CREATE_TOPIC -> new CreateTopic(requestId, TopicCodec.decoded(record.getCreateTopic()));
            case DELETE_TOPIC -> new DeleteTopic(requestId, TopicCodec.decoded(record.getDeleteTopic()));
            case CREATE_TOPICS -> TopicCodec.decoded(requestId, record.getCreateTopics());
            case DELETE_TOPICS -> TopicCodec.decoded(requestId, record.getDeleteTopics());
            case CREATE_PARTITIONS -> TopicCodec.decoded(requestId, record.getCreatePartitions());
            case ALTER_TOPIC_CONFIGS -> TopicCodec.decoded(requestId, record.getAlterTopicConfigs());
            case REGISTER_CONTROLLER -> NodeCodec.decoded(requestId, record.getRegisterController());
            case REGISTER_ROOM -> NodeCodec.decoded(requestId, record.getRegisterRoom());
            case UNREGISTER_CONTROLLER -> NodeCodec.decoded(requestId, record.getUnregisterController());
            case FINALIZE_WITH_RENAMES ->
                new MetadataCommand.FinalizeWithRenames(
                        requestId, record.getFinalizeWithRenames().getLevel());
            case FINALIZE_FEATURE_LEVEL ->
                new FinalizeFeatureLevel(
                        requestId, record.getFinalizeFeatureLevel().getLevel());
            case ALTER_ACCESS -> new AlterAccess(requestId, AccessCodec.decoded(record.getAlterAccess()));
            case CHECK_STATE -> NodeCodec.decoded(requestId, record.getCheckState());
            case COMMAND_NOT_SET -> throw new MalformedRecordException("no known metadata command");
        };
    }

    private static BrokerLifeRecord life(BrokerId id, BrokerEpoch epoch) {
        return BrokerLifeRecord.newBuilder()
                .setBrokerId(id.value())
                .setBrokerEpoch(epoch.value())
                .build();
    }

    private static List<BrokerLife> lives(FenceBrokersRecord record) throws MalformedRecordException {
        return Fields.list(
                record.getBrokersList(),
                one -> new BrokerLife(Fields.brokerId(one.getBrokerId()), Fields.brokerEpoch(one.getBrokerEpoch())));
    }

    @FunctionalInterface
    private interface LifeCommand {
        MetadataCommand of(RequestId requestId, BrokerId id, BrokerEpoch epoch);
    }

    private static MetadataCommand life(RequestId requestId, BrokerLifeRecord record, LifeCommand command)
            throws MalformedRecordException {
        return command.of(
                requestId, Fields.brokerId(record.getBrokerId()), Fields.brokerEpoch(record.getBrokerEpoch()));
    }
}
