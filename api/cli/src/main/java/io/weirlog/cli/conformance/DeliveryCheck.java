package io.weirlog.cli.conformance;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks the records that consumers receive: each consumer gets only its own partitions, each partition in order and
/// without gaps, and no partition belongs to two members of a group.
final class DeliveryCheck {
    private static final String FENCED = "FENCED_MEMBER";

    /// The next expected offset by consumer and partition. It is empty before the first record.
    private final Map<String, Map<Integer, Optional<Long>>> owned = new TreeMap<>();
    private final Map<String, String> groups = new HashMap<>();
    private final List<JsonElement> values = new ArrayList<>();

    void opened(String consumer, String group) {
        owned.put(consumer, new TreeMap<>());
        groups.put(consumer, group);
    }

    void closed(String consumer) {
        owned.remove(consumer);
    }

    /// Forgets a consumer's expected offsets after a seek.
    void moved(String consumer) {
        partitionsOf(consumer).replaceAll((partition, next) -> Optional.empty());
    }

    int ownedBy(String consumer) {
        return partitionsOf(consumer).size();
    }

    /// Returns all received values in arrival order.
    List<JsonElement> values() {
        return values;
    }

    /// Processes an answer to `consume_next` in the order `assigned`, `records`, `revoked`. A fenced consumer loses all
    /// its partitions.
    ///
    /// @return the number of records
    int took(String consumer, JsonObject answer) throws StepFailed {
        for (var partition : array(answer, "assigned")) {
            assigned(consumer, partition.getAsInt());
        }
        var records = array(answer, "records");
        for (var record : records) {
            took(consumer, partitionsOf(consumer), record.getAsJsonObject());
        }
        for (var partition : array(answer, "revoked")) {
            if (partitionsOf(consumer).remove(partition.getAsInt()) == null) {
                throw new StepFailed(consumer + " gave back partition " + partition + ", which it did not have");
            }
        }
        if (isFenced(answer)) {
            partitionsOf(consumer).clear();
        }
        return records.size();
    }

    /// Returns whether the consumer was fenced, which reassigns its partitions without a revocation.
    private static boolean isFenced(JsonObject answer) {
        return answer.get("error") instanceof JsonObject error && new JsonPrimitive(FENCED).equals(error.get("reason"));
    }

    private void assigned(String consumer, int partition) throws StepFailed {
        for (var other : owned.entrySet()) {
            if (!other.getKey().equals(consumer)
                    && sameGroup(consumer, other.getKey())
                    && other.getValue().containsKey(partition)) {
                throw new StepFailed(consumer + " has partition " + partition + ", and " + other.getKey()
                        + " has not given it back");
            }
        }
        partitionsOf(consumer).put(partition, Optional.empty());
    }

    private boolean sameGroup(String one, String other) {
        var group = groups.getOrDefault(one, "");
        return !group.isEmpty() && group.equals(groups.get(other));
    }

    private void took(String consumer, Map<Integer, Optional<Long>> partitions, JsonObject record) throws StepFailed {
        if (!record.has("partition") || !record.has("offset")) {
            throw new StepFailed(consumer + " has a record without partition and offset: " + Expectation.brief(record));
        }
        int partition = record.get("partition").getAsInt();
        long offset = record.get("offset").getAsLong();
        var next = partitions.get(partition);
        if (next == null && groups.getOrDefault(consumer, "").isEmpty()) {
            next = Optional.empty(); // A consumer without a group gets no assignments.
        }
        if (next == null) {
            throw new StepFailed(consumer + " has a record of partition " + partition + ", which is not its own");
        }
        if (next.isPresent() && next.get() != offset) {
            throw new StepFailed(consumer + " has offset " + offset + " of partition " + partition + " where "
                    + next.get() + " was next");
        }
        partitions.put(partition, Optional.of(offset + 1));
        values.add(Optional.ofNullable(record.get("value")).orElse(JsonNull.INSTANCE));
    }

    private Map<Integer, Optional<Long>> partitionsOf(String consumer) {
        return owned.computeIfAbsent(consumer, _ -> new TreeMap<>());
    }

    private static JsonArray array(JsonObject answer, String key) {
        return answer.get(key) instanceof JsonArray array ? array : new JsonArray();
    }
}
