package io.weirlog.kafka;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.weirlog.kafka.network.HandlerRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.jspecify.annotations.Nullable;

/// Finds the fields of Kafka's request schemas that no [Script] fills. Thread-safe.
///
/// A request fills a field if the value is neither the schema's default nor a sign of absence (null, empty or -1), and
/// Kafka answers without an error. Each field must be filled in each served version, and by each [Membership.Kind] of
/// member that sends the request.
final class FilledFields {
    /// @param path the API's name, the enclosing fields and the field, joined by dots
    /// @param member empty for any client
    private record Use(String path, int version, Optional<Membership.Kind> member) {}

    private final Set<Use> missing = ConcurrentHashMap.newKeySet();
    /// The defaults that the schemas state, by [#key].
    private final Map<String, String> defaults = new HashMap<>();

    FilledFields(HandlerRegistry served) throws IOException {
        for (var row : served.all()) {
            readDefaults(row.key());
            for (int version = row.minVersion(); version <= row.maxVersion(); version++) {
                expect(row.key(), version);
            }
        }
    }

    /// Kafka's jar has the JSON from which its schemas are generated. Only that form has the defaults.
    private void readDefaults(ApiKeys api) throws IOException {
        var file = "/common/message/" + api.name + "Request.json";
        try (var json = Objects.requireNonNull(ApiKeys.class.getResourceAsStream(file), file)) {
            var text = new String(json.readAllBytes(), StandardCharsets.UTF_8);
            readDefaults(api.name, JsonParser.parseString(text).getAsJsonObject());
        }
    }

    private void readDefaults(String path, JsonObject field) {
        if (field.has("default")) {
            defaults.put(key(path), field.get("default").getAsString());
        }
        if (field.has("fields")) {
            for (var element : field.getAsJsonArray("fields")) {
                var inner = element.getAsJsonObject();
                readDefaults(path + "." + inner.get("name").getAsString(), inner);
            }
        }
    }

    /// The JSON has names in camel case, and the schemas in snake case.
    private static String key(String path) {
        return path.replace("_", "").toLowerCase(Locale.ROOT);
    }

    private void expect(ApiKeys api, int version) {
        for (var path : paths(api.name, SchemaRequest.schema(api, version))) {
            missing.add(new Use(path, version, Optional.empty()));
            for (var member : Membership.Kind.values()) {
                if (member.sends(api, version)) {
                    missing.add(new Use(path, version, Optional.of(member)));
                }
            }
        }
    }

    private static List<String> paths(String parent, Schema schema) {
        var paths = new ArrayList<String>();
        for (var bound : schema.fields()) {
            for (Field field :
                    bound.def.type instanceof TaggedFields tags ? tags.fields().values() : List.of(bound.def)) {
                var path = parent + "." + field.name;
                paths.addAll(
                        field.type.arrayElementType().orElse(field.type) instanceof Schema inner
                                ? paths(path, inner)
                                : List.of(path));
            }
        }
        return paths;
    }

    /// Records a request that Kafka has answered without an error.
    void add(Session.Outcome success, Optional<Membership.Kind> member) {
        visit(success.step().api().name, success.request(), path -> {
            missing.remove(new Use(path, success.version(), Optional.empty()));
            missing.remove(new Use(path, success.version(), member));
        });
    }

    private void visit(String path, @Nullable Object value, Consumer<String> filled) {
        if (value instanceof Struct struct) {
            SchemaRequest.forEachField(struct, (name, inner) -> visit(path + "." + name, inner, filled));
        } else if (value instanceof Object[] elements) {
            Arrays.stream(elements).forEach(element -> visit(path, element, filled));
        } else if (value != null && fills(value, defaults.get(key(path)))) {
            filled.accept(path);
        }
    }

    private static boolean fills(Object value, @Nullable String stated) {
        return switch (value) {
            case Boolean flag -> flag != Boolean.parseBoolean(stated);
            case Number number ->
                number.longValue() != -1
                        && number.longValue() != (stated == null || stated.equals("null") ? 0 : Long.decode(stated));
            case ByteBuffer bytes -> bytes.hasRemaining();
            default -> !value.equals("") && !value.equals(Uuid.ZERO_UUID);
        };
    }

    /// Returns each field that was not filled, with its versions, in alphabetical order.
    List<String> missing() {
        var versions = new TreeMap<String, Set<Integer>>();
        for (var use : missing) {
            var name = use.path() + use.member().map(member -> " as " + member).orElse("");
            versions.computeIfAbsent(name, _ -> new TreeSet<>()).add(use.version());
        }
        return versions.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue())
                .toList();
    }
}
