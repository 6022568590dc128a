package io.weirlog.schemas.json;

import io.weirlog.schemas.Comparison;
import io.weirlog.schemas.SchemaException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Compares the keywords of objects and arrays, except their bounds.
final class ContainerRules {
    private final Inclusion inclusion;
    private final Equality equality;
    private final Comparison work;

    ContainerRules(Inclusion inclusion, Equality equality, Comparison work) {
        this.inclusion = inclusion;
        this.equality = equality;
        this.work = work;
    }

    void compare(Written writer, Node reader, Findings findings) throws SchemaException {
        if (writer.has(Types.OBJECT)) {
            required(writer, reader, findings);
            properties(writer, reader, findings);
            for (var entry : reader.map("patternProperties").entrySet()) {
                others(writer, reader, entry.getKey(), entry.getValue(), findings);
            }
            for (var additional : reader.list("additionalProperties")) {
                others(writer, reader, null, additional, findings);
            }
            dependentSchemas(writer, reader, findings);
            for (var names : reader.list("propertyNames")) {
                var written = Written.ANYTHING.ofType(Types.STRING).and(writer.all("propertyNames"), work);
                if (!inclusion.compare(written, names).isEmpty()) {
                    findings.add(
                            "PROPERTY_NAMES_NARROWED",
                            "the writer may allow names that the reader's propertyNames rejects");
                }
            }
            if (reader.lists.containsKey("unevaluatedProperties")) {
                findings.notJudged("subschema with unevaluatedProperties");
            }
        }
        if (writer.has(Types.ARRAY)) {
            items(writer, reader, findings);
        }
    }

    private void required(Written writer, Node reader, Findings findings) throws SchemaException {
        var present = writer.required();
        for (var name : reader.value("required")) {
            if (!present.contains(name.asText())) {
                findings.add(
                        step(name.asText()),
                        "REQUIRED_ADDED",
                        "the reader requires the property, and the writer may omit it");
            }
        }
        for (var entry : reader.value("dependentRequired").properties()) {
            var implied = new HashSet<String>();
            writer.parts()
                    .forEach(part -> part.value("dependentRequired")
                            .path(entry.getKey())
                            .forEach(name -> implied.add(name.asText())));
            boolean occurs = mayHave(writer, entry.getKey());
            for (var item : entry.getValue()) {
                String name = item.asText();
                if (occurs && !present.contains(name) && !implied.contains(name)) {
                    findings.add(
                            step(name),
                            "DEPENDENCY_ADDED",
                            "the reader requires the property together with " + JsonText.brief(entry.getKey())
                                    + ", and the writer may omit it");
                }
            }
        }
    }

    private void properties(Written writer, Node reader, Findings findings) throws SchemaException {
        var names = new TreeSet<>(reader.map("properties").keySet());
        if (reader.lists.containsKey("additionalProperties") || reader.maps.containsKey("patternProperties")) {
            writer.parts().forEach(part -> names.addAll(part.map("properties").keySet()));
        }
        for (var name : names) {
            work.spend(1);
            var written = writer.property(name, work);
            for (var read : demands(writer, reader, name)) {
                var inner = inclusion.inside(written, read);
                if (inner.isEmpty()) {
                    continue;
                }
                if (read.possibleTypes == 0) {
                    findings.add(
                            step(name),
                            "PROPERTY_REMOVED_FROM_CLOSED_OBJECT",
                            "the writer allows the property, and the reader forbids it; keep it as an optional property");
                } else if (written.stream().allMatch(Node::acceptsAll)
                        && writer.parts().stream()
                                .noneMatch(part -> part.map("properties").containsKey(name))) {
                    findings.add(
                            step(name),
                            "PROPERTY_ADDED_TO_OPEN_OBJECT",
                            "the writer's object is open and allows any value under this name, but the reader restricts it;"
                                    + " to add properties later, set \"additionalProperties\": false from the first version on");
                } else {
                    findings.addAll(step(name), inner);
                }
            }
        }
    }

    /// Returns the reader's subschemas that may apply to a property. An opaque pattern may match its name or not.
    private List<Node> demands(Written writer, Node reader, String name) throws SchemaException {
        var nodes = new ArrayList<>(reader.property(name, work));
        if (nodes.isEmpty()) {
            nodes.addAll(reader.list("additionalProperties"));
        }
        for (var entry : reader.opaque.entrySet()) {
            work.spend(writer.parts().size());
            var same = writer.parts().stream()
                    .flatMap(part -> Optional.ofNullable(part.opaque.get(entry.getKey())).stream())
                    .toList();
            if (!inclusion.inside(same, entry.getValue()).isEmpty()) {
                nodes.add(entry.getValue());
            }
        }
        return nodes;
    }

    /// Compares the properties that neither side declares by name.
    ///
    /// @param pattern the reader's pattern that their names match, or null if they match none
    private void others(Written writer, Node reader, @Nullable String pattern, Node read, Findings findings)
            throws SchemaException {
        var certain = new ArrayList<Node>();
        for (var part : writer.parts()) {
            work.spend(1);
            var patterned = part.map("patternProperties");
            if (patterned.isEmpty()) {
                certain.addAll(part.list("additionalProperties"));
            } else if (pattern != null && patterned.containsKey(pattern)) {
                certain.add(patterned.get(pattern));
            }
        }
        var inner = inclusion.inside(certain, read);
        if (inner.isEmpty()) {
            return;
        }
        for (var part : writer.parts()) {
            var patterned = part.map("patternProperties");
            boolean covered = !patterned.isEmpty()
                    && inclusion.inside(part.list("additionalProperties"), read).isEmpty();
            for (var entry : patterned.entrySet()) {
                work.spend(1);
                boolean impossible =
                        pattern == null && reader.map("patternProperties").containsKey(entry.getKey());
                covered = covered
                        && (impossible
                                || inclusion
                                        .inside(List.of(entry.getValue()), read)
                                        .isEmpty());
            }
            if (covered) {
                return;
            }
        }
        if (read.possibleTypes == 0) {
            findings.add("OBJECT_CLOSED", "the writer allows further properties, and the reader forbids them");
        } else {
            findings.addAll(".*", inner);
        }
    }

    private void dependentSchemas(Written writer, Node reader, Findings findings) throws SchemaException {
        for (var entry : reader.map("dependentSchemas").entrySet()) {
            if (mayHave(writer, entry.getKey())) {
                var implied = writer.parts().stream()
                        .flatMap(part ->
                                Optional.ofNullable(part.map("dependentSchemas").get(entry.getKey())).stream())
                        .toList();
                findings.addAll(
                        "", inclusion.compare(writer.ofType(Types.OBJECT).and(implied, work), entry.getValue()));
            }
        }
    }

    private void items(Written writer, Node reader, Findings findings) throws SchemaException {
        int prefix = reader.list("prefixItems").size();
        for (var part : writer.parts()) {
            prefix = Math.max(prefix, part.list("prefixItems").size());
        }
        // The index after all prefixes stands for all further items.
        for (int index = 0; index <= prefix && !ScalarRules.hasAtMostItems(writer, index); index++) {
            work.spend(1 + writer.parts().size());
            var written = new ArrayList<Node>();
            for (var part : writer.parts()) {
                written.addAll(part.item(index));
            }
            for (var read : reader.item(index)) {
                findings.addAll(index < prefix ? "[" + index + "]" : "[*]", inclusion.inside(written, read));
            }
        }
        if (reader.values.containsKey("uniqueItems")
                && !ScalarRules.hasAtMostItems(writer, 1)
                && !equality.anyShares(writer.parts(), reader, "uniqueItems")) {
            findings.add("UNIQUE_ITEMS_ADDED", "the reader demands unique items, and the writer does not");
        }
        if (reader.lists.containsKey("contains")
                && !equality.anyShares(writer.parts(), reader, "contains", "minContains", "maxContains")) {
            findings.notJudged("contains");
        }
        if (reader.lists.containsKey("unevaluatedItems")) {
            findings.notJudged("subschema with unevaluatedItems");
        }
    }

    private boolean mayHave(Written writer, String name) throws SchemaException {
        return Written.ANYTHING.and(writer.property(name, work), work).types() != 0;
    }

    private static String step(String name) {
        return "." + JsonText.brief(name);
    }
}
