package io.weirlog.server.config;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.server.config.ConfigResult.Setting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The values of each key from all sources: the default, a node's own configuration, and the metadata. Immutable.
///
/// A stored value that this version cannot use is ignored, so the metadata never make a configuration invalid.
public final class ConfigLayers {
    private final SortedMap<String, List<Setting>> values = new TreeMap<>();
    private final Map<String, Setting> effective = new HashMap<>();
    private final Map<SettingImage, String> ignored = new HashMap<>();
    private final List<SettingImage> stored;

    /// @param own a node's own configuration
    /// @param stored the values that apply, in [SettingImage#ORDER]
    ConfigLayers(List<Setting> own, List<SettingImage> stored) {
        this.stored = List.copyOf(stored);
        KeyRules.listed()
                .forEach(key -> values.put(
                        key.name(),
                        key
                                .defaultText()
                                .map(text -> new Setting(key.name(), text, new ConfigOrigin.Default()))
                                .stream()
                                .toList()));
        own.stream().filter(one -> !RetiredKeys.contains(one.key())).forEach(this::override);
        for (var one : stored) {
            KeyRules.runTimeProblem(one)
                    .ifPresentOrElse(
                            problem -> ignored.put(one, problem),
                            () -> override(new Setting(one.key(), one.value(), new ConfigOrigin.Stored(one))));
        }
    }

    /// Returns the layers of a node that apply at `nowMillis`.
    ///
    /// @param all the settings in the metadata
    public static ConfigLayers ofNode(NodeConfig started, List<SettingImage> all, long nowMillis) {
        return new ConfigLayers(started.settings(), applying(started.nodeId(), all, nowMillis));
    }

    /// Returns the defaults and the cluster's values that apply at `nowMillis`.
    public static ConfigLayers ofCluster(List<SettingImage> all, long nowMillis) {
        return new ConfigLayers(
                List.of(),
                all.stream()
                        .filter(one -> one.node().isEmpty() && !one.isExpired(nowMillis))
                        .toList());
    }

    static List<SettingImage> applying(BrokerId node, List<SettingImage> all, long nowMillis) {
        return all.stream()
                .filter(one -> one.appliesTo(node) && !one.isExpired(nowMillis))
                .toList();
    }

    private void override(Setting setting) {
        var below = setting.origin() instanceof ConfigOrigin.Default ? List.<Setting>of() : values(setting.key());
        values.put(
                setting.key(), Stream.concat(Stream.of(setting), below.stream()).toList());
        effective.put(setting.key(), setting);
    }

    /// Returns the names of all keys in order, including those without a value.
    public List<String> keys() {
        return List.copyOf(values.keySet());
    }

    /// Returns the values of a key. The first one is in effect.
    public List<Setting> values(String key) {
        return values.getOrDefault(key, List.of());
    }

    /// Returns the values from the metadata, including the ignored ones.
    public List<SettingImage> stored() {
        return stored;
    }

    Optional<String> whyIgnored(SettingImage setting) {
        return Optional.ofNullable(ignored.get(setting));
    }

    public <T> Optional<T> find(ConfigKey<T> key) {
        return NodeConfigLoader.optional(effective, key);
    }

    /// Returns the typed values in effect. Only the layers of a node have them.
    public NodeConfig config() {
        return NodeConfigLoader.config(effective);
    }
}
