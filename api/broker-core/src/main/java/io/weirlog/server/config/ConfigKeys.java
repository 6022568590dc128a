package io.weirlog.server.config;

import java.util.List;
import java.util.stream.Stream;

/// Every key that a node knows. The classes that declare the keys must not use [#ALL], which initialises them.
public final class ConfigKeys {
    /// All keys in the order in which they are shown.
    public static final List<ConfigKey<?>> ALL = Stream.of(
                    NodeKeys.KEYS,
                    SecurityKeys.KEYS,
                    ControllerKeys.KEYS,
                    RequestKeys.KEYS,
                    StorageKeys.KEYS,
                    ArchiveKeys.KEYS,
                    TopicKeys.KEYS)
            .flatMap(KeyList::stream)
            .toList();

    /// The prefix is followed by the name of a topic config; see [io.weirlog.metadata.core.TopicConfigs].
    public static final String TOPIC_DEFAULTS_PREFIX = "topic.defaults.";

    /// The prefix is followed by an additional OpenID provider's name, a dot, and the suffix of an `auth.oidc.…` key.
    public static final String OIDC_PROVIDERS_PREFIX = "auth.oidc.providers.";

    /// The prefix is followed by the name of a logger: a package or a class.
    public static final String LOGGER_PREFIX = "logging.level.";

    private ConfigKeys() {}
}
