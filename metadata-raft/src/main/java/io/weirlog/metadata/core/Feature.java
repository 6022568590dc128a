package io.weirlog.metadata.core;

import java.util.Arrays;
import java.util.List;

/// A metadata rule that was added after the first version. Voters of different versions apply the same commands, so a
/// rule takes effect only from the feature level that introduced it. Lower levels keep the old behaviour.
///
/// Commands and configs that are new have their level too: [FeatureGate], [TopicConfigKey#since]. A released level
/// never changes, so a new feature takes the highest level that this version supports.
public enum Feature {
    /// A replica of a topic with `durability=fsync` still counts as complete after a crash, because it synced every
    /// record before acknowledging it.
    SYNCED_REPLICAS_SURVIVE_CRASHES(
            2,
            "After a crash, a partition with durability=fsync has a leader again as soon as one replica that was in"
                    + " sync is back."),
    /// Brokers that fall silent together are taken out of service by one command.
    BROKERS_ARE_FENCED_TOGETHER(
            2, "When several brokers fail at once, partitions need not wait for the last of them to come back."),
    /// Brokers report their kernel's boot id. A broker that was killed without a reboot has lost no records, whatever
    /// the topic's durability.
    BOOT_IDS(
            2,
            "Killing a broker's process no longer takes its replicas with durability=page-cache out of sync, as long"
                    + " as the machine goes on."),
    /// A request id that is reused for a different request is rejected, instead of getting the first request's reply.
    REQUESTS_ARE_TOLD_APART(
            2, "An administrative request under the request_id of another one is refused, not answered like that one."),
    /// A rejection for lack of brokers is not cached, so a retry can succeed once the brokers are available.
    MISSING_BROKERS_MAY_COME(
            2, "A topic that was refused for want of brokers can be asked for again under the same request_id."),
    /// The proposer of an unclean election compares the logs and names the new leader.
    /// Below the level, the command refuses if another replica than the first has more records.
    ELECTIONS_NAME_CANDIDATES(
            2, "An unclean election chooses the replica with the most complete log, not the first one."),
    /// Topic names that differ only in '.' and '_' no longer collide.
    NAMES_DIFFER_BY_A_DOT(2, "There can be a topic a_b beside a topic a.b."),
    /// Brokers coordinate transactions, write their markers, and hold their offset commits back until they end.
    TRANSACTIONS(2, "Records of several partitions, and offsets of a group, can be written all or not at all."),
    /// Coordinators answer `DeleteTransactionalId`.
    TRANSACTIONAL_ID_DELETION(3, "Transactional ids can be deleted."),
    /// The metadata and the coordinators of `Write` requests scope request ids by user.
    REQUEST_IDS_PER_USER(3, "A request is no longer refused because another user has chosen the same request_id."),
    /// The metadata keep users, tokens, access rules and quotas.
    ACCESS(2, "Users, tokens, access rules and quotas can be kept in the cluster."),
    /// The metadata keep capacity quotas, and brokers exchange how many bytes the limited topics store.
    CAPACITY_QUOTAS(3, "Quotas can limit the connections of a user, and the partitions and stored bytes of topics."),
    /// The metadata keep roles and their grants, and rules may name a role.
    ROLES(3, "Access rules can name roles, which users get by command or from their OpenID token."),
    /// The state machine accepts users' requests to change their own password and tokens.
    SELF_SERVICE(3, "Users can change their own password, and create and revoke their own tokens."),
    /// Group coordinators store negative offsets, which older coordinators fail to load.
    NEGATIVE_OFFSETS(3, "Kafka clients can commit negative offsets, as KafkaJS does to reset a group."),
    /// Topics take [LenientConfigs], keep inherited configs apart from their own, and can stop being compacted.
    /// Below the level, the Kafka port accepts such configs without storing them, and refuses values that only
    /// Kafka allows. A value inherited there counts as the topic's own until the config is deleted.
    LENIENT_CONFIGS(
            3,
            "Kafka clients can set the topic configs that Kafka accepts, and a compacted topic can stop being"
                    + " compacted."),
    /// Followers take batches above their own `max.request.bytes`. Those of version 0.2.0 would stop at them.
    LARGE_BATCHES(3, "Kafka clients can write batches as large as the topic's max.message.bytes."),
    /// The metadata keep the generation of each data directory. A broker that registers with a lower one may lack
    /// acknowledged records (R10).
    /// Below the level, a broker may lead from an older copy before it has caught up.
    DIRECTORY_GENERATIONS(
            3, "A broker whose data directory was put back from an older copy catches up before it may lead."),
    /// Data directories may have a journal, which older versions would not replay (L8).
    JOURNAL(3, "Small appends with durability=fsync are acknowledged sooner, through a journal on each disk."),
    /// A registration replaces only an incarnation of the broker that its sender has seen in the metadata (R10).
    LATE_REGISTRATIONS_ARE_REFUSED(
            3, "The delayed registration of a killed broker process no longer displaces its successor."),
    /// Each partition records since which leader epoch its elections have been clean (R12).
    /// Below the level, only followers that are in sync or eligible refuse to cut committed records.
    UNCLEAN_ELECTIONS_ARE_RECORDED(
            3, "A follower that is not in sync also keeps committed records that a cleanly elected leader lacks."),
    /// The cancel of a drain is a command of its own, which leaves a fenced broker fenced.
    DRAINS_ARE_CANCELLED_IN_THE_LOG(
            3, "The cancel of a silent broker's drain still holds after another controller has become active."),
    /// The metadata keep run-time node settings, for the cluster or for one node.
    SETTINGS(3, "Log levels, rates, limits and the defaults of topics can be changed without a restart."),
    /// The metadata keep cordons. Brokers move logs between disks, and older versions cannot recover such a move.
    CORDONS(3, "Brokers and disks can be cordoned, and replicas can move between the disks of a broker."),
    /// The metadata keep a rebalance, and brokers report their load.
    REBALANCING(3, "The cluster can be rebalanced, by command or by itself."),
    /// Brokers coordinate queues, and own the topics `__queues` and `__delayed`.
    QUEUES(3, "Topics can be worked as queues, also by Kafka's share consumers, and records can be delayed."),
    /// The metadata keep the heads of the archive, and leaders send producer state to empty replicas.
    ARCHIVE(3, "Topics can keep their history in an object store, and can be restored from it."),
    /// The metadata keep the data directory of each replica (R10).
    /// Below the level, one missing or older directory makes all replicas of its broker untrusted, and a log can
    /// move between disks without a controller.
    REPLICA_DIRECTORIES(
            4, "A broker that returns without one of its disks stays trusted with the replicas on the others."),

    /// The metadata record each restore, and a restored topic may name the objects of another topic.
    /// Repeating a restore that first ran below the level brings back users, tokens and rules that were deleted
    /// since.
    RECORDED_RESTORES(4, "A restore can choose a point in time, and its repetition revives nothing that was deleted."),

    /// A cluster can move to a new folder of the archive, and take the heads of another history (A8).
    /// Below the level, a cluster from an older copy notices newer uploads only if a checkpoint shows them.
    ARCHIVE_OWNERS(4, "A cluster that was started from an older copy can continue its archive in a new folder."),

    /// A topic keeps its archive after `remote.storage.enable=false` until its replicas are complete.
    /// Below the level, the request fails with a retriable error while a replica is absent or incomplete.
    DEFERRED_SWITCH_OFF(4, "A topic's archive can be switched off while replicas are absent or still downloading."),

    /// A reassignment can name the partition epoch that it was planned from.
    MOVES_NAME_PARTITION_EPOCHS(
            4, "An automatic replacement of a replica never overrules a simultaneous reassignment."),

    /// The metadata history has an identity, so that a rollback is detected and starts a recovery (M5, M6).
    /// Below the level, producer ids and leader epochs may repeat after a rollback, the older retention applies at
    /// once, and the cluster has no random identity.
    HISTORY(4, "Metadata that went back are noticed: ids and epochs do not repeat, and the brokers' logs are adopted."),

    /// Queues store more state, which older coordinators would drop or fail to load.
    /// Below the level, a job gets five attempts, keys are ordered only within a partition, waiting jobs count
    /// against `max_open_jobs`, a kick can repeat or miss letters, and a queue stores only its creator's rights.
    QUEUE_CONTROLS(4, "Queues can be paused, retry failed jobs for hours, and account for every job."),

    /// Fenced and draining brokers get replicas of new partitions if too few others are in service.
    /// Below the level, an internal topic waits 2 s for a broker that is down, and is then created without it.
    REPLICAS_ON_ABSENT_BROKERS(4, "A topic that is created while a broker restarts gets all its replicas."),
    /// Topics take the config [TopicConfigs#MIGRATION], and a tiered one that has it is uploaded during its import.
    /// Without the proof, later runs of `migrate` keep a topic's configs unless Kafka's retention is longer.
    MIGRATION_PROOFS(4, "A topic from Kafka keeps the proof of its migration, and is tiered during the copy."),
    /// Group coordinators store which members are Kafka's, and classic members beside those of the new protocol.
    KAFKA_GROUPS(4, "Kafka's consumer groups have configs, and can change their protocol while they run."),
    /// The metadata keep rules that allow an operation which the resource lacks, or name no possible topic.
    LENIENT_RULES(5, "Kafka clients can store ACLs that allow what no request needs, such as WRITE on a group."),
    /// The metadata keep the quota `request_percentage`.
    REQUEST_PERCENTAGE(4, "Kafka's quota request_percentage is accepted and stored. It has no effect."),
    /// Topics get the mark [TopicConfigs#LEADERS_COMPRESS], and their leaders convert the batches of Kafka's producers.
    /// An older topic gets the mark when its `compression.type` is set again, even to the same value.
    LEADERS_COMPRESS(
            4, "A compression.type that is set at this level also applies to the batches of Kafka's producers."),
    /// The metadata keep each password's time and session key, and brokers accept signed session tokens.
    /// Below the level, the stored hashes and any session token, even an expired one, suffice for a login.
    PASSWORD_DETAILS(4, "Session tokens are signed, and the list of users shows when each password was set."),
    /// Logs save recovery points (L11).
    RECOVERY_POINTS(4, "A start after a crash reads only the newest part of each log, not its whole last segment."),

    /// A manifest of the archive may have gaps, which older versions cannot read.
    ARCHIVE_GAPS(4, "Archived records that the store has lost can be given up, without deleting the earlier ones."),
    /// The metadata keep the ids of the topics that were deleted last (M3).
    DELETED_TOPICS_ARE_REMEMBERED(
            3, "A broker that was away when a topic was deleted deletes the topic's logs when it returns."),
    /// The machine leaves the unclean elections that a topic allows to the active controller, which sees the logs. An
    /// election can name the partition epoch for which they were compared. Partitions record power failures.
    /// Below the level, the longest complete log wins even if another replica has all its records and more.
    ELECTIONS_COMPARE_LOGS(
            4, "A topic that allows unclean elections gets the replica with the most complete log, not the first one."),
    /// Group coordinators store that a member has named no assignor. Older ones would count it as a vote.
    ASSIGNOR_ABSTENTIONS(5, "A Kafka consumer without group.remote.assignor no longer votes for the uniform assignor."),
    /// Group coordinators store classic members and the silences of members, which older ones would fail to load.
    STORED_MEMBERS(5, "A new coordinator neither rebalances a classic group nor renews the session of a dead member."),
    /// A member's record can list the matches of its pattern. Older coordinators would assign all matches.
    VISIBLE_MATCHES(5, "The pattern of a Kafka consumer skips the topics that its user may not describe."),
    /// Coordinators of queues tell a share consumer that records are already settled only if they are finished.
    LATE_ACKNOWLEDGEMENTS(5, "A share consumer can acknowledge records before its group's start offset, as in Kafka."),
    /// Checkpoints name objects with delayed records, which older versions would neither carry on nor delete.
    /// Below the level, all delayed jobs count as at risk, and a flush warns of them but succeeds.
    DELAYS_IN_BACKUPS(5, "Backups hold the delayed jobs of archived topics."),
    /// Logs give their live files names that older versions would neither maintain nor discard.
    PLAIN_FILE_NAMES(5, "The files that a log needs no longer have names that end in .deleted or .cleaned."),
    /// The metadata machine interprets the setting `cluster.defaults`, and marks the topics ([SafeDefaults]).
    SAFE_DEFAULTS(5, "The setting cluster.defaults=safe can switch on safer defaults for all topics and groups."),
    /// The metadata keep the trash table, and data directories have a trash folder ([TrashRules]).
    TRASH(5, "With the setting trash.keep.ms, deleted topics and records can be restored for a while."),
    /// The trash has routine ranges, whose files older versions would ignore, and whose records they would list.
    FINISHED_JOBS_IN_TRASH(
            6, "The trash also keeps the jobs that retention.queue deletes, such as those after a seek."),
    /// The metadata may hold settings that 0.4.0 lacks. That version would restore no setting of such a backup.
    /// These keys work at every level in a node's own configuration.
    FURTHER_SETTINGS(5, "The run-time keys that are new in 0.5.0, such as cluster.name, can be set for the cluster."),
    /// Heartbeats name the directories that lack space, and a preferred election may name another in-sync replica.
    FULL_LEADERS_HAND_OVER(5, "A leader whose disk is full hands over to an in-sync replica that has space."),
    /// Brokers probe each other and report late links, and the active controller demotes a broker.
    /// Below the level, a broker also does not notice that it is cut off, so its clients keep waiting.
    LINKS_ARE_JUDGED(5, "A slow broker, or one end of a broken link, loses its leaderships within seconds."),
    /// Coordinators of queues give back the leases that a worker's earlier stream has not delivered.
    /// Below the level, such a job runs only when its lease ends, which counts as a failed attempt.
    WORKERS_RESUME(5, "Jobs that a failed broker has leased but not delivered run as soon as their worker reconnects."),
    /// Queues store how many of their dead letters were deleted before a kick.
    DELETED_LETTERS(5, "Queues count the dead letters that expire or are deleted."),
    /// A leader that makes a follower cut its log names the common part, and says whether it overwrote the rest.
    EXPLAINED_CUTS(
            5,
            "A follower of a compacted topic keeps no copy of records that its leader has, and health reports more losses."),
    /// Leader epochs leap after a cold start of the controllers, and partitions record their forks (M5, M7).
    /// Below the level, readers can skip records of the chosen log, and a recovery also stops a partition if
    /// compaction or retention has removed what two logs share. Schema ids do not leap there either, so only
    /// `force-single` or the archive reveals that copies of all nodes are old.
    UNIQUE_EPOCHS(
            5,
            "Metadata that went back use no leader epoch twice, and a recovery moves groups and queues back to the fork."),
    /// The active controller takes older copies of several brokers as consent to an unclean election.
    COPIES_ARE_ELECTED(5, "After several brokers start from older copies, the most complete logs lead by themselves."),
    /// Rules for topics may have names that only subjects can have. The registry's coordinator lists the subjects that
    /// reference a version.
    SUBJECT_RIGHTS(
            5, "Rules can name subjects such as common/money.proto, and a schema's readers can fetch its references."),
    /// The metadata keep quotas on the bytes of schemas, and a deleted id may name the subject that it counts for.
    SCHEMA_QUOTAS(5, "Quotas can limit how much of the schema registry the subjects with a prefix use."),
    /// The registry stores the metadata of schemas and the setting `normalize`. An older coordinator would drop both.
    SCHEMA_METADATA(5, "The schema registry keeps the metadata of schemas, and the config normalize."),
    /// Brokers coordinate the schema registry, and own the topic `__schemas`.
    SCHEMAS(4, "Brokers with schemas.port serve a schema registry."),
    /// The registry stores texts that 0.4.0 cannot parse, and written-out map entries that its lookups would miss.
    /// Below the level, it stores each map as `map<…>`, and equates two spellings of an Avro schema only in
    /// lookups.
    SCHEMAS_AS_WRITTEN(
            5,
            "The registry takes Protobuf editions and Debezium's names, and keeps the positions of nested messages."),
    /// The trash remembers the source of a restore's deleted copy, so brokers may free what a copy has (ADR 105).
    COPIES_FREE_THE_TRASH(6, "A restore from the trash needs room for only a few segments, not for a whole copy."),
    /// A committed offset also stores where the group began to read its leader epoch.
    /// Below the level, only the member that read the lost records can go back to that offset.
    COMMITS_LOCATE_EPOCHS(
            4, "A group notices that an unclean election has lost a whole leader epoch while it was away."),
    /// Heartbeats and their answers carry several demoted brokers, of which older versions would read only the first.
    DEMOTIONS_ARE_SETS(6, "A broken link between two racks demotes one of them, and a broker that flaps is demoted."),
    /// Older versions know only the unary call.
    PROBES_ARE_STREAMED(6, "Brokers need less processor time to watch their links."),
    /// Each node registers its room, which placement, creation and reassignment respect (ADR 121).
    /// Below the level, only the broker that takes a request compares the result with its own room.
    NODE_ROOM(6, "New replicas go only to brokers whose heap and limit of open files can hold them."),
    /// The trash's entry of a deleted topic keeps the transaction markers that its logs lack (ADR 107).
    TRASHED_MARKERS(6, "A restore from the trash brings back the transactions that commit after a topic's deletion."),
    /// Topics take the config [TopicConfigs#MIRROR], commands can depend on it, and rules can open `__delayed`.
    MIRRORS(6, "A standby cluster can follow this one, or this one can be a standby: see weirlog mirror."),
    /// The metadata machine gives every topic the safe rules, whatever `cluster.defaults` says ([SafeDefaults]).
    ONE_SET_OF_DEFAULTS(7, "Writes need two copies, new topics grow to three, and the trash keeps a day."),
    /// Brokers issue session tokens in forms that 0.6.0 refuses. The older form lets its reader guess the password
    /// offline, and counts as the password for its first minute.
    OPAQUE_SESSIONS(7, "A stolen session token neither helps to guess the password nor counts as the password."),
    /// The metadata say which queues hold a topic.
    QUEUE_HOLDS(7, "Retention and compaction stop at a queue's oldest unfinished job.");

    private static final String NO_CHANGE = "Nothing that users notice.";

    private final int since;
    private final String change;

    /// @param change one sentence that describes the user-visible change
    Feature(int since, String change) {
        this.since = since;
        this.change = change;
    }

    /// Whether a cluster that works at `featureLevel` has this feature.
    public boolean isIn(int featureLevel) {
        return featureLevel >= since;
    }

    /// Returns the feature level that introduced this feature.
    public int since() {
        return since;
    }

    /// Returns the user-visible changes that this level introduces. The list is never empty, because clients of every
    /// version print it under a heading.
    public static List<String> changesOf(int featureLevel) {
        var changes = Arrays.stream(values())
                .filter(feature -> feature.since == featureLevel)
                .map(feature -> feature.change)
                .toList();
        return changes.isEmpty() ? List.of(NO_CHANGE) : changes;
    }
}
