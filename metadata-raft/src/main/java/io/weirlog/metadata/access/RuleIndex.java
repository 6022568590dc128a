package io.weirlog.metadata.access;

import io.weirlog.common.Bisection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// One principal's rules, found by the name of a resource.
///
/// Prefix rules are sorted by prefix, and each links to the longest other prefix that it begins with. So all prefixes
/// of a name lie on one chain, which starts at the greatest prefix that does not sort after the name. A lookup takes
/// one binary search and a few steps along that chain.
final class RuleIndex {
    private final Map<ResourceType, Patterns> byType = new EnumMap<>(ResourceType.class);

    /// @param rules the rules of one principal
    RuleIndex(Collection<AccessRule> rules) {
        var byPattern = new TreeMap<ResourcePattern, List<AccessRule>>();
        rules.forEach(rule -> byPattern
                .computeIfAbsent(rule.resource(), _ -> new ArrayList<>())
                .add(rule));
        byPattern.forEach((pattern, own) ->
                byType.computeIfAbsent(pattern.type(), _ -> new Patterns()).add(pattern, own));
    }

    /// Gives `visitor` the rules about this resource, pattern by pattern.
    void visit(ResourceType type, String name, Consumer<List<AccessRule>> visitor) {
        var patterns = byType.get(type);
        if (patterns != null) {
            patterns.visit(name, visitor);
        }
    }

    /// The patterns of one resource type.
    private static final class Patterns {
        private static final int NONE = -1;

        private final Map<String, List<AccessRule>> literal = new HashMap<>();
        private final List<Prefixed> prefixed = new ArrayList<>();

        /// @param shorter the index of the longest other prefix that this one begins with, or [#NONE]
        private record Prefixed(String prefix, int shorter, List<AccessRule> rules) {}

        /// Adds a pattern's rules. Patterns must be added in sorted order.
        void add(ResourcePattern pattern, List<AccessRule> rules) {
            if (pattern.prefix()) {
                int shorter = matching(prefixed.size() - 1, pattern.name());
                prefixed.add(new Prefixed(pattern.name(), shorter, rules));
            } else {
                literal.put(pattern.name(), rules);
            }
        }

        void visit(String name, Consumer<List<AccessRule>> visitor) {
            visitLiteral(name, visitor);
            if (!name.equals(ResourcePattern.EVERY_NAME)) {
                visitLiteral(ResourcePattern.EVERY_NAME, visitor);
            }
            int place = matching(lastUpTo(name), name);
            while (place != NONE) {
                var found = prefixed.get(place);
                visitor.accept(found.rules);
                place = found.shorter;
            }
        }

        private void visitLiteral(String name, Consumer<List<AccessRule>> visitor) {
            var rules = literal.get(name);
            if (rules != null) {
                visitor.accept(rules);
            }
        }

        /// Follows the chain from `place`, and returns the index of the first prefix that `name` begins with.
        private int matching(int place, String name) {
            int at = place;
            while (at != NONE && !name.startsWith(prefixed.get(at).prefix)) {
                at = prefixed.get(at).shorter;
            }
            return at;
        }

        /// Returns the index of the last prefix that does not sort after `name`. Its chain has all prefixes of `name`,
        /// because any string that sorts between a name and its prefix also begins with that prefix.
        private int lastUpTo(String name) {
            return Bisection.first(
                            0, prefixed.size(), i -> prefixed.get(i).prefix.compareTo(name) > 0)
                    - 1;
        }
    }
}
