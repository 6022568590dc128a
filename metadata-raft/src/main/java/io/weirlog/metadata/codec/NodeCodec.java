package io.weirlog.metadata.codec;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.MetadataCommand.AlterCordon;
import io.weirlog.metadata.command.MetadataCommand.CheckState;
import io.weirlog.metadata.command.MetadataCommand.RegisterBroker;
import io.weirlog.metadata.command.MetadataCommand.RegisterController;
import io.weirlog.metadata.command.MetadataCommand.RegisterRoom;
import io.weirlog.metadata.command.MetadataCommand.UnregisterController;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.StateHash;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.storage.v1.AlterCordonRecord;
import io.weirlog.storage.v1.CheckStateRecord;
import io.weirlog.storage.v1.ControllerLifeRecord;
import io.weirlog.storage.v1.NodeRoomRecord;
import io.weirlog.storage.v1.RegisterBrokerRecord;
import io.weirlog.storage.v1.RegisterControllerRecord;
import io.weirlog.storage.v1.StateHashRecord;
import java.util.Optional;
import java.util.OptionalLong;

/// Encodes the commands about brokers and controllers.
final class NodeCodec {
    private static final StoredEnum<CordonAction, io.weirlog.storage.v1.CordonAction> CORDON_ACTIONS =
            new StoredEnum<>(CordonAction.class, io.weirlog.storage.v1.CordonAction.class, "CORDON_ACTION_");

    private NodeCodec() {}

    static RegisterBrokerRecord encoded(RegisterBroker command) {
        var record = RegisterBrokerRecord.newBuilder()
                .setBrokerId(command.brokerId().value())
                .setIncarnation(Fields.bytes(command.incarnation()))
                .addAllEndpoints(Fields.endpoints(command.endpoints()))
                .setFenced(command.fenced())
                .addAllDirectories(Fields.bytes(command.directories()))
                .addAllGenerations(GenerationCodec.records(command.generations()));
        command.rack().ifPresent(record::setRack);
        command.metadataIndex().ifPresent(record::setMetadataIndex);
        command.bootId().ifPresent(id -> record.setBootId(Fields.bytes(id)));
        command.cleanlyStopped().ifPresent(epoch -> record.setCleanlyStoppedEpoch(epoch.value()));
        Fields.features(command.features()).ifPresent(record::setFeatures);
        return record.build();
    }

    static RegisterBroker decoded(RequestId requestId, RegisterBrokerRecord record) throws MalformedRecordException {
        return new RegisterBroker(
                requestId,
                Fields.brokerId(record.getBrokerId()),
                Fields.uuid(record.getIncarnation()),
                record.hasRack() ? Optional.of(record.getRack()) : Optional.empty(),
                Fields.endpoints(record.getEndpointsList()),
                record.getFenced(),
                record.hasCleanlyStoppedEpoch()
                        ? Optional.of(Fields.brokerEpoch(record.getCleanlyStoppedEpoch()))
                        : Optional.empty(),
                Fields.uuids(record.getDirectoriesList()),
                Fields.features(record.hasFeatures(), record.getFeatures()),
                Fields.uuid(record.hasBootId(), record.getBootId()),
                GenerationCodec.generations(record.getGenerationsList()),
                record.hasMetadataIndex() ? OptionalLong.of(record.getMetadataIndex()) : OptionalLong.empty());
    }

    static AlterCordonRecord encoded(AlterCordon command) {
        return AlterCordonRecord.newBuilder()
                .setBrokerId(command.brokerId().value())
                .setAction(CORDON_ACTIONS.stored(command.action()))
                .addAllDirectories(Fields.bytes(command.directories()))
                .build();
    }

    static AlterCordon decoded(RequestId requestId, AlterCordonRecord record) throws MalformedRecordException {
        return new AlterCordon(
                requestId,
                Fields.brokerId(record.getBrokerId()),
                CORDON_ACTIONS.constant(record.getAction()),
                Fields.uuids(record.getDirectoriesList()));
    }

    static RegisterControllerRecord encoded(RegisterController command) {
        var record = RegisterControllerRecord.newBuilder()
                .setControllerId(command.controllerId().value())
                .setIncarnation(Fields.bytes(command.incarnation()))
                .addAllEndpoints(Fields.endpoints(command.endpoints()));
        Fields.features(command.features()).ifPresent(record::setFeatures);
        return record.build();
    }

    static RegisterController decoded(RequestId requestId, RegisterControllerRecord record)
            throws MalformedRecordException {
        return new RegisterController(
                requestId,
                Fields.brokerId(record.getControllerId()),
                Fields.uuid(record.getIncarnation()),
                Fields.endpoints(record.getEndpointsList()),
                Fields.features(record.hasFeatures(), record.getFeatures()));
    }

    static ControllerLifeRecord encoded(UnregisterController command) {
        return ControllerLifeRecord.newBuilder()
                .setControllerId(command.controllerId().value())
                .setIncarnation(Fields.bytes(command.incarnation()))
                .build();
    }

    static UnregisterController decoded(RequestId requestId, ControllerLifeRecord record)
            throws MalformedRecordException {
        return new UnregisterController(
                requestId, Fields.brokerId(record.getControllerId()), Fields.uuid(record.getIncarnation()));
    }

    static NodeRoomRecord encoded(BrokerId node, NodeRoom room) {
        return NodeRoomRecord.newBuilder()
                .setNodeId(node.value())
                .setHeapBytes(room.heapBytes())
                .setReplicaBytes(room.replicaBytes())
                .setFiles(room.files())
                .setOtherBytes(room.otherBytes())
                .build();
    }

    static RegisterRoom decoded(RequestId requestId, NodeRoomRecord record) throws MalformedRecordException {
        return new RegisterRoom(requestId, Fields.brokerId(record.getNodeId()), room(record));
    }

    static MetadataEvent event(NodeRoomRecord record) throws MalformedRecordException {
        var room = room(record);
        if (!room.isValid()) {
            throw new MalformedRecordException("an invalid room of a node");
        }
        return new MetadataEvent.RoomRegistered(Fields.brokerId(record.getNodeId()), room);
    }

    private static NodeRoom room(NodeRoomRecord record) {
        return new NodeRoom(record.getHeapBytes(), record.getReplicaBytes(), record.getFiles(), record.getOtherBytes());
    }

    static CheckStateRecord encoded(CheckState command) {
        var record = CheckStateRecord.newBuilder();
        command.earlier()
                .ifPresent(earlier -> record.setEarlier(
                        StateHashRecord.newBuilder().setIndex(earlier.index()).setHash(earlier.hash())));
        return record.build();
    }

    static CheckState decoded(RequestId requestId, CheckStateRecord record) {
        return new CheckState(
                requestId,
                record.hasEarlier()
                        ? Optional.of(new StateHash(
                                record.getEarlier().getIndex(),
                                record.getEarlier().getHash()))
                        : Optional.empty());
    }
}
