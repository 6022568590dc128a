package io.weirlog.metadata.image;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What a topic had when a rehearsal began (ADR 180). The topic's configs keep it, under names that no request can set:
///
/// ```
/// savepoint=0,120,0,7              `skipped`, and then the ends of its partitions
/// savepoint.retention.ms=86400000  each config that it had
/// ```
///
/// @param skipped the [MetadataLineage#skipped] of that time, which each recovery changes
public record Savepoint(long skipped, List<Long> ends, Map<String, String> configs) {
    private static final String ENDS = "savepoint";
    private static final String PREFIX = ENDS + ".";

    public static boolean covers(TopicImage topic) {
        return topic.configs().containsKey(ENDS);
    }

    /// Returns whether a config with this name belongs to a savepoint.
    public static boolean owns(String name) {
        return name.equals(ENDS) || name.startsWith(PREFIX);
    }

    public static Optional<Savepoint> of(TopicImage topic) {
        return Optional.ofNullable(topic.configs().get(ENDS))
                .map(text -> Arrays.stream(text.split(",")).map(Long::valueOf).toList())
                .map(numbers -> new Savepoint(
                        numbers.getFirst(),
                        numbers.subList(1, numbers.size()),
                        topic.configs().entrySet().stream()
                                .filter(config -> config.getKey().startsWith(PREFIX))
                                .collect(Collectors.toMap(
                                        config -> config.getKey().substring(PREFIX.length()), Map.Entry::getValue))));
    }

    /// Returns the topic's configs, with this savepoint among them.
    public Map<String, String> stored() {
        var stored = new TreeMap<>(configs);
        configs.forEach((name, value) -> stored.put(PREFIX + name, value));
        stored.put(ENDS, skipped + "," + ends.stream().map(String::valueOf).collect(Collectors.joining(",")));
        return stored;
    }
}
