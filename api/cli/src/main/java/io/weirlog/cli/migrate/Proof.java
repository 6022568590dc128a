package io.weirlog.cli.migrate;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.weirlog.cli.support.Json;
import io.weirlog.client.TopicDescription;
import io.weirlog.kafka.migrate.ConfigNames;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The facts that runs have established about a copy. The topic stores them as JSON in its config `migration`.
///
/// @param source the id of the original
/// @param compacted whether any run found the original compacted
/// @param ends by partition, the offset before which records and living keys agree
/// @param carried the configs as the last run took them from Kafka. A user has changed those that differ now
/// @param chosen the configs that a user has set, and that no longer follow Kafka
/// @param finished when the topic was opened
/// @param compared false if the last run had `--no-compare`
/// @param readers the groups that were moved; empty before the topic is open, or if they are too many to store
record Proof(
        String source,
        boolean compacted,
        List<Long> ends,
        Map<String, String> carried,
        Set<String> chosen,
        Optional<Instant> finished,
        boolean compared,
        Optional<MovedGroups> readers) {
    static Proof begun(String source) {
        return new Proof(source, false, List.of(), Map.of(), Set.of(), Optional.empty(), true, Optional.empty());
    }

    /// Returns empty for a copy that a version before 0.4.0 has made.
    static Optional<Proof> of(TopicDescription topic) {
        return topic.configs().stream()
                .filter(config -> config.key().equals(ConfigNames.MIGRATION))
                .findFirst()
                .flatMap(config -> parse(config.value()));
    }

    /// Returns empty for malformed text, which proves nothing.
    static Optional<Proof> parse(String text) {
        try {
            var json = JsonParser.parseString(text).getAsJsonObject();
            if (!json.keySet().containsAll(List.of("source", "ends", "carried", "chosen", "compared"))) {
                return Optional.empty();
            }
            var carried = new HashMap<String, String>();
            json.get("carried")
                    .getAsJsonObject()
                    .asMap()
                    .forEach((key, value) -> carried.put(key, value.getAsString()));
            return Optional.of(new Proof(
                    json.get("source").getAsString(),
                    json.has("compacted") && json.get("compacted").getAsBoolean(),
                    json.get("ends").getAsJsonArray().asList().stream()
                            .map(JsonElement::getAsLong)
                            .toList(),
                    carried,
                    names(json.get("chosen")),
                    Optional.ofNullable(json.get("finished")).map(time -> Instant.parse(time.getAsString())),
                    json.get("compared").getAsBoolean(),
                    readers(json)));
        } catch (JsonParseException
                | IllegalStateException
                | UnsupportedOperationException
                | NumberFormatException
                | DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /// Releases up to 0.6.0 stored the whole names, as `readers`.
    private static Optional<MovedGroups> readers(JsonObject json) {
        return json.has("readers")
                ? Optional.of(MovedGroups.of(names(json.get("readers"))))
                : Optional.ofNullable(json.get("groups")).map(text -> MovedGroups.parse(text.getAsString()));
    }

    private static Set<String> names(JsonElement array) {
        return array.getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .collect(Collectors.toSet());
    }

    String text() {
        var json = new JsonObject();
        json.addProperty("source", source);
        json.addProperty("compacted", compacted);
        var offsets = new JsonArray();
        ends.forEach(offsets::add);
        json.add("ends", offsets);
        var configs = new JsonObject();
        new TreeMap<>(carried).forEach(configs::addProperty);
        json.add("carried", configs);
        json.add("chosen", Json.strings(chosen.stream().sorted().toList()));
        finished.ifPresent(time -> json.addProperty("finished", time.toString()));
        json.addProperty("compared", compared);
        readers.flatMap(MovedGroups::text).ifPresent(text -> json.addProperty("groups", text));
        return ascii(json);
    }

    private static String ascii(JsonElement json) {
        return json.toString()
                .chars()
                .mapToObj(one -> one <= '~' ? Character.toString(one) : "\\u%04x".formatted(one))
                .collect(Collectors.joining());
    }

    long end(int partition) {
        return partition < ends.size() ? ends.get(partition) : 0;
    }

    Proof compactedIf(boolean now) {
        return new Proof(source, compacted || now, ends, carried, chosen, finished, compared, readers);
    }

    Proof upTo(List<Long> newEnds) {
        return new Proof(source, compacted, newEnds, carried, chosen, finished, compared, readers);
    }

    /// Returns the proof of a closed copy. A topic that was opened without a comparison and closed again has proved no
    /// offsets.
    Proof withConfigs(Map<String, String> newCarried, Set<String> newChosen) {
        return new Proof(
                source,
                compacted,
                compared ? ends : List.of(),
                newCarried,
                newChosen,
                Optional.empty(),
                true,
                Optional.empty());
    }

    Proof finishedAt(Instant time, boolean wasCompared) {
        return new Proof(source, compacted, ends, carried, chosen, Optional.of(time), wasCompared, readers);
    }

    Proof withReaders(MovedGroups groups) {
        return new Proof(source, compacted, ends, carried, chosen, finished, compared, Optional.of(groups));
    }
}
