package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The settings of one node or of the cluster.
///
/// @param settings in the order of their keys. For the cluster: only the keys that can change at run time, with the
///     cluster's values and the defaults
/// @param stored the values in the metadata. For a node: its own and the cluster's. For the cluster: all
/// @param nodes for the cluster: all brokers and controllers
public record SettingsDescription(List<Setting> settings, List<Stored> stored, List<BrokerId> nodes) {
    public SettingsDescription {
        settings = List.copyOf(settings);
        stored = List.copyOf(stored);
        nodes = List.copyOf(nodes);
    }

    public Optional<Setting> setting(String key) {
        return settings.stream().filter(setting -> setting.key().equals(key)).findFirst();
    }

    /// @param values the first is in effect, and overrides the others
    /// @param hidden whether the texts of the values are left out, because they concern credentials or users
    public record Setting(
            String key, List<Value> values, Scope scope, boolean hidden, String description, String allowedValues) {
        public Setting {
            values = List.copyOf(values);
        }

        /// Returns the value in effect; empty if the key is not set.
        public Optional<Value> value() {
            return values.stream().findFirst();
        }
    }

    /// @param expiry present for a temporary value
    public record Value(String text, Source source, Optional<Instant> expiry) {}

    /// @param node empty for the cluster
    /// @param ignored why the answering node cannot use the value
    public record Stored(
            Optional<BrokerId> node, String key, String value, Optional<Instant> expiry, Optional<String> ignored) {}

    /// Where a value comes from, in ascending order of precedence.
    public enum Source {
        /// A source that this client version does not know.
        UNKNOWN,
        DEFAULT,
        FILE,
        ENVIRONMENT,
        FLAG,
        CLUSTER,
        NODE
    }

    /// How a key can change.
    public enum Scope {
        /// The key can change only in the node's own configuration, with a restart.
        RESTART,
        /// The key can change at run time, for the cluster.
        CLUSTER,
        /// The key can change at run time, for the cluster or for one node.
        NODE
    }
}
