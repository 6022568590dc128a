package io.weirlog.server.config;

import io.weirlog.metadata.core.TopicConfigs;
import java.time.Duration;
import java.util.Map;

/// Writes the tables of `docs/reference/configuration.md` from the definitions of all keys and topic configs.
final class ConfigurationPage {
    /// Each heading stands before the key with which its section begins, in the order of [ConfigKeys#ALL].
    private static final Map<ConfigKey<?>, String> SECTIONS = Map.ofEntries(
            Map.entry(NodeKeys.NODE_ID, "The node"),
            Map.entry(NodeKeys.CLIENT_HOST, "Addresses and ports"),
            Map.entry(NodeKeys.HTTP_PORT, "HTTP port and console"),
            Map.entry(NodeKeys.KAFKA_PORT, "Kafka clients"),
            Map.entry(SecurityKeys.TLS_MODE, "TLS"),
            Map.entry(SecurityKeys.AUTH_MODE, "Logins and rights"),
            Map.entry(ControllerKeys.CONTROLLER_QUORUM, "Controllers and leaders"),
            Map.entry(RequestKeys.SHARDS, "Requests and limits"),
            Map.entry(StorageKeys.RECOVERY_THREADS, "Disks and replicas"),
            Map.entry(StorageKeys.LOG_CLEANER_THREADS, "Compaction and scrubbing"),
            Map.entry(StorageKeys.REASSIGNMENT_BYTES_PER_SECOND, "Moves and balancing"),
            Map.entry(ArchiveKeys.ARCHIVE_URL, "The archive"),
            Map.entry(TopicKeys.METRICS_PER_PARTITION, "Metrics"),
            Map.entry(TopicKeys.PRODUCER_ID_EXPIRATION_MS, "Producers and new topics"));

    /// Defaults that depend on the machine.
    private static final Map<ConfigKey<?>, String> MEASURED = Map.of(
            RequestKeys.SHARDS,
            "processors",
            StorageKeys.RECOVERY_THREADS,
            "processors",
            RequestKeys.REQUEST_MEMORY_BYTES,
            "heap / 8",
            RequestKeys.COORDINATOR_MEMORY_BYTES,
            "heap / 4",
            RequestKeys.SCHEMAS_MAX_BYTES,
            "heap / 8");

    private final StringBuilder text = new StringBuilder();

    private ConfigurationPage() {}

    static String tables() {
        var page = new ConfigurationPage();
        page.text.append("## Node keys\n");
        ConfigKeys.ALL.forEach(page::key);
        page.text.append("\n## Topic configs\n");
        page.text.append("\n| Config | Default | Values | Meaning |\n|---|---|---|---|\n");
        TopicConfigs.keys().values().forEach(page::topicConfig);
        return page.text.toString();
    }

    private void key(ConfigKey<?> key) {
        var section = SECTIONS.get(key);
        if (section != null) {
            text.append("\n### ").append(section).append('\n');
            text.append("\n| Key | Default | Values | Meaning |\n|---|---|---|---|\n");
        }
        var measured = MEASURED.get(key);
        var byDefault = measured != null
                ? measured
                : key.defaultText().map(value -> shown(key.name(), value)).orElse("–");
        var scope = switch (key.scope()) {
            case RESTART -> "";
            case CLUSTER -> " **Run time**, cluster only.";
            case NODE -> " **Run time.**";
        };
        row(key.name(), byDefault, key.doc() + scope, key.type().range());
    }

    private void topicConfig(io.weirlog.metadata.core.TopicConfigKey key) {
        row(
                key.name(),
                shown(key.name(), key.defaultValue()),
                key.description(),
                key.type().words());
    }

    private void row(String name, String byDefault, String meaning, String values) {
        text.append("| `%s` | %s | %s | %s |\n".formatted(name, byDefault, cell(values), meaning));
    }

    /// Shortens the range of an error message to a table cell. The page explains numbers, units and ports once.
    private static String cell(String values) {
        return values.replaceAll("^a (whole number|size|duration) (from|of) |^one of ", "")
                .replaceAll(", such as (8388608 or 8MiB|500ms or 30s)", "")
                .replace(" from 0 (any free one) to 65535", "")
                .replace(" name or address (without a port)", "")
                .replace("the path of ", "")
                .replace("*", "\\*");
    }

    /// With its size or time in units that people read.
    private static String shown(String name, String value) {
        var plain = "`" + value + "`";
        if (value.equals(Long.toString(Long.MAX_VALUE))) {
            return plain + " (no limit)";
        }
        if (name.endsWith(".ms") && value.matches("\\d{4,}")) {
            return plain + " (" + Units.showDuration(Duration.ofMillis(Long.parseLong(value))) + ")";
        }
        if (name.endsWith(".bytes") && value.matches("\\d{4,}")) {
            var size = Units.showBytes(Long.parseLong(value));
            return size.equals(value + "B") ? plain : plain + " (" + size + ")";
        }
        return plain;
    }
}
