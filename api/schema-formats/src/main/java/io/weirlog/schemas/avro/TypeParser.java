package io.weirlog.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;

/// Builds the library's types and the canonical text from a series of texts, which share their names.
///
/// The library's factories validate names, fields, symbols and unions. They get no defaults, whose validation can take
/// exponential time, and only the properties of logical types, so that no property can name a class.
///
/// A text may use a type before it defines it. The canonical text then has the definition at the first use, because
/// most clients, and brokers before 0.5.0, cannot parse the other order.
final class TypeParser {
    private static final int NAMES_MAX = 50_000;
    static final Set<String> PRIMITIVES =
            Set.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");

    record Parsed(Schema schema, JsonNode text) {}

    private final Map<String, Schema> named = new LinkedHashMap<>();
    private final Map<String, ObjectNode> texts = new HashMap<>();
    private final Map<String, Schema> primitives = new HashMap<>();
    private final Set<String> definedInText = new HashSet<>();
    private final IdentityHashMap<Field, JsonNode> defaults = new IdentityHashMap<>();
    private Definitions ahead = new Definitions(NullNode.getInstance());
    private int names;
    private int depth;

    IdentityHashMap<Field, JsonNode> defaults() {
        return defaults;
    }

    List<Schema> named() {
        return List.copyOf(named.values());
    }

    /// Returns the canonical text of each type's last definition, by full name.
    Map<String, ObjectNode> texts() {
        return texts;
    }

    Parsed parse(String text) throws SchemaException {
        definedInText.clear();
        var json = AvroJson.schema(text);
        ahead = new Definitions(json);
        var root = type(json, "", "the schema");
        if (ahead.anyMoved()) {
            // The moved definitions may nest more deeply than a text can.
            var _ = AvroJson.schema(root.text().toString());
        }
        return root;
    }

    /// @param place names the enclosing field for errors
    private Parsed type(JsonNode node, String space, String place) throws SchemaException {
        depth++;
        try {
            if (node.isTextual()) {
                return reference(node.asText(), space, place);
            }
            if (node.isArray()) {
                return union(node, space, place);
            }
            if (!node.isObject()) {
                throw new SchemaException(place + " needs a type: a name, an object or an array");
            }
            var kind = text(node, "type", place);
            return switch (kind) {
                case "record", "error", "enum", "fixed" ->
                    ahead.hasMoved(node) ? moved(node, space, place) : definition(node, space, space, place);
                case "array" -> container(node, kind, "items", space, place);
                case "map" -> container(node, kind, "values", space, place);
                default ->
                    PRIMITIVES.contains(kind) && node.size() > 1
                            ? annotated(node, kind)
                            : reference(kind, space, place);
            };
        } catch (AvroRuntimeException | IllegalArgumentException | UnsupportedOperationException e) {
            throw new SchemaException(place + " is invalid: " + Refusal.quote(String.valueOf(e.getMessage())), e);
        } finally {
            depth--;
        }
    }

    private Parsed reference(String name, String space, String place) throws SchemaException {
        if (PRIMITIVES.contains(name)) {
            return new Parsed(primitives.computeIfAbsent(name, TypeParser::primitive), TextNode.valueOf(name));
        }
        var schema = named.getOrDefault(name.contains(".") ? name : Names.full(name, space), named.get(name));
        if (schema != null) {
            return new Parsed(schema, TextNode.valueOf(Names.relative(schema.getFullName(), space)));
        }
        var later = ahead.move(name, space)
                .orElseThrow(() -> new SchemaException(place + " uses the type " + Refusal.quote(name)
                        + ", which is neither defined in the schema nor in a reference"));
        if (depth > SchemaLimits.DEPTH_MAX) {
            throw new SchemaException("the schema exceeds the limit of " + SchemaLimits.DEPTH_MAX
                    + " levels once each type is defined at its first use: define " + Refusal.quote(name) + " earlier");
        }
        return definition(later.node(), later.space(), space, place);
    }

    /// Returns the name that takes the place of a moved definition.
    private Parsed moved(JsonNode node, String space, String place) throws SchemaException {
        var name = Definitions.fullName(node, space);
        var use = reference(Names.relative(name, space), space, place);
        if (!use.schema().getFullName().equals(name)) {
            throw new SchemaException(place + " cannot name the type " + name + ", which "
                    + use.schema().getFullName() + " hides: define it before its first use");
        }
        return use;
    }

    private static Schema primitive(String name) {
        return Schema.create(Schema.Type.valueOf(name.toUpperCase(Locale.ROOT)));
    }

    private static Parsed annotated(JsonNode node, String kind) {
        var schema = primitive(kind);
        LogicalValues.annotate(schema, node);
        return new Parsed(schema, withProperties(object().put("type", kind), node, AvroJson.keysOf(kind)));
    }

    private Parsed container(JsonNode node, String kind, String key, String space, String place)
            throws SchemaException {
        var inner = type(node.path(key), space, place);
        var text = object().put("type", kind);
        text.set(key, inner.text());
        return new Parsed(
                kind.equals("array") ? Schema.createArray(inner.schema()) : Schema.createMap(inner.schema()),
                withProperties(text, node, AvroJson.keysOf(kind)));
    }

    private Parsed union(JsonNode node, String space, String place) throws SchemaException {
        var branches = new ArrayList<Schema>();
        var text = JsonNodeFactory.instance.arrayNode();
        for (var item : node) {
            if (item.isArray()) {
                throw new SchemaException(place + " has a union directly within a union");
            }
            var branch = type(item, space, place);
            branches.add(branch.schema());
            text.add(branch.text());
        }
        return new Parsed(Schema.createUnion(branches), text);
    }

    /// @param inherited the namespace around the definition in the author's text
    /// @param outer the namespace around it in the canonical text
    private Parsed definition(JsonNode node, String inherited, String outer, String place) throws SchemaException {
        var kind = node.path("type").asText();
        var given = node.hasNonNull("namespace") ? text(node, "namespace", place) : inherited;
        var name = Names.checkFull(Names.full(text(node, "name", place), given));
        var space = Names.space(name);
        var aliases = Names.aliases(node);
        names += 1 + aliases.size();
        if (names > NAMES_MAX) {
            throw new SchemaException("the schema exceeds the limit of " + NAMES_MAX + " named types and aliases");
        }
        if (!definedInText.add(name)) {
            throw new SchemaException("the type " + name + " is defined twice");
        }
        var text = object().put("type", kind).put("name", Names.simple(name));
        if (!space.equals(outer)) {
            text.put("namespace", space);
        }
        copyText(node, "doc", text);
        var earlier = named.get(name);
        var schema = switch (kind) {
            case "enum" -> enumeration(node, name, text);
            case "fixed" -> fixed(node, name, text);
            default -> record(node, name, text);
        };
        withProperties(text, node, AvroJson.keysOf(kind));
        for (var alias :
                aliases.stream().map(a -> Names.full(a, space)).distinct().toList()) {
            schema.addAlias(Names.simple(alias), Names.space(alias));
            text.withArrayProperty("aliases")
                    .add(alias.contains(".") || space.isEmpty() ? Names.relative(alias, space) : "." + alias);
        }
        // Two references may each contain the same type.
        if (earlier != null && !outline(earlier).equals(outline(schema))) {
            throw new SchemaException("the type " + name + " has another definition in a reference");
        }
        named.putIfAbsent(name, schema);
        texts.put(name, text);
        return new Parsed(earlier == null ? schema : earlier, text);
    }

    private static Schema enumeration(JsonNode node, String name, ObjectNode text) throws SchemaException {
        var list = node.path("symbols");
        if (!list.isArray() || !list.valueStream().allMatch(JsonNode::isTextual)) {
            throw new SchemaException(name + " needs \"symbols\", an array of strings");
        }
        var symbols = new ArrayList<String>();
        for (var symbol : list) {
            symbols.add(Names.checkLength(symbol.asText()));
        }
        text.set("symbols", list);
        var fallback = node.hasNonNull("default") ? text(node, "default", name) : null;
        copyText(node, "default", text);
        return Schema.createEnum(name, null, null, symbols, fallback);
    }

    private static Schema fixed(JsonNode node, String name, ObjectNode text) throws SchemaException {
        var size = node.path("size");
        if (!size.isInt() || size.intValue() < 0 || size.intValue() > Types.RECORD_BYTES_MAX) {
            throw new SchemaException(name + " needs a \"size\" from 0 to the limit of " + Types.RECORD_BYTES_MAX
                    + ", not " + Refusal.quote(size.toString()));
        }
        text.set("size", size);
        var schema = Schema.createFixed(name, null, null, size.intValue());
        LogicalValues.annotate(schema, node);
        return schema;
    }

    private Schema record(JsonNode node, String name, ObjectNode text) throws SchemaException {
        if (!node.path("fields").isArray()) {
            throw new SchemaException(name + " needs \"fields\", an array");
        }
        var schema = Schema.createRecord(name, null, null, false);
        named.putIfAbsent(name, schema);
        var fields = new ArrayList<Field>();
        var fieldTexts = text.putArray("fields");
        var space = Names.space(name);
        for (var field : node.path("fields")) {
            fields.add(field(field, name, space, fieldTexts.addObject()));
        }
        schema.setFields(fields);
        return schema;
    }

    private Field field(JsonNode node, String owner, String space, ObjectNode text) throws SchemaException {
        var name = Names.checkLength(text(node, "name", "a field of " + owner));
        var place = owner + "." + name;
        var type = type(node.path("type"), space, place);
        var field = new Field(name, type.schema());
        text.put("name", name).set("type", type.text());
        copyText(node, "doc", text);
        if (node.has("default")) {
            text.set("default", node.get("default"));
            defaults.put(field, defaultValue(node.get("default"), type.schema()));
        }
        var order = node.path("order").asText("ascending").toLowerCase(Locale.ROOT);
        switch (order) {
            case "ascending" -> {}
            case "descending", "ignore" -> text.put("order", order);
            default -> throw new SchemaException(place + " needs the order ascending, descending or ignore");
        }
        for (var alias : Names.aliases(node)) {
            field.addAlias(alias);
            text.withArrayProperty("aliases").add(alias);
        }
        withProperties(text, node, AvroJson.FIELD_KEYS);
        return field;
    }

    /// The library takes a string such as "NaN" as the default of a floating-point field.
    private static JsonNode defaultValue(JsonNode value, Schema type) {
        boolean floating = type.getType() == Schema.Type.FLOAT || type.getType() == Schema.Type.DOUBLE;
        return floating && value.isTextual() ? DoubleNode.valueOf(Double.parseDouble(value.asText())) : value;
    }

    /// Returns the meaning of a definition. Nested definitions appear as names, since each is compared by itself.
    private List<Object> outline(Schema type) {
        var parts = new ArrayList<Object>(List.of(type.getType(), type.getAliases(), type.getObjectProps()));
        switch (type.getType()) {
            case ENUM -> parts.addAll(List.of(type.getEnumSymbols(), "" + type.getEnumDefault()));
            case FIXED -> parts.add(type.getFixedSize());
            default -> {
                for (var field : type.getFields()) {
                    parts.addAll(List.of(field.name(), field.aliases(), use(field.schema())));
                    parts.add(defaults.get(field));
                }
            }
        }
        return parts;
    }

    private static Object use(Schema type) {
        return switch (type.getType()) {
            case RECORD, ENUM, FIXED -> type.getFullName();
            default ->
                List.of(
                        type.getType(),
                        type.getObjectProps(),
                        Types.children(type).stream().map(TypeParser::use).toList());
        };
    }

    private static String text(JsonNode node, String key, String place) throws SchemaException {
        if (!node.path(key).isTextual()) {
            throw new SchemaException(place + " needs a string as \"" + key + "\"");
        }
        return node.path(key).asText();
    }

    private static void copyText(JsonNode from, String key, ObjectNode to) {
        if (from.path(key).isTextual()) {
            to.set(key, from.get(key));
        }
    }

    private static ObjectNode withProperties(ObjectNode text, JsonNode node, List<String> known) {
        for (var property : node.properties()) {
            if (!known.contains(property.getKey())) {
                text.set(property.getKey(), property.getValue());
            }
        }
        return text;
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
