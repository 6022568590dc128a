package io.weirlog.simulation;

import io.weirlog.replication.core.Bug;
import java.util.List;

/// Where in the product known bugs of the archive are put back.
final class ArchiveBugPatches {
    private static final String RULES = "io.weirlog.metadata.core.ArchiveRules";
    private static final String TIER = "io.weirlog.log.LogTier";
    private static final String UPLOADS = "io.weirlog.server.archive.";
    private static final String WAITS = "io.weirlog.server.topic.ArchiveWaits";

    private static final String BACKUPS = "io.weirlog.server.backup.";
    private static final String RESTORES = "io.weirlog.server.restore.";

    private ArchiveBugPatches() {}

    /// Empty for a bug of another kind.
    static List<Patch> of(Bug bug) {
        return switch (bug) {
            case ARCHIVED_BY_FORMER_LEADER -> List.of(new Patch.Returns(RULES, "isCurrentEpoch", true));
            case ARCHIVED_ON_FORMER_HEAD -> List.of(new Patch.Returns(RULES, "isCurrentVersion", true));
            case ARCHIVED_BEFORE_COMMITTED ->
                List.of(former(UPLOADS + "LogFacts", "uploadLimit", "highWatermark", "logEnd"));
            case ARCHIVED_WITHOUT_ABORTS -> List.of(new Patch.Skip(UPLOADS + "ObjectUpload", "addAborted"));
            case IDLE_TAIL_NOT_ARCHIVED ->
                List.of(former(UPLOADS + "UploadMachine", "roundIfDue", "intervalMillis", "never"));
            case DELETED_BEFORE_ARCHIVED ->
                List.of(new Patch.Returns("io.weirlog.log.LogRetention", "waitsForArchive", false));
            case DELETED_BEFORE_FIRST_HEAD -> List.of(former(TIER, "isEnabled", "defersUploads", "isExempt"));
            case OBJECT_KEY_REUSED -> List.of(former(UPLOADS + "UploadRound", "newKey", "random", "unchanging"));
            case UPLOAD_TAKEN_FOR_ORPHAN ->
                List.of(new Patch.Returns(UPLOADS + "ObjectsInUse", "mayBeCommitted", false));
            case ORPHANS_STAY -> List.of(new Patch.Returns(UPLOADS + "ObjectsInUse", "mayBeCommitted", true));
            case DELETED_TOPIC_SWEPT_AT_ONCE ->
                List.of(former(UPLOADS + "ArchiveSweeper$Heads", "of", "deleted", "noTopics"));
            case LOCAL_COPY_COUNTED_TWICE ->
                List.of(former(UPLOADS + "ArchiveRetention", "of", "bytesFrom", "wholeLog"));
            case LEADER_ENDS_BEFORE_ARCHIVE -> List.of(new Patch.Returns(TIER, "continuesArchive", true));
            case LEADER_OF_OTHER_LINEAGE -> List.of(new Patch.Returns(TIER, "contradicts", false));
            case TAIL_COPIED_WITHOUT_PRODUCERS ->
                List.of(new Patch.Skip("io.weirlog.log.PartitionLog", "restoreProducers"));
            case LOOKUP_IGNORES_ARCHIVE ->
                List.of(former("io.weirlog.server.partition.TieredLog", "findByTimestamp", "headBefore", "noHead"));
            case ARCHIVED_OFFSET_OUT_OF_RANGE ->
                List.of(former("io.weirlog.server.partition.TieredLog", "read", "headAt", "noHead"));
            case BACKUP_MISSES_TOMBSTONES ->
                List.of(
                        new Patch.Returns(UPLOADS + "UploadMachine", "lacksDeletes", false),
                        new Patch.Returns(UPLOADS + "UploadRound", "hasMissedDeletes", false));
            case LOST_HEADS_OUT_OF_RANGE -> List.of(new Patch.Returns(TIER, "awaitsNewerHead", false));
            default -> ofBackups(bug);
        };
    }

    private static List<Patch> ofBackups(Bug bug) {
        return switch (bug) {
            case RECORDS_ARCHIVED_BEFORE_SCHEMAS ->
                List.of(former(UPLOADS + "UploadRound", "putObject", "save", "saveNothing"));
            case SUCCESSOR_LEAVES_NO_SIGN ->
                List.of(
                        new Patch.Skip("io.weirlog.server.store.OwnerNotes", "handOver"),
                        new Patch.Skip(BACKUPS + "BackupFolder", "markUsedBy"));
            case OLDER_COPY_OWNS_FOLDER ->
                List.of(new Patch.Returns(BACKUPS + "FolderOwnership", "isOtherHistory", false));
            case MANIFEST_NOT_REBUILT -> List.of(new Patch.Returns("io.weirlog.log.archive.Loss", "isCause", false));
            case ARCHIVE_NOT_VERIFIED -> List.of(new Patch.Returns(UPLOADS + "VerifyMachine", "isDue", false));
            case DECAYED_BACKUP_RESTORED -> List.of(new Patch.Skip(RESTORES + "TopicRestore", "failIfDamaged"));
            case RESTORE_REVIVES_TOPIC -> List.of(new Patch.Returns(RESTORES + "TopicPlan", "wasDeleted", false));
            case RESTORED_GROUP_SKIPS -> List.of(new Patch.Returns(BACKUPS + "SettledPositions", "isArchived", true));
            case RESTORE_IGNORES_TIME -> List.of(former(RESTORES + "RestoreSource", "at", "hasAt", "hasNoTime"));
            case TAIL_DELETED_WITH_TOPIC -> List.of(former(WAITS, "beforeDeletion", "archivePrefix", "noFolder"));
            case EXPIRY_WAITS_FOR_STORE ->
                List.of(new Patch.Skip("io.weirlog.replication.partition.LogMaintenance", "expireUnarchived"));
            case SWITCHED_OFF_BEFORE_DOWNLOAD ->
                List.of(
                        new Patch.Returns("io.weirlog.metadata.core.SwitchOffRules", "needsDownloads", false),
                        new Patch.Returns("io.weirlog.replication.partition.Backfill", "needsTicks", false));
            default -> List.of();
        };
    }

    private static Patch former(String target, String method, String callee, String helper) {
        return new Patch.Redirect(target, method, callee, FaultyArchive.class.getName(), helper);
    }
}
