package io.weirlog.kafka;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.jspecify.annotations.Nullable;

/// Builds the body of any request from its schema: a step's values, with at most one [Edge] among them.
final class SchemaRequest {
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");
    /// Longer than a topic's name or an offset's note may be. Kafka's error messages repeat a string, and must
    /// themselves fit into 32,767 bytes.
    private static final int LONG_CHARS = 5_000;
    /// Kafka's answer to these depends on a race, or Kafka does not answer, or would allocate that many partitions.
    private static final Set<String> UNSTABLE = Set.of(
            "timeout_ms=0",
            "timeout_ms=-1",
            "rebalance_timeout_ms=0",
            "rebalance_timeout_ms=-1",
            "count=max",
            "records=null");

    /// An unusual value for one field.
    ///
    /// @param parent the name of the array that contains the field, or empty
    record Edge(String parent, String field, String value) {
        @Override
        public String toString() {
            return field + "=" + value;
        }
    }

    private final Map<String, String> values;
    private final Map<String, String> variables;
    private final Optional<Edge> edge;

    SchemaRequest(Map<String, String> values, Map<String, String> variables, Optional<Edge> edge) {
        this.values = values;
        this.variables = variables;
        this.edge = edge;
    }

    /// All edge values for the fields that a request with these values contains.
    static List<Edge> edges(ApiKeys api, int version, Map<String, String> values) {
        var edges = new ArrayList<Edge>();
        new SchemaRequest(values, Map.of(), Optional.empty()).collect(schema(api, version), "", edges);
        // A Produce request without acks has no answer.
        edges.removeIf(edge -> UNSTABLE.contains(edge.toString()) || edge.equals(new Edge("", "acks", "0")));
        return edges;
    }

    static Schema schema(ApiKeys api, int version) {
        return api.messageType.requestSchemas()[version];
    }

    /// Visits the fields of a message, and those of its tagged fields that are present.
    static void forEachField(Struct struct, BiConsumer<String, @Nullable Object> visitor) {
        for (var field : struct.schema().fields()) {
            if (field.def.type instanceof TaggedFields tags) {
                var present = (Map<?, ?>) struct.get(field);
                tags.fields().forEach((tag, tagged) -> {
                    if (present.containsKey(tag)) {
                        visitor.accept(tagged.name, present.get(tag));
                    }
                });
            } else {
                visitor.accept(field.def.name, struct.get(field));
            }
        }
    }

    private void collect(Schema schema, String parent, List<Edge> edges) {
        for (var field : schema.fields()) {
            var name = field.def.name;
            var type = field.def.type;
            var ordinary = ordinary(parent, name, type);
            var found = new ArrayList<String>();
            if (type.isNullable()) {
                found.add("null");
            }
            if (type.isArray()) {
                found.add("none");
            }
            var element = type.arrayElementType().orElse(type);
            if (!(element instanceof Schema inner)) {
                found.addAll(edgeValues(element));
            } else if (ordinary.equals("one")) {
                collect(inner, name, edges);
            }
            found.remove(ordinary);
            found.forEach(value -> edges.add(new Edge(parent, name, value)));
        }
    }

    private static List<String> edgeValues(Type type) {
        return switch (kind(type)) {
            case "BOOLEAN" -> List.of("true", "false");
            case "INT8", "INT16", "INT32", "INT64", "FLOAT64" -> List.of("-1", "0", "max");
            case "STRING" -> List.of("empty", "unknown", "long");
            case "UUID" -> List.of("empty", "unknown");
            case "BYTES" -> List.of("empty", "long");
            case "RECORDS" -> List.of("empty");
            default -> List.of();
        };
    }

    private static String kind(Type type) {
        return type.toString().replaceAll("COMPACT_|NULLABLE_", "");
    }

    private String ordinary(String parent, String name, Type type) {
        var plain = type.arrayElementType().orElse(type) instanceof Schema
                ? "one"
                : kind(type).equals("BOOLEAN") ? "false" : "0";
        return values.getOrDefault(parent + "." + name, values.getOrDefault(name, plain));
    }

    Struct body(ApiKeys api, int version) {
        return struct(schema(api, version), "");
    }

    private Struct struct(Schema schema, String parent) {
        var struct = new Struct(schema);
        for (var field : schema.fields()) {
            var name = field.def.name;
            var text = edge.filter(
                            one -> one.parent().equals(parent) && one.field().equals(name))
                    .map(Edge::value)
                    .orElseGet(() -> ordinary(parent, name, field.def.type));
            struct.set(
                    field,
                    field.def.type instanceof TaggedFields tags
                            ? tagged(tags, parent)
                            : value(name, field.def.type, text));
        }
        return struct;
    }

    /// Returns the tagged fields that the step lists under `tags`.
    private Map<Integer, @Nullable Object> tagged(TaggedFields tags, String parent) {
        var wanted = List.of(values.getOrDefault("tags", "").split(",", -1));
        var present = new TreeMap<Integer, @Nullable Object>();
        tags.fields().forEach((tag, field) -> {
            if (wanted.contains(field.name)) {
                present.put(tag, value(field.name, field.type, ordinary(parent, field.name, field.type)));
            }
        });
        return present;
    }

    private @Nullable Object value(String name, Type type, String text) {
        if (text.equals("null") && type.isNullable()) {
            return null;
        }
        if (type.isArray()) {
            var element = type.arrayElementType().orElseThrow();
            return text.equals("none") || text.equals("null")
                    ? new Object[0]
                    : Arrays.stream(text.split(",", -1))
                            .map(one -> value(name, element, one))
                            .toArray();
        }
        return type instanceof Schema schema ? forElement(text).struct(schema, name) : scalar(kind(type), expand(text));
    }

    private SchemaRequest forElement(String element) {
        var inner = new HashMap<>(variables);
        inner.put("element", element);
        return new SchemaRequest(values, inner, edge);
    }

    private Object scalar(String kind, String text) {
        return switch (kind) {
            case "BOOLEAN" -> Boolean.parseBoolean(text);
            case "INT8" -> (byte) number(text, Byte.MAX_VALUE);
            case "INT16" -> (short) number(text, Short.MAX_VALUE);
            case "INT32" -> (int) number(text, Integer.MAX_VALUE);
            case "INT64" -> number(text, Long.MAX_VALUE);
            case "FLOAT64" -> (double) number(text, Long.MAX_VALUE);
            case "STRING" -> string(text);
            case "BYTES" ->
                ByteBuffer.wrap(
                        SampleBytes.of(string(text), expand("$topic"), Integer.parseInt(expand("$generation_id"))));
            case "UUID" ->
                text.equals("empty") ? Uuid.ZERO_UUID : text.equals("unknown") ? new Uuid(7, 7) : Uuid.fromString(text);
            case "RECORDS" ->
                SampleBytes.records(
                        text,
                        Long.parseLong(expand("$producer_id")),
                        Short.parseShort(expand("$producer_epoch")),
                        Integer.parseInt(values.getOrDefault("sequence", "0")));
            default -> throw new IllegalArgumentException("no values of the type " + kind);
        };
    }

    private static long number(String text, long max) {
        return text.equals("max") ? max : Long.parseLong(text);
    }

    private String string(String text) {
        return switch (text) {
            case "empty", "null" -> "";
            case "unknown" -> expand("$own-unknown");
            case "long" -> expand("$own-") + "x".repeat(LONG_CHARS);
            default -> text;
        };
    }

    private String expand(String text) {
        return VARIABLE.matcher(text)
                .replaceAll(
                        name -> Matcher.quoteReplacement(Objects.requireNonNull(variables.get(name.group(1)), text)));
    }
}
