package io.weirlog.kafka.admin;

import static org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.BOOLEAN;
import static org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.INT;
import static org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.LIST;
import static org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.LONG;
import static org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType.STRING;

import io.weirlog.kafka.network.RequestSizes;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.ConfigLayers;
import io.weirlog.server.config.ConfigOrigin;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.KeyRules;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.config.RetiredKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.config.TopicKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/// Describes a broker's configs: each node key, and the values in effect under Kafka's names.
final class KafkaBrokerConfigs {
    private final NodeConfig config;
    private final ConfigLayers layers;
    private final Map<String, DescribeConfigsResourceResult> described = new TreeMap<>();

    private KafkaBrokerConfigs(ConfigLayers layers) {
        this.config = layers.config();
        this.layers = layers;
    }

    /// Returns the configs in the order of their names.
    ///
    /// @param image the default replication factor may depend on its brokers
    static List<DescribeConfigsResourceResult> describe(ConfigLayers layers, MetadataImage image) {
        var configs = new KafkaBrokerConfigs(layers);
        configs.addNodeKeys();
        configs.addTopicDefaults();
        configs.addKafkaNames(image);
        KafkaConfigNames.throttles().forEach(configs::addThrottle);
        return List.copyOf(configs.described.values());
    }

    /// Returns the values that are set for the whole cluster.
    static List<DescribeConfigsResourceResult> describeCluster(LiveConfig live, List<SettingImage> stored) {
        var ofCluster = stored.stream().filter(one -> one.node().isEmpty()).toList();
        return describe(
                        ConfigLayers.ofNode(
                                live.started(), ofCluster, live.clock().millis()),
                        MetadataImage.EMPTY)
                .stream()
                .filter(one -> one.configSource() == ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.id())
                .map(one -> one.setSynonyms(List.of(one.synonyms().getFirst())))
                .toList();
    }

    private void addNodeKeys() {
        var names = Stream.concat(
                ConfigKeys.ALL.stream().map(ConfigKey::name),
                config.settings().stream().map(ConfigResult.Setting::key));
        names.distinct().filter(name -> !RetiredKeys.contains(name)).forEach(name -> {
            var value = layers.values(name).stream().findFirst();
            // List a dynamic config under one name only, because tools compare the list with what they have set.
            boolean isStored = value.filter(one -> one.origin() instanceof ConfigOrigin.Stored)
                    .isPresent();
            if (!isStored || !KafkaConfigNames.sharedKeys().contains(name)) {
                add(
                        name,
                        STRING,
                        value.map(ConfigResult.Setting::value).orElse(null),
                        name,
                        KeyRules.find(name).map(ConfigKey::doc).orElse(null));
            }
        });
    }

    private void addThrottle(ConfigKey<Long> key) {
        add(
                key,
                LONG,
                layers.values(key.name()).stream()
                        .map(one -> plain(LONG, one))
                        .findFirst()
                        .orElse(Long.toString(Long.MAX_VALUE)));
    }

    private void addTopicDefaults() {
        KafkaTopicConfigs.all()
                .filter(key -> KafkaTopicConfigs.hasBrokerDefault(key.name()))
                .forEach(key -> add(
                        KafkaConfigNames.defaultName(key.name()),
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
                KafkaConfigNames.defaultName(topicConfig) + ", rounded down.");
    }

    /// Tools parse these values, so they have Kafka's types and no units.
    private void addKafkaNames(MetadataImage image) {
        var logs = config.logs();
        var limits = config.limits();
        var directories = logs.directories().stream().map(Path::toString).collect(Collectors.joining(","));
        var directoriesKey = text(NodeKeys.DATA_DIRS).isEmpty() ? NodeKeys.DATA_DIR : NodeKeys.DATA_DIRS;
        var enforces = config.network().auth().mode() == AuthMode.ON;
        add("authorizer.class.name", STRING, enforces ? "weirlog" : "", SecurityKeys.AUTH_MODE);
        add("broker.id", INT, config.nodeId().value(), NodeKeys.NODE_ID);
        add("fetch.max.bytes", INT, limits.maxFetchBytes(), RequestKeys.MAX_FETCH_BYTES);
        add("log.dirs", LIST, directories, directoriesKey);
        add("max.connections", INT, limits.clients().connectionsMax(), RequestKeys.CLIENT_MAX_CONNECTIONS);
        add(
                "max.connections.per.ip",
                INT,
                limits.clients().connectionsPerAddressMax(),
                RequestKeys.CLIENT_MAX_CONNECTIONS_PER_ADDRESS);
        add("process.roles", LIST, text(NodeKeys.ROLES), NodeKeys.ROLES);
        add("socket.request.max.bytes", INT, RequestSizes.of(limits).produceBytesMax(), RequestKeys.MAX_REQUEST_BYTES);
        add("delete.topic.enable", BOOLEAN, "true", "", "Topics can always be deleted.");
        add("log.cleaner.enable", BOOLEAN, "true", "", "Compacted topics are always cleaned.");
        add(TopicKeys.DEFAULT_REPLICATION_FACTOR, INT, config.newTopics().replicationFactor(image));
        add(StorageKeys.LOG_CLEANER_DEDUPE_BUFFER_SIZE, LONG, logs.cleaner().dedupeBufferBytes());
        add(
                StorageKeys.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND,
                ConfigType.DOUBLE,
                logs.cleaner().bytesPerSecondMax().isPresent()
                        ? Long.toString(logs.cleaner().bytesPerSecondMax().getAsLong())
                        : Double.toString(Double.MAX_VALUE));
        retype(BOOLEAN, NodeKeys.AUTO_CREATE_TOPICS_ENABLE, ControllerKeys.AUTO_LEADER_REBALANCE_ENABLE);
        retype(
                INT,
                NodeKeys.NODE_ID,
                TopicKeys.NUM_PARTITIONS,
                ControllerKeys.BROKER_SESSION_TIMEOUT_MS,
                NodeKeys.GROUP_INITIAL_REBALANCE_DELAY_MS,
                StorageKeys.LOG_CLEANER_THREADS,
                TopicKeys.PRODUCER_ID_EXPIRATION_MS);
        retype(
                LONG,
                StorageKeys.HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS,
                ControllerKeys.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS,
                StorageKeys.LOG_CLEANER_BACKOFF_MS,
                StorageKeys.REPLICA_LAG_TIME_MAX_MS);
    }

    private String text(ConfigKey<?> key) {
        return layers.values(key.name()).stream()
                .map(ConfigResult.Setting::value)
                .findFirst()
                .orElse("");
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
        boolean writable =
                KeyRules.changesAtRunTime(key) && KafkaConfigNames.key(name).equals(key);
        var values = layers.values(key);
        var source = values.isEmpty() ? ConfigSource.DEFAULT_CONFIG : source(values.getFirst(), writable);
        var synonyms = new ArrayList<DescribeConfigsSynonym>();
        if (value != null) {
            synonyms.add(KafkaTopicConfigs.synonym(name, value, source));
        }
        if (writable) {
            values.stream()
                    .skip(1)
                    .forEach(one -> synonyms.add(KafkaTopicConfigs.synonym(name, plain(type, one), source(one, true))));
        }
        described.put(
                name,
                new DescribeConfigsResourceResult()
                        .setName(name)
                        .setValue(value)
                        .setConfigSource(source.id())
                        .setReadOnly(!writable)
                        .setConfigType(type.id())
                        .setDocumentation(doc)
                        .setSynonyms(synonyms));
    }

    /// Returns a value without its unit, unless it is described as text.
    private static String plain(ConfigType type, ConfigResult.Setting setting) {
        return type == STRING
                ? setting.value()
                : KeyRules.find(setting.key())
                        .orElseThrow()
                        .type()
                        .parser()
                        .parse(setting.value().strip())
                        .toString();
    }

    private static ConfigSource source(ConfigResult.Setting setting, boolean writable) {
        if (writable && setting.origin() instanceof ConfigOrigin.Stored(var stored)) {
            return stored.node().isPresent()
                    ? ConfigSource.DYNAMIC_BROKER_CONFIG
                    : ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
        }
        return setting.origin() instanceof ConfigOrigin.Default
                ? ConfigSource.DEFAULT_CONFIG
                : ConfigSource.STATIC_BROKER_CONFIG;
    }
}
