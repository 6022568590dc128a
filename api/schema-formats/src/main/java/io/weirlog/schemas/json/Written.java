package io.weirlog.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.weirlog.schemas.Comparison;
import io.weirlog.schemas.SchemaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What is known of the values that a writer can put at one place. Every question ignores what it cannot use, so the
/// answer describes at least the real values.
///
/// @param parts the subschemas that every value matches, with all members of their `allOf`
/// @param constants all possible values by [JsonText#sorted], or null if they are not listed
/// @param choices the `anyOf` and `oneOf` of the parts whose branch is not known yet
/// @param excluded the subschemas that no value matches
record Written(
        Set<Node> parts,
        int types,
        @Nullable Map<String, JsonNode> constants,
        List<Choice> choices,
        List<Node> excluded) {
    record Choice(List<Node> branches, boolean exclusive) {}

    static final Written ANYTHING = new Written(Set.of(), Types.ALL, null, List.of(), List.of());

    /// Returns the values that also match the nodes.
    Written and(Collection<Node> nodes, Comparison work) throws SchemaException {
        work.spend(1 + parts.size() + excluded.size() / 16);
        var all = new LinkedHashSet<>(parts);
        var undecided = new ArrayList<>(choices);
        var never = new ArrayList<>(excluded);
        var listed = constants;
        int possible = types;
        var open = new ArrayDeque<>(nodes);
        while (!open.isEmpty()) {
            var node = open.remove().target();
            if (!all.add(node)) {
                continue;
            }
            work.spend(node.weight);
            open.addAll(node.list("allOf"));
            never.addAll(node.list("not"));
            possible &= node.possibleTypes;
            listed = listed == null ? node.constants : listed;
            for (var keyword : List.of("anyOf", "oneOf")) {
                if (node.lists.containsKey(keyword)) {
                    undecided.add(new Choice(node.list(keyword), keyword.equals("oneOf")));
                }
            }
        }
        if (listed == null) {
            return new Written(all, possible, null, undecided, never);
        }
        var kept = new LinkedHashMap<String, JsonNode>();
        int keptTypes = 0;
        for (var entry : listed.entrySet()) {
            int type = Types.of(entry.getValue());
            work.spend(1);
            if ((possible & type) != 0 && ScalarRules.mayMatch(all, entry, work)) {
                kept.put(entry.getKey(), entry.getValue());
                keptTypes |= type;
            }
        }
        return new Written(all, keptTypes, kept, undecided, never);
    }

    /// Returns the values that take one branch of the first choice.
    Written branch(int index, Comparison work) throws SchemaException {
        var choice = choices.getFirst();
        var never = new ArrayList<>(excluded);
        if (choice.exclusive()) {
            never.addAll(choice.branches());
            never.remove(excluded.size() + index);
        }
        return new Written(parts, types, constants, choices.subList(1, choices.size()), never)
                .and(List.of(choice.branches().get(index)), work);
    }

    /// Splits the values into single constants, or else into single types.
    List<Written> atoms() {
        var atoms = new ArrayList<Written>();
        if (constants != null) {
            constants.values().forEach(value -> atoms.add(only(value)));
            return atoms;
        }
        if (has(Types.NULL)) {
            atoms.add(only(NullNode.getInstance()));
        }
        if (has(Types.BOOLEAN)) {
            atoms.addAll(List.of(only(BooleanNode.TRUE), only(BooleanNode.FALSE)));
        }
        for (int type : List.of(Types.NUMBER, Types.STRING, Types.ARRAY, Types.OBJECT)) {
            if (has(type)) {
                atoms.add(ofType(type));
            }
        }
        return atoms;
    }

    Written ofType(int type) {
        return new Written(parts, types & type, constants, choices, excluded);
    }

    boolean has(int type) {
        return (types & type) != 0;
    }

    Set<String> required() {
        var names = new TreeSet<String>();
        parts.forEach(part -> part.value("required").forEach(name -> names.add(name.asText())));
        return names;
    }

    List<Node> all(String keyword) {
        return parts.stream().flatMap(part -> part.list(keyword).stream()).toList();
    }

    List<Node> property(String name, Comparison work) throws SchemaException {
        work.spend(parts.size());
        var nodes = new ArrayList<Node>();
        for (var part : parts) {
            nodes.addAll(part.property(name, work));
        }
        return nodes;
    }

    /// Returns true only if there is certainly no such value.
    ///
    /// @param levels how deep to look into required properties, which tell the branches of a `oneOf` apart
    boolean isEmpty(int levels, Comparison work) throws SchemaException {
        // The bounds and the required names of all parts are collected anew.
        work.spend(parts.stream().mapToLong(part -> part.weight).sum() / 4);
        if (types == 0 || ScalarRules.contradict(this)) {
            return true;
        }
        if (types == Types.OBJECT && levels > 0) {
            for (var name : required()) {
                if (ANYTHING.and(property(name, work), work).isEmpty(levels - 1, work)) {
                    return true;
                }
            }
        }
        return false;
    }

    private Written only(JsonNode value) {
        return new Written(parts, Types.of(value), Map.of(JsonText.sorted(value), value), choices, excluded);
    }
}
