package io.weirlog.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weirlog.schemas.SchemaSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.avro.Schema;

/// Generates a series of texts, in which each may use the types of the earlier ones, and changes it as authors do.
/// Some results are invalid.
final class RandomSchemas {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final List<String> PRIMITIVES =
            List.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");
    private static final List<String> LOGICAL = List.of(
            "int date",
            "int time-millis",
            "long time-micros",
            "long timestamp-millis",
            "long timestamp-micros",
            "long timestamp-nanos",
            "long local-timestamp-millis",
            "long local-timestamp-nanos",
            "bytes decimal",
            "string uuid");

    private final Random random;
    private final List<String> defined = new ArrayList<>();
    private int serial;

    RandomSchemas(Random random) {
        this.random = random;
    }

    static SchemaSource source(ArrayNode texts) {
        var references = new ArrayList<SchemaSource.Reference>();
        for (int i = 0; i < texts.size() - 1; i++) {
            references.add(new SchemaSource.Reference("r" + i, texts.get(i).toString()));
        }
        return new SchemaSource(texts.get(texts.size() - 1).toString(), references);
    }

    /// The registry stores invalid defaults, so the library must too. Its reader still fails if it needs one.
    static Schema byLibrary(SchemaSource source) {
        var parser = new Schema.Parser().setValidateDefaults(false);
        source.references().forEach(reference -> parser.parse(reference.text()));
        return parser.parse(source.text());
    }

    ArrayNode texts() {
        var texts = JSON.arrayNode();
        for (int i = random.nextInt(3); i > 0; i--) {
            texts.add(named(2));
        }
        return texts.add(random.nextInt(8) == 0 ? union(3) : record(3));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private JsonNode type(int depth) {
        return depth > 0 && random.nextInt(4) == 0 ? union(depth) : branch(depth);
    }

    private JsonNode branch(int depth) {
        return switch (random.nextInt(depth > 0 ? 10 : 5)) {
            case 0, 1, 2 -> JSON.textNode(any(PRIMITIVES));
            case 3 -> {
                var words = any(LOGICAL).split(" ", -1);
                var type = JSON.objectNode().put("type", words[0]).put("logicalType", words[1]);
                yield words[1].equals("decimal") ? type.put("precision", 20).put("scale", 3) : type;
            }
            case 4 -> JSON.textNode(any(defined.isEmpty() ? PRIMITIVES : defined));
            case 5 -> JSON.objectNode().put("type", "array").set("items", type(depth - 1));
            case 6 -> JSON.objectNode().put("type", "map").set("values", type(depth - 1));
            default -> named(depth - 1);
        };
    }

    private ArrayNode union(int depth) {
        var union = JSON.arrayNode();
        if (random.nextBoolean()) {
            union.add("null");
        }
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            var branch = branch(depth - 1);
            if (union.valueStream().noneMatch(other -> nameOf(other).equals(nameOf(branch)))) {
                union.add(branch);
            }
        }
        return union;
    }

    private static String nameOf(JsonNode type) {
        return type.path("name").asText(type.path("type").asText(type.asText()));
    }

    private ObjectNode definition(String kind) {
        var name = any(List.of("a.", "b.")) + "T" + serial++;
        defined.add(name);
        return JSON.objectNode().put("type", kind).put("name", name);
    }

    private ObjectNode named(int depth) {
        return switch (random.nextInt(4)) {
            case 0 -> definition("fixed").put("size", 1 + random.nextInt(3));
            case 1 ->
                definition("enum")
                        .set("symbols", JSON.arrayNode().add("A").add("B").add("C"));
            default -> record(depth);
        };
    }

    private ObjectNode record(int depth) {
        var record = definition("record");
        var fields = record.putArray("fields");
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            fields.add(field(depth));
        }
        return record;
    }

    private ObjectNode field(int depth) {
        var field = JSON.objectNode().put("name", "f" + serial++);
        var type = type(depth);
        field.set("type", type);
        if (random.nextBoolean()) {
            field.set("default", defaultOf(type));
        }
        return field;
    }

    private JsonNode defaultOf(JsonNode type) {
        if (type.isArray()) {
            return defaultOf(type.get(random.nextInt(3) == 0 ? random.nextInt(type.size()) : 0));
        }
        return switch (type.path("type").asText(type.asText())) {
            case "null" -> JSON.nullNode();
            case "boolean" -> JSON.booleanNode(true);
            case "int", "long" -> JSON.numberNode(7);
            case "float", "double" -> random.nextBoolean() ? JSON.numberNode(1.5) : JSON.numberNode(1);
            case "array" -> JSON.arrayNode().add(defaultOf(type.path("items")));
            case "map" -> JSON.objectNode().set("k", defaultOf(type.path("values")));
            case "record" -> {
                var value = JSON.objectNode();
                type.path("fields").forEach(field -> value.set(nameOf(field), defaultOf(field.path("type"))));
                yield value;
            }
            default -> JSON.textNode("A");
        };
    }

    ArrayNode mutated(ArrayNode original) {
        var texts = original.deepCopy();
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            var objects = new ArrayList<ObjectNode>();
            collect(texts, objects);
            var owners = objects.stream().filter(node -> node.has("name")).toList();
            if (owners.isEmpty()) {
                return texts.removeAll().add(union(2));
            }
            var node = any(owners);
            if (nameOf(node).startsWith("f")) {
                changeField(node, any(owners));
            } else if (random.nextInt(3) == 0) {
                texts = renamed(texts, node);
            } else {
                changeDefinition(node);
            }
        }
        return texts;
    }

    private static void collect(JsonNode node, List<ObjectNode> objects) {
        if (node instanceof ObjectNode object) {
            objects.add(object);
        }
        node.forEach(child -> collect(child, objects));
    }

    private void changeField(ObjectNode field, ObjectNode other) {
        var type = field.path("type");
        switch (random.nextInt(6)) {
            case 0 -> {
                field.withArrayProperty("aliases").add(nameOf(field));
                field.put("name", "f" + serial++);
            }
            case 1 -> field.withArrayProperty("aliases").add(nameOf(other));
            case 2 -> field.put("type", any(PRIMITIVES)).remove("default");
            case 3 -> field.put("name", "f" + serial++);
            default -> {
                if (!(type instanceof ArrayNode union)) {
                    field.putArray("type").add(type).add(any(PRIMITIVES));
                } else if (union.size() > 1 && random.nextBoolean()) {
                    union.remove(random.nextInt(union.size()));
                } else {
                    union.insert(0, branch(1));
                }
            }
        }
    }

    private void changeDefinition(ObjectNode type) {
        if (random.nextInt(6) == 0) {
            type.withArrayProperty("aliases").add(any(defined));
        } else if (type.has("size")) {
            type.put("size", 1 + random.nextInt(3));
        } else if (type.get("symbols") instanceof ArrayNode symbols) {
            switch (random.nextInt(3)) {
                case 0 -> symbols.insert(0, "S" + serial++);
                case 1 -> symbols.remove(symbols.size() - 1);
                default -> type.put("default", "A");
            }
        } else if (type.get("fields") instanceof ArrayNode fields) {
            if (fields.isEmpty() || random.nextBoolean()) {
                fields.add(field(2));
            } else {
                fields.remove(random.nextInt(fields.size()));
            }
        }
    }

    private ArrayNode renamed(ArrayNode texts, ObjectNode type) {
        var old = nameOf(type);
        var name = random.nextBoolean() ? "c." + Names.simple(old) : "a.T" + serial++;
        replace(texts, old, name);
        if (random.nextBoolean()) {
            type.withArrayProperty("aliases").add(old);
        }
        return texts;
    }

    private static void replace(JsonNode node, String old, String name) {
        if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                if (array.get(i).asText().equals(old)) {
                    array.set(i, name);
                }
            }
        }
        node.properties().stream()
                .filter(property -> property.getValue().asText().equals(old))
                .forEach(property -> property.setValue(JSON.textNode(name)));
        node.forEach(child -> replace(child, old, name));
    }
}
