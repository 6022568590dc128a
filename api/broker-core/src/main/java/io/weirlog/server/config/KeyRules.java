package io.weirlog.server.config;

import io.weirlog.common.Spelling;
import io.weirlog.metadata.core.TopicConfigKey;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.core.TrashRules;
import io.weirlog.metadata.image.SettingImage;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds keys by name, and validates single values. Besides [ConfigKeys#ALL] there are four families of keys: the
/// defaults of topics, loggers, Kafka listeners and OpenID providers.
public final class KeyRules {
    static final Map<String, ConfigKey<?>> DECLARED =
            ConfigKeys.ALL.stream().collect(Collectors.toUnmodifiableMap(ConfigKey::name, Function.identity()));

    private KeyRules() {}

    public static Optional<ConfigKey<?>> find(String name) {
        if (name.startsWith(ConfigKeys.TOPIC_DEFAULTS_PREFIX)) {
            return Optional.ofNullable(TopicConfigs.keys().get(topicConfig(name)))
                    .map(KeyRules::topicDefault);
        }
        if (Loggers.logger(name).isPresent()) {
            return Optional.of(new ConfigKey<>(
                    name, ConfigTypes.logLevel(), Optional.empty(), "The level of this logger.", ConfigKey.Scope.NODE));
        }
        return OidcSettings.providerKey(name)
                .or(() -> ListenerKeys.find(name))
                .or(() -> Optional.ofNullable(DECLARED.get(name)));
    }

    /// Returns the declared keys and the defaults of topics.
    static Stream<ConfigKey<?>> listed() {
        return Stream.concat(
                ConfigKeys.ALL.stream(), TopicConfigs.keys().values().stream().map(KeyRules::topicDefault));
    }

    private static ConfigKey<?> topicDefault(TopicConfigKey config) {
        return new ConfigKey<>(
                ConfigKeys.TOPIC_DEFAULTS_PREFIX + config.name(),
                new ConfigType<>(config.type().words(), text -> Units.plainConfig(config.name(), text)),
                Optional.of(config.defaultValue()),
                config.description(),
                ConfigKey.Scope.NODE);
    }

    private static String topicConfig(String name) {
        return name.substring(ConfigKeys.TOPIC_DEFAULTS_PREFIX.length());
    }

    /// Returns the value to store for a key whose name ends with a unit of time: a bare number, which every version
    /// reads. Other values stay as they are.
    public static String storable(String name, String value) {
        var key = DECLARED.get(name);
        return key != null
                        && name.matches(".*\\.(ms|seconds|minutes)")
                        && !name.equals(TrashRules.KEEP_KEY)
                        && key.type().parse(value) instanceof ConfigType.Parsed.Ok<?>(Number number)
                ? number.toString()
                : value;
    }

    public static boolean changesAtRunTime(String name) {
        return find(name).filter(key -> key.scope() != ConfigKey.Scope.RESTART).isPresent();
    }

    /// Returns whether `SettingsService` omits the key's value, because it names users or leads to credentials.
    public static boolean isHidden(String name) {
        return name.equals(SecurityKeys.TLS_KEY.name())
                || ListenerKeys.isHidden(name)
                || name.equals(ArchiveKeys.ARCHIVE_S3_CREDENTIALS_FILE.name())
                || (name.startsWith("auth.") && !name.equals(SecurityKeys.AUTH_MODE.name()));
    }

    /// Validates a value of a node's own configuration.
    static Optional<String> problem(String name, String value) {
        if (RetiredKeys.contains(name)) {
            return Optional.empty();
        }
        if (name.startsWith(ConfigKeys.TOPIC_DEFAULTS_PREFIX)) {
            var config = topicConfig(name);
            if (TopicConfigs.belongsToTool(config)) {
                return Optional.of(config + " has no default");
            }
            return TopicConfigs.problems(Map.of(config, Units.plainConfig(config, value))).stream()
                    .findFirst();
        }
        var key = find(name);
        if (key.isEmpty()) {
            return Optional.of(unknown(name));
        }
        return switch (key.get().type().parse(value)) {
            case ConfigType.Parsed.Ok<?> _ -> Loggers.logger(name).flatMap(Loggers::problem);
            case ConfigType.Parsed.Bad<?>(var message) -> Optional.of(message);
        };
    }

    /// Returns the message for a name that no key has.
    public static String unknown(String name) {
        if (RetiredKeys.contains(name)) {
            return RetiredKeys.REASON;
        }
        if (name.startsWith(ConfigKeys.OIDC_PROVIDERS_PREFIX)) {
            return OidcSettings.unknown(name);
        }
        if (name.startsWith(ListenerKeys.PREFIX)) {
            return ListenerKeys.unknown(name);
        }
        var advice = KafkaKeys.advice(name).filter(_ -> !TopicConfigs.keys().containsKey(name));
        if (advice.isPresent()) {
            return "there is no such key, except in Kafka; " + advice.get();
        }
        var meant = TopicConfigs.keys().containsKey(name)
                ? Optional.of(ConfigKeys.TOPIC_DEFAULTS_PREFIX + name)
                : Spelling.nearest(name, listed().map(ConfigKey::name).toList());
        return "there is no such key"
                + meant.map(nearest -> "; did you mean " + nearest + "?").orElse("");
    }

    /// Returns why a key cannot change at run time, whatever its value.
    public static Optional<String> scopeProblem(String name, boolean forOneNode) {
        var key = find(name);
        if (key.isEmpty()) {
            return Optional.of(unknown(name));
        }
        return switch (key.get().scope()) {
            case RESTART -> Optional.of("cannot change at run time: change the node's configuration and restart it");
            case CLUSTER -> forOneNode ? Optional.of("can be set only for the whole cluster") : Optional.empty();
            case NODE -> Optional.empty();
        };
    }

    /// Validates a value that is set at run time.
    public static Optional<String> runTimeProblem(SettingImage setting) {
        return scopeProblem(setting.key(), setting.node().isPresent())
                .or(() -> problem(setting.key(), setting.value()))
                // The metadata machine applies this key, and has no clock.
                .or(() -> setting.key().equals(TrashRules.KEEP_KEY) && setting.isTemporary()
                        ? Optional.of("cannot be set for a limited time")
                        : Optional.empty())
                .or(() -> Loggers.logger(setting.key())
                        .flatMap(logger -> Loggers.runTimeProblem(logger, setting.value())));
    }
}
