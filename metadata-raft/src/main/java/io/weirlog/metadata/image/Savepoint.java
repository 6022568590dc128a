package io.weirlog.metadata.image;

import io.weirlog.common.LeaderEpoch;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What a topic had when a rehearsal began (ADR 180). The topic's configs keep it, under names that no request can set:
///
/// ```
/// savepoint=0,120@3,0@1,7@1        `skipped`, and then the end and the leader epoch of each partition
/// savepoint.retention.ms=86400000  each config that it had
/// ```
///
/// @param skipped the [MetadataLineage#skipped] of that time, which each recovery changes
/// @param epochs a log that loses records takes the rehearsal's before its saved end, and only their epoch shows that
public record Savepoint(long skipped, List<Long> ends, List<LeaderEpoch> epochs, Map<String, String> configs) {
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
                .map(text -> Arrays.stream(text.split(","))
                        .map(part -> part.split("@", -1))
                        .toList())
                .map(parts -> new Savepoint(
                        Long.parseLong(parts.getFirst()[0]),
                        parts.stream()
                                .skip(1)
                                .map(part -> Long.valueOf(part[0]))
                                .toList(),
                        parts.stream()
                                .skip(1)
                                .map(part -> new LeaderEpoch(Integer.parseInt(part[1])))
                                .toList(),
                        topic.configs().entrySet().stream()
                                .filter(config -> config.getKey().startsWith(PREFIX))
                                .collect(Collectors.toMap(
                                        config -> config.getKey().substring(PREFIX.length()), Map.Entry::getValue))));
    }

    /// Returns the topic's configs, with this savepoint among them.
    public Map<String, String> stored() {
        var stored = new TreeMap<>(configs);
        configs.forEach((name, value) -> stored.put(PREFIX + name, value));
        stored.put(
                ENDS,
                IntStream.range(0, ends.size())
                        .mapToObj(
                                at -> "," + ends.get(at) + "@" + epochs.get(at).value())
                        .collect(Collectors.joining("", Long.toString(skipped), "")));
        return stored;
    }
}
