package io.weirlog.simulation;

import io.weirlog.replication.core.Bug;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Where in the product each known bug is put back.
final class BugPatches {
    private static final String LIVENESS = "io.weirlog.metadata.controller.BrokerLiveness";
    private static final String LOG_ELECTIONS = "io.weirlog.metadata.controller.LogElections";
    private static final String LATE_REPLICAS = "io.weirlog.metadata.controller.LateReplicas";
    private static final String CHECKED_BATCHES = "io.weirlog.record.CheckedBatches";
    private static final String RESTORED_TOPICS = "io.weirlog.server.partition.RestoredTopics";
    private static final String JOB_COUNTS = "io.weirlog.coordinator.queue.JobCounts";
    private static final String ID_BLOCK = "io.weirlog.coordinator.schemas.IdBlock";
    private static final String LEADER_ROLE = "io.weirlog.replication.partition.LeaderRole";
    private static final String FOLLOWER_ROLE = "io.weirlog.replication.partition.FollowerRole";

    /// Roles in which one of many bugs may be put back.
    static final List<Replacement> ROLES = List.of(
            new Replacement(
                    LEADER_ROLE,
                    "io.weirlog.replication.core.LeaderPartition",
                    "io.weirlog.replication.core.BuggyLeader"),
            new Replacement(
                    FOLLOWER_ROLE,
                    "io.weirlog.replication.core.FollowerPartition",
                    "io.weirlog.replication.core.BuggyFollower"));

    private BugPatches() {}

    /// The program with all of them, of which [BugInForce] is the one that acts.
    static PatchedClasses classes() {
        return new PatchedClasses(
                ROLES,
                Arrays.stream(Bug.values())
                        .collect(Collectors.toMap(bug -> bug, BugPatches::of, (one, _) -> one, TreeMap::new)));
    }

    static List<Patch> of(Bug bug) {
        return switch (bug) {
            case EPOCH_NOT_PERSISTED -> List.of(new Patch.Skip("io.weirlog.log.PartitionLog", "beginEpoch"));
            case PRODUCERS_NOT_CUT -> List.of(new Patch.Skip("io.weirlog.log.LogProducers", "restoreAt"));
            case ONE_BATCH_IN_SNAPSHOT -> List.of(new Patch.Skip("io.weirlog.log.ProducerSnapshots", "writeEarlier"));
            case SKIPPED_PRODUCERS_FORGOTTEN -> List.of(new Patch.Skip("io.weirlog.log.ScannedProducers", "skip"));
            case DROPPED_DELETES_NOT_NOTED -> List.of(new Patch.Skip("io.weirlog.log.DroppedDeletes", "noteUpTo"));
            case EPOCHS_NOTED_TOO_LATE ->
                List.of(
                        new Patch.Returns("io.weirlog.log.BatchFilter", "isOfLaterEpoch", false),
                        formerLog("io.weirlog.log.LogAppender", "adoptEpoch", "startOfEpoch", "startOfFirstBatch"));
            // What asks the controller for a leader repeats what has an unknown outcome: leaders never hear of one.
            case FORGET_UNKNOWN_OUTCOME ->
                List.of(new Patch.Returns(
                        "io.weirlog.server.replication.MetadataIsrController", "isCertainlyNotApplied", true));
            case REPEATED_BATCH_TAKEN_FOR_SAFE ->
                List.of(new Patch.Redirect(
                        "io.weirlog.replication.partition.LeaderAppends",
                        "answerRepeated",
                        "await",
                        "io.weirlog.replication.partition.OldBehaviour",
                        "answerAtOnce"));
            case SHORT_LOG_TRUSTED ->
                List.of(new Patch.Returns("io.weirlog.replication.partition.ShortLog", "mayServe", true));
            // A wiped directory that keeps its identity would still be recognised as an older copy.
            case OLDER_DIRECTORY_TRUSTED, WIPED_DISK_KEEPS_IDENTITY ->
                List.of(new Patch.Returns("io.weirlog.metadata.core.GenerationRules", "hasOlderCopy", false));
            case CRASHED_LOGS_NOT_COMPARED -> List.of(new Patch.Returns(LOG_ELECTIONS, "holds", false));
            case ELECTED_BY_POSITION ->
                List.of(new Patch.Returns("io.weirlog.metadata.controller.LogEnd", "covers", true));
            case POWER_FAILURE_NEEDS_OPERATOR -> List.of(new Patch.Returns(LOG_ELECTIONS, "isBackIncomplete", false));
            case UNSYNCED_COPY_JOINS ->
                List.of(new Patch.Returns("io.weirlog.replication.core.JoiningCopy", "awaitsSync", false));
            case ABSENT_DIRECTORY_TAKEN_FOR_EMPTY ->
                List.of(new Patch.Returns(
                        "io.weirlog.replication.directory.UncertainLogs", "hasAbsentDirectory", false));
            case SOUND_DIRECTORY_DISTRUSTED ->
                List.of(new Patch.Returns("io.weirlog.metadata.core.DirectoryRules", "isSound", false));
            case LEADER_EPOCHS_REPEAT ->
                List.of(former("io.weirlog.metadata.core.ReviewChange", "jumpPast", "epochAfter", "nextEpoch"));
            case FOUND_LOGS_NOT_ADOPTED -> List.of(new Patch.Skip("io.weirlog.metadata.core.LogAdoption", "adopt"));
            case LATER_HISTORY_OVERRULED ->
                List.of(new Patch.Returns("io.weirlog.metadata.controller.LogReview", "holds", true));
            case HISTORIES_JOINED ->
                List.of(new Patch.Returns("io.weirlog.metadata.image.MetadataLineage$Relation", "isPast", true));
            case RETENTION_IN_RECOVERY ->
                List.of(
                        new Patch.Returns("io.weirlog.log.LogConfig", "suspendsRetention", false),
                        new Patch.Returns("io.weirlog.log.LogConfig", "suspendsCompaction", false));
            case GROUP_STAYS_BEYOND_FORK ->
                List.of(new Patch.Returns("io.weirlog.coordinator.group.ForkedOffsets", "isInDoubt", false));
            case MEMBER_RUNS_ON_BEYOND_FORK ->
                List.of(new Patch.Returns("io.weirlog.coordinator.group.ForkedOffsets", "startUncommitted", false));
            case QUEUE_STAYS_BEYOND_FORK -> List.of(new Patch.Skip("io.weirlog.coordinator.queue.Feed", "forked"));
            case FAILED_LOOP_CONFIRMED ->
                List.of(new Patch.Returns("io.weirlog.client.GroupOptions", "repeatUnfinished", false));
            case ADDED_PARTITION_FROM_LATEST ->
                List.of(former("io.weirlog.coordinator.group.YoungPartitions", "start", "forEach", "startNone"));
            case DELETED_OFFSET_RESETS_TO_LATEST ->
                List.of(former("io.weirlog.client.GroupResets", "begunElsewhere", "resetTo", "firstPosition"));
            case REMOVED_LOG_KEPT -> List.of(new Patch.Skip("io.weirlog.replication.LeftoverLogs", "deleteRemoved"));
            case SNAPSHOT_TAKES_NOTHING_AWAY ->
                List.of(new Patch.Skip("io.weirlog.server.partition.FormerLogs", "afterSnapshot"));
            case CRASHED_REPLICAS_LEAVE ->
                // Either of the two that came since would do against most crashes.
                List.of(
                        former("io.weirlog.metadata.core.ReplicationRules", "of", "has", "hasNoFeature"),
                        former(LIVENESS, "registrationBarrier", "fenced", "countsAsFenced"),
                        new Patch.Skip(LIVENESS, "fenceTogether"));
            case UNLIMITED_MOVES_STAND_STILL ->
                List.of(former("io.weirlog.replication.ReplicationParts", "<init>", "isPresent", "isThrottled"));
            case TOPICS_OF_OLD_INDEX ->
                List.of(former("io.weirlog.server.coordinator.FollowedTopics", "get", "at", "asTheyWere"));
            case READS_JUDGED_BY_OLD_WATERMARK ->
                List.of(former("io.weirlog.server.partition.ReplicaRead", "readLeader", "comingEnd", "watermark"));
            case DAMAGE_NOT_REPAIRED ->
                List.of(new Patch.Skip("io.weirlog.replication.partition.RepairManager", "reported"));
            case DAMAGE_FAILS_DIRECTORY ->
                List.of(formerLog("io.weirlog.log.SegmentAges", "noteDamage", "report", "failAsWrite"));
            case DECODED_UNCHECKED -> List.of(former(CHECKED_BATCHES, "next", "crcIsValid", "isTakenForSound"));
            case BASE_OFFSET_BELIEVED -> List.of(former(CHECKED_BATCHES, "pass", "take", "takeAnyOffset"));
            case LEADERSHIP_NOT_PROVED -> List.of(former(LEADER_ROLE, "confirm", "add", "confirmAtOnce"));
            case HUNG_LEADER_STAYS -> List.of(new Patch.Returns(LATE_REPLICAS, "isOutpaced", false));
            case HUNG_REPLICA_REJOINS ->
                List.of(new Patch.Skip("io.weirlog.server.partition.BrokerMetadataPublisher", "bar"));
            case SLOW_ALIKE_LEAVE -> List.of(new Patch.Returns(LATE_REPLICAS, "isOutpaced", true));
            case LEASED_DURING_RESTORE -> List.of(new Patch.Returns(RESTORED_TOPICS, "isRestoring", false));
            case DELAYED_JOBS_NOT_RESTORED -> List.of(new Patch.Returns(RESTORED_TOPICS, "isRestorable", false));
            case DELAYED_JOBS_LEFT_IN_BACKUP ->
                List.of(new Patch.Returns("io.weirlog.server.restore.DelayRestore", "isNeeded", false));
            case WRITE_TIME_IGNORED ->
                List.of(new Patch.Returns("io.weirlog.log.RetentionPolicy", "isWrittenSince", false));
            case SAFE_MINIMUM_IGNORED ->
                List.of(new Patch.Returns("io.weirlog.metadata.core.SafeDefaults", "covers", false));
            case COMMON_RECORDS_KEPT_ASIDE ->
                List.of(former("io.weirlog.replication.partition.RiskyCut", "of", "commonEnd", "nothingInCommon"));
            case COMPACTED_JOBS_UNCOUNTED -> List.of(former(JOB_COUNTS, "skip", "ofDeadTopic", "isAlways"));
            case SOUGHT_JOBS_UNCOUNTED -> List.of(former(JOB_COUNTS, "sought", "with", "unchanged"));
            case PAUSE_IGNORED -> List.of(former("io.weirlog.coordinator.queue.Takes", "serve", "paused", "isNever"));
            case HOLD_IGNORED -> List.of(new Patch.Returns("io.weirlog.log.LogConfig", "waitsForQueues", false));
            case LARGE_JOB_STAYS_DYING ->
                List.of(new Patch.Returns("io.weirlog.server.mover.DeadLetter", "jobFits", false));
            case SCHEMA_IDS_REPEAT ->
                List.of(new Patch.Skip(ID_BLOCK, "add"), new Patch.Returns(ID_BLOCK, "covers", true));
            case REFERENCED_SCHEMA_DELETED ->
                List.of(new Patch.Skip("io.weirlog.coordinator.schemas.Deletions", "checkUnreferenced"));
            case LATE_COMMIT_NOT_RESTORED ->
                List.of(new Patch.Returns("io.weirlog.metadata.image.TrashedMarkers$Marker", "commits", false));
            case RESTORE_ENDS_COMPACTION ->
                List.of(former("io.weirlog.metadata.core.TrashRules", "formerConfigs", "isCompacted", "isNever"));
            case RESTORE_SKIPS_PURGED_JOBS ->
                List.of(former("io.weirlog.server.restore.TrashReaders", "queue", "queueStart", "afterFinishedJobs"));
            case RESTORE_TRUSTS_LATE_COMMITS ->
                List.of(former(
                        "io.weirlog.server.restore.TrashReaders", "groups", "firstDeletionEnd", "beyondAllCommits"));
            case COPY_EVICTS ->
                List.of(former("io.weirlog.replication.trash.DiskRoom", "bytes", "roomBytes", "ampleRoom"));
            // In the mirror, in the roles, in transactions, in the archive, or in the simulated machines and quorum.
            default ->
                MirrorBugs.of(bug).map(known -> List.of(known.patch())).orElseGet(() -> TransactionBugPatches.of(bug));
        };
    }

    static Patch formerLog(String target, String method, String callee, String helper) {
        return new Patch.Redirect(target, method, callee, "io.weirlog.log.OldLogBehaviour", helper);
    }

    static Patch former(String target, String method, String callee, String helper) {
        return new Patch.Redirect(target, method, callee, FormerBehaviour.class.getName(), helper);
    }
}
