package io.weirlog.metadata.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.ArchiveTable;
import io.weirlog.metadata.core.KeptAnswer;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.DeletedArchive;
import io.weirlog.metadata.image.TrashTable;
import io.weirlog.storage.v1.AccessRuleRecord;
import io.weirlog.storage.v1.AccessTokenRecord;
import io.weirlog.storage.v1.AnswerRecord;
import io.weirlog.storage.v1.CapacityQuotaRecord;
import io.weirlog.storage.v1.DeletedArchiveRecord;
import io.weirlog.storage.v1.QuotaRecord;
import io.weirlog.storage.v1.RoleGrantRecord;
import io.weirlog.storage.v1.SnapshotRecord;
import io.weirlog.storage.v1.TopicRecord;
import io.weirlog.storage.v1.TrashEntryRecord;
import io.weirlog.storage.v1.TrashTableRecord;
import io.weirlog.storage.v1.UserRecord;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// Reads a `SnapshotRecord`. It decodes the large tables row by row, so that their records are never in the heap beside
/// the state.
final class SnapshotReader {
    private final CodedInputStream in;
    private final List<MetadataEvent> topics = new ArrayList<>();
    private final List<KeptAnswer> answers = new ArrayList<>();
    private final List<AccessEvent> access = new ArrayList<>();
    private final List<AccessRule> rules = new ArrayList<>();
    private final List<DeletedArchive> deletedArchives = new ArrayList<>();
    private final UnknownFieldSet.Builder otherFields = UnknownFieldSet.newBuilder();
    private TrashTable trash = TrashTable.EMPTY;

    private SnapshotReader(InputStream body) {
        in = CodedInputStream.newInstance(body, SnapshotCodec.CHUNK_BYTES);
    }

    static MetadataState read(InputStream body) throws IOException {
        var reader = new SnapshotReader(body);
        while (!reader.in.isAtEnd()) {
            reader.readField(reader.in.readTag());
        }
        return reader.state(SnapshotRecord.parseFrom(reader.otherFields.build().toByteString()));
    }

    private void readField(int tag) throws IOException {
        switch (WireFormat.getTagFieldNumber(tag)) {
            case SnapshotRecord.TOPICS_FIELD_NUMBER ->
                topics.add(new MetadataEvent.TopicCreated(ImageCodec.image(next(TopicRecord.parser()))));
            case SnapshotRecord.ANSWERS_FIELD_NUMBER -> answers.add(answer(next(AnswerRecord.parser())));
            case SnapshotRecord.USERS_FIELD_NUMBER ->
                access.add(new AccessEvent.UserChanged(AccessRecords.user(next(UserRecord.parser()))));
            case SnapshotRecord.TOKENS_FIELD_NUMBER ->
                access.add(new AccessEvent.TokenCreated(AccessRecords.token(next(AccessTokenRecord.parser()))));
            case SnapshotRecord.RULES_FIELD_NUMBER ->
                rules.addAll(AccessCodec.rules(List.of(next(AccessRuleRecord.parser()))));
            case SnapshotRecord.QUOTAS_FIELD_NUMBER ->
                access.add(new AccessEvent.QuotaChanged(AccessRecords.quota(next(QuotaRecord.parser()))));
            case SnapshotRecord.ROLES_FIELD_NUMBER ->
                access.add(new AccessEvent.RoleCreated(in.readStringRequireUtf8()));
            case SnapshotRecord.ROLE_GRANTS_FIELD_NUMBER ->
                access.add(new AccessEvent.RoleGranted(AccessRecords.grant(next(RoleGrantRecord.parser()))));
            case SnapshotRecord.CAPACITY_QUOTAS_FIELD_NUMBER ->
                access.add(new AccessEvent.CapacityQuotaChanged(
                        CapacityRecords.quota(next(CapacityQuotaRecord.parser()))));
            case SnapshotRecord.DELETED_ARCHIVES_FIELD_NUMBER ->
                deletedArchives.add(ArchiveCodec.deleted(next(DeletedArchiveRecord.parser())));
            case SnapshotRecord.TRASH_FIELD_NUMBER -> readTrash();
            default -> otherFields.mergeFieldFrom(tag, in);
        }
    }

    private void readTrash() throws IOException {
        int outerLimit = in.pushLimit(in.readRawVarint32());
        while (!in.isAtEnd()) {
            int tag = in.readTag();
            switch (WireFormat.getTagFieldNumber(tag)) {
                case TrashTableRecord.ON_BY_DEFAULT_FIELD_NUMBER ->
                    trash = trash.withSetting(in.readBool(), trash.keepMillis());
                case TrashTableRecord.KEEP_MILLIS_FIELD_NUMBER ->
                    trash = trash.withSetting(trash.isOnByDefault(), in.readUInt64());
                case TrashTableRecord.ENTRIES_FIELD_NUMBER ->
                    trash = trash.with(TrashCodec.entry(next(TrashEntryRecord.parser())));
                case TrashTableRecord.ERASED_TOPICS_FIELD_NUMBER ->
                    trash = trash.withErased(trash.erased().plus(Fields.topicId(in.readBytes())));
                default -> in.skipField(tag);
            }
        }
        in.popLimit(outerLimit);
    }

    private <T extends MessageLite> T next(Parser<T> parser) throws IOException {
        return in.readMessage(parser, ExtensionRegistryLite.getEmptyRegistry());
    }

    private static KeptAnswer answer(AnswerRecord record) throws MalformedRecordException {
        return new KeptAnswer(
                Fields.requestId(record.getRequestId(), record.hasRequestOwner(), record.getRequestOwner()),
                record.getIndex(),
                ReplyCodec.reply(record.getReply()),
                record.hasSubject() ? OptionalInt.of(record.getSubject()) : OptionalInt.empty());
    }

    /// @param record the fields that were not decoded yet
    private MetadataState state(SnapshotRecord record) throws MalformedRecordException {
        var deleted = Fields.uuids(record.getDeletedTopicsList()).stream()
                .map(TopicId::new)
                .toList();
        var prefixes = record.getArchivePrefixes();
        var archives = new ArchiveTable(
                record.hasArchivePrefixes() ? Optional.of(prefixes.getPrefix()) : Optional.empty(),
                prefixes.getAdoptedList(),
                deletedArchives,
                RestoreCodec.log(record.getRestoresList()));
        return MetadataState.restore(record.getIndex(), events(record), answers)
                .remembering(deleted)
                .withArchives(archives)
                .withTrash(trash);
    }

    private List<MetadataEvent> events(SnapshotRecord record) throws MalformedRecordException {
        var events = new ArrayList<MetadataEvent>();
        for (var broker : record.getBrokersList()) {
            events.add(new MetadataEvent.BrokerRegistered(ImageCodec.image(broker)));
        }
        for (var controller : record.getControllersList()) {
            events.add(new MetadataEvent.ControllerRegistered(ImageCodec.image(controller)));
        }
        events.addAll(Fields.list(record.getRoomsList(), NodeCodec::event));
        events.addAll(topics);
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
        if (record.hasSite()) {
            events.add(new MetadataEvent.SiteChanged(SiteCodec.decoded(record.getSite())));
        }
        if (record.hasRebalance()) {
            events.add(new MetadataEvent.RebalanceChanged(RebalanceCodec.decoded(record.getRebalance())));
        }
        events.add(new MetadataEvent.HistoryChanged(HistoryCodec.decoded(record.getHistory())));
        access.add(AccessCodec.decoded(record.getSharing()));
        access.forEach(event -> events.add(new MetadataEvent.AccessChanged(event)));
        // The rules come last, because they need their roles.
        events.add(new MetadataEvent.AccessChanged(new AccessEvent.RulesChanged(List.of(), rules)));
        return events;
    }
}
