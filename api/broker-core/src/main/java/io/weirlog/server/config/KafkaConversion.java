package io.weirlog.server.config;

import io.weirlog.common.SafeText;
import io.weirlog.server.input.MalformedInput;
import io.weirlog.server.input.TextFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Converts a Kafka broker's `server.properties` into a `weirlog.yaml`.
///
/// An invalid value stays in the result, so that the node refuses to start instead of using a default. The values of
/// unconverted keys are never printed, because they may be secrets.
///
/// A result without problems admits the same clients as the broker. Three checks ensure that: [ListenerConversion]
/// compares each listener, [PortConversion] the ports that Kafka does not have, and [KafkaKeys] must know each
/// unconverted key as harmless.
public final class KafkaConversion {
    private static final String AUTHORIZER = "authorizer.class.name";
    private static final Set<String> AUTHORIZERS_BY_ACLS = Set.of(
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "kafka.security.authorizer.AclAuthorizer",
            "kafka.security.auth.SimpleAclAuthorizer");

    private final Map<String, String> settings = new TreeMap<>();
    private final ServerProperties source;
    private final List<String> portDifferences = new ArrayList<>();

    /// @throws IllegalArgumentException if the file is malformed, or has none of Kafka's keys
    public KafkaConversion(byte[] file) throws IOException {
        try {
            source = new ServerProperties(TextFiles.text(file));
        } catch (MalformedInput fault) {
            throw new IllegalArgumentException(fault.in("it"), fault);
        }
        if (source.unused().stream()
                .allMatch(name ->
                        KafkaKeys.advice(name).isEmpty() && KeyRules.find(name).isEmpty())) {
            throw new IllegalArgumentException("it has no line KEY=VALUE with a key of a Kafka broker");
        }
        settings.put(NodeKeys.AUTO_CREATE_TOPICS_ENABLE.name(), "true"); // Kafka's default differs from Weirlog's.
        KafkaKeys.counterparts()
                .filter(one -> KeyRules.find(one.key()).isPresent())
                .forEach(one -> {
                    var general = source.use(one.kafkaName());
                    var effective = one.isOfOpenId()
                            ? source.useOfAnyListener(one.kafkaName()).or(() -> general)
                            : general;
                    effective.ifPresent(value -> settings.put(one.key(), one.convert(value)));
                });
        ConfigKeys.ALL.forEach(key -> source.use(key.name()).ifPresent(value -> settings.put(key.name(), value)));
        convertAuthorizer();
        // The voters' ports are dropped, because controllers listen on raft.port.
        source.use("controller.quorum.voters")
                .ifPresent(voters -> settings.put(
                        ControllerKeys.CONTROLLER_QUORUM.name(), voters.replaceAll(":\\d+\\s*(?=,|$)", "")));
        var listeners = ListenerConversion.convert(source, settings, portDifferences);
        portDifferences.addAll(new PortConversion(listeners, settings).convert());
    }

    private void convertAuthorizer() {
        var authorizer = source.peek(AUTHORIZER);
        if (authorizer.isEmpty()) {
            source.use("allow.everyone.if.no.acl.found"); // Only an authorizer reads this key.
            return;
        }
        settings.put(SecurityKeys.AUTH_MODE.name(), "on");
        if (AUTHORIZERS_BY_ACLS.contains(authorizer.get())) {
            source.use(AUTHORIZER);
        }
    }

    /// Returns the reasons why a node would refuse the result, or would not behave like the broker.
    public List<String> problems() {
        return Stream.concat(refusals().stream(), differences().stream())
                .map(SafeText::of)
                .distinct()
                .toList();
    }

    private List<String> differences() {
        var found = new ArrayList<String>();
        if (!settings.containsKey(ControllerKeys.CONTROLLER_QUORUM.name()) && isOneOfSeveral()) {
            found.add("controller.quorum: is missing, so the node would be a cluster of its own: name the controllers");
        }
        found.addAll(portDifferences);
        for (var name : source.unused()) {
            if (!KafkaKeys.mayBeLeftOut(name, source.peek(name).orElse(""))) {
                found.add(name + ": may decide who may do what, and was not converted: " + advice(name));
            }
        }
        for (var user : source.peek("super.users").orElse("").split("\\s*;\\s*", -1)) {
            if (user.equals("User:" + ListenerConversion.ANONYMOUS)
                    && settings.containsValue(ListenerConversion.ANONYMOUS)) {
                found.add(
                        "auth.super.users: ANONYMOUS is never a super user: give it rules, or its listener another user");
            } else if (!user.isEmpty() && !user.startsWith("User:")) {
                found.add("auth.super.users: '" + user + "' names a user here, but not in Kafka, which needs 'User:'");
            }
        }
        if (setting(SecurityKeys.AUTH_OIDC_AUDIENCE).contains(",")) {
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
                        .map(one -> one.subject() + ": " + one.message())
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
        lines.add("# A node also opens ports for gRPC, HTTP and other nodes: see docs/guides/security.md.");
        lines.add("# Kafka stores its ACLs and SCRAM users in the cluster: see docs/guides/moving.md.");
        return lines;
    }

    private static String note(String name) {
        return SafeText.of(name) + ": " + advice(name);
    }

    private static String advice(String name) {
        return KafkaKeys.advice(name).orElse("it is no known key of a Kafka broker");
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
