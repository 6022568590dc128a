package io.weirlog.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Collects the keys of one subject in the order of their declaration.
final class KeyList {
    static final int MIB = 1024 * 1024;
    static final long GIB = 1024L * MIB;

    private final List<ConfigKey<?>> keys = new ArrayList<>();

    Stream<ConfigKey<?>> stream() {
        return keys.stream();
    }

    <T> ConfigKey<T> key(String name, ConfigType<T> type, String defaultText, String doc) {
        return declared(new ConfigKey<>(name, type, Optional.of(defaultText), doc));
    }

    <T> ConfigKey<T> optional(String name, ConfigType<T> type, String doc) {
        return declared(new ConfigKey<>(name, type, Optional.empty(), doc));
    }

    /// Lets a key change at run time, for the cluster or one node. Its users must read it from [LiveConfig].
    <T> ConfigKey<T> dynamic(ConfigKey<T> key) {
        return scoped(key, ConfigKey.Scope.NODE);
    }

    /// As [#dynamic], for a key that cannot be set for one node.
    <T> ConfigKey<T> clusterWide(ConfigKey<T> key) {
        return scoped(key, ConfigKey.Scope.CLUSTER);
    }

    private <T> ConfigKey<T> scoped(ConfigKey<T> key, ConfigKey.Scope scope) {
        keys.remove(key);
        return declared(new ConfigKey<>(key.name(), key.type(), key.defaultText(), key.doc(), scope));
    }

    private <T> ConfigKey<T> declared(ConfigKey<T> key) {
        keys.add(key);
        return key;
    }
}
