package io.weirlog.kafka.share;

import com.google.common.primitives.Longs;
import io.weirlog.common.SafeText;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.metadata.core.TopicNames;
import io.weirlog.server.Positions;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.QueueSettings;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// The configs of a group, with Kafka's names. A value that was set is stored in the queue's
/// `share_configs`. If the queue has a setting with the same meaning, that is changed too, and takes precedence.
enum GroupConfigKey {
    OFFSET_RESET(
            "share.auto.offset.reset",
            ConfigType.STRING,
            "latest",
            "Where the group begins in a topic: latest, earliest or by_duration:PT1H."),
    ISOLATION(
            "share.isolation.level",
            ConfigType.STRING,
            "read_uncommitted",
            "With read_committed, the records of open and aborted transactions are left out."),
    LOCK_DURATION("share.record.lock.duration.ms", ConfigType.INT, "30000", "How long a member may hold a record."),
    DELIVERY_LIMIT(
            ConfigQueues.DELIVERY_LIMIT,
            ConfigType.INT,
            Integer.toString(ConfigQueues.SHARE_RETRIES.getMaxAttempts()),
            "How often a record is delivered at most."),
    RENEW("share.renew.acknowledge.enable", ConfigType.BOOLEAN, "true", "Whether members may renew their locks."),
    SESSION_TIMEOUT(
            "share.session.timeout.ms", ConfigType.INT, "45000", "How long a silent member stays in the group."),
    HEARTBEAT_INTERVAL(
            "share.heartbeat.interval.ms", ConfigType.INT, "5000", "The time between a member's heartbeats."),
    DEAD_TOPIC(
            "errors.deadletterqueue.topic.name",
            ConfigType.STRING,
            "",
            "Receives the records that were rejected or reached the delivery limit."),
    COPY_RECORD(
            "errors.deadletterqueue.copy.record.enable",
            ConfigType.BOOLEAN,
            "false",
            "No effect: dead letters always have their key and value."),
    RECORD_LOCKS(
            "share.partition.max.record.locks",
            ConfigType.INT,
            "2000",
            "No effect: the queue limits the open records of all partitions together."),
    ASSIGNMENT_INTERVAL(
            "share.assignment.interval.ms",
            ConfigType.INT,
            "1000",
            "No effect: each member gets all partitions at once."),
    CONSUMER_SESSION(
            "consumer.session.timeout.ms", ConfigType.INT, "45000", "How long a silent member stays in the group."),
    CONSUMER_HEARTBEAT(
            "consumer.heartbeat.interval.ms", ConfigType.INT, "5000", "The time between a member's heartbeats."),
    CONSUMER_ASSIGNMENT(
            "consumer.assignment.interval.ms",
            ConfigType.INT,
            "1000",
            "No effect: the pause between assignments follows from the group's size."),
    CONSUMER_OFFLOAD(
            "consumer.assignor.offload.enable",
            ConfigType.BOOLEAN,
            "true",
            "No effect: the coordinator's own thread assigns."),
    PAUSED("weirlog.paused", ConfigType.BOOLEAN, "false", "While it is true, members get no records.");

    private static final String BY_DURATION = "by_duration:";
    private static final Duration AGO_MAX = Duration.ofDays(36_500);
    private static final int TIMEOUT_MILLIS_MAX = 3_600_000;

    private final String key;
    private final ConfigType type;
    private final String defaultValue;
    private final String description;

    GroupConfigKey(String key, ConfigType type, String defaultValue, String description) {
        this.key = key;
        this.type = type;
        this.defaultValue = defaultValue;
        this.description = description;
    }

    static Optional<GroupConfigKey> find(String key) {
        return Stream.of(values()).filter(one -> one.key.equals(key)).findFirst();
    }

    /// Returns the settings of a queue that behaves like a share group without configs.
    static QueueSettings defaults() {
        var settings = ConfigQueues.SHARE_RETRIES.toBuilder();
        Stream.of(values()).forEach(one -> one.reset(settings));
        return settings.clearShareConfigs().clearPaused().build();
    }

    static boolean anyIsSet(QueueSettings settings) {
        return Stream.of(values()).anyMatch(one -> one.isSet(settings));
    }

    String key() {
        return key;
    }

    /// A key that Kafka lacks is listed only while it is set.
    boolean isListed(QueueSettings settings) {
        return this != PAUSED || isSet(settings);
    }

    boolean isSet(QueueSettings settings) {
        return !stored(settings).isEmpty() || !value(settings).equals(defaultValue);
    }

    private String stored(QueueSettings settings) {
        return settings.getShareConfigsOrDefault(key, "");
    }

    String value(QueueSettings settings) {
        return switch (this) {
            case OFFSET_RESET -> start(settings);
            case ISOLATION ->
                settings.getIsolation() == Isolation.ISOLATION_READ_COMMITTED ? "read_committed" : defaultValue;
            case LOCK_DURATION -> Long.toString(ProtoTimes.millis(settings.getLease()));
            case DELIVERY_LIMIT -> Integer.toString(settings.getMaxAttempts());
            case PAUSED -> Boolean.toString(settings.getPaused());
            case DEAD_TOPIC -> settings.getDeadTopic();
            case RENEW,
                    SESSION_TIMEOUT,
                    HEARTBEAT_INTERVAL,
                    COPY_RECORD,
                    RECORD_LOCKS,
                    ASSIGNMENT_INTERVAL,
                    CONSUMER_SESSION,
                    CONSUMER_HEARTBEAT,
                    CONSUMER_ASSIGNMENT,
                    CONSUMER_OFFLOAD -> storedOrDefault(settings);
        };
    }

    int number(QueueSettings settings) {
        return Integer.parseInt(value(settings));
    }

    /// Falls back to the default if the stored value is missing or invalid, since a gRPC client can store any text.
    private String storedOrDefault(QueueSettings settings) {
        try {
            return stored(settings).isEmpty() ? defaultValue : validate(stored(settings));
        } catch (InvalidConfigurationException e) {
            return defaultValue;
        }
    }

    /// A duration keeps its spelling, so that tools which compare configs find no change.
    private String start(QueueSettings settings) {
        if (!settings.hasStartAgo()) {
            return settings.getStart().hasLatest() ? defaultValue : "earliest";
        }
        long millis = ProtoTimes.millis(settings.getStartAgo());
        var text = storedOrDefault(settings);
        return agoMillis(text).equals(OptionalLong.of(millis)) ? text : BY_DURATION + Duration.ofMillis(millis);
    }

    /// @throws InvalidConfigurationException if the value is invalid
    void set(QueueSettings.Builder settings, String text) {
        var value = validate(text.strip());
        settings.putShareConfigs(key, value);
        switch (this) {
            case OFFSET_RESET -> setStart(settings.clearStart().clearStartAgo(), value);
            case ISOLATION ->
                settings.setIsolation(
                        value.equals(defaultValue)
                                ? Isolation.ISOLATION_READ_UNCOMMITTED
                                : Isolation.ISOLATION_READ_COMMITTED);
            case LOCK_DURATION -> settings.setLease(ProtoTimes.duration(Long.parseLong(value)));
            case DELIVERY_LIMIT -> settings.setMaxAttempts(Integer.parseInt(value));
            // Do not store the config's text, which would be stale after a resume over gRPC.
            case PAUSED -> settings.setPaused(Boolean.parseBoolean(value)).removeShareConfigs(key);
            case DEAD_TOPIC -> settings.setDeadTopic(value);
            case RENEW,
                    SESSION_TIMEOUT,
                    HEARTBEAT_INTERVAL,
                    COPY_RECORD,
                    RECORD_LOCKS,
                    ASSIGNMENT_INTERVAL,
                    CONSUMER_SESSION,
                    CONSUMER_HEARTBEAT,
                    CONSUMER_ASSIGNMENT,
                    CONSUMER_OFFLOAD -> {}
        }
    }

    void reset(QueueSettings.Builder settings) {
        set(settings, defaultValue);
        settings.putShareConfigs(key, "");
    }

    private static void setStart(QueueSettings.Builder settings, String value) {
        switch (value) {
            case "latest" -> settings.setStart(Positions.LATEST);
            case "earliest" -> settings.setStart(Positions.EARLIEST);
            default -> settings.setStartAgo(ProtoTimes.duration(agoMillis(value).orElseThrow()));
        }
    }

    /// Returns the value in its normal form.
    private String validate(String text) {
        return switch (this) {
            case OFFSET_RESET ->
                agoMillis(text).isPresent() ? text : oneOf(text, "latest", "earliest", BY_DURATION + "PT1H");
            case ISOLATION -> oneOf(text, "read_uncommitted", "read_committed");
            case RENEW, COPY_RECORD, PAUSED, CONSUMER_OFFLOAD -> oneOf(text.toLowerCase(Locale.ROOT), "true", "false");
            case LOCK_DURATION -> between(text, 1_000, QueueLimits.LEASE_MILLIS_MAX);
            case DELIVERY_LIMIT -> between(text, 1, QueueLimits.ATTEMPTS_MAX);
            case SESSION_TIMEOUT, HEARTBEAT_INTERVAL, CONSUMER_SESSION, CONSUMER_HEARTBEAT ->
                between(text, 100, TIMEOUT_MILLIS_MAX);
            case RECORD_LOCKS -> between(text, 100, Integer.MAX_VALUE);
            case ASSIGNMENT_INTERVAL, CONSUMER_ASSIGNMENT -> between(text, 0, Integer.MAX_VALUE);
            case DEAD_TOPIC -> {
                if (!text.isEmpty()
                        && (text.startsWith("__") || TopicNames.problem(text).isPresent())) {
                    throw invalid("the name of a topic that is not internal, but got " + SafeText.quoted(text));
                }
                yield text;
            }
        };
    }

    private static OptionalLong agoMillis(String text) {
        if (!text.startsWith(BY_DURATION)) {
            return OptionalLong.empty();
        }
        try {
            var ago = Duration.parse(text.substring(BY_DURATION.length()));
            return ago.isNegative() || ago.compareTo(AGO_MAX) > 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(ago.toMillis());
        } catch (DateTimeParseException e) {
            return OptionalLong.empty();
        }
    }

    private String oneOf(String text, String... choices) {
        if (!List.of(choices).contains(text)) {
            throw invalid(String.join(" or ", choices) + ", not " + SafeText.quoted(text));
        }
        return text;
    }

    private String between(String text, long min, long max) {
        var number = Longs.tryParse(text);
        if (number == null || number < min || number > max) {
            throw invalid("a number from " + min + " to " + max + ", not " + SafeText.quoted(text));
        }
        return number.toString();
    }

    private ApiException invalid(String expected) {
        return Errors.INVALID_CONFIG.exception(key + ": expected " + expected);
    }

    DescribeConfigsResourceResult describe(QueueSettings settings) {
        var synonyms = new ArrayList<DescribeConfigsSynonym>();
        if (isSet(settings)) {
            synonyms.add(new DescribeConfigsSynonym()
                    .setName(key)
                    .setValue(value(settings))
                    .setSource(ConfigSource.GROUP_CONFIG.id()));
        }
        synonyms.add(new DescribeConfigsSynonym()
                .setName(key)
                .setValue(defaultValue)
                .setSource(ConfigSource.DEFAULT_CONFIG.id()));
        return new DescribeConfigsResourceResult()
                .setName(key)
                .setValue(value(settings))
                .setConfigSource(synonyms.getFirst().source())
                .setConfigType(type.id())
                .setDocumentation(description)
                .setSynonyms(synonyms);
    }
}
