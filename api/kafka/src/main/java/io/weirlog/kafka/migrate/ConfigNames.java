package io.weirlog.kafka.migrate;

import io.weirlog.metadata.core.LenientConfigs;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.FeatureRange;

/// The topic configs that a migration decides about. The command is a client, and does not use the metadata's classes.
public final class ConfigNames {
    public static final String CLEANUP_POLICY = TopicConfigs.CLEANUP_POLICY;
    public static final String DELETE_RETENTION_MS = TopicConfigs.DELETE_RETENTION_MS;
    public static final String IMPORTING = TopicConfigs.IMPORTING;
    public static final String LOCAL_RETENTION_BYTES = TopicConfigs.LOCAL_RETENTION_BYTES;
    public static final String LOCAL_RETENTION_MS = TopicConfigs.LOCAL_RETENTION_MS;
    public static final String MIGRATION = TopicConfigs.MIGRATION;
    public static final String MIN_COMPACTION_LAG_MS = TopicConfigs.MIN_COMPACTION_LAG_MS;
    public static final String MIN_INSYNC_REPLICAS = TopicConfigs.MIN_INSYNC_REPLICAS;
    public static final String REMOTE_STORAGE_ENABLE = TopicConfigs.REMOTE_STORAGE_ENABLE;
    public static final String RETENTION_BYTES = TopicConfigs.RETENTION_BYTES;
    public static final String RETENTION_MS = TopicConfigs.RETENTION_MS;

    private ConfigNames() {}

    /// Returns whether every cluster that serves has the config.
    public static boolean exists(String name) {
        return isLevel(name) || TopicConfigs.unknown(name, FeatureRange.FLOOR).isEmpty();
    }

    /// Returns whether the config sets a level of compression. A topic lists those only if they are set.
    private static boolean isLevel(String name) {
        return LenientConfigs.isLevel(name);
    }

    public static boolean isDefaultLevel(String name, String value) {
        var key = LenientConfigs.keys().get(name);
        return key != null && isLevel(name) && key.defaultValue().equals(value);
    }
}
