package io.weirlog.metadata.core;

/// The bounds of the metadata. All voters must agree on them, so they are not configurable. In a small heap the nodes'
/// rooms may end a table's growth earlier: see [MetadataRoom].
public final class MetadataLimits {
    private MetadataLimits() {}

    /// Kafka's limit, which leaves room in a file name for a separator and the partition number.
    public static final int TOPIC_NAME_CHARS_MAX = 249;

    /// The values of a topic's configs may have this many characters, and the next number more for each partition. So a
    /// quota on partitions also bounds the configs.
    public static final int CONFIG_CHARS_MAX = 8_192;

    public static final int CONFIG_CHARS_PER_PARTITION = 256;

    public static final int PARTITIONS_PER_TOPIC_MAX = 10_000;
    public static final int PARTITIONS_PER_CLUSTER_MAX = 200_000;
    /// A broker that misses more deletions than this keeps the logs of the oldest as strays.
    public static final int DELETED_TOPICS_MAX = 10_000;

    public static final int REPLICAS_PER_PARTITION_MAX = 15;
    public static final int BROKERS_MAX = 1_000;
    public static final int DIRECTORIES_PER_BROKER_MAX = 64;
    public static final int CONTROLLERS_MAX = 16;
    public static final int ENDPOINTS_PER_NODE_MAX = 8;

    /// The maximum length of a DNS name (RFC 1035).
    public static final int HOST_CHARS_MAX = 253;

    public static final int RACK_CHARS_MAX = 249;
    public static final int REJECT_MESSAGE_CHARS_MAX = 1_000;

    /// Bounds the reply that is cached for retries.
    public static final int ISR_CHANGES_PER_COMMAND_MAX = 1_000;

    /// Bounds the reply that is cached for retries.
    public static final int ELECTIONS_PER_COMMAND_MAX = 1_000;

    /// Bounds the reply that is cached for retries.
    public static final int MOVES_PER_COMMAND_MAX = 1_000;

    /// Each rebalance step lists all moves in flight. This limit keeps that list within 100 KB.
    public static final int REBALANCE_MOVES_IN_FLIGHT_MAX = 500;

    /// Bounds the reply that is cached for retries.
    public static final int TOPICS_PER_COMMAND_MAX = 1_000;

    public static final int HEADS_PER_COMMAND_MAX = 1_000;

    public static final int DIRECTORY_CHANGES_PER_COMMAND_MAX = 2_000;

    /// The partitions of all deleted topics that can be restored.
    public static final int DELETED_ARCHIVE_PARTITIONS_MAX = 50_000;

    /// The trash keeps this many deleted topics and partitions.
    public static final int TRASH_TOPICS_MAX = 5_000;

    public static final int TRASH_PARTITIONS_MAX = 50_000;

    /// The trash keeps this many of the access rules that applied to a deleted topic.
    public static final int TRASH_TOPIC_RULES_MAX = 100;

    /// The trash keeps this many transaction markers for one topic, and for all. Each takes at most 32 bytes of a
    /// snapshot.
    public static final int TRASH_TOPIC_MARKERS_MAX = 20_000;

    public static final int TRASH_MARKERS_MAX = 100_000;

    public static final int ADOPTED_PREFIXES_MAX = 100;

    /// The recorded restores of whole backups. The oldest is forgotten first.
    public static final int RESTORES_MAX = 100;

    /// The most entries, and the most deleted topics, that one restore records. No checkpoint has more of either.
    public static final int RESTORE_ITEMS_MAX = 200_000;

    /// The most archive folders whose objects one restored topic may refer to.
    public static final int ORIGIN_FOLDERS_MAX = 100;

    public static final int USERS_MAX = 10_000;
    public static final int TOKENS_MAX = 10_000;
    public static final int RULES_MAX = 50_000;
    public static final int QUOTAS_MAX = 10_000;
    public static final int CAPACITY_QUOTAS_MAX = 10_000;
    /// Bounds the usage reports, which brokers exchange for each prefix once a second.
    public static final int QUOTA_PREFIXES_MAX = 1_000;

    public static final int ROLES_MAX = 1_000;
    public static final int ROLE_GRANTS_MAX = 50_000;

    /// Each role costs one lookup in every authorization check.
    public static final int ROLES_PER_USER_MAX = 100;

    public static final int ROLE_CHARS_MAX = 255;

    /// The tokens that one user has created for themselves, expired ones included.
    public static final int OWN_TOKENS_PER_USER_MAX = 20;

    /// Users cannot create tokens once the cluster has this many. The remaining capacity is for administrators.
    public static final int TOKENS_FOR_USERS_MAX = 9_000;

    /// Bounds the size of the one event that holds all rules that a command adds and removes.
    public static final int RULES_PER_COMMAND_MAX = 1_000;

    /// The changes, and the marks, of one import of a mirror.
    public static final int IMPORTED_CHANGES_MAX = 1_000;

    /// A standby has at most one mark for each of its entries.
    public static final int SHARED_MARKS_MAX =
            USERS_MAX + TOKENS_MAX + ROLES_MAX + ROLE_GRANTS_MAX + RULES_MAX + QUOTAS_MAX + CAPACITY_QUOTAS_MAX;

    /// Allows for names that are certificate subjects.
    public static final int PRINCIPAL_CHARS_MAX = 1_000;

    /// The maximum length of a group id, a transactional id, or a prefix of either.
    public static final int RESOURCE_NAME_CHARS_MAX = 1_000;

    public static final int TOKEN_DESCRIPTION_CHARS_MAX = 250;

    /// The minimum that RFC 7677 recommends.
    public static final int SCRAM_ITERATIONS_MIN = 4_096;

    /// Bounds the hashing for each login: by the client, or by the broker if it receives the plain password.
    public static final int SCRAM_ITERATIONS_MAX = 100_000;

    public static final int SCRAM_SALT_BYTES_MIN = 8;
    public static final int SCRAM_SALT_BYTES_MAX = 128;

    public static final int PRODUCER_ID_BLOCK_IDS = 1_000;

    /// The exclusive upper bound of the producer ids in blocks. Ids from here on are derived from names: see
    /// `ProducerSequence.client_id`.
    public static final long PRODUCER_IDS_END = 1L << 62;

    /// The maximum size of an encoded command, below the Raft log's limit for one entry. The largest is a restore's,
    /// which has the archive's head for each of a topic's partitions.
    public static final int COMMAND_BYTES_MAX = 3 << 20;

    /// The number of log entries for which a reply is cached for retries. That is about ten seconds at the peak commit
    /// rate of three voters, and hours at a typical rate.
    public static final long REQUEST_WINDOW_ENTRIES = 50_000;

    /// The heap that the cached rejections may take, whatever the room. That is about 7,000 of them.
    public static final long REFUSAL_BYTES_MAX = 2 << 20;
}
