package io.weirlog.server.config;

import java.util.Locale;
import java.util.Optional;

/// One key of the configuration.
///
/// @param defaultText the default as a user would write it; absent if the key may stay unset
/// @param doc a one-line description for users
public record ConfigKey<T>(String name, ConfigType<T> type, Optional<String> defaultText, String doc, Scope scope) {
    /// The prefix of Weirlog's environment variables.
    public static final String ENVIRONMENT_PREFIX = "WEIRLOG_";

    /// How a key can change.
    public enum Scope {
        /// The key can be set only in the node's own configuration, and a change needs a restart.
        RESTART,
        /// The key can also change at run time, for the whole cluster.
        CLUSTER,
        /// The key can also change at run time, for the whole cluster or for one node.
        NODE
    }

    public ConfigKey(String name, ConfigType<T> type, Optional<String> defaultText, String doc) {
        this(name, type, defaultText, doc, Scope.RESTART);
    }

    /// Returns the key's environment variable, such as `WEIRLOG_DATA_DIR` for `data.dir`.
    public String environmentName() {
        return ENVIRONMENT_PREFIX + name.toUpperCase(Locale.ROOT).replace('.', '_');
    }
}
