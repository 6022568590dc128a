package io.weirlog.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Widens a schema so that it accepts a record whatever its opaque [Patterns] would say.
///
/// Such a pattern counts as matching. That alone would refuse valid records under `not`, `oneOf`, `if` and
/// `maxContains`, where a match can be the fault. So these keywords are widened too if they lead to such a pattern.
final class SkippedPatterns {
    /// The nodes that have an opaque pattern, or lead to one.
    private final Set<Node> uncertain = new HashSet<>();

    SkippedPatterns(Node root) {
        Map<Node, List<Node>> parents = new HashMap<>();
        parents.put(root, new ArrayList<>());
        var waiting = new ArrayDeque<>(List.of(root));
        var found = new ArrayDeque<Node>();
        while (!waiting.isEmpty()) {
            var node = waiting.remove();
            if (node.hasOpaquePattern() || !node.opaque.isEmpty()) {
                found.add(node);
            }
            var children = new ArrayList<Node>();
            node.lists.values().forEach(children::addAll);
            node.maps.values().forEach(members -> children.addAll(members.values()));
            for (var child : children) {
                if (!parents.containsKey(child)) {
                    waiting.add(child);
                }
                parents.computeIfAbsent(child, _ -> new ArrayList<>()).add(node);
            }
        }
        while (!found.isEmpty()) {
            var node = found.remove();
            if (uncertain.add(node)) {
                found.addAll(parents.getOrDefault(node, List.of()));
            }
        }
    }

    /// @param json the node as a schema for the library
    void widen(Node node, ObjectNode json) {
        node.opaque
                .keySet()
                .forEach(pattern -> json.withObjectProperty("patternProperties").put(pattern, true));
        if (isUncertain(node, "not")) {
            json.remove("not");
        }
        if (isUncertain(node, "contains")) {
            json.remove("maxContains");
        }
        if (isUncertain(node, "oneOf")) {
            json.withArrayProperty("allOf").addObject().set("anyOf", json.remove("oneOf"));
        }
        if (isUncertain(node, "if")) {
            var all = json.withArrayProperty("allOf");
            // The condition still marks properties and items as evaluated.
            all.addObject().putArray("anyOf").add(take(json, "if")).add(true);
            all.addObject().putArray("anyOf").add(take(json, "then")).add(take(json, "else"));
        }
    }

    private boolean isUncertain(Node node, String keyword) {
        return node.list(keyword).stream().anyMatch(uncertain::contains);
    }

    private static JsonNode take(ObjectNode json, String keyword) {
        return json.has(keyword) ? json.remove(keyword) : BooleanNode.TRUE;
    }
}
