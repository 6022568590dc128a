package io.weirlog.server.partition;

import io.weirlog.common.TopicId;
import io.weirlog.log.CompactionConfig;
import io.weirlog.log.LocalRetention;
import io.weirlog.log.LogConfig;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.EffectiveConfigs;
import io.weirlog.metadata.core.LenientConfigs;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.Codec;
import io.weirlog.record.Compression;
import io.weirlog.record.TimestampType;
import io.weirlog.server.InternalTopics;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/// Topics' configs in the form that the data path uses, parsed once for each change.
public final class TopicSettings {
    private final Map<TopicId, Parsed> byTopic = new ConcurrentHashMap<>();
    private final Duration producerExpiration;
    private final boolean hasArchive;

    /// @param compression the codec for plain records; empty if the producer chooses
    /// @param conversion the codec for the batches of Kafka's producers; empty if they stay as sent
    /// @param uncleanElection `unclean.leader.election.enable`
    /// @param schemas empty if the topic demands none
    public record Settings(
            LogConfig logConfig,
            Optional<Compression> compression,
            Optional<Codec> conversion,
            boolean uncleanElection,
            Optional<NamedSchemas.Demand> schemas) {}

    /// @param producerExpiration `producer.id.expiration.ms`, which is the node's and not a topic's
    /// @param hasArchive whether the node has an `archive.url`
    public TopicSettings(Duration producerExpiration, boolean hasArchive) {
        this.producerExpiration = producerExpiration;
        this.hasArchive = hasArchive;
    }

    /// The settings on a node without an archive.
    public TopicSettings(Duration producerExpiration) {
        this(producerExpiration, false);
    }

    private record Parsed(Map<String, String> configs, Settings settings) {}

    public Settings of(TopicImage topic) {
        var parsed = byTopic.get(topic.id());
        // The comparison is cheap, because images share one map instance until the configs change.
        if (parsed == null || !parsed.configs.equals(topic.configs())) {
            parsed = new Parsed(topic.configs(), parse(topic));
            byTopic.put(topic.id(), parsed);
        }
        return parsed.settings;
    }

    /// Returns the log config of a topic that is not in the metadata in this form, and does not cache it.
    public LogConfig proposed(TopicImage topic) {
        return parse(topic).logConfig();
    }

    private Settings parse(TopicImage topic) {
        var effective = TopicConfigs.effective(topic.configs());
        var codec = codec(topic, effective.text(TopicConfigs.COMPRESSION_TYPE));
        return new Settings(
                logConfig(topic, effective).build(),
                codec.map(Codec::compression),
                codec.filter(_ -> topic.configs().containsKey(TopicConfigs.LEADERS_COMPRESS)),
                effective.booleanValue(TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE),
                NamedSchemas.Demand.of(
                                topic.name(),
                                effective.booleanValue(TopicConfigs.KEY_SCHEMA_REQUIRED),
                                effective.booleanValue(TopicConfigs.VALUE_SCHEMA_REQUIRED))
                        .filter(_ -> !InternalTopics.isInternal(topic.name())));
    }

    /// Returns empty for `producer`, which leaves the choice to the writer.
    private static Optional<Codec> codec(TopicImage topic, String type) {
        var level = topic.configs().get(LenientConfigs.levelName(type));
        return (type.equals("uncompressed") ? Optional.of(Compression.NONE) : Compression.fromName(type))
                .map(compression -> new Codec(
                        compression, level == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(level))));
    }

    /// The topic's log config while a recovery or a rehearsal suspends retention and compaction.
    LogConfig held(TopicImage topic, MetadataImage image) {
        var configs = TopicConfigs.effective(topic.configs());
        return logConfig(topic, configs)
                .held(true)
                .paused(image.pausesWrites() && configs.isTiered())
                .mayBeTiered(!configs.isCompacted() && !configs.isTiered() && mayHaveBeenArchived(topic, image))
                .build();
    }

    /// The lost metadata may have switched on any topic's archive, and may have been the only ones to know the
    /// cluster's folder. Only a found topic's config is newer than they are.
    private boolean mayHaveBeenArchived(TopicImage topic, MetadataImage image) {
        boolean isDeclinedAgain = topic.configs().containsKey(TopicConfigs.REMOTE_STORAGE_ENABLE)
                && image.history().recovery().adopted().topics().contains(topic.id());
        return image.isRecovering()
                && (hasArchive || image.archivePrefix().isPresent())
                && !InternalTopics.isInternal(topic.name())
                && !isDeclinedAgain;
    }

    private LogConfig.Builder logConfig(TopicImage topic, EffectiveConfigs configs) {
        var cleanup = configs.list(TopicConfigs.CLEANUP_POLICY);
        var byQueue = !configs.text(TopicConfigs.RETENTION_QUEUE).isEmpty();
        return LogConfig.builder()
                .segmentBytes(configs.intValue(TopicConfigs.SEGMENT_BYTES))
                .segmentMillis(configs.longValue(TopicConfigs.SEGMENT_MS))
                .segmentJitterMillis(configs.longValue(TopicConfigs.SEGMENT_JITTER_MS))
                .preallocate(configs.booleanValue(TopicConfigs.PREALLOCATE))
                .flushMessages(configs.longValue(TopicConfigs.FLUSH_MESSAGES))
                .flushMillis(configs.longValue(TopicConfigs.FLUSH_MS))
                .segmentIndexBytes(configs.intValue(TopicConfigs.SEGMENT_INDEX_BYTES))
                .indexIntervalBytes(configs.intValue(TopicConfigs.INDEX_INTERVAL_BYTES))
                .messageBytesMax(configs.intValue(TopicConfigs.MAX_MESSAGE_BYTES))
                .retentionMillis(byQueue ? OptionalLong.empty() : configs.limit(TopicConfigs.RETENTION_MS))
                .retentionBytes(byQueue ? OptionalLong.empty() : configs.limit(TopicConfigs.RETENTION_BYTES))
                .localRetention(
                        configs.isTiered()
                                ? Optional.of(new LocalRetention(
                                        configs.localRetentionMillis(),
                                        configs.localRetentionBytes(),
                                        configs.isSwitchingOff()))
                                : Optional.empty())
                .fileDeleteDelayMillis(configs.longValue(TopicConfigs.FILE_DELETE_DELAY_MS))
                .timestampBeforeMaxMillis(configs.longValue(TopicConfigs.MESSAGE_TIMESTAMP_BEFORE_MAX_MS))
                .timestampAfterMaxMillis(configs.longValue(TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS))
                .producerExpirationMillis(producerExpiration.toMillis())
                .deleting(cleanup.contains("delete"))
                .compacted(configs.isCompacted())
                .wasCompacted(configs.wasCompacted())
                .compaction(new CompactionConfig(
                        configs.doubleValue(TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO),
                        configs.longValue(TopicConfigs.MIN_COMPACTION_LAG_MS),
                        configs.longValue(TopicConfigs.MAX_COMPACTION_LAG_MS),
                        configs.longValue(TopicConfigs.DELETE_RETENTION_MS)))
                .waitsForQueues(configs.waitsForQueues())
                .durability(configs.durability())
                .timestampType(TimestampType.fromConfig(configs.text(TopicConfigs.MESSAGE_TIMESTAMP_TYPE))
                        .orElseThrow())
                .mirror(RestoredTopics.closedByMirror(topic))
                .gaps(TopicConfigs.gaps(topic.configs()))
                .migrated(topic.configs().containsKey(TopicConfigs.MIGRATION))
                .uploadsImport(RestoredTopics.isClosed(topic) && !RestoredTopics.defersUploads(topic))
                .importing(configs.booleanValue(TopicConfigs.IMPORTING));
    }

    void forget(TopicId id) {
        byTopic.remove(id);
    }
}
