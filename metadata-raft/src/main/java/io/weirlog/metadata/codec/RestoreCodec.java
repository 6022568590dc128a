package io.weirlog.metadata.codec;

import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.RestoreStep;
import io.weirlog.metadata.core.ArchiveTable.RestoreLog;
import io.weirlog.metadata.image.CheckpointId;
import io.weirlog.metadata.image.ClusterRestore;
import io.weirlog.metadata.image.TopicArchive;
import io.weirlog.metadata.image.TopicOrigin;
import io.weirlog.storage.v1.CheckpointIdRecord;
import io.weirlog.storage.v1.ClusterRestoreRecord;
import io.weirlog.storage.v1.RecordRestoreRecord;
import io.weirlog.storage.v1.RestoreStepRecord;
import io.weirlog.storage.v1.TopicOriginRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.pcollections.TreePSet;

/// Encodes the records of restores.
final class RestoreCodec {
    private RestoreCodec() {}

    static TopicOriginRecord encoded(TopicOrigin origin) {
        var record = TopicOriginRecord.newBuilder()
                .setBackup(origin.backup())
                .setCheckpoint(encoded(origin.checkpoint()))
                .setSourceName(origin.sourceName())
                .setSource(ArchiveCodec.encoded(new TopicArchive(origin.source(), origin.heads(), Optional.empty())))
                .setFinished(origin.finished())
                .setStaysClosed(origin.staysClosed());
        origin.folders().forEach(folder -> record.addFolders(Fields.bytes(folder.value())));
        return record.build();
    }

    static ClusterRestoreRecord encoded(ClusterRestore restore) {
        var record = ClusterRestoreRecord.newBuilder()
                .setBackup(restore.backup())
                .setCheckpoint(encoded(restore.checkpoint()))
                .addAllEntries(restore.entries())
                .setHasAllEntries(restore.hasAllEntries());
        restore.deletedTopics().forEach(id -> record.addDeletedTopics(Fields.bytes(id)));
        return record.build();
    }

    static RecordRestoreRecord encoded(ArchiveRequest.RecordRestore request) {
        var record = RecordRestoreRecord.newBuilder().setStep(encoded(request.step()));
        request.change().ifPresent(change -> record.setChange(AccessCodec.encoded(change)));
        return record.build();
    }

    static RestoreStepRecord encoded(RestoreStep step) {
        var record = RestoreStepRecord.newBuilder();
        switch (step) {
            case RestoreStep.Begun(var backup, var checkpoint) ->
                record.getBegunBuilder().setBackup(backup).setCheckpoint(encoded(checkpoint));
            case RestoreStep.Entries(var backup, var fingerprints, var last) ->
                record.getEntriesBuilder()
                        .setBackup(backup)
                        .addAllEntries(fingerprints)
                        .setHasAllEntries(last);
            case RestoreStep.TopicFinished(var topic) -> record.setFinishedTopic(Fields.bytes(topic.value()));
        }
        return record.build();
    }

    private static CheckpointIdRecord encoded(CheckpointId id) {
        return CheckpointIdRecord.newBuilder()
                .setMetadataIndex(id.metadataIndex())
                .setMillis(id.millis())
                .setRandom(id.random())
                .build();
    }

    private static CheckpointId checkpoint(CheckpointIdRecord record) {
        return new CheckpointId(record.getMetadataIndex(), record.getMillis(), record.getRandom());
    }

    static TopicOrigin origin(TopicOriginRecord record) throws MalformedRecordException {
        var source = ArchiveCodec.archive(record.getSource());
        var folders = Fields.list(record.getFoldersList(), Fields::topicId);
        return new TopicOrigin(
                record.getBackup(),
                checkpoint(record.getCheckpoint()),
                source.id(),
                record.getSourceName(),
                source.heads(),
                folders,
                record.getFinished(),
                record.getStaysClosed());
    }

    static RestoreLog log(List<ClusterRestoreRecord> records) throws MalformedRecordException {
        var restores = new ArrayList<ClusterRestore>();
        for (var record : records) {
            var deleted = TreePSet.<UUID>empty();
            for (var id : record.getDeletedTopicsList()) {
                deleted = deleted.plus(Fields.topicId(id).value());
            }
            restores.add(new ClusterRestore(
                    record.getBackup(),
                    checkpoint(record.getCheckpoint()),
                    TreePSet.from(record.getEntriesList()),
                    record.getHasAllEntries(),
                    deleted));
        }
        return new RestoreLog(restores);
    }

    static ArchiveRequest request(RecordRestoreRecord record) throws MalformedRecordException {
        return new ArchiveRequest.RecordRestore(
                step(record.getStep()),
                record.hasChange() ? Optional.of(AccessCodec.decoded(record.getChange())) : Optional.empty());
    }

    static RestoreStep step(RestoreStepRecord record) throws MalformedRecordException {
        var entries = record.getEntries();
        return switch (record.getStepCase()) {
            case BEGUN ->
                new RestoreStep.Begun(
                        record.getBegun().getBackup(),
                        checkpoint(record.getBegun().getCheckpoint()));
            case ENTRIES ->
                new RestoreStep.Entries(entries.getBackup(), entries.getEntriesList(), entries.getHasAllEntries());
            case FINISHED_TOPIC -> new RestoreStep.TopicFinished(Fields.topicId(record.getFinishedTopic()));
            case STEP_NOT_SET -> throw new MalformedRecordException("no known step of a restore");
        };
    }
}
