package io.weirlog.server.config;

import io.weirlog.metadata.core.SafeDefaults;
import java.util.Set;

/// The keys that earlier releases had. Files and scripts still name them, so a node accepts and ignores any value.
public final class RetiredKeys {
    public static final String REASON = "the key is retired, and its safer value always applies";

    static final Set<String> NAMES = Set.of(
            SafeDefaults.KEY,
            "auth.topic.configs.strict",
            "kafka.group.names.strict",
            "queue.long.retries.enable",
            "schemas.compatibility.strict");

    private RetiredKeys() {}

    public static boolean contains(String name) {
        return NAMES.contains(name);
    }

    /// Returns the line for the log, or for the caller who has given the key.
    public static String notice(String name) {
        return name + " is ignored: " + REASON;
    }
}
