package io.weirlog.server.config;

import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The keys of a Kafka broker's `server.properties`. It remembers which of them were used.
final class ServerProperties {
    private static final Pattern EDGES = Pattern.compile("^[\\h\\x{FEFF}\\x{200B}]+|(?<!\\h)\\h+$");

    private final Map<String, String> values = new HashMap<>();
    private final Set<String> unused = new TreeSet<>();

    ServerProperties(String text) throws IOException {
        var properties = new Properties();
        // Copied text brings no-break spaces and other invisible characters.
        var lines = text.lines().map(ServerProperties::trim);
        properties.load(new StringReader(lines.collect(Collectors.joining("\n"))));
        properties.stringPropertyNames().forEach(name -> values.put(trim(name), trim(properties.getProperty(name))));
        unused.addAll(values.keySet());
    }

    private static String trim(String text) {
        return EDGES.matcher(text).replaceAll("");
    }

    Optional<String> use(String name) {
        unused.remove(name);
        return peek(name);
    }

    /// Returns a value, and leaves its key unused.
    Optional<String> peek(String name) {
        return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
    }

    /// Uses the first key `listener.name.LISTENER.[MECHANISM.]NAME`. Those of further listeners stay unused.
    Optional<String> useOfAnyListener(String name) {
        return unused.stream()
                .filter(key -> key.startsWith("listener.name.") && key.endsWith("." + name))
                .findFirst()
                .flatMap(this::use);
    }

    List<String> useList(String name) {
        return use(name).stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .map(ServerProperties::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    List<String> unused() {
        return List.copyOf(unused);
    }
}
