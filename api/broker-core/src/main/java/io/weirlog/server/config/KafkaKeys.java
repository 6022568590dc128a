package io.weirlog.server.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The table of Kafka's broker keys in `kafka-keys.txt`: each has a counterpart or advice.
public final class KafkaKeys {
    private static final KafkaKeys TABLE = new KafkaKeys();
    private static final String NONE = "it has no counterpart";

    private final Map<String, Counterpart> counterparts = new LinkedHashMap<>();
    private final Map<String, Advice> advice = new HashMap<>();

    /// @param harmless accepts the values whose loss does not change who may do what
    private record Advice(String text, Predicate<String> harmless) {}

    /// @param unit the unit of Kafka's value; empty if the value can be copied
    record Counterpart(String kafkaName, String key, String unit) {
        String convert(String value) {
            if (key.equals(SecurityKeys.AUTH_OIDC_KEYS.name())) {
                return value.replaceFirst("^file:(//(?=/))?", ""); // Kafka names a local file by a URL.
            }
            // Each negative retention means "for ever".
            return key.endsWith("defaults.retention.ms") && value.matches("-[1-9]\\d*") ? "-1" : value + unit;
        }

        boolean isOfOpenId() {
            return key.startsWith("auth.oidc.");
        }

        private String advice() {
            return KeyRules.find(key).isEmpty()
                    ? NONE
                    : "use " + key + (unit.isEmpty() ? "" : ", with the unit " + unit + " after the number");
        }
    }

    private KafkaKeys() {
        var heading = "";
        for (var line : lines()) {
            var words = List.of(line.split(" ", -1));
            if (line.startsWith(">") || line.startsWith("!")) {
                heading = line;
            } else if (heading.isEmpty()) {
                counterparts.put(
                        words.getFirst(),
                        new Counterpart(words.getFirst(), words.get(1), words.size() > 2 ? words.getLast() : ""));
            } else {
                for (var word : words) {
                    var parts = List.of(word.split("=", 2));
                    Predicate<String> harmless = heading.startsWith(">")
                            ? _ -> true
                            : value -> value.isEmpty() || (parts.size() > 1 && value.equalsIgnoreCase(parts.getLast()));
                    advice.put(parts.getFirst(), new Advice(heading.substring(1).strip(), harmless));
                }
            }
        }
    }

    private static List<String> lines() {
        try (var table = Objects.requireNonNull(KafkaKeys.class.getResourceAsStream("kafka-keys.txt"))) {
            return new String(table.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the counterparts in ascending order of precedence.
    static Stream<Counterpart> counterparts() {
        return TABLE.counterparts.values().stream();
    }

    /// Returns Kafka's other name for a node key, with the same unit.
    public static Optional<String> kafkaName(String key) {
        return counterparts()
                .filter(one -> one.key().equals(key) && one.unit().isEmpty())
                .map(Counterpart::kafkaName)
                .findFirst();
    }

    /// Returns what replaces a key of Kafka's; empty if the table does not have it.
    public static Optional<String> advice(String name) {
        return find(name).map(Advice::text);
    }

    /// Returns whether a conversion is known to admit the same clients without this key.
    static boolean mayBeLeftOut(String name, String value) {
        return find(name).filter(found -> found.harmless().test(value)).isPresent();
    }

    private static Optional<Advice> find(String name) {
        var general = name.replaceFirst("^listener\\.name\\.[^.]+\\.([^.]+\\.(?=sasl\\.))?", "");
        return Optional.ofNullable(TABLE.counterparts.get(general))
                .map(one -> new Advice(one.advice(), _ -> one.key().startsWith(ConfigKeys.TOPIC_DEFAULTS_PREFIX)))
                .or(() -> Optional.ofNullable(TABLE.advice.get(general)))
                .or(() -> TABLE.advice.entrySet().stream()
                        .filter(one -> one.getKey().endsWith(".") && general.startsWith(one.getKey()))
                        .map(Map.Entry::getValue)
                        .findAny());
    }
}
