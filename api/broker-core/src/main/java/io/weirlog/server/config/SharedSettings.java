package io.weirlog.server.config;

import com.google.common.hash.Hashing;
import io.weirlog.server.config.ConfigResult.Setting;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lists the settings that must be equal on all nodes, because otherwise a result depends on which node happens to
/// answer, coordinate or lead. Paths, ports, timeouts between nodes and the sizes of a machine's resources may differ.
///
/// Values are compared as they are in effect, so `8MiB` equals `8388608`. A value that is stored for one node differs
/// on purpose, and is ignored.
public final class SharedSettings {
    /// The value of a key that has neither a value nor a default.
    public static final String UNSET = "no value";

    private static final String HASH_PREFIX = "#";
    /// A hash of 32 bits shows a difference. It would also confirm a guess of a secret, so only nodes may receive it.
    private static final int HASH_CHARS = 8;

    private static final List<ConfigKey<?>> OF_BROKERS = List.of(
            SecurityKeys.TLS_CLIENT_AUTH,
            SecurityKeys.TLS_MIN_VERSION,
            SecurityKeys.AUTH_MODE,
            SecurityKeys.AUTH_SUPER_USERS,
            SecurityKeys.AUTH_CERTIFICATE_RULES,
            RequestKeys.MAX_REQUEST_BYTES,
            RequestKeys.QUEUE_DURABILITY,
            RequestKeys.GROUP_MAX_SIZE,
            RequestKeys.GROUP_MIN_SESSION_TIMEOUT_MS,
            RequestKeys.GROUP_MAX_SESSION_TIMEOUT_MS,
            RequestKeys.OFFSETS_RETENTION_MINUTES,
            RequestKeys.TRANSACTION_MAX_TIMEOUT_MS,
            RequestKeys.TRANSACTIONAL_ID_EXPIRATION_MS,
            TopicKeys.PRODUCER_ID_EXPIRATION_MS,
            TopicKeys.NUM_PARTITIONS,
            TopicKeys.DEFAULT_REPLICATION_FACTOR);
    private static final List<ConfigKey<?>> OF_KAFKA = List.of(
            NodeKeys.AUTO_CREATE_TOPICS_ENABLE,
            NodeKeys.KAFKA_RECOMPRESSION_ENABLE,
            NodeKeys.GROUP_DISCONNECT_REMOVAL_ENABLE);
    private static final List<ConfigKey<?>> OF_LISTENERS =
            List.of(ListenerKeys.MECHANISMS, ListenerKeys.USER, ListenerKeys.CERTIFICATE_RULES, ListenerKeys.RULES);
    private static final List<ConfigKey<?>> OF_CONTROLLERS = List.of(
            ControllerKeys.AUTO_LEADER_REBALANCE_ENABLE,
            StorageKeys.BALANCE_AUTO,
            StorageKeys.BALANCE_DEAD_BROKER_TIMEOUT,
            StorageKeys.BALANCE_DISK_PERCENT);

    private final Map<String, Setting> settings;
    private final SortedMap<String, String> values = new TreeMap<>();

    private SharedSettings(NodeConfig config) {
        settings = config.settings().stream().collect(Collectors.toMap(Setting::key, Function.identity()));
    }

    /// Returns the keys that matter for the node's roles, with values that do not depend on their spelling.
    public static SortedMap<String, String> of(NodeConfig config) {
        var shared = new SharedSettings(config);
        // The hosts are left out, because nodes may know each other by different names.
        shared.values.put(
                ControllerKeys.CONTROLLER_QUORUM.name(),
                config.cluster().controllers().stream()
                        .map(NodeConfig.Controller::id)
                        .sorted()
                        .map(Object::toString)
                        .collect(Collectors.joining(",", "the ids ", "")));
        if (config.is(Role.CONTROLLER)) {
            OF_CONTROLLERS.forEach(shared::add);
        }
        if (config.is(Role.BROKER)) {
            shared.addBroker(config);
        }
        return shared.values;
    }

    private void addBroker(NodeConfig config) {
        OF_BROKERS.forEach(this::add);
        KeyRules.listed()
                .filter(key -> key.name().startsWith(ConfigKeys.TOPIC_DEFAULTS_PREFIX))
                .forEach(this::add);
        values.put(
                NodeKeys.SCHEMAS_PORT.name(),
                config.coordination().schemas().port().isPresent() ? "a port" : "off");
        values.put("auth.oidc.*", providers());
        if (config.network().kafka().isPresent()) {
            OF_KAFKA.forEach(this::add);
        }
        for (var listener : ListenerConfig.of(config)) {
            OF_LISTENERS.forEach(key -> KeyRules.find(ListenerKeys.ofEndpoint(listener.endpoint(), key.name()))
                    .ifPresent(this::add));
        }
    }

    /// All providers make one value, because a node without a provider does not know its keys.
    private String providers() {
        var lines = settings.values().stream()
                .filter(one -> one.key().matches("auth\\.oidc\\.(.+\\.)?(issuer|audience|claim|prefix)"))
                .map(one -> one.key() + "=" + one.value().strip())
                .sorted();
        return hash(lines.collect(Collectors.joining("\n")));
    }

    private void add(ConfigKey<?> key) {
        var setting = Optional.ofNullable(settings.get(key.name()));
        if (setting.filter(SharedSettings::isForOneNode).isEmpty()) {
            var value = setting.map(Setting::value).or(key::defaultText).map(text -> normalized(key, text));
            values.put(
                    key.name(),
                    value.map(text -> KeyRules.isHidden(key.name()) ? hash(text) : text)
                            .orElse(UNSET));
        }
    }

    /// A value that an operator has stored for one node differs on purpose.
    private static boolean isForOneNode(Setting setting) {
        return setting.origin() instanceof ConfigOrigin.Stored(var stored)
                && stored.node().isPresent();
    }

    private static String normalized(ConfigKey<?> key, String text) {
        Object value = key.type().parser().parse(text.strip());
        return switch (value) {
            case Number _, Boolean _, String _ -> value.toString();
            case Duration duration -> Units.showDuration(duration);
            case Enum<?> _ -> text.strip().toLowerCase(Locale.ROOT);
            case Set<?> items -> sorted(items.stream());
            case List<?> items
            when key.name().endsWith("." + ListenerKeys.MECHANISMS.name()) ->
                items.isEmpty() ? "none" : sorted(items.stream());
            default -> text.strip().replaceAll("\\s*,\\s*", ",");
        };
    }

    private static String sorted(Stream<?> items) {
        return items.map(Object::toString).sorted().collect(Collectors.joining(";"));
    }

    /// Returns a value that can be compared, but is never shown.
    public static String hash(String text) {
        var hash = Hashing.sha256().hashString(text, StandardCharsets.UTF_8);
        return HASH_PREFIX + hash.toString().substring(0, HASH_CHARS);
    }

    public static boolean isHash(String value) {
        return value.startsWith(HASH_PREFIX);
    }
}
