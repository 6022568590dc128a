package io.weirlog.server.config;

import io.weirlog.common.SafeText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Converts a Kafka broker's `server.properties` into a `weirlog.yaml`.
///
/// An invalid value stays in the result, so that the node refuses to start instead of using a default. The values of
/// unconverted keys are never printed, because they may be secrets.
public final class KafkaConversion {
    private final Map<String, String> settings = new TreeMap<>();
    private final ServerProperties source;

    /// @throws IllegalArgumentException if the file is malformed, or has none of Kafka's keys
    public KafkaConversion(byte[] file) throws IOException {
        source = new ServerProperties(file);
        if (source.unused().stream()
                .allMatch(name ->
                        KafkaKeys.advice(name).isEmpty() && KeyRules.find(name).isEmpty())) {
            throw new IllegalArgumentException("it has no line KEY=VALUE with a key of a Kafka broker");
        }
        settings.put(ConfigKeys.AUTO_CREATE_TOPICS_ENABLE.name(), "true"); // Kafka's default differs from Weirlog's.
        KafkaKeys.counterparts()
                .filter(one -> KeyRules.find(one.key()).isPresent())
                .forEach(one ->
                        source.use(one.kafkaName()).ifPresent(value -> settings.put(one.key(), one.convert(value))));
        ConfigKeys.ALL.forEach(key -> source.use(key.name()).ifPresent(value -> settings.put(key.name(), value)));
        source.use("authorizer.class.name").ifPresent(_ -> settings.put(ConfigKeys.AUTH_MODE.name(), "on"));
        // The voters' ports are dropped, because controllers listen on raft.port.
        source.use("controller.quorum.voters")
                .ifPresent(voters ->
                        settings.put(ConfigKeys.CONTROLLER_QUORUM.name(), voters.replaceAll(":\\d+\\s*(?=,|$)", "")));
        ListenerConversion.convert(source, settings);
    }

    /// Returns the reasons why a node would refuse the result.
    public List<String> problems() {
        var flags = settings.entrySet().stream()
                .map(one -> new ConfigSources.Flag(one.getKey(), one.getValue(), one.getKey()))
                .toList();
        return NodeConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), flags, Map.of()))
                        instanceof ConfigResult.Invalid(var problems)
                ? problems.stream()
                        .map(one -> SafeText.of(one.subject() + ": " + one.message()))
                        .toList()
                : List.of();
    }

    public List<String> yaml() {
        var lines = new ArrayList<String>();
        settings.forEach((key, value) -> lines.add(key + ": " + quoted(value)));
        comment(lines, "Change these keys before the first start:", problems());
        comment(
                lines,
                "These keys were not converted:",
                source.unused().stream().map(KafkaConversion::note).toList());
        lines.add("");
        lines.add(
                "# A node also opens ports for gRPC, HTTP and other nodes. See docs/security.md for how to secure them.");
        return lines;
    }

    private static String note(String name) {
        return SafeText.of(name) + ": " + KafkaKeys.advice(name).orElse("it is no known key of a Kafka broker");
    }

    private static String quoted(String value) {
        return value.matches("(?i)(?!null$)-?\\w[\\w.,@/-]*") ? value : "'" + value.replace("'", "''") + "'";
    }

    private static void comment(List<String> lines, String title, List<String> notes) {
        if (!notes.isEmpty()) {
            lines.add("");
            lines.add("# " + title);
            notes.forEach(note -> lines.add("#   " + note));
        }
    }
}
