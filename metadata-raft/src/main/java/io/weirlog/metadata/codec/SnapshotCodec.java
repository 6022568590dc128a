package io.weirlog.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.Crc;
import io.weirlog.common.InvariantViolation;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.core.RequestLog;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.TrashTable;
import io.weirlog.storage.v1.AnswerRecord;
import io.weirlog.storage.v1.SnapshotRecord;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;

/// Encodes the whole state as one checksummed snapshot. Integers are big-endian:
///
/// ```
///  0        8         12        16             24
/// +--------+---------+---------+--------------+----------------------------------+
/// | magic  | version | CRC-32C | body length  | body: SnapshotRecord             |
/// | WLMETA | 1       |         | in bytes     | of weirlog.storage.v1            |
/// +--------+---------+---------+--------------+----------------------------------+
///                              |<-------- what the checksum covers ------------->|
/// ```
///
/// The body of equal states is equal, byte for byte: [#hash] is taken from it (M2).
public final class SnapshotCodec {
    private static final long MAGIC = 0x574c_4d45_5441_000aL; // "WLMETA", a zero and a newline.
    private static final int VERSION = 1;
    private static final int CRC_POSITION = Long.BYTES + Integer.BYTES;
    private static final int CHECKED_POSITION = CRC_POSITION + Integer.BYTES;
    private static final int BODY_POSITION = CHECKED_POSITION + Long.BYTES;

    private SnapshotCodec() {}

    public static byte[] encode(MetadataState state) {
        byte[] body = body(state);
        var file = ByteBuffer.allocate(Math.addExact(BODY_POSITION, body.length));
        file.putLong(MAGIC).putInt(VERSION).putInt(0).putLong(body.length).put(body);
        file.putInt(CRC_POSITION, Crc.of(file.array(), CHECKED_POSITION, file.capacity()));
        return file.array();
    }

    /// @throws MalformedRecordException if the snapshot is damaged, or was written by a later version
    public static MetadataState decode(byte[] bytes) throws MalformedRecordException {
        var file = ByteBuffer.wrap(bytes);
        if (bytes.length < BODY_POSITION || file.getLong() != MAGIC) {
            throw new MalformedRecordException("no metadata snapshot");
        }
        int version = file.getInt();
        if (version != VERSION) {
            throw new MalformedRecordException("a metadata snapshot of version " + version + ", not " + VERSION);
        }
        if (file.getInt() != Crc.of(bytes, CHECKED_POSITION, bytes.length) || file.getLong() != file.remaining()) {
            throw new MalformedRecordException("a damaged metadata snapshot: its checksum or length is wrong");
        }
        try {
            return state(SnapshotRecord.parseFrom(file));
        } catch (InvalidProtocolBufferException | InvariantViolation e) {
            throw new MalformedRecordException("an inconsistent metadata snapshot", e);
        }
    }

    /// Returns the state's SHA-256 in hexadecimal, which is equal on all voters at the same log index (M2).
    public static String hash(MetadataState state) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(body(state)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    private static byte[] body(MetadataState state) {
        var record = SnapshotRecord.newBuilder()
                .setIndex(state.index())
                .setNextProducerId(state.nextProducerId())
                .setNextSchemaId(state.nextSchemaId());
        if (state.lastSchemaLeap().count() > 0) {
            record.setSchemaLeap(HistoryCodec.record(state.lastSchemaLeap()));
        }
        state.brokers().values().forEach(broker -> record.addBrokers(ImageCodec.record(broker)));
        state.controllers().values().forEach(controller -> record.addControllers(ImageCodec.record(controller)));
        state.rooms().forEach((node, room) -> record.addRooms(NodeCodec.encoded(node, room)));
        state.topics().byNames().forEach(topic -> record.addTopics(ImageCodec.record(topic)));
        state.requests().answers().forEach(answer -> record.addAnswers(record(answer)));
        if (state.featureLevel() != FeatureRange.FIRST_LEVEL) {
            record.setFeatureLevel(state.featureLevel());
        }
        record.addAllSettings(SettingCodec.records(state.settings()));
        state.generations()
                .forEach((broker, generations) -> record.addGenerations(GenerationCodec.encoded(broker, generations)));
        state.replicaDirectories()
                .forEach((broker, known) -> record.addReplicaDirectories(DirectoryCodec.encoded(broker, known)));
        state.topics().deleted().forEach(id -> record.addDeletedTopics(Fields.bytes(id.value())));
        state.rebalance().map(RebalanceCodec::encoded).ifPresent(record::setRebalance);
        if (!state.history().equals(MetadataLineage.NONE)) {
            record.setHistory(HistoryCodec.encoded(state.history()));
        }
        ArchiveCodec.addTable(state.archives(), record);
        if (!state.trash().equals(TrashTable.EMPTY)) {
            record.setTrash(TrashCodec.encoded(state.trash()));
        }
        var access = state.access();
        access.users().forEach(user -> record.addUsers(AccessRecords.record(user)));
        access.tokens().forEach(token -> record.addTokens(AccessRecords.record(token)));
        record.addAllRoles(access.roles().names());
        access.roles().grants().forEach(grant -> record.addRoleGrants(AccessRecords.record(grant)));
        access.rules().forEach(rule -> record.addRules(AccessRecords.record(rule)));
        access.quotas().forEach(quota -> record.addQuotas(AccessRecords.record(quota)));
        access.capacity().all().forEach(quota -> record.addCapacityQuotas(CapacityRecords.record(quota)));
        return record.build().toByteArray();
    }

    private static MetadataState state(SnapshotRecord record) throws MalformedRecordException {
        var events = new ArrayList<MetadataEvent>(record.getBrokersCount() + record.getTopicsCount());
        for (var broker : record.getBrokersList()) {
            events.add(new MetadataEvent.BrokerRegistered(ImageCodec.image(broker)));
        }
        for (var controller : record.getControllersList()) {
            events.add(new MetadataEvent.ControllerRegistered(ImageCodec.image(controller)));
        }
        events.addAll(Fields.list(record.getRoomsList(), NodeCodec::event));
        for (var topic : record.getTopicsList()) {
            events.add(new MetadataEvent.TopicCreated(ImageCodec.image(topic)));
        }
        if (record.hasFeatureLevel()) {
            events.add(new MetadataEvent.FeatureLevelFinalized(record.getFeatureLevel()));
        }
        if (record.getNextSchemaId() != 0) {
            events.add(new MetadataEvent.SchemaIdsReserved(record.getNextSchemaId()));
        }
        if (record.hasSchemaLeap()) {
            events.add(HistoryCodec.leap(record.getSchemaLeap()));
        }
        if (record.getNextProducerId() != 0) {
            events.add(new MetadataEvent.ProducerIdsAllocated(record.getNextProducerId()));
        }
        events.add(new MetadataEvent.SettingsChanged(List.of(), SettingCodec.images(record.getSettingsList())));
        for (var generations : record.getGenerationsList()) {
            events.add(GenerationCodec.decoded(generations));
        }
        for (var directories : record.getReplicaDirectoriesList()) {
            events.add(DirectoryCodec.decoded(directories));
        }
        if (record.hasRebalance()) {
            events.add(new MetadataEvent.RebalanceChanged(RebalanceCodec.decoded(record.getRebalance())));
        }
        events.add(new MetadataEvent.HistoryChanged(HistoryCodec.decoded(record.getHistory())));
        addAccess(record, events);
        var answers = new ArrayList<RequestLog.Answer>(record.getAnswersCount());
        for (var answer : record.getAnswersList()) {
            var requestId = Fields.requestId(answer.getRequestId(), answer.hasRequestOwner(), answer.getRequestOwner());
            answers.add(new RequestLog.Answer(
                    requestId,
                    answer.getIndex(),
                    ReplyCodec.reply(answer.getReply()),
                    answer.hasSubject() ? OptionalInt.of(answer.getSubject()) : OptionalInt.empty()));
        }
        var deleted = Fields.uuids(record.getDeletedTopicsList()).stream()
                .map(TopicId::new)
                .toList();
        return MetadataState.restore(record.getIndex(), events, answers)
                .remembering(deleted)
                .withArchives(ArchiveCodec.table(record))
                .withTrash(TrashCodec.table(record.getTrash()));
    }

    private static void addAccess(SnapshotRecord record, List<MetadataEvent> events) throws MalformedRecordException {
        for (var user : record.getUsersList()) {
            events.add(new MetadataEvent.AccessChanged(new AccessEvent.UserChanged(AccessRecords.user(user))));
        }
        for (var token : record.getTokensList()) {
            events.add(new MetadataEvent.AccessChanged(new AccessEvent.TokenCreated(AccessRecords.token(token))));
        }
        for (var role : record.getRolesList()) {
            events.add(new MetadataEvent.AccessChanged(new AccessEvent.RoleCreated(role)));
        }
        for (var grant : record.getRoleGrantsList()) {
            events.add(new MetadataEvent.AccessChanged(new AccessEvent.RoleGranted(AccessRecords.grant(grant))));
        }
        if (record.getRulesCount() > 0) {
            var rules = AccessCodec.rules(record.getRulesList());
            events.add(new MetadataEvent.AccessChanged(new AccessEvent.RulesChanged(List.of(), rules)));
        }
        for (var quota : record.getQuotasList()) {
            events.add(new MetadataEvent.AccessChanged(new AccessEvent.QuotaChanged(AccessRecords.quota(quota))));
        }
        for (var quota : record.getCapacityQuotasList()) {
            events.add(new MetadataEvent.AccessChanged(
                    new AccessEvent.CapacityQuotaChanged(CapacityRecords.quota(quota))));
        }
    }

    private static AnswerRecord record(RequestLog.Answer answer) {
        var record = AnswerRecord.newBuilder()
                .setRequestId(Fields.bytes(answer.requestId().value()))
                .setIndex(answer.index())
                .setReply(ReplyCodec.record(answer.reply()));
        answer.requestId().owner().ifPresent(record::setRequestOwner);
        answer.subject().ifPresent(record::setSubject);
        return record.build();
    }
}
