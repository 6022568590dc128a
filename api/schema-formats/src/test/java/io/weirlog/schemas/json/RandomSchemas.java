package io.weirlog.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;

/// Generates schemas, their mutations, and documents that are likely to match. All three draw on a few names and
/// values, so that they often meet.
final class RandomSchemas {
    static final String REFERENCE = "https://schemas.invalid/common.json";

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final List<String> DRAFTS = List.of(
            "http://json-schema.org/draft-04/schema#",
            "http://json-schema.org/draft-06/schema#",
            "http://json-schema.org/draft-07/schema#",
            "https://json-schema.org/draft/2019-09/schema",
            "https://json-schema.org/draft/2020-12/schema");
    private static final List<String> TYPES =
            List.of("null", "boolean", "integer", "number", "string", "array", "object");
    private static final List<String> NAMES = List.of("a", "b", "c", "ab");
    private static final List<String> STRINGS = List.of("", "a", "b", "ab", "abc", "2020-01-01");
    private static final List<String> PATTERNS = List.of("^a", "b$", "^.$");

    private final Random random;
    private final int draft;

    RandomSchemas(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        draft = random.nextInt(DRAFTS.size());
    }

    /// Returns a schema under `main`, and the schema that it may reference under `common`.
    ObjectNode bundle() {
        var bundle = JSON.objectNode();
        var main = schema(3, true)
                .put("$schema", DRAFTS.get(draft))
                .put(draft == 0 ? "id" : "$id", "https://schemas.invalid/main.json");
        main.putObject("definitions").set("d", schema(2, true));
        var common = schema(1, false).put("$schema", DRAFTS.get(draft));
        common.putObject("definitions").set("d", schema(2, false));
        bundle.set("main", main);
        bundle.set("common", common);
        return bundle;
    }

    ObjectNode mutate(ObjectNode original) {
        var bundle = original.deepCopy();
        for (int i = random.nextInt(4); i >= 0 || bundle.equals(original); i--) {
            boolean main = random.nextInt(6) > 0;
            var places = new ArrayList<ObjectNode>();
            collect(bundle.path(main ? "main" : "common"), places);
            var place = pick(places);
            var keys = place.propertyStream()
                    .map(Map.Entry::getKey)
                    .filter(key ->
                            !List.of("$schema", "$id", "id", "definitions").contains(key))
                    .filter(key -> !place.get(key).isBoolean() || key.endsWith("Properties"))
                    .toList();
            if (!keys.isEmpty() && random.nextBoolean()) {
                drop(place, pick(keys));
            } else {
                keyword(
                        place,
                        place.path("type").isTextual() && random.nextInt(4) > 0
                                ? place.get("type").asText()
                                : "",
                        1,
                        main);
            }
        }
        return bundle;
    }

    private void drop(ObjectNode place, String key) {
        if (place.get(key) instanceof ArrayNode array && array.size() > 1) {
            array.remove(random.nextInt(array.size()));
        } else if (key.equals("properties") && !place.get(key).isEmpty()) {
            place.withObjectProperty(key).remove(place.get(key).fieldNames().next());
        } else {
            place.remove(key);
            if (draft == 0 && key.endsWith("imum")) {
                place.remove("exclusiveM" + key.substring(1));
            }
        }
    }

    private static void collect(JsonNode schema, List<ObjectNode> places) {
        if (schema instanceof ObjectNode object) {
            places.add(object);
            for (var entry : object.properties()) {
                String key = entry.getKey();
                if (List.of(
                                "properties",
                                "patternProperties",
                                "definitions",
                                "dependencies",
                                "dependentSchemas",
                                "dependentRequired")
                        .contains(key)) {
                    entry.getValue().forEach(child -> collect(child.isObject() ? child : JSON.nullNode(), places));
                } else if (!key.equals("enum") && !key.equals("const")) {
                    collect(entry.getValue(), places);
                }
            }
        } else {
            schema.forEach(child -> collect(child, places));
        }
    }

    private ObjectNode schema(int depth, boolean refers) {
        var schema = JSON.objectNode();
        String type = depth > 1 && random.nextBoolean() ? "object" : pick(TYPES);
        if (depth > 0 && random.nextInt(4) == 0) {
            choice(schema, depth, refers);
        } else if (random.nextInt(8) > 0) {
            schema.put("type", type);
        }
        for (int i = random.nextInt(type.equals("object") ? 5 : 3); i > 0; i--) {
            keyword(schema, random.nextInt(5) == 0 ? "" : type, depth, refers);
        }
        return schema;
    }

    /// Only a property or an item refers to its own document, so that no loop is empty.
    private JsonNode child(int depth, boolean refers) {
        if (random.nextInt(4) > 0) {
            return schema(depth - 1, refers);
        }
        var targets = List.of("#", "#/definitions/d", "common.json", REFERENCE + "#/definitions/d");
        return JSON.objectNode().put("$ref", pick(targets.subList(0, refers ? 4 : 2)));
    }

    private void choice(ObjectNode schema, int depth, boolean refers) {
        var branches = schema.withArrayProperty(pick(List.of("anyOf", "oneOf", "allOf")));
        for (int i = branches.isEmpty() ? 2 : 1; i > 0; i--) {
            var branch = schema(depth - 1, refers);
            if (random.nextInt(4) == 0) {
                branch.put("type", "object").putArray("required").add("a");
                branch.withObjectProperty("properties")
                        .putObject("a")
                        .putArray("enum")
                        .add(pick(STRINGS));
            }
            branches.add(refers && random.nextInt(8) == 0 ? JSON.objectNode().put("$ref", "common.json") : branch);
        }
    }

    private void keyword(ObjectNode schema, String type, int depth, boolean refers) {
        int kind = random.nextInt(8);
        switch (type) {
            case "integer", "number" -> {
                String end = pick(List.of("inimum", "aximum"));
                if (kind == 0) {
                    schema.put("multipleOf", pick(List.of(0.5, 1.0, 2.0, 4.0)));
                } else if (kind < 4 && draft > 0) {
                    schema.set("exclusiveM" + end, number(true));
                } else {
                    schema.set("m" + end, number(true));
                    if (kind < 4) {
                        schema.put("exclusiveM" + end, true);
                    }
                }
            }
            case "string" -> {
                switch (kind) {
                    case 0 -> schema.put("format", "date");
                    case 1, 2 -> schema.put("pattern", pick(PATTERNS));
                    default -> schema.put(pick(List.of("minLength", "maxLength")), random.nextInt(4));
                }
            }
            case "array" -> array(schema, Math.max(depth, 0), refers);
            case "object" -> object(schema, Math.max(depth, 0), refers);
            default -> {
                switch (depth > 0 ? kind : kind % 4) {
                    case 0 -> schema.put("description", pick(STRINGS));
                    case 1 ->
                        schema.putArray("type").add(pick(TYPES.subList(0, 3))).add(pick(TYPES.subList(3, 7)));
                    case 2 -> schema.withArrayProperty("enum").add(value(1)).add(value(0));
                    case 3 -> schema.set(random.nextBoolean() ? "const" : "default", value(0));
                    case 4 -> schema.set("not", schema(0, refers));
                    case 5 ->
                        List.of("if", pick(List.of("then", "else"))).forEach(key -> schema.set(key, schema(0, refers)));
                    default -> choice(schema, depth, refers);
                }
            }
        }
    }

    private void array(ObjectNode schema, int depth, boolean refers) {
        switch (random.nextInt(depth > 0 ? 8 : 2)) {
            case 0 -> schema.put(pick(List.of("minItems", "maxItems")), random.nextInt(3));
            case 1 -> schema.put("uniqueItems", true);
            case 2 -> schema.putArray(draft == 4 ? "prefixItems" : "items").add(child(depth, refers));
            case 3 -> schema.put(draft == 4 ? "items" : "additionalItems", false);
            case 4 -> schema.set("contains", child(depth, refers));
            default -> schema.set("items", child(depth, refers));
        }
    }

    private void object(ObjectNode schema, int depth, boolean refers) {
        switch (random.nextInt(depth > 0 ? 16 : 6)) {
            case 0 -> schema.put(pick(List.of("minProperties", "maxProperties")), random.nextInt(3));
            case 1 -> schema.putArray("required").add(pick(NAMES));
            case 2, 3 -> schema.put("additionalProperties", random.nextInt(5) == 0);
            case 4 ->
                schema.putObject(draft > 2 ? "dependentRequired" : "dependencies")
                        .putArray(pick(NAMES))
                        .add(pick(NAMES));
            case 5 -> {
                if (random.nextBoolean()) {
                    schema.putObject("propertyNames").put("maxLength", 1 + random.nextInt(2));
                } else {
                    schema.put("unevaluatedProperties", false);
                }
            }
            case 6 -> schema.set("additionalProperties", child(depth, refers));
            case 7 -> schema.withObjectProperty("patternProperties").set(pick(PATTERNS), child(depth, refers));
            case 8 ->
                schema.putObject(draft > 2 ? "dependentSchemas" : "dependencies")
                        .set(pick(NAMES), schema(depth - 1, refers));
            default -> schema.withObjectProperty("properties").set(pick(NAMES), child(depth, refers));
        }
    }

    JsonNode document(ObjectNode bundle) {
        return document(bundle.path("main"), bundle.path("main"), bundle.path("common"), 5);
    }

    private JsonNode document(JsonNode schema, JsonNode root, JsonNode common, int depth) {
        if (depth == 0 || random.nextInt(12) == 0) {
            return value(1);
        }
        if (schema.has("$ref")) {
            String[] parts = schema.get("$ref").asText().split("#", 2);
            var target = parts[0].isEmpty() ? root : common;
            return document(target.at(parts.length == 2 ? parts[1] : ""), target, common, depth - 1);
        }
        for (var key : List.of("enum", "anyOf", "oneOf", "allOf")) {
            if (schema.has(key) && random.nextInt(4) > 0) {
                var member = pick(schema.get(key).valueStream().toList());
                return key.equals("enum") ? member : document(member, root, common, depth);
            }
        }
        if (schema.has("const") && random.nextBoolean()) {
            return schema.get("const");
        }
        var types = schema.path("type");
        String type = types.isArray() ? pick(types.valueStream().toList()).asText() : types.asText(pick(TYPES));
        if (type.equals("object")) {
            var object = JSON.objectNode();
            for (var name : NAMES) {
                var declared = schema.path("properties").path(name);
                if (schema.path("required").path(0).asText().equals(name)
                        || random.nextInt(declared.isMissingNode() ? 5 : 2) == 0) {
                    object.set(
                            name,
                            document(
                                    declared.isMissingNode() ? schema.path("additionalProperties") : declared,
                                    root,
                                    common,
                                    depth - 1));
                }
            }
            return object;
        }
        if (type.equals("array")) {
            var array = JSON.arrayNode();
            var items = schema.has("prefixItems") ? schema.get("prefixItems") : schema.path("items");
            for (int i = random.nextInt(4); i > 0; i--) {
                array.add(document(items.isArray() ? items.path(array.size()) : items, root, common, depth - 1));
            }
            return array;
        }
        return scalar(type);
    }

    private JsonNode value(int depth) {
        return switch (depth == 0 ? 2 : random.nextInt(6)) {
            case 0 -> JSON.arrayNode().add(value(0));
            case 1 -> JSON.objectNode().set(pick(NAMES), value(0));
            default -> scalar(pick(TYPES));
        };
    }

    private JsonNode scalar(String type) {
        return switch (type) {
            case "null" -> JSON.nullNode();
            case "boolean" -> JSON.booleanNode(random.nextBoolean());
            case "integer", "number" -> number(type.equals("number"));
            default -> JSON.textNode(pick(STRINGS));
        };
    }

    private JsonNode number(boolean fractions) {
        int whole = random.nextInt(-2, 5);
        return fractions && random.nextInt(3) == 0 ? JSON.numberNode(whole + 0.5) : JSON.numberNode(whole);
    }

    private <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }
}
