package io.weirlog.metadata.codec;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.weirlog.metadata.core.KeptAnswer;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TrashTable;
import io.weirlog.storage.v1.AnswerRecord;
import io.weirlog.storage.v1.SnapshotRecord;
import io.weirlog.storage.v1.TrashTableRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Writes a state as a `SnapshotRecord`, one row at a time.
///
/// Each row is a record with only that field, and Protobuf merges concatenated records. The fields follow in the order
/// of their numbers, so the bytes equal those of one whole record, which earlier versions hash (M2).
final class SnapshotWriter {
    private final MetadataState state;
    private final CodedOutputStream out;

    private SnapshotWriter(MetadataState state, CodedOutputStream out) {
        this.state = state;
        this.out = out;
    }

    static void write(MetadataState state, OutputStream body) throws IOException {
        var writer = new SnapshotWriter(state, CodedOutputStream.newInstance(body, SnapshotCodec.CHUNK_BYTES));
        writer.writeFieldsUpTo20();
        writer.writeLaterFields();
        writer.out.flush();
    }

    private void writeFieldsUpTo20() throws IOException {
        var access = state.access();
        var archives = state.archives();
        one(to -> to.setIndex(state.index()));
        each(state.brokers().values(), (to, broker) -> to.addBrokers(ImageCodec.record(broker)));
        each(state.topics().byNames(), (to, topic) -> to.addTopics(ImageCodec.record(topic)));
        each(state.requests().answers(), (to, answer) -> to.addAnswers(record(answer)));
        one(to -> to.setNextProducerId(state.nextProducerId()));
        each(state.controllers().values(), (to, controller) -> to.addControllers(ImageCodec.record(controller)));
        if (state.featureLevel() != FeatureRange.FIRST_LEVEL) {
            one(to -> to.setFeatureLevel(state.featureLevel()));
        }
        each(access.users(), (to, user) -> to.addUsers(AccessRecords.record(user)));
        each(access.tokens(), (to, token) -> to.addTokens(AccessRecords.record(token)));
        each(access.rules().toList(), (to, rule) -> to.addRules(AccessRecords.record(rule)));
        each(access.quotas(), (to, quota) -> to.addQuotas(AccessRecords.record(quota)));
        each(
                state.generations().entrySet(),
                (to, own) -> to.addGenerations(GenerationCodec.encoded(own.getKey(), own.getValue())));
        each(state.topics().deleted(), (to, id) -> to.addDeletedTopics(Fields.bytes(id.value())));
        each(access.roles().names(), SnapshotRecord.Builder::addRoles);
        each(access.roles().grants().toList(), (to, grant) -> to.addRoleGrants(AccessRecords.record(grant)));
        one(to -> to.addAllSettings(SettingCodec.records(state.settings())));
        one(to -> archives.prefix()
                .ifPresent(prefix -> to.setArchivePrefixes(ArchiveCodec.encoded(prefix, archives.adopted()))));
        each(archives.deleted(), (to, deleted) -> to.addDeletedArchives(ArchiveCodec.encoded(deleted)));
        each(access.capacity().all(), (to, quota) -> to.addCapacityQuotas(CapacityRecords.record(quota)));
    }

    private void writeLaterFields() throws IOException {
        each(
                state.replicaDirectories().entrySet(),
                (to, own) -> to.addReplicaDirectories(DirectoryCodec.encoded(own.getKey(), own.getValue())));
        if (!state.history().equals(MetadataLineage.NONE)) {
            one(to -> to.setHistory(HistoryCodec.encoded(state.history())));
        }
        one(to -> to.setNextSchemaId(state.nextSchemaId()));
        each(state.archives().restores().all(), (to, restore) -> to.addRestores(RestoreCodec.encoded(restore)));
        if (!state.trash().equals(TrashTable.EMPTY)) {
            writeTrash(state.trash());
        }
        if (state.lastSchemaLeap().count() > 0) {
            one(to -> to.setSchemaLeap(HistoryCodec.record(state.lastSchemaLeap())));
        }
        each(state.rooms().entrySet(), (to, own) -> to.addRooms(NodeCodec.encoded(own.getKey(), own.getValue())));
        if (!state.site().equals(SiteImage.NONE)) {
            one(to -> to.setSite(SiteCodec.encoded(state.site())));
        }
        if (state.access().sharing().imports() > 0) {
            one(to -> to.setSharing(AccessCodec.record(state.access().sharing().creation())));
        }
        one(to -> state.rebalance().map(RebalanceCodec::encoded).ifPresent(to::setRebalance));
    }

    /// The trash is one field, whose length comes first. So its entries are encoded twice.
    private void writeTrash(TrashTable trash) throws IOException {
        var settings = TrashTableRecord.newBuilder()
                .setOnByDefault(trash.isOnByDefault())
                .setKeepMillis(trash.keepMillis())
                .build();
        var erased = TrashTableRecord.newBuilder()
                .addAllErasedTopics(trash.erased().stream()
                        .map(id -> Fields.bytes(id.value()))
                        .toList())
                .build();
        int entriesBytes = trash.entries()
                .mapToInt(entry -> CodedOutputStream.computeMessageSize(
                        TrashTableRecord.ENTRIES_FIELD_NUMBER, TrashCodec.encoded(entry)))
                .sum();
        out.writeTag(SnapshotRecord.TRASH_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(settings.getSerializedSize() + entriesBytes + erased.getSerializedSize());
        settings.writeTo(out);
        for (var entry : trash.entries().toList()) {
            out.writeMessage(TrashTableRecord.ENTRIES_FIELD_NUMBER, TrashCodec.encoded(entry));
        }
        erased.writeTo(out);
    }

    private <T> void each(Collection<T> rows, BiConsumer<SnapshotRecord.Builder, T> field) throws IOException {
        for (var row : rows) {
            one(to -> field.accept(to, row));
        }
    }

    private void one(Consumer<SnapshotRecord.Builder> field) throws IOException {
        var record = SnapshotRecord.newBuilder();
        field.accept(record);
        record.build().writeTo(out);
    }

    private static AnswerRecord record(KeptAnswer answer) {
        var record = AnswerRecord.newBuilder()
                .setRequestId(Fields.bytes(answer.requestId().value()))
                .setIndex(answer.index())
                .setReply(ReplyCodec.record(answer.reply()));
        answer.requestId().owner().ifPresent(record::setRequestOwner);
        answer.subject().ifPresent(record::setSubject);
        return record.build();
    }
}
