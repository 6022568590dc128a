package io.weirlog.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.POJONode;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AbstractKeywordValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.path.PathType;
import io.weirlog.schemas.Leniency;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Validates records with networknt's library.
///
/// The library never sees a user's `$ref`, `$id` or `$schema`, so it has nothing to load. It gets each [Node] as a
/// schema of its own, in which the keyword `node` stands for every subschema. That keyword counts work and depth.
final class RecordValidator {
    private static final String KEYWORD = "node";
    private static final int STEPS_MAX = 10_000_000;
    private static final int STEPS_BASE = 1_000_000;
    private static final int STEPS_PER_CHAR = 20;
    private static final int STEPS_PER_ERROR = 20;
    private static final int DEPTH_MAX = 4 * SchemaLimits.DEPTH_MAX;
    private static final Set<String> LISTS = Set.of("allOf", "anyOf", "oneOf", "prefixItems");
    private static final List<String> BOUNDS = List.of("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum");

    /// The library checks other formats with expressions that can backtrack.
    private static final Set<String> FORMATS = Set.of("date-time", "date", "time", "uuid");

    private final Map<Node, Schema> schemas = new ConcurrentHashMap<>();
    private final SchemaRegistry registry;
    private final Schema root;
    private final Optional<SkippedPatterns> skipped;

    /// @param skipped empty to refuse each value that meets an opaque pattern
    RecordValidator(Node root, Patterns patterns, Optional<SkippedPatterns> skipped) {
        this.skipped = skipped;
        var config = SchemaRegistryConfig.builder()
                .locale(Locale.ROOT)
                .pathType(PathType.JSON_PATH)
                .regularExpressionFactory(expression -> {
                    var pattern = patterns.find(expression);
                    return text ->
                            pattern.isEmpty() || pattern.get().matcher(text).find();
                })
                .build();
        var dialect = Dialect.builder(Dialects.getDraft202012())
                .keyword(new NodeKeyword())
                .build();
        registry = SchemaRegistry.withDialect(
                dialect,
                builder -> builder.schemaRegistryConfig(config)
                        .schemaLoader(
                                loader -> loader.fetchRemoteResources(false).block(_ -> true)));
        this.root = registry.getSchema(link(root));
    }

    /// @param chars the record's length; a short record gets fewer steps, so that its refusal is quick
    void validate(JsonNode record, int chars) throws SchemaException {
        var run = new Run(Math.min(STEPS_MAX, STEPS_BASE + (long) STEPS_PER_CHAR * chars));
        try {
            root.validate(run, record);
        } catch (Opaque e) {
            throw new SchemaException(
                    "the record cannot be validated at " + e.getMessage() + ": patterns with lookaround,"
                            + " backreferences, flags or more than " + Patterns.SIZE_MAX + " elements are not run",
                    Optional.of(Leniency.SKIP_PATTERNS));
        } catch (Exhausted e) {
            throw new SchemaException(
                    "the record is too complex to validate: the limits are " + run.stepsMax + " steps and " + DEPTH_MAX
                            + " nested subschemas",
                    e);
        }
        // Among the branches of a choice, the deepest error is most likely the one that the author needs.
        var error = run.getErrors().stream()
                .max(Comparator.comparingInt(e -> e.getInstanceLocation().getNameCount()));
        if (error.isPresent()) {
            throw new SchemaException("the record does not match the schema at "
                    + JsonText.brief(error.get().getInstanceLocation().toString(), 500) + ": "
                    + JsonText.brief(error.get().getMessage(), 300));
        }
    }

    private void apply(Node node, Run run, JsonNode value, JsonNode record, NodePath path) {
        boolean isOpaque = value.isTextual()
                ? node.hasOpaquePattern()
                : !value.properties().isEmpty() && !node.opaque.isEmpty();
        if (isOpaque && skipped.isEmpty()) {
            throw new Opaque(JsonText.brief(path.toString(), 500));
        }
        run.spend(steps(node, value));
        if (run.isUnevaluatedItemsPresent() || run.isUnevaluatedPropertiesPresent()) {
            // The library now keeps what each keyword has evaluated, and searches that.
            run.spend(STEPS_PER_ERROR
                    + (long) run.depth
                            * run.getAnnotations()
                                    .asMap()
                                    .getOrDefault(path, List.of())
                                    .size());
        }
        if (++run.depth > DEPTH_MAX) {
            throw new Exhausted();
        }
        schemas.computeIfAbsent(node, _ -> registry.getSchema(json(node))).validate(run, value, record, path);
        run.depth--;
    }

    private static long steps(Node node, JsonNode value) {
        long steps = (long) node.weight
                + value.size()
                + node.map("properties").size()
                + node.map("dependentSchemas").size()
                + (long) node.opaque.size() * value.size();
        if (value.isTextual()) {
            steps += value.asText().length() / 64;
        } else if (value.isBigDecimal()) {
            steps += value.decimalValue().precision()
                    + Math.abs(value.decimalValue().scale());
        }
        for (var pattern : node.patterns.values()) {
            steps += value.isTextual() ? Patterns.steps(pattern, value.asText()) : 1;
            for (var property : value.properties()) {
                steps += Patterns.steps(pattern, property.getKey());
            }
            if (steps > STEPS_MAX) {
                return steps;
            }
        }
        boolean unique = value.isArray() && node.values.containsKey("uniqueItems");
        if (unique) {
            // Items with the same hash are compared with each other.
            var hashes = new HashMap<Integer, Integer>();
            for (var item : value) {
                steps += hashes.merge(item.hashCode(), 1, Integer::sum);
            }
        }
        return unique || node.constants != null ? steps + size(value) : steps;
    }

    private static long size(JsonNode value) {
        long size = 1;
        for (var child : value) {
            size += size(child);
        }
        return size;
    }

    private JsonNode json(Node node) {
        if (node.types == 0) {
            return BooleanNode.FALSE;
        }
        var json = JsonNodeFactory.instance.objectNode();
        var types = Types.names(node.types);
        if (types.size() == 1) {
            json.put("type", types.getFirst());
        } else if (node.types != Types.ALL) {
            types.forEach(json.putArray("type")::add);
        }
        if (node.constants != null) {
            json.putArray("enum").addAll(node.constants.values());
        }
        json.setAll(node.values);
        // The library compares an integer with a bound of the class int in 64 bits, and a longer one would wrap around.
        BOUNDS.stream()
                .filter(json::has)
                .forEach(bound ->
                        json.set(bound, DecimalNode.valueOf(json.get(bound).decimalValue())));
        json.remove(List.of("contentEncoding", "contentMediaType"));
        if (!FORMATS.contains(json.path("format").asText())) {
            json.remove("format");
        }
        node.lists.forEach((keyword, members) -> {
            var links = members.stream().map(RecordValidator::link).toList();
            json.set(keyword, LISTS.contains(keyword) ? json.arrayNode().addAll(links) : links.getFirst());
        });
        node.maps.forEach((keyword, members) -> {
            var object = json.putObject(keyword);
            members.forEach((name, member) -> object.set(name, link(member)));
        });
        skipped.ifPresent(patterns -> patterns.widen(node, json));
        return json;
    }

    /// A plain `false` gets the library's better message, which names the property that is not allowed.
    private static JsonNode link(Node node) {
        return node.types == 0
                ? BooleanNode.FALSE
                : JsonNodeFactory.instance.objectNode().putPOJO(KEYWORD, node.target());
    }

    private final class NodeKeyword implements Keyword {
        @Override
        public String getValue() {
            return KEYWORD;
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation location, JsonNode link, Schema parent, SchemaContext context) {
            var node = (Node) ((POJONode) link).getPojo();
            return new AbstractKeywordValidator(KEYWORD, link, location) {
                @Override
                public void validate(ExecutionContext run, JsonNode value, JsonNode record, NodePath path) {
                    apply(node, (Run) run, value, record, path);
                }
            };
        }
    }

    /// The state of one validation.
    private static final class Run extends ExecutionContext {
        private final long stepsMax;
        private long steps;
        private int depth;

        Run(long stepsMax) {
            super(ExecutionConfig.builder()
                    .locale(Locale.ROOT)
                    .formatAssertionsEnabled(true)
                    .build());
            this.stepsMax = stepsMax;
        }

        void spend(long count) {
            steps += count;
            if (steps > stepsMax) {
                throw new Exhausted();
            }
        }

        @Override
        public void addError(com.networknt.schema.Error error) {
            spend(STEPS_PER_ERROR);
            // One error decides. The list is only kept to choose a message.
            if (getErrors().size() < 100) {
                super.addError(error);
            }
        }
    }

    /// A value meets an opaque pattern. The message is the value's path.
    private static final class Opaque extends RuntimeException {
        Opaque(String path) {
            super(path, null, false, false);
        }
    }

    private static final class Exhausted extends RuntimeException {
        Exhausted() {
            super(null, null, false, false);
        }
    }
}
