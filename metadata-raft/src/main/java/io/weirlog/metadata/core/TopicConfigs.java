package io.weirlog.metadata.core;

import io.weirlog.common.Durability;
import io.weirlog.common.OffsetGaps;
import io.weirlog.common.Printable;
import io.weirlog.common.Quantities;
import io.weirlog.common.Spelling;
import io.weirlog.common.TopicDefaults;
import io.weirlog.metadata.core.TopicConfigType.Flag;
import io.weirlog.metadata.core.TopicConfigType.Fraction;
import io.weirlog.metadata.core.TopicConfigType.OneOf;
import io.weirlog.metadata.core.TopicConfigType.SomeOf;
import io.weirlog.metadata.core.TopicConfigType.Whole;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.wire.MirrorMark;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Defines all topic configs. Those that Kafka also has use Kafka's names, meanings and defaults.
public final class TopicConfigs {
    public static final String CLEANUP_POLICY = "cleanup.policy";
    public static final String COMPRESSION_TYPE = "compression.type";
    public static final String DELETE_RETENTION_MS = "delete.retention.ms";
    public static final String DURABILITY = "durability";
    public static final String FILE_DELETE_DELAY_MS = "file.delete.delay.ms";
    public static final String FLUSH_MESSAGES = "flush.messages";
    public static final String FLUSH_MS = "flush.ms";
    public static final String IMPORTING = "importing";
    public static final String INDEX_INTERVAL_BYTES = "index.interval.bytes";
    public static final String KEY_SCHEMA_REQUIRED = "key.schema.required";
    public static final String LOCAL_RETENTION_BYTES = "local.retention.bytes";
    public static final String LOCAL_RETENTION_MS = "local.retention.ms";
    public static final String MAX_COMPACTION_LAG_MS = "max.compaction.lag.ms";
    public static final String MAX_MESSAGE_BYTES = "max.message.bytes";
    public static final String MESSAGE_TIMESTAMP_AFTER_MAX_MS = "message.timestamp.after.max.ms";
    public static final String MESSAGE_TIMESTAMP_BEFORE_MAX_MS = "message.timestamp.before.max.ms";
    public static final String MESSAGE_TIMESTAMP_TYPE = "message.timestamp.type";
    public static final String MIGRATION = "migration";
    public static final String MIN_CLEANABLE_DIRTY_RATIO = "min.cleanable.dirty.ratio";
    public static final String MIN_COMPACTION_LAG_MS = "min.compaction.lag.ms";
    public static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
    public static final String MIRROR = MirrorMark.CONFIG;
    public static final String OFFSET_GAPS = "offset.gaps";
    public static final String PREALLOCATE = "preallocate";
    public static final String REMOTE_LOG_DELETE_ON_DISABLE = "remote.log.delete.on.disable";
    public static final String REMOTE_STORAGE_ENABLE = "remote.storage.enable";
    public static final String RETENTION_BYTES = "retention.bytes";
    public static final String RETENTION_HOLDS = "retention.holds";
    public static final String RETENTION_MS = "retention.ms";
    public static final String RETENTION_QUEUE = "retention.queue";
    public static final String SEGMENT_BYTES = "segment.bytes";
    public static final String SEGMENT_INDEX_BYTES = "segment.index.bytes";
    public static final String SEGMENT_JITTER_MS = "segment.jitter.ms";
    public static final String SEGMENT_MS = "segment.ms";
    public static final String UNCLEAN_LEADER_ELECTION_ENABLE = "unclean.leader.election.enable";
    public static final String VALUE_SCHEMA_REQUIRED = "value.schema.required";

    /// Marks a topic that is no longer compacted: its logs may still have gaps. Only the metadata machine sets it.
    public static final String ONCE_COMPACTED = "once.compacted";

    /// Marks a topic whose `compression.type` was set with [Feature#LEADERS_COMPRESS]. The readers of other topics may
    /// lack that codec, so their leaders convert nothing. Only the metadata machine and restores set it.
    public static final String LEADERS_COMPRESS = "leaders.compress";

    /// Marks a topic that was created without a replication factor, and got fewer than three replicas. The active
    /// controller adds replicas as brokers join. The mark needs [Feature#ONE_SET_OF_DEFAULTS].
    public static final String REPLICAS_GROW = "replicas.grow";

    /// The marks that a restored topic inherits. Users cannot set them, so validation must not see them.
    static final List<String> MARKS = List.of(ONCE_COMPACTED, LEADERS_COMPRESS);

    static final String INHERITED_PREFIX = "topic.defaults.";

    private static final long FOREVER = Long.MAX_VALUE;

    /// The feature level that brought [#IMPORTING].
    private static final int IMPORTS_SINCE = 2;

    /// A batch must fit one message of the client protocol.
    private static final long MESSAGE_BYTES_MAX = 64 << 20;

    private static final SortedMap<String, TopicConfigKey> KEYS = table(
            new TopicConfigKey(
                    CLEANUP_POLICY,
                    new SomeOf(List.of("delete", "compact")),
                    "delete",
                    "Whether old segments are deleted, compacted by key, or both."),
            new TopicConfigKey(
                    COMPRESSION_TYPE,
                    new OneOf(List.of("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd")),
                    "producer",
                    "How the broker compresses plain records and the batches of Kafka's producers. Batches of gRPC"
                            + " clients are kept as sent."),
            new TopicConfigKey(
                    DELETE_RETENTION_MS,
                    new Whole(0, FOREVER),
                    String.valueOf(TopicDefaults.DELETE_RETENTION_MS),
                    "How long a compacted topic keeps a tombstone after its first cleaning."),
            new TopicConfigKey(
                    DURABILITY,
                    new OneOf(Stream.of(Durability.values())
                            .map(Durability::configValue)
                            .toList()),
                    TopicDefaults.DURABILITY.configValue(),
                    "When a replica counts a record as written: once it is synced to the disk, or once it is in the"
                            + " page cache."),
            new TopicConfigKey(
                    FILE_DELETE_DELAY_MS,
                    new Whole(0, FOREVER),
                    String.valueOf(TopicDefaults.FILE_DELETE_DELAY_MS),
                    "How long the files of a deleted segment stay for readers that still use them."),
            new TopicConfigKey(
                    FLUSH_MESSAGES,
                    new Whole(1, FOREVER),
                    String.valueOf(TopicDefaults.FLUSH_MESSAGES),
                    "With durability=page-cache: the number of records after which the log is flushed."),
            new TopicConfigKey(
                    FLUSH_MS,
                    new Whole(0, FOREVER),
                    String.valueOf(TopicDefaults.FLUSH_MS),
                    "With durability=page-cache: the time after which the log is flushed."),
            new TopicConfigKey(
                    IMPORTING,
                    new Flag(),
                    "false",
                    "Whether records are being copied here from another cluster. Meanwhile nobody else can write,"
                            + " and nothing expires. Only a mirror's copy is compacted.",
                    IMPORTS_SINCE),
            new TopicConfigKey(
                    INDEX_INTERVAL_BYTES,
                    new Whole(0, Integer.MAX_VALUE),
                    String.valueOf(TopicDefaults.INDEX_INTERVAL_BYTES),
                    "The bytes of log between two entries of the offset index."),
            schemaRequired(KEY_SCHEMA_REQUIRED, "key"),
            new TopicConfigKey(
                    LOCAL_RETENTION_BYTES,
                    new Whole(-2, FOREVER),
                    "-2",
                    "How much of an archived partition stays on the brokers' disks; -2 for retention.bytes.",
                    Feature.ARCHIVE.since()),
            new TopicConfigKey(
                    LOCAL_RETENTION_MS,
                    new Whole(-2, FOREVER),
                    "-2",
                    "How long archived records also stay on the brokers' disks; -2 for retention.ms.",
                    Feature.ARCHIVE.since()),
            new TopicConfigKey(
                    MAX_COMPACTION_LAG_MS,
                    new Whole(1, FOREVER),
                    String.valueOf(TopicDefaults.MAX_COMPACTION_LAG_MS),
                    "The longest time that a record of a compacted topic stays out of compaction."),
            new TopicConfigKey(
                    MAX_MESSAGE_BYTES,
                    new Whole(0, MESSAGE_BYTES_MAX),
                    String.valueOf(TopicDefaults.MAX_MESSAGE_BYTES),
                    "The largest record batch accepted, after compression."),
            new TopicConfigKey(
                    MESSAGE_TIMESTAMP_AFTER_MAX_MS,
                    new Whole(0, FOREVER),
                    String.valueOf(TopicDefaults.MESSAGE_TIMESTAMP_AFTER_MAX_MS),
                    "How far a producer's timestamp may be ahead of the broker's clock."),
            new TopicConfigKey(
                    MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
                    new Whole(0, FOREVER),
                    String.valueOf(TopicDefaults.MESSAGE_TIMESTAMP_BEFORE_MAX_MS),
                    "How far a producer's timestamp may be behind the broker's clock."),
            new TopicConfigKey(
                    MESSAGE_TIMESTAMP_TYPE,
                    new OneOf(List.of("CreateTime", "LogAppendTime")),
                    "CreateTime",
                    "Whether records keep the producer's time or get the broker's."),
            new TopicConfigKey(
                    MIN_CLEANABLE_DIRTY_RATIO,
                    new Fraction(0, 1),
                    String.valueOf(TopicDefaults.MIN_CLEANABLE_DIRTY_RATIO),
                    "The share of a log that must be uncompacted before it is compacted."),
            new TopicConfigKey(
                    MIN_COMPACTION_LAG_MS,
                    new Whole(0, FOREVER),
                    "0",
                    "The shortest time that a record of a compacted topic stays out of compaction."),
            new TopicConfigKey(
                    MIN_INSYNC_REPLICAS,
                    new Whole(1, MetadataLimits.REPLICAS_PER_PARTITION_MAX),
                    "1",
                    "How many replicas must hold a record before acks=all is acknowledged. Unless it is set, a"
                            + " partition with three or more replicas needs 2."),
            new TopicConfigKey(
                    PREALLOCATE, new Flag(), "false", "Whether a new segment's file gets its full size at once."),
            new TopicConfigKey(
                    REMOTE_LOG_DELETE_ON_DISABLE,
                    new Flag(),
                    "false",
                    "Whether remote.storage.enable may be switched off, which deletes the archived records.",
                    Feature.ARCHIVE.since()),
            new TopicConfigKey(
                    REMOTE_STORAGE_ENABLE,
                    new Flag(),
                    "false",
                    "Whether records are copied to the archive. A compacted topic also stays whole on the disks. In a"
                            + " cluster with an archive, new topics get true.",
                    Feature.ARCHIVE.since()),
            new TopicConfigKey(
                    RETENTION_BYTES,
                    new Whole(-1, FOREVER),
                    "-1",
                    "How large a partition may grow before old segments are deleted; -1 for any size."),
            new TopicConfigKey(
                    RETENTION_MS,
                    new Whole(-1, FOREVER),
                    String.valueOf(TopicDefaults.RETENTION_MS),
                    "How long records are kept before their segments are deleted; -1 for ever."),
            new TopicConfigKey(
                    RETENTION_QUEUE,
                    new TopicConfigType.Name(),
                    "",
                    "The name of a queue whose progress replaces retention.ms and retention.bytes. Records are"
                            + " deleted once that queue has finished them.",
                    Feature.QUEUES.since()),
            new TopicConfigKey(
                    SEGMENT_BYTES,
                    new Whole(4096, Integer.MAX_VALUE),
                    String.valueOf(TopicDefaults.SEGMENT_BYTES),
                    "The size at which a new segment is begun."),
            new TopicConfigKey(
                    SEGMENT_INDEX_BYTES,
                    new Whole(64, Integer.MAX_VALUE),
                    String.valueOf(TopicDefaults.SEGMENT_INDEX_BYTES),
                    "The size of an index at which a new segment is begun."),
            new TopicConfigKey(
                    SEGMENT_JITTER_MS,
                    new Whole(0, FOREVER),
                    "0",
                    "The most that is subtracted at random from segment.ms, so that segments do not all end at the"
                            + " same time."),
            new TopicConfigKey(
                    SEGMENT_MS,
                    new Whole(1, FOREVER),
                    String.valueOf(TopicDefaults.SEGMENT_MS),
                    "The age at which a new segment is begun."),
            new TopicConfigKey(
                    UNCLEAN_LEADER_ELECTION_ENABLE,
                    new Flag(),
                    "false",
                    "Whether a replica that is not in sync may lead when no other can. Records may be lost."),
            schemaRequired(VALUE_SCHEMA_REQUIRED, "value"));

    /// These configs are missing from [#keys], because they have no default and are listed only where they are set.
    static final SortedMap<String, TopicConfigKey> TOOL_KEYS = table(
            new TopicConfigKey(
                    MIGRATION,
                    new TopicConfigType.Text(1 << 18),
                    "",
                    "What weirlog migrate has proved about the topic.",
                    Feature.MIGRATION_PROOFS.since()),
            new TopicConfigKey(
                    MIRROR,
                    new TopicConfigType.Mark(),
                    "",
                    "Whether weirlog mirror has demoted, copied or promoted the topic.",
                    Feature.MIRRORS.since()),
            new TopicConfigKey(
                    OFFSET_GAPS,
                    new TopicConfigType.Gaps(),
                    "",
                    "The offsets that failovers have skipped, and that no lag or count includes.",
                    Feature.FAILOVER_GAPS.since()),
            new TopicConfigKey(
                    RETENTION_HOLDS,
                    new Flag(),
                    "false",
                    "Whether retention.ms and compaction wait for the queues that hold the topic. Brokers set it.",
                    Feature.QUEUE_HOLDS.since()));

    private TopicConfigs() {}

    private static TopicConfigKey schemaRequired(String name, String field) {
        var description =
                "Whether each " + field + " must name a schema that is registered for the subject TOPIC-" + field + ".";
        return new TopicConfigKey(name, new Flag(), "false", description, Feature.SCHEMAS.since());
    }

    /// All configs by name, in the order of the names.
    public static SortedMap<String, TopicConfigKey> keys() {
        return KEYS;
    }

    /// Whether one of Weirlog's tools keeps its state in this config, which therefore has no default.
    public static boolean belongsToTool(String name) {
        return TOOL_KEYS.containsKey(name);
    }

    /// Whether the config exists, and only matters in a cluster with an archive.
    public static boolean concernsArchive(String name) {
        return KEYS.containsKey(name) && (name.startsWith("remote.") || name.startsWith("local.retention."));
    }

    /// Returns all validation errors of `configs`, ordered by name. An unknown name gets the nearest known one as a
    /// hint.
    public static List<String> problems(Map<String, String> configs) {
        return problems(configs, FeatureRange.SUPPORTED.max());
    }

    /// Returns the validation errors at `featureLevel`. Configs of higher levels count as unknown.
    static List<String> problems(Map<String, String> configs, int featureLevel) {
        var problems = new ArrayList<String>();
        new TreeMap<>(configs)
                .forEach((name, value) -> problem(name, value, featureLevel).ifPresent(problems::add));
        return problems;
    }

    /// Combines a topic's explicit configs with the defaults. The values were validated when they were set.
    public static EffectiveConfigs effective(Map<String, String> explicit) {
        return new EffectiveConfigs(explicit);
    }

    public static Optional<MirrorMark> mirrorMark(Map<String, String> explicit) {
        return Optional.ofNullable(explicit.get(MIRROR)).flatMap(MirrorMark::parse);
    }

    public static OffsetGaps gaps(Map<String, String> explicit) {
        return OffsetGaps.parse(explicit.getOrDefault(OFFSET_GAPS, "")).orElse(OffsetGaps.NONE);
    }

    /// Returns the generation of the topic's delayed records. Those of an earlier one are void.
    public static int generation(Map<String, String> explicit) {
        return mirrorMark(explicit).map(MirrorMark::generation).orElse(0);
    }

    /// Returns whether a restore or a migration has closed the topic. A mirror marks the topics that it closes.
    public static boolean isImporting(Map<String, String> explicit) {
        return !explicit.containsKey(MIRROR) && effective(explicit).booleanValue(IMPORTING);
    }

    /// Returns the configs that a restore sets as it removes `importing`. An earlier mark would seal the topic
    /// against the restore's own imports.
    ///
    /// @param inPlace whether the topic replaces the original, and so takes its role. Otherwise it keeps only the
    ///     generation, so that void delayed records stay void
    public static Map<String, String> mirrorAfterRestore(Map<String, String> original, boolean inPlace) {
        return mirrorMark(original)
                .filter(mark -> inPlace || mark.generation() > 0)
                .map(mark -> inPlace && effective(original).booleanValue(IMPORTING)
                        ? Map.of(MIRROR, mark.text(), IMPORTING, "true")
                        : Map.of(MIRROR, MirrorMark.promoted(mark.generation()).text()))
                .orElse(Map.of());
    }

    /// Returns why a request with `if_mirror` must be refused. The empty text expects a topic without a mark.
    public static Optional<String> mirrorMismatch(String topic, Map<String, String> explicit, String expected) {
        return explicit.getOrDefault(MIRROR, "").equals(expected)
                ? Optional.empty()
                : Optional.of("topic '" + Printable.text(topic) + "' lacks the value of the config mirror that the"
                        + " request expects: weirlog mirror status shows this cluster's role");
    }

    /// The name under which a topic stores the value that it took from a node's defaults, from
    /// [Feature#LENIENT_CONFIGS] on. The topic's own value takes precedence.
    public static String inherited(String name) {
        return INHERITED_PREFIX + name;
    }

    /// Converts a duration or size with a unit to the plain number that topics store. Any other value is returned
    /// unchanged, and is left to the config's own validation.
    public static String plain(String key, String value) {
        if (value.matches("-?\\d+")) {
            return value;
        }
        var config = KEYS.get(key);
        if (config != null && config.defaultValue().matches("true|false") && value.matches("(?i)true|false")) {
            return value.toLowerCase(Locale.ROOT);
        }
        try {
            if (key.endsWith(".ms")) {
                return Long.toString(Quantities.millis(value));
            }
            return key.endsWith(".bytes") ? Long.toString(Quantities.bytes(value)) : value;
        } catch (IllegalArgumentException noQuantity) {
            return value;
        }
    }

    /// Applies [#plain(String, String)] to each config.
    public static SortedMap<String, String> plain(Map<String, String> configs) {
        var plain = new TreeMap<>(configs);
        plain.replaceAll(TopicConfigs::plain);
        return plain;
    }

    static SortedMap<String, String> withoutMarks(Map<String, String> configs) {
        var settable = new TreeMap<>(configs);
        MARKS.forEach(settable::remove);
        return settable;
    }

    static Optional<String> problem(String name, String value, int featureLevel) {
        return unknown(name, featureLevel)
                .or(() -> Optional.ofNullable(TOOL_KEYS.getOrDefault(name, KEYS.get(name)))
                        .flatMap(key -> key.type().problem(value))
                        .map(problem -> name + ": " + problem));
    }

    /// Returns an error message if no config has this name at that feature level, and otherwise empty.
    public static Optional<String> unknown(String name, int featureLevel) {
        var known = Stream.concat(KEYS.values().stream(), TOOL_KEYS.values().stream())
                .filter(key -> key.since() <= featureLevel)
                .map(TopicConfigKey::name)
                .toList();
        if (known.contains(name)) {
            return Optional.empty();
        }
        var meant = Spelling.nearest(name, known).map(near -> ", did you mean " + near + "?");
        return Optional.of("unknown config \"" + Printable.text(name) + "\"" + meant.orElse(""));
    }

    static SortedMap<String, TopicConfigKey> table(TopicConfigKey... keys) {
        var table = new TreeMap<String, TopicConfigKey>();
        for (var key : keys) {
            table.put(key.name(), key);
        }
        return Collections.unmodifiableSortedMap(table);
    }
}
