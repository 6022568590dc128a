package io.weirlog.replication.core;

/// Known bugs of replicated logs, each of which tests put back to see that the simulator finds it. The source is in the
/// comment; none of this is in the product.
public enum Bug {
    /// KIP-101: a follower cuts its log to the watermark it knows instead of by epoch.
    TRUNCATE_TO_WATERMARK,
    /// KAFKA-6361, KIP-279: the leader compares ends only; that it lacks the follower's epoch goes unnoticed.
    IGNORE_MISSING_EPOCH,
    /// A leader lets everyone follow from where they are: divergence goes unnoticed.
    NO_DIVERGENCE_CHECK,
    /// KAFKA-7128: to join it is enough to have reached the new leader's watermark.
    JOIN_AT_STALE_WATERMARK,
    /// Whoever follows may join, however far behind.
    JOIN_WITHOUT_CATCHING_UP,
    /// The watermark counts the committed set only, while a larger one may already be in force.
    COUNT_COMMITTED_ONLY,
    /// RocketMQ #5663: a lost answer to an in-sync change is taken for a refusal.
    FORGET_UNKNOWN_OUTCOME,
    /// A granted shrink is taken for granted before the controller has said so.
    SHRINK_BEFORE_GRANTED,
    /// KIP-966: the watermark goes on with fewer in-sync replicas than promised.
    NO_FREEZE_BELOW_MINIMUM,
    /// KIP-903: a restarted follower is proposed under the epoch that is registered, not the one that acknowledged.
    UNCHECKED_BROKER_EPOCH,
    /// What a follower had acknowledged counts on after it has opened anew with less.
    KEEP_ACKNOWLEDGEMENTS,
    /// KAFKA-14704: the watermark is taken over before divergence is dealt with.
    EARLY_WATERMARK,
    /// KAFKA-9491: a full truncation leaves the watermark before the log's start.
    STALE_WATERMARK_AFTER_START_OVER,
    /// What followers have by the log's end counts before they have acknowledged it in this epoch.
    ACKNOWLEDGED_IN_FORMER_EPOCH,
    /// A follower acknowledges what it has not synced.
    ACKNOWLEDGE_UNSYNCED,
    /// A new leader takes all that is in its log for committed.
    WATERMARK_AT_LOG_END,
    /// KAFKA-7415: the new epoch is noted only with its first record.
    EPOCH_NOT_PERSISTED,
    /// Roles of a former life go on after a restart.
    ROLES_OF_FORMER_LIFE,
    /// R10: an unclean stop is reported as a clean one.
    UNCLEAN_TAKEN_FOR_CLEAN,
    /// R9: changes of the in-sync set are not compared with the state that they were thought up in.
    NO_COMPARE_AND_SET,
    /// R10: a node that has lost its disks goes on as the one that it was.
    WIPED_DISK_KEEPS_IDENTITY,
    /// A replica is let go without a new leader epoch: taken in again for what it had acknowledged, it drops its log.
    LET_GO_WITHIN_EPOCH,
    /// P1: a batch that comes again is answered at once, as if its first coming had been acknowledged.
    REPEATED_BATCH_TAKEN_FOR_SAFE,
    /// P2: what was cut from a log stays among what its producers have sent.
    PRODUCERS_NOT_CUT,
    /// P2: after a restart a log knows only the last batch of each producer.
    ONE_BATCH_IN_SNAPSHOT,
    /// P2: a start from a recovery point lacks the producers and aborts of the skipped batches.
    SKIPPED_PRODUCERS_FORGOTTEN,
    /// C3: a replica that was away while tombstones were dropped goes on from where its log ended.
    DROPPED_DELETES_NOT_NOTED,
    /// R4: a copy of a compacted log notes epochs too late, and vouches for what was never committed.
    EPOCHS_NOTED_TOO_LATE,
    /// R7: a granted change of the in-sync set counts before the metadata bring it, with a minimum that may have
    /// risen.
    GRANTED_SET_COUNTS_AT_ONCE,
    /// After a snapshot of the metadata a broker keeps partitions that were moved away meanwhile, and leads them.
    SNAPSHOT_TAKES_NOTHING_AWAY,
    /// R10: after a crash of all, a replica that comes back leaves the in-sync set, though it had synced all that
    /// it acknowledged, while one that stays away still counts as there.
    CRASHED_REPLICAS_LEAVE,
    /// A move of a partition without a limit of its rate never gets anything.
    UNLIMITED_MOVES_STAND_STILL,
    /// Coordinators of groups know the topics as of an older state of the metadata, and wait for the newer one.
    TOPICS_OF_OLD_INDEX,
    /// KIP-207: a new leader judges reads by a watermark that still lags, and refuses readers that had caught up.
    READS_JUDGED_BY_OLD_WATERMARK,
    /// L3: reports of damage lead to no repair.
    DAMAGE_NOT_REPAIRED,
    /// L3: damage that retention meets counts as a failed write, which takes the data directory out of service.
    DAMAGE_FAILS_DIRECTORY,
    /// L3: stored batches are decoded without a look at their CRC.
    DECODED_UNCHECKED,
    /// L3: a reader believes a batch's base offset, which no CRC covers.
    BASE_OFFSET_BELIEVED,
    /// R3: a leader gives final answers without a proof of leadership, also after it was replaced.
    LEADERSHIP_NOT_PROVED,
    /// A leader whose disk hangs keeps its partitions.
    HUNG_LEADER_STAYS,
    /// A replica whose disk hangs has every record of an idle partition, and is taken back at once.
    HUNG_REPLICA_REJOINS,
    /// Replicas leave although all disks are slow alike.
    SLOW_ALIKE_LEAVE,
    /// L3: a log that is missing or ends below its saved watermark counts as complete.
    SHORT_LOG_TRUSTED,
    /// R10: a data directory from an older copy counts as complete.
    OLDER_DIRECTORY_TRUSTED,
    /// R2: the first complete replica that returns from a crash leads, although another one has more.
    CRASHED_LOGS_NOT_COMPARED,
    /// R12: an unclean election goes by the order of the replicas, whatever their logs hold.
    ELECTED_BY_POSITION,
    /// A partition stays without a leader although all its replicas are back from a power failure.
    POWER_FAILURE_NEEDS_OPERATOR,
    /// R8: an added replica joins the in-sync set while its copy is only in the page cache.
    UNSYNCED_COPY_JOINS,
    /// L10: the logs of a data directory that is left out are created anew.
    ABSENT_DIRECTORY_TAKEN_FOR_EMPTY,
    /// R10: a missing data directory costs the trust in the replicas of the other ones.
    SOUND_DIRECTORY_DISTRUSTED,
    /// M5: after `force-single` the producer ids of the lost history are given out again.
    PRODUCER_IDS_REPEAT,
    /// M5: after `force-single` the leader epochs of the lost history are given out again.
    LEADER_EPOCHS_REPEAT,
    /// M6: a log that the lost history has moved becomes a stray, and a former replica leads.
    FOUND_LOGS_NOT_ADOPTED,
    /// M6: a partition goes on with the log of an older copy, although a later one has returned.
    LATER_HISTORY_OVERRULED,
    /// M5: a running broker continues its metadata with those of another history.
    HISTORIES_JOINED,
    /// M6: the retention of older metadata applies during a recovery.
    RETENTION_IN_RECOVERY,
    /// M7: a group keeps its offset of the lost history in the log that a recovery has kept.
    GROUP_STAYS_BEYOND_FORK,
    /// M7: the same for a queue.
    QUEUE_STAYS_BEYOND_FORK,
    /// M7: a member that has committed nothing reads on from its position in a log that a recovery has given up.
    MEMBER_RUNS_ON_BEYOND_FORK,
    /// G6: the next poll confirms the records of a loop that has failed.
    FAILED_LOOP_CONFIRMED,
    /// G6: a group from `latest` begins at the end of an added partition.
    ADDED_PARTITION_FROM_LATEST,
    /// G6: a group from `latest` goes to the end of the log when its next record is deleted.
    DELETED_OFFSET_RESETS_TO_LATEST,
    /// M3: the log of a replica that was removed in its broker's absence stays as a stray.
    REMOVED_LOG_KEPT,
    /// KIP-890: a batch that comes after the end of its transaction begins one that nobody ends.
    TRANSACTION_BEGINS_UNCONFIRMED,
    /// That a transaction is open was said before its marker came, and counts for the batch after it.
    CONFIRMED_BEFORE_MARKER,
    /// P5: a marker that comes again, later, ends the producer's next transaction.
    LATE_MARKER_ENDS_NEXT,
    /// Offsets that come after the end of their transaction are pending for ever.
    ENDS_FORGOTTEN_BY_GROUPS,
    /// Readers of committed records get all that is replicated.
    UNDECIDED_TAKEN_FOR_COMMITTED,
    /// KAFKA-9807: readers get records up to a watermark, and what is undecided is judged by the one before.
    WATERMARK_READ_TWICE,
    /// P2: after a restart a log does not know which transactions were open.
    OPEN_TRANSACTIONS_NOT_IN_SNAPSHOT,
    /// C2: records of open transactions replace others of their keys, and may be aborted later.
    COMPACTED_BEFORE_DECIDED,
    /// A marker that a leader could not write counts as written.
    MARKER_LOST_WITH_LEADER,
    /// A new coordinator takes up nothing that the former one has left: no markers, no timeouts.
    TRANSACTIONS_OF_FORMER_COORDINATOR,
    /// Markers are written before the decision is safe: the next coordinator may decide otherwise.
    MARKERS_BEFORE_DECISION_IS_SAFE,
    /// KIP-98: the epoch of whoever writes is not compared.
    FENCED_PRODUCER_JOINS,
    /// P5: an end that comes again, later, ends the producer's next transaction.
    LATE_END_HITS_NEXT,
    /// A commit that comes after the timeout is taken for the end that was decided.
    COMMIT_AFTER_TIMEOUT_CONFIRMED,
    /// The next transaction begins while markers of the one before are missing.
    NEXT_BEGINS_BEFORE_MARKERS,
    /// Offsets of a transaction are there before it commits.
    OFFSETS_BEFORE_COMMIT,
    /// A1, Redpanda 11885: an upload is committed after its leader epoch has ended.
    ARCHIVED_BY_FORMER_LEADER,
    /// A1: a late commit replaces a head that it does not build on.
    ARCHIVED_ON_FORMER_HEAD,
    /// A1: a leader uploads records beyond its watermark.
    ARCHIVED_BEFORE_COMMITTED,
    /// A1: an object does not list its aborted transactions.
    ARCHIVED_WITHOUT_ABORTS,
    /// KAFKA-15272: the last records of an idle partition are never uploaded.
    IDLE_TAIL_NOT_ARCHIVED,
    /// A2: local retention does not wait for the upload.
    DELETED_BEFORE_ARCHIVED,
    /// A2, Redpanda 29674: local retention begins while the archive is half switched on.
    DELETED_BEFORE_FIRST_HEAD,
    /// A3: each attempt of an upload has the same key, so a late one replaces a committed object.
    OBJECT_KEY_REUSED,
    /// A4: a sweep deletes objects whose commit is in flight.
    UPLOAD_TAKEN_FOR_ORPHAN,
    /// KAFKA-17428: the objects of failed uploads are never deleted.
    ORPHANS_STAY,
    /// A4: a sweep deletes the objects of a topic that can still be restored.
    DELETED_TOPIC_SWEPT_AT_ONCE,
    /// KAFKA-15479: `retention.bytes` counts archived records again for their local copy.
    LOCAL_COPY_COUNTED_TWICE,
    /// A5: the leader of an unclean election keeps a log that ends before the archive does.
    LEADER_ENDS_BEFORE_ARCHIVE,
    /// A5, KAFKA-15241: such a leader keeps a log that is long enough, but has other records.
    LEADER_OF_OTHER_LINEAGE,
    /// P2: a new replica knows only the producers and transactions of the batches that it copies.
    TAIL_COPIED_WITHOUT_PRODUCERS,
    /// A6: a lookup by time searches only the local log.
    LOOKUP_IGNORES_ARCHIVE,
    /// A7: the local log's start is taken for that of the partition.
    ARCHIVED_OFFSET_OUT_OF_RANGE,
    /// C3: the backup of a compacted log goes on after tombstones that it lacks were dropped.
    BACKUP_MISSES_TOMBSTONES,
    /// A4: a restore and an adoption leave no sign for the old cluster, which sweeps its successor's objects.
    SUCCESSOR_LEAVES_NO_SIGN,
    /// A8: an older copy of a cluster takes the folder of its later history for its own.
    OLDER_COPY_OWNS_FOLDER,
    /// Nothing rebuilds the manifest of an older copy, which its later history has swept.
    MANIFEST_NOT_REBUILT,
    /// No broker looks for objects that the store has lost.
    ARCHIVE_NOT_VERIFIED,
    /// A restore reports success although objects are lost.
    DECAYED_BACKUP_RESTORED,
    /// A repeated restore brings back a topic that was deleted since.
    RESTORE_REVIVES_TOPIC,
    /// A restored group skips work whose results were not archived.
    RESTORED_GROUP_SKIPS,
    /// A restore takes the newest checkpoint, whatever time it is given.
    RESTORE_IGNORES_TIME,
    /// A topic is deleted before its last records are uploaded.
    TAIL_DELETED_WITH_TOPIC,
    /// Expired records stay on the disks while uploads fail.
    EXPIRY_WAITS_FOR_STORE,
    /// An archive is switched off although the disks lack its records.
    SWITCHED_OFF_BEFORE_DOWNLOAD,
    /// A7: the records that a lost history has archived count as deleted.
    LOST_HEADS_OUT_OF_RANGE,
    /// Q2: a queue reads a restored topic before its position is back, and repeats finished jobs.
    LEASED_DURING_RESTORE,
    /// Q7: the delayed jobs of a deleted topic are dropped, although the topic can be restored.
    DELAYED_JOBS_NOT_RESTORED,
    /// Q3: no figure shows the jobs that compaction removes ahead of the queue.
    COMPACTED_JOBS_UNCOUNTED,
    /// Q3: no figure shows the jobs that a seek drops.
    SOUGHT_JOBS_UNCOUNTED,
    /// A10: a restore into a new cluster drops the delayed jobs.
    DELAYED_JOBS_LEFT_IN_BACKUP,
    /// Records with old timestamps expire at once.
    WRITE_TIME_IGNORED,
    /// One of three replicas acknowledges alone, although the topic does not set `min.insync.replicas`.
    SAFE_MINIMUM_IGNORED,
    /// R13: a compacted log that starts over keeps a copy of records that its leader has.
    COMMON_RECORDS_KEPT_ASIDE,
    /// A paused queue leases jobs.
    PAUSE_IGNORED,
    /// Retention deletes the unfinished jobs of a queue that holds its topic.
    HOLD_IGNORED,
    /// Q7: a job that fits its topic stays dying, because the headers of its letter exceed the same limit.
    LARGE_JOB_STAYS_DYING,
    /// S5: a new coordinator continues with the next id of its log, which may have lost later ones.
    SCHEMA_IDS_REPEAT,
    /// S4: a version is deleted although another references it.
    REFERENCED_SCHEMA_DELETED,
    /// S6: records are uploaded before their schemas, which only the next checkpoint saves.
    RECORDS_ARCHIVED_BEFORE_SCHEMAS,
    /// U1: a transaction that commits after its topic's deletion counts as aborted in the trash.
    LATE_COMMIT_NOT_RESTORED,
    /// U1: a restore takes back a compaction that was switched on lately.
    RESTORE_ENDS_COMPACTION,
    /// U1: a queue continues after its last finished job in a restored topic, and skips the jobs that were purged.
    RESTORE_SKIPS_PURGED_JOBS,
    /// U1: a restore takes a group's commits after a deletion for proof that it has read the deleted records.
    RESTORE_TRUSTS_LATE_COMMITS,
    /// U1: a restore counts the trash as room, so its copy evicts records.
    COPY_EVICTS,
    /// Y1: a mirror copies the records of aborted transactions.
    MIRROR_COPIES_ABORTED,
    /// Y1: a mirror continues a copy if the source is long enough, whatever records it has.
    MIRROR_COMPARES_ONLY_ENDS,
    /// Y2: a mirror stores a checkpoint before the copy has reached its ends.
    CHECKPOINT_BEFORE_COPY,
    /// Y3: a mirror reads the readers' positions when it stores them, and so after the ends.
    POSITIONS_READ_AFTER_ENDS,
    /// Y4: a mirror imports records while it still copies their schemas.
    RECORDS_COPIED_BEFORE_SCHEMAS,
    /// Y5: brokers take commits and deletions whose `if_mirror` does not hold.
    MIRROR_GUARD_IGNORED,
    /// Y6: a planned promotion takes any new checkpoint, also one of a source that is still open.
    PROMOTED_BEFORE_DEMOTION,
    /// Y8: a forced promotion continues at the offsets of the lost records.
    FAILOVER_WITHOUT_GAP,
    /// Y9: a failback removes a tail that it has not saved.
    FAILBACK_SAVES_NOTHING,
    /// Y9: a failback leaves the former primary its delayed jobs, so they run in both sites.
    FAILBACK_KEEPS_JOBS,
    /// Y10: an export has only the oldest unfinished job.
    QUEUE_PROGRESS_FORGOTTEN,
    /// Y11: a standby admits the programs of the source's groups.
    STANDBY_ADMITS_MEMBERS,
    /// Y11: the mirror deletes the offsets of the standby's own groups.
    STANDBY_GROUP_DELETED,
    /// Y17: a promotion aborts only the open transactions.
    LATE_COMMITS_KEPT,
    /// Y12: no mirror tells a former primary of the later term.
    FORMER_PRIMARY_STAYS_OPEN,
    /// Y16: a standby keeps the logins and rules that its source has removed.
    REVOKED_LOGIN_STAYS,
    /// Y16: the mirror removes the logins that were made in the standby.
    OWN_LOGIN_REMOVED,
    /// Y13: a replica takes its role without obeying a cut.
    CUT_IGNORED,
    /// Y13: the brokers do not ask whether a client rehearses.
    PRIMARY_SERVES_REHEARSAL,
    /// Y13: retention goes on during a rehearsal.
    REHEARSAL_EXPIRES_RECORDS,
    /// Y3: the recovery point and the positions go on while a topic is stopped.
    CHECKPOINT_WITHOUT_STOPPED_TOPIC,
    /// Y14: a standby keeps the topics and records that its primary has deleted or erased.
    ERASURES_STAY_IN_PRIMARY,
    /// Y15: a standby archives a topic that has declined the archive.
    STANDBY_ARCHIVES_DECLINED_TOPIC,
    /// Y15: after a switch, the former primary takes the configs of the other mirror's `-c`.
    MIRROR_OPTIONS_FLOW_BACK,
    /// Y7: a copy applies its own retention.
    COPY_EXPIRES
}
