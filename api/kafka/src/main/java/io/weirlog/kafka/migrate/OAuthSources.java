package io.weirlog.kafka.migrate;

import java.util.Map;

/// Kafka's client uses a token endpoint or key file only if a system property lists it, which protects servers that
/// take client configs from others. Here the user wrote the configs, so these are the default. An explicit list still
/// applies.

final class OAuthSources {
    private static final String PREFIX = "sasl.oauthbearer.";

    private OAuthSources() {}

    static void allow(Map<String, String> properties) {
        allow(properties, ".url", "org.apache.kafka.sasl.oauthbearer.allowed.urls");
        allow(properties, ".file", "org.apache.kafka.sasl.oauthbearer.allowed.files");
    }

    private static void allow(Map<String, String> properties, String suffix, String list) {
        var named = properties.entrySet().stream()
                .filter(one -> one.getKey().startsWith(PREFIX) && one.getKey().endsWith(suffix))
                .map(one -> one.getValue().strip())
                .toList();
        if (!named.isEmpty()) {
            System.getProperties().putIfAbsent(list, String.join(",", named));
        }
    }
}
