package io.weirlog.server.config;

import java.util.List;

/// The result of loading a configuration.
public sealed interface ConfigResult {
    /// @param settings every key that has a value, in the order of [ConfigKeys], then those of named OpenID providers,
    ///     and topic defaults last
    record Valid(NodeConfig config, List<Setting> settings) implements ConfigResult {
        public Valid {
            settings = List.copyOf(settings);
        }
    }

    /// Lists all problems, not just the first. The list is never empty.
    record Invalid(List<ConfigProblem> problems) implements ConfigResult {
        public Invalid {
            problems = List.copyOf(problems);
        }
    }

    /// A key's value as it was written, and its origin.
    record Setting(String key, String value, ConfigOrigin origin) {}
}
