package io.weirlog.kafka.admin;

import static java.util.Map.entry;
import static org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.BOOLEAN;
import static org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.INT;
import static org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.LIST;
import static org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.LONG;
import static org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.STRING;

import io.weirlog.kafka.network.RequestSizes;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.ConfigOrigin;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.NodeConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/// Describes a broker's configs: each node key, and the values in effect under Kafka's names. All are read-only.
final class KafkaBrokerConfigs {
    /// Kafka's names for the defaults of topic configs, where they differ from the configs' own.
    private static final Map<String, String> DEFAULT_NAMES = Map.ofEntries(
            entry(TopicConfigs.CLEANUP_POLICY, "log.cleanup.policy"),
            entry(TopicConfigs.DELETE_RETENTION_MS, "log.cleaner.delete.retention.ms"),
            entry(TopicConfigs.FILE_DELETE_DELAY_MS, "log.segment.delete.delay.ms"),
            entry(TopicConfigs.FLUSH_MESSAGES, "log.flush.interval.messages"),
            entry(TopicConfigs.FLUSH_MS, "log.flush.interval.ms"),
            entry(TopicConfigs.INDEX_INTERVAL_BYTES, "log.index.interval.bytes"),
            entry(TopicConfigs.MAX_COMPACTION_LAG_MS, "log.cleaner.max.compaction.lag.ms"),
            entry(TopicConfigs.MAX_MESSAGE_BYTES, "message.max.bytes"),
            entry(TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS, "log.message.timestamp.after.max.ms"),
            entry(TopicConfigs.MESSAGE_TIMESTAMP_BEFORE_MAX_MS, "log.message.timestamp.before.max.ms"),
            entry(TopicConfigs.MESSAGE_TIMESTAMP_TYPE, "log.message.timestamp.type"),
            entry(TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO, "log.cleaner.min.cleanable.ratio"),
            entry(TopicConfigs.MIN_COMPACTION_LAG_MS, "log.cleaner.min.compaction.lag.ms"),
            entry(TopicConfigs.PREALLOCATE, "log.preallocate"),
            entry(TopicConfigs.RETENTION_BYTES, "log.retention.bytes"),
            entry(TopicConfigs.RETENTION_MS, "log.retention.ms"),
            entry(TopicConfigs.SEGMENT_BYTES, "log.segment.bytes"),
            entry(TopicConfigs.SEGMENT_INDEX_BYTES, "log.index.size.max.bytes"),
            entry(TopicConfigs.SEGMENT_JITTER_MS, "log.roll.jitter.ms"),
            entry(TopicConfigs.SEGMENT_MS, "log.roll.ms"),
            entry("local.retention.bytes", "log.local.retention.bytes"),
            entry("local.retention.ms", "log.local.retention.ms"),
            entry("remote.copy.lag.bytes", "log.remote.copy.lag.bytes"),
            entry("remote.copy.lag.ms", "log.remote.copy.lag.ms"));

    private final NodeConfig config;
    private final Map<String, ConfigResult.Setting> settings = new HashMap<>();
    private final Map<String, DescribeConfigsResourceResult> described = new TreeMap<>();

    private KafkaBrokerConfigs(NodeConfig config) {
        this.config = config;
        config.settings().forEach(setting -> settings.put(setting.key(), setting));
    }

    /// The name of the broker config that holds the default of a topic config.
    static String defaultName(String topicConfig) {
        return DEFAULT_NAMES.getOrDefault(topicConfig, topicConfig);
    }

    /// Returns the configs in the order of their names.
    ///
    /// @param liveBrokers the default replication factor may depend on their number
    static List<DescribeConfigsResourceResult> describe(NodeConfig config, int liveBrokers) {
        var configs = new KafkaBrokerConfigs(config);
        configs.addNodeKeys();
        configs.addTopicDefaults();
        configs.addKafkaNames(liveBrokers);
        return List.copyOf(configs.described.values());
    }

    private void addNodeKeys() {
        settings.forEach((name, setting) -> add(name, STRING, setting.value(), name, null));
        for (var key : ConfigKeys.ALL) {
            var setting = settings.get(key.name());
            add(key.name(), STRING, setting == null ? null : setting.value(), key.name(), key.doc());
        }
    }

    private void addTopicDefaults() {
        KafkaTopicConfigs.all()
                .filter(key -> KafkaTopicConfigs.hasBrokerDefault(key.name()))
                .forEach(key -> add(
                        defaultName(key.name()),
                        KafkaTopicConfigs.type(key),
                        config.newTopics().configs().getOrDefault(key.name(), key.defaultValue()),
                        ConfigKeys.TOPIC_DEFAULTS_PREFIX + key.name(),
                        key.description()));
        addRounded("log.retention.hours", TopicConfigs.RETENTION_MS, TimeUnit.HOURS);
        addRounded("log.retention.minutes", TopicConfigs.RETENTION_MS, TimeUnit.MINUTES);
        addRounded("log.roll.hours", TopicConfigs.SEGMENT_MS, TimeUnit.HOURS);
        addRounded("log.roll.jitter.hours", TopicConfigs.SEGMENT_JITTER_MS, TimeUnit.HOURS);
    }

    private void addRounded(String name, String topicConfig, TimeUnit unit) {
        var millis = TopicConfigs.effective(config.newTopics().configs()).longValue(topicConfig);
        var value = millis < 0 ? -1 : Math.min(Integer.MAX_VALUE, unit.convert(millis, TimeUnit.MILLISECONDS));
        add(
                name,
                INT,
                Long.toString(value),
                ConfigKeys.TOPIC_DEFAULTS_PREFIX + topicConfig,
                defaultName(topicConfig) + ", rounded down.");
    }

    /// Tools parse these values, so they have Kafka's types and no units.
    private void addKafkaNames(int liveBrokers) {
        var logs = config.logs();
        var limits = config.limits();
        var directories = logs.directories().stream().map(Path::toString).collect(Collectors.joining(","));
        var directoriesKey =
                settings.containsKey(ConfigKeys.DATA_DIRS.name()) ? ConfigKeys.DATA_DIRS : ConfigKeys.DATA_DIR;
        var enforces = config.network().auth().mode() == AuthMode.ON;
        add("authorizer.class.name", STRING, enforces ? "weirlog" : "", ConfigKeys.AUTH_MODE);
        add("broker.id", INT, config.nodeId().value(), ConfigKeys.NODE_ID);
        add("fetch.max.bytes", INT, limits.maxFetchBytes(), ConfigKeys.MAX_FETCH_BYTES);
        add("log.dirs", LIST, directories, directoriesKey);
        add("max.connections", INT, limits.clients().connectionsMax(), ConfigKeys.CLIENT_MAX_CONNECTIONS);
        add(
                "max.connections.per.ip",
                INT,
                limits.clients().connectionsPerAddressMax(),
                ConfigKeys.CLIENT_MAX_CONNECTIONS_PER_ADDRESS);
        add("process.roles", LIST, text(ConfigKeys.ROLES), ConfigKeys.ROLES);
        add("socket.request.max.bytes", INT, RequestSizes.of(limits).produceBytesMax(), ConfigKeys.MAX_REQUEST_BYTES);
        add("delete.topic.enable", BOOLEAN, "true", "", "Topics can always be deleted.");
        add("log.cleaner.enable", BOOLEAN, "true", "", "Compacted topics are always cleaned.");
        add(ConfigKeys.DEFAULT_REPLICATION_FACTOR, INT, config.newTopics().replicationFactor(liveBrokers));
        add(ConfigKeys.LOG_CLEANER_DEDUPE_BUFFER_SIZE, LONG, logs.cleaner().dedupeBufferBytes());
        add(
                ConfigKeys.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND,
                ConfigType.DOUBLE,
                logs.cleaner().bytesPerSecondMax().isPresent()
                        ? logs.cleaner().bytesPerSecondMax().getAsLong()
                        : Double.MAX_VALUE);
        retype(BOOLEAN, ConfigKeys.AUTO_CREATE_TOPICS_ENABLE, ConfigKeys.AUTO_LEADER_REBALANCE_ENABLE);
        retype(
                INT,
                ConfigKeys.NODE_ID,
                ConfigKeys.NUM_PARTITIONS,
                ConfigKeys.BROKER_SESSION_TIMEOUT_MS,
                ConfigKeys.GROUP_INITIAL_REBALANCE_DELAY_MS,
                ConfigKeys.LOG_CLEANER_THREADS,
                ConfigKeys.PRODUCER_ID_EXPIRATION_MS);
        retype(
                LONG,
                ConfigKeys.HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS,
                ConfigKeys.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS,
                ConfigKeys.LOG_CLEANER_BACKOFF_MS,
                ConfigKeys.REPLICA_LAG_TIME_MAX_MS);
    }

    private String text(ConfigKey<?> key) {
        var setting = settings.get(key.name());
        return setting == null ? "" : setting.value();
    }

    private void retype(ConfigType type, ConfigKey<?>... keys) {
        for (var key : keys) {
            add(key, type, text(key));
        }
    }

    private void add(ConfigKey<?> key, ConfigType type, Object value) {
        add(key.name(), type, value, key);
    }

    private void add(String name, ConfigType type, Object value, ConfigKey<?> from) {
        add(name, type, value.toString(), from.name(), from.doc());
    }

    /// @param key the node key that determines the value, and so its source
    private void add(String name, ConfigType type, @Nullable String value, String key, @Nullable String doc) {
        var setting = settings.get(key);
        var source = setting == null || setting.origin() instanceof ConfigOrigin.Default
                ? ConfigSource.DEFAULT_CONFIG
                : ConfigSource.STATIC_BROKER_CONFIG;
        var synonym = new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
        described.put(
                name,
                new DescribeConfigsResourceResult()
                        .setName(name)
                        .setValue(value)
                        .setConfigSource(source.id())
                        .setReadOnly(true)
                        .setConfigType(type.id())
                        .setDocumentation(doc)
                        .setSynonyms(value == null ? List.of() : List.of(synonym)));
    }
}
