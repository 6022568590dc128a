package io.weirlog.kafka;

import static java.util.stream.Collectors.joining;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A response in a form in which those of two brokers can be compared. Arrays have no order, and what a broker
/// chooses by itself is reduced to its meaning.
final class Answer {
    /// Prose, addresses and measurements.
    private static final Set<String> IGNORED = Set.of(
            "documentation",
            "throttle_time_ms",
            "cluster_id",
            "port",
            "log_dir",
            "total_bytes",
            "usable_bytes",
            "finalized_features_epoch");
    /// Ids and times, of which only the presence counts.
    private static final Set<String> CHOSEN = Set.of(
            "producer_id",
            "transaction_start_time_ms",
            "log_append_time_ms",
            "last_fetch_timestamp",
            "last_caught_up_timestamp",
            "coordinator_epoch");
    /// Counters that may advance in steps of any size.
    private static final Set<String> COUNTERS = Set.of("member_epoch", "group_epoch", "assignment_epoch", "session_id");
    /// The fields that identify an element of an array.
    private static final List<String> KEYS = List.of(
            "name",
            "topic",
            "topic_name",
            "partition",
            "index",
            "partition_index",
            "partition_id",
            "group_id",
            "group_instance_id",
            "instance_id",
            "key",
            "resource_name",
            "user",
            "transactional_id",
            "api_key",
            "node_id",
            "broker_id",
            "first_offset",
            "mechanism",
            "source",
            "resource_type",
            "entity",
            "entity_name");
    /// The arrays whose elements the table of differences names one by one.
    private static final Set<String> NAMED = Set.of("configs", "supported_features", "finalized_features");

    private static final Pattern OWNED = Pattern.compile("e\\d+-.*|__.*|shared");

    private final Map<String, String> variables;
    private final List<String> chosen;
    private final String request;
    private final Set<String> errors = new TreeSet<>();
    private final Map<String, String> firstValues = new TreeMap<>();
    private final Object fields;

    /// An error message. Its words are the broker's own, so only its presence counts. Weirlog, which is `other`,
    /// may explain a refusal that Kafka leaves without a message.
    private record Message(Errors error, @Nullable String text) {
        Optional<String> difference(Message other) {
            boolean explains = other.error != Errors.NONE && other.form().equals("text");
            return explains || (text == null) == (other.text == null)
                    ? Optional.empty()
                    : Optional.of(form() + "/" + other.form());
        }

        private String form() {
            return text == null ? "null" : text.isEmpty() ? "empty" : "text";
        }
    }

    /// @param chosen further fields of which only the presence counts
    /// @param request the values that the request named, as text. Entries about other owners' names are dropped.
    Answer(Struct response, Map<String, String> variables, List<String> chosen, String request) {
        this.chosen = chosen;
        this.variables = variables;
        this.request = request;
        this.fields = fields(response);
    }

    /// Stands for a closed connection.
    Answer() {
        this.variables = Map.of();
        this.chosen = List.of();
        this.request = "";
        this.fields = Map.of();
        errors.add("closed");
    }

    /// The names of all errors, or `NONE`.
    String errors() {
        return errors.isEmpty() ? "NONE" : String.join("+", errors);
    }

    /// The first value of each field, as the broker sent it.
    Map<String, String> firstValues() {
        return firstValues;
    }

    /// The differing errors, or else the differing fields, each with an example.
    SortedMap<String, String> differences(Answer other) {
        var found = new TreeMap<String, String>();
        if (errors.equals(other.errors)) {
            compare("", "", fields, other.fields, found);
        } else {
            found.put(errors() + "/" + other.errors(), "");
        }
        return found;
    }

    private static void compare(
            String entry, String field, @Nullable Object one, @Nullable Object other, Map<String, String> found) {
        if (one instanceof Map<?, ?> left && other instanceof Map<?, ?> right) {
            var keys = new TreeSet<String>();
            left.keySet().forEach(key -> keys.add((String) key));
            right.keySet().forEach(key -> keys.add((String) key));
            for (var key : keys) {
                var isElement = key.startsWith("[");
                var named = isElement && NAMED.contains(field) ? key : entry;
                compare(named, isElement ? field : key, left.get(key), right.get(key), found);
            }
        } else if (one instanceof Message left && other instanceof Message right) {
            left.difference(right)
                    .ifPresent(how -> found.putIfAbsent(field + "=" + how, brief(left) + " / " + brief(right)));
        } else if (!Objects.equals(one, other)) {
            found.putIfAbsent(field + entry, brief(one) + " / " + brief(other));
        }
    }

    private static String brief(@Nullable Object value) {
        var text = String.valueOf(value);
        return text.length() > 160 ? text.substring(0, 160) + "…" : text;
    }

    private Map<String, Object> fields(Struct struct) {
        var result = new TreeMap<String, Object>();
        SchemaRequest.forEachField(struct, (name, value) -> put(result, name, value));
        return result;
    }

    private void put(Map<String, Object> result, String name, @Nullable Object value) {
        if (name.endsWith("error_message")) {
            var code = String.valueOf(result.getOrDefault(name.replace("message", "code"), "0"));
            result.put(name, new Message(Errors.forCode(Short.parseShort(code)), (String) value));
        } else if (!IGNORED.contains(name)) {
            result.put(name, value(name, value));
            return;
        }
        if (value != null) {
            firstValues.putIfAbsent(name, value.toString());
        }
    }

    private Object value(String name, @Nullable Object value) {
        return switch (value) {
            // Clients treat a missing list of aborted transactions as an empty one.
            case null -> name.equals("aborted_transactions") ? Map.of() : "null";
            case Struct struct -> fields(struct);
            case Object[] elements -> elements(name, elements);
            case MemoryRecords records -> batches(records);
            case ByteBuffer bytes when name.equals("auth_bytes") -> bytes.hasRemaining() ? "some" : "";
            case ByteBuffer bytes -> bytes.remaining() + " bytes, hash " + Arrays.hashCode(Utils.toArray(bytes));
            default -> {
                firstValues.putIfAbsent(name, value.toString());
                yield scalar(name, value);
            }
        };
    }

    private String scalar(String name, Object value) {
        var text = value.toString();
        if (name.endsWith("error_code") && value instanceof Short code && code != 0) {
            errors.add(Errors.forCode(code).name());
        }
        if (name.equals("leader_epoch") && text.equals(variables.get(name))) {
            return "present";
        }
        var isChosen = switch (value) {
            case Uuid id -> !id.equals(Uuid.ZERO_UUID);
            case Number number ->
                ((CHOSEN.contains(name) || chosen.contains(name)) && number.longValue() >= 0)
                        || (COUNTERS.contains(name) && number.longValue() > 0);
            default -> (name.equals("member_id") || name.equals("leader")) && !text.isEmpty();
        };
        return isChosen ? "chosen" : text;
    }

    private Object elements(String name, Object[] elements) {
        var result = new TreeMap<String, Object>();
        for (var element : elements) {
            if (element instanceof Struct struct && isForeign(struct)) {
                continue;
            }
            var value = value(name, element);
            var key = value instanceof Map<?, ?> map
                    ? KEYS.stream()
                            .filter(map::containsKey)
                            .map(one -> String.valueOf(map.get(one)))
                            .collect(joining(" ", "[", "]"))
                    : "[" + value + "]";
            while (result.containsKey(key)) {
                key += "'";
            }
            result.put(key, value);
        }
        return result;
    }

    /// Whether the entry is about an internal topic, or about a name of another run of a script.
    private boolean isForeign(Struct struct) {
        for (var field : struct.schema().fields()) {
            var value = struct.get(field);
            if (field.def.name.equals("entity") && value instanceof Object[] parts) {
                return Arrays.stream(parts).anyMatch(part -> isForeign((Struct) part));
            }
            if (value instanceof String name
                    && (OWNED.matcher(name).matches() || (name.isEmpty() && field.def.name.equals("group_id")))
                    && KEYS.contains(field.def.name)
                    && !name.startsWith(variables.get("own") + "-")
                    && (name.isEmpty() ? struct.schema().get("error_code") == null : !request.contains(name))) {
                return true;
            }
        }
        return false;
    }

    private String batches(MemoryRecords records) {
        var lines = new ArrayList<String>();
        for (var batch : records.batches()) {
            var line = new StringBuilder(batch.baseOffset() + "-" + batch.lastOffset());
            line.append(' ').append(scalar("leader_epoch", batch.partitionLeaderEpoch()));
            line.append(' ').append(batch.compressionType()).append(' ').append(batch.timestampType());
            line.append(' ').append(batch.producerEpoch()).append(' ').append(batch.baseSequence());
            for (var record : batch) {
                line.append(' ').append(Arrays.toString(Utils.toNullableArray(record.key())));
                if (!batch.isControlBatch()) {
                    line.append(Arrays.hashCode(Utils.toNullableArray(record.value())));
                }
            }
            lines.add(line.toString());
        }
        return lines.toString();
    }

    @Override
    public String toString() {
        return errors() + " " + fields;
    }
}
