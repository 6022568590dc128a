package io.weirlog.cli.access;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.weirlog.cli.access.AccessState.Holder;
import io.weirlog.cli.declare.Change.Step;
import io.weirlog.cli.declare.Comparison;
import io.weirlog.cli.declare.Entry;
import io.weirlog.client.AccessRequests;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.server.config.OfflineChecks;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterRulesRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// All rules of a user or a role in a file. Their keys are the options of `acl add`.
record DeclaredRules(Holder holder, Set<AccessRule> rules) {
    private static final String FURTHER = "rules";
    private static final Map<String, String> SHORT_KEYS = Map.of(
            "read:topic",
            "read",
            "write:topic",
            "write",
            "read:group",
            "group",
            "write:transactional-id",
            "transactional-id");

    /// Takes all remaining keys of the entry.
    static DeclaredRules read(Entry entry, Holder holder) {
        var groups = new ArrayList<>(List.of(entry));
        entry.take(FURTHER).ifPresent(further -> groups.addAll(further.items()));
        var rules = new LinkedHashSet<AccessRule>();
        for (var group : groups) {
            group.take("role").ifPresent(given -> given.fault("is an unknown key; a user's roles belong in roles"));
            boolean allow = !group.isTrue("deny");
            group.options(AclOptions::new, options -> checked(options.rules(allow), holder), AccessRule.ANY)
                    .ifPresent(rules::addAll);
        }
        return new DeclaredRules(holder, rules);
    }

    /// Gives each rule its holder, and the spelling of its host that the cluster lists.
    private static List<AccessRule> checked(List<AccessRule> rules, Holder holder) {
        rules.forEach(rule -> Entry.refuse(OfflineChecks.rule(AclOptions.inMetadata(rule))));
        return rules.stream()
                .map(rule -> new AccessRule(
                        rule.type(),
                        rule.resource(),
                        rule.prefix(),
                        holder.user(),
                        HostPattern.parse(rule.host()).toString(),
                        rule.operation(),
                        rule.allow(),
                        holder.role()))
                .toList();
    }

    void compare(AccessState state, Comparison comparison) {
        var present = new LinkedHashSet<>(state.rules().getOrDefault(holder, List.of()));
        var added = List.copyOf(Sets.difference(rules, present));
        var removed = List.copyOf(Sets.difference(present, rules));
        // A new role may make up for the caller's own rules, which the broker's plan could not know.
        var planned = Stream.concat(
                        added.stream(), comparison.has(Step.GRANT_ROLES) ? Stream.empty() : removed.stream())
                .limit(AclChange.RULES_PER_REQUEST)
                .toList();
        if (!planned.isEmpty() && !comparison.has(Step.ROLES)) {
            comparison.plan(request(planned));
        }
        add(Step.ADD_DENIALS, added.stream().filter(rule -> !rule.allow()).toList(), comparison);
        add(Step.ADD_RULES, added.stream().filter(AccessRule::allow).toList(), comparison);
        add(Step.REMOVE_RULES, removed.stream().filter(AccessRule::allow).toList(), comparison);
        add(Step.REMOVE_DENIALS, removed.stream().filter(rule -> !rule.allow()).toList(), comparison);
    }

    private void add(Step step, List<AccessRule> changed, Comparison comparison) {
        var calls = comparison.client().calls();
        comparison.add(
                step,
                changed.stream()
                        .map(rule -> (rules.contains(rule) ? "add" : "remove") + " the rule that " + rule)
                        .toList(),
                () -> Lists.partition(changed, AclChange.RULES_PER_REQUEST)
                        .forEach(some -> calls.call(AccessServiceGrpc.getAlterRulesMethod(), request(some))));
    }

    /// Adds those of the rules that are declared, and removes the others.
    private AlterRulesRequest request(List<AccessRule> changed) {
        var all = new LinkedHashSet<>(changed);
        return AccessRequests.alterRules(Sets.difference(all, rules), Sets.intersection(all, rules), false);
    }

    /// Adds the keys that declare these rules.
    static void export(List<AccessRule> rules, Map<String, Object> values, Consumer<String> omitted) {
        var groups = new LinkedHashMap<Map<String, Object>, List<AccessRule>>();
        for (var rule : rules) {
            // A file would turn a literal name that ends with * into a prefix.
            if (AclOptions.command("add", rule).isEmpty()
                    || OfflineChecks.rule(AclOptions.inMetadata(rule)).isPresent()) {
                omitted.accept("the rule that " + rule + ", which acl add cannot make");
                continue;
            }
            var conditions = new LinkedHashMap<String, Object>();
            conditions.put("deny", !rule.allow());
            conditions.put("host", rule.host());
            conditions.values().removeAll(List.of(false, AccessRule.ANY));
            groups.computeIfAbsent(conditions, _ -> new ArrayList<>()).add(rule);
        }
        var further = new ArrayList<Map<String, Object>>();
        groups.forEach((conditions, group) -> {
            var keys = conditions.isEmpty() ? values : new LinkedHashMap<>(conditions);
            keys.putAll(options(group));
            if (!conditions.isEmpty()) {
                further.add(keys);
            }
        });
        if (!further.isEmpty()) {
            values.put(FURTHER, further);
        }
    }

    private static Map<String, List<String>> options(Collection<AccessRule> rules) {
        return rules.stream()
                .collect(Collectors.groupingBy(
                        rule -> SHORT_KEYS.getOrDefault(right(rule), "operation"),
                        LinkedHashMap::new,
                        Collectors.mapping(DeclaredRules::value, Collectors.toList())));
    }

    private static String right(AccessRule rule) {
        return AclOptions.word(rule.operation()) + ":" + AclOptions.word(rule.type());
    }

    private static String value(AccessRule rule) {
        if (SHORT_KEYS.containsKey(right(rule))) {
            return rule.pattern();
        }
        return rule.type() == ResourceType.CLUSTER ? right(rule) : right(rule) + ":" + rule.pattern();
    }
}
