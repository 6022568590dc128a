package io.weirlog.server.config;

import io.weirlog.common.SafeText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Converts a Kafka broker's `server.properties` into a `weirlog.yaml`.
///
/// An invalid value stays in the result, so that the node refuses to start instead of using a default. The values of
/// unconverted keys are never printed, because they may be secrets.
public final class KafkaConversion {
    private static final String OPENID = "auth.oidc.";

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
                .forEach(one -> source.use(one.kafkaName())
                        .or(() -> one.key().startsWith(OPENID)
                                ? source.useOfAnyListener(one.kafkaName())
                                : Optional.empty())
                        .ifPresent(value -> settings.put(one.key(), one.convert(value))));
        // Kafka names a local file by a URL.
        settings.computeIfPresent(
                ConfigKeys.AUTH_OIDC_KEYS.name(), (_, url) -> url.replaceFirst("^file:(//(?=/))?", ""));
        ConfigKeys.ALL.forEach(key -> source.use(key.name()).ifPresent(value -> settings.put(key.name(), value)));
        source.use("authorizer.class.name").ifPresent(_ -> settings.put(ConfigKeys.AUTH_MODE.name(), "on"));
        // The voters' ports are dropped, because controllers listen on raft.port.
        source.use("controller.quorum.voters")
                .ifPresent(voters ->
                        settings.put(ConfigKeys.CONTROLLER_QUORUM.name(), voters.replaceAll(":\\d+\\s*(?=,|$)", "")));
        ListenerConversion.convert(source, settings);
    }

    /// Returns the reasons why a node would refuse the result, or would not behave like the broker.
    public List<String> problems() {
        return Stream.concat(refusals().stream(), differences().stream()).toList();
    }

    private List<String> differences() {
        var found = new ArrayList<String>();
        if (!settings.containsKey(ConfigKeys.CONTROLLER_QUORUM.name()) && isOneOfSeveral()) {
            found.add("controller.quorum: is missing, so the node would be a cluster of its own: name the controllers");
        }
        if (!settings.containsKey(ConfigKeys.AUTH_MODE.name())
                && settings.keySet().stream().anyMatch(key -> key.endsWith("." + ListenerKeys.MECHANISMS.name()))) {
            found.add("auth.mode: is off, so the gRPC port would serve clients without a login: set it to on");
        }
        if (settings.containsValue(ListenerConversion.ANONYMOUS)
                && Stream.of(setting(ConfigKeys.AUTH_SUPER_USERS).split(";", -1))
                        .anyMatch(user -> user.strip().equals("User:" + ListenerConversion.ANONYMOUS))) {
            found.add("auth.super.users: ANONYMOUS is never a super user: give it rules, or its listener another user");
        }
        if (setting(ConfigKeys.AUTH_OIDC_AUDIENCE).contains(",")) {
            found.add("auth.oidc.audience: a provider has one audience: choose it");
        }
        settings.forEach((key, value) -> {
            if (value.contains("${")) {
                found.add(key + ": has a variable of Kafka's config.providers: write its value");
            }
        });
        return found;
    }

    private String setting(ConfigKey<?> key) {
        return settings.getOrDefault(key.name(), "");
    }

    /// These keys name no ids of controllers. Kafka's default of three replicas for offsets needs several brokers.
    private boolean isOneOfSeveral() {
        return (source.peek("zookeeper.connect").isPresent()
                        && !source.peek("offsets.topic.replication.factor").equals(Optional.of("1")))
                || source.peek("controller.quorum.bootstrap.servers").orElse("").contains(",");
    }

    private List<String> refusals() {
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
