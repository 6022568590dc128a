package io.weirlog.metadata.core;

import java.util.Arrays;
import java.util.List;

/// A behaviour that was added after the first version. Voters of different versions apply the same commands, so it
/// takes effect only from the feature level that introduced it. A released level never changes, so a new feature takes
/// the highest level that this version supports.
///
/// The features up to [io.weirlog.metadata.image.FeatureRange#FLOOR] remain only for replaying older logs and reading
/// older backups (ADR 123). New commands and configs have their levels too: [FeatureGate], [TopicConfigKey#since].
public enum Feature {
    /// A replica of a topic with `durability=fsync` still counts as complete after a crash, because it synced every
    /// record before acknowledging it.
    SYNCED_REPLICAS_SURVIVE_CRASHES(2),
    /// Brokers that fall silent together are taken out of service by one command.
    BROKERS_ARE_FENCED_TOGETHER(2),
    /// Brokers report their kernel's boot id. A broker that was killed without a reboot has lost no records, whatever
    /// the topic's durability.
    BOOT_IDS(2),
    /// A request id that is reused for a different request is rejected, instead of getting the first request's reply.
    REQUESTS_ARE_TOLD_APART(2),
    /// A rejection for lack of brokers is not cached, so a retry can succeed once the brokers are available.
    MISSING_BROKERS_MAY_COME(2),
    /// The proposer of an unclean election compares the logs and names the new leader.
    ELECTIONS_NAME_CANDIDATES(2),
    /// Topic names that differ only in '.' and '_' no longer collide.
    NAMES_DIFFER_BY_A_DOT(2),
    /// The name `__transactions` is reserved.
    TRANSACTIONS(2),
    /// The metadata keep users, tokens, access rules and quotas.
    ACCESS(2),

    /// Request ids are scoped by user.
    REQUEST_IDS_PER_USER(3),
    /// The metadata keep capacity quotas.
    CAPACITY_QUOTAS(3),
    /// The metadata keep roles and their grants, and rules may name a role.
    ROLES(3),
    /// The state machine accepts users' requests to change their own password and tokens.
    SELF_SERVICE(3),
    /// Topics take [LenientConfigs], keep inherited configs apart from their own, and can stop being compacted.
    LENIENT_CONFIGS(3),
    /// The metadata keep the generation of each data directory. A broker that registers with a lower one may lack
    /// acknowledged records (R10).
    DIRECTORY_GENERATIONS(3),
    /// A registration replaces only an incarnation of the broker that its sender has seen in the metadata (R10).
    LATE_REGISTRATIONS_ARE_REFUSED(3),
    /// Each partition records since which leader epoch its elections have been clean (R12).
    UNCLEAN_ELECTIONS_ARE_RECORDED(3),
    /// The cancel of a drain is a command of its own, which leaves a fenced broker fenced.
    DRAINS_ARE_CANCELLED_IN_THE_LOG(3),
    /// The metadata keep run-time node settings, for the cluster or for one node.
    SETTINGS(3),
    /// The metadata keep cordons.
    CORDONS(3),
    /// The metadata keep a rebalance.
    REBALANCING(3),
    /// Topics take the config `retention.queue`, and the names `__queues` and `__delayed` are reserved.
    QUEUES(3),
    /// The metadata keep the heads of the archive.
    ARCHIVE(3),
    /// The metadata keep the ids of the topics that were deleted last (M3).
    DELETED_TOPICS_ARE_REMEMBERED(3),

    /// The metadata keep the data directory of each replica (R10).
    REPLICA_DIRECTORIES(4),
    /// The metadata record each restore, and a restored topic may name the objects of another topic.
    RECORDED_RESTORES(4),
    /// A cluster can move to a new folder of the archive, and take the heads of another history (A8).
    ARCHIVE_OWNERS(4),
    /// A topic keeps its archive after `remote.storage.enable=false` until its replicas are complete.
    DEFERRED_SWITCH_OFF(4),
    /// A reassignment can name the partition epoch that it was planned from.
    MOVES_NAME_PARTITION_EPOCHS(4),
    /// The metadata history has an identity, so that a rollback is detected and starts a recovery (M5, M6).
    HISTORY(4),
    /// Fenced and draining brokers get replicas of new partitions if too few others are in service.
    REPLICAS_ON_ABSENT_BROKERS(4),
    /// Topics take the config [TopicConfigs#MIGRATION].
    MIGRATION_PROOFS(4),
    /// The metadata keep the quota `request_percentage`.
    REQUEST_PERCENTAGE(4),
    /// A topic gets the mark [TopicConfigs#LEADERS_COMPRESS] when its `compression.type` is set.
    LEADERS_COMPRESS(4),
    /// The metadata keep each password's time and session key.
    PASSWORD_DETAILS(4),
    /// The machine leaves the unclean elections that a topic allows to the active controller, which sees the logs. An
    /// election can name the partition epoch for which they were compared. Partitions record power failures.
    ELECTIONS_COMPARE_LOGS(4),
    /// The metadata reserve schema ids, and the name `__schemas` is reserved.
    SCHEMAS(4),

    /// The metadata keep rules that allow an operation which the resource lacks, or name no possible topic.
    LENIENT_RULES(5),
    /// The metadata machine interprets the setting `cluster.defaults`, and marks the topics ([SafeDefaults]).
    SAFE_DEFAULTS(5),
    /// The metadata keep the trash table ([TrashRules]).
    TRASH(5),
    /// A preferred election may name another in-sync replica.
    FULL_LEADERS_HAND_OVER(5),
    /// Leader epochs leap after a cold start of the controllers, and partitions record their forks (M5, M7).
    UNIQUE_EPOCHS(5),
    /// Rules for topics may have names that only subjects can have.
    SUBJECT_RIGHTS(5),
    /// The metadata keep quotas on the bytes of schemas.
    SCHEMA_QUOTAS(5),

    /// The trash remembers the source of a restore's deleted copy, so brokers may free what a copy has (ADR 105).
    COPIES_FREE_THE_TRASH(6),
    /// Each node registers its room, which placement, creation and reassignment respect (ADR 121).
    NODE_ROOM(6),
    /// The trash's entry of a deleted topic keeps the transaction markers that its logs lack (ADR 107).
    TRASHED_MARKERS(6),
    /// Topics take the config [TopicConfigs#MIRROR], and commands can depend on it.
    MIRRORS(6),

    /// The metadata machine gives every topic the safe rules, whatever `cluster.defaults` says ([SafeDefaults]).
    ONE_SET_OF_DEFAULTS(7, "Writes need two copies, new topics grow to three, and the trash keeps a day."),
    /// Brokers issue session tokens in forms that 0.6.0 refuses. The older form lets its reader guess the password
    /// offline, and counts as the password for its first minute.
    OPAQUE_SESSIONS(7, "A stolen session token neither helps to guess the password nor counts as the password."),
    /// The metadata keep the creation index of each new partition, in place of a list of growths (ADR 130).
    CREATION_INDEXES(7, "A group reads a topic that is younger than the group from its start, even from latest."),
    /// Versions of schemas record that their subject's default level is transitive.
    TRANSITIVE_SUBJECTS(7, "A new subject of the schema registry checks each schema against all its versions."),
    /// The registry's records name their users, and it retires deleted ids (ADR 175).
    REGISTRY_SHARES(7, "Each user has a share of the schema registry, and deleting schemas makes room."),
    /// The trash's entry of a deleted topic keeps the access rules that applied to it.
    TRASHED_RULES(7, "Rights that were given after a topic's deletion do not reach it in the trash."),
    /// Logs write the file `idle-times` (ADR 174).
    IDLE_TIMES(7, "Producers that were idle before a restart take no room after it."),
    /// A mirror deletes and erases what its source has, and notes its options in its state (ADR 185).
    MIRRORED_DELETIONS(7, "A standby deletes and erases the topics and records that its primary has."),
    /// The metadata say which queues hold a topic.
    QUEUE_HOLDS(7, "Retention and compaction stop at a queue's oldest unfinished job."),
    /// Brokers export and import a queue's progress, and checkpoints and the trash keep it (ADR 184).
    QUEUE_PROGRESS(7, "A restored or mirrored queue keeps its finished jobs, attempts, waits and kicks."),
    /// A standby takes a mirror's imports of logins and rights, and marks what both sites have had (ADR 183).
    COPIED_ACCESS(7, "A standby gets the passwords, tokens, roles, rules and quotas of its primary."),
    /// A recovery gives every partition a fork, and so does an unclean election (M7).
    FORKS_FOR_ALL(7, "No group or queue skips a record after a cluster recovery or an unclean election."),
    /// The metadata keep the cuts of partitions, and the savepoint of a rehearsal (ADR 180).
    REHEARSALS(7, "A standby can rehearse a failover, and then discards all that the rehearsal wrote."),
    /// Topics take the config [TopicConfigs#OFFSET_GAPS], and a forced promotion sets it (ADR 182).
    FAILOVER_GAPS(7, "A failover skips offsets, so that no offset names a record in both sites."),
    /// The metadata keep the cluster's role in a pair of sites, and its term (ADR 178).
    SITES(7, "A standby refuses new topics, and a primary closes itself when it learns of a failover."),
    /// A mirror's copy holds open transactions and their markers, and coordinators pause commits for it (ADR 181).
    COPIED_TRANSACTIONS(7, "A failover keeps each transaction whole or not at all."),
    /// A queue's cursor names the dead letters that were kicked before older ones.
    SINGLE_KICKS(7, "One dead job can be kicked alone."),
    /// Brokers issue tickets for Writes and Puts. An older broker would store their repetitions again (ADR 194).
    TICKETS(7, "A library's put or write of one batch needs no transaction."),
    /// Takes ask for leases ahead, and a stored lease says whether it is one (ADR 193).
    LEASES_AHEAD(7, "Fast workers get jobs in advance, and a job that only waited in a dead worker loses no attempt."),
    /// A token's record has its lifetime.
    TOKEN_LIFETIMES(7, "The warning before a token's end leaves out short-lived tokens."),
    /// Every table of the metadata follows the nodes' rooms, cached rejections have no text, and a full trash drops the
    /// topics of its largest user (ADR 171).
    BOUNDED_METADATA(7, "The metadata stay within the smallest heap, and users share the trash fairly.");

    private final int since;
    private final String change;

    /// A feature of the floor or below, which `weirlog cluster upgrade` never has to announce.
    Feature(int since) {
        this(since, "");
    }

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

    /// Returns the user-visible changes that a level above the floor introduces.
    public static List<String> changesOf(int featureLevel) {
        return Arrays.stream(values())
                .filter(feature -> feature.since == featureLevel)
                .map(feature -> feature.change)
                .toList();
    }
}
