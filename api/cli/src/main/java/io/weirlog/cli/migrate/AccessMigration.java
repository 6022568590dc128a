package io.weirlog.cli.migrate;

import io.weirlog.client.Access;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.Quota;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.client.QuotaSubject.Part;
import io.weirlog.client.ResourceType;
import io.weirlog.client.UserListing;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.SourceAccess;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.ErrorReason;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Moves ACLs and quotas. It removes no rule and raises no subject's own limit, so it can be repeated.
final class AccessMigration {
    private static final int RULES_PER_REQUEST_MAX = 1_000;
    private static final String REQUEST_PERCENTAGE = "request_percentage";

    private final SourceAccess source;
    private final Access target;
    private final Set<AccessRule> rules;
    private final Map<QuotaSubject, Map<QuotaKey, Double>> quotas;
    private final Map<QuotaSubject, Double> percentages;
    private final Set<String> users;

    enum State {
        TO_MOVE,
        MOVED,
        ALREADY_THERE,
        NOT_MOVED
    }

    /// @param kind "acl", "quota" or "password"
    /// @param text in Kafka's terms
    /// @param problem present if the state is `NOT_MOVED`
    record Item(String kind, String text, State state, Optional<String> problem) {
        private static Item of(String kind, String text, State state) {
            return new Item(kind, text, state, Optional.empty());
        }

        private static Item notMoved(String kind, String text, String problem) {
            return new Item(kind, text, State.NOT_MOVED, Optional.of(problem));
        }
    }

    record Result(List<Item> items, List<String> notes) {
        boolean isComplete() {
            return items.stream().noneMatch(item -> item.state() == State.NOT_MOVED);
        }
    }

    /// Reads the target's rules, quotas and users.
    AccessMigration(SourceAccess source, Access target) {
        this.source = source;
        this.target = target;
        this.rules = new HashSet<>(target.listRules(Optional.empty()));
        this.quotas = target.listQuotas().stream().collect(Collectors.toMap(Quota::subject, Quota::limits));
        this.percentages = target.listRequestPercentages();
        this.users = target.listUsers().stream().map(UserListing::name).collect(Collectors.toSet());
    }

    /// Returns what [#run] would do.
    Result plan() {
        var items = new ArrayList<Item>();
        source.acls().forEach(acl -> items.add(plannedAcl(acl)));
        source.limits().forEach(limit -> items.add(plannedLimit(limit)));
        source.users().forEach(user -> items.add(password(user)));
        return new Result(items, notes());
    }

    /// Moves the denials and the limits before anything is allowed. So a run that fails halfway has widened nothing.
    ///
    /// @throws WeirlogException if the target refuses a rule
    Result run() {
        var missing = source.acls().stream()
                .filter(acl -> plannedAcl(acl).state() == State.TO_MOVE)
                .map(acl -> rule(acl.counterpart().orElseThrow()))
                .distinct()
                .toList();
        add(missing.stream().filter(rule -> !rule.allow()).toList());
        var limits = source.limits().stream().map(this::moveLimit).toList();
        add(missing.stream().filter(AccessRule::allow).toList());
        var items = new ArrayList<Item>();
        source.acls().forEach(acl -> items.add(moved(plannedAcl(acl))));
        items.addAll(limits);
        source.users().forEach(user -> items.add(password(user)));
        return new Result(items, notes());
    }

    private static Item moved(Item planned) {
        return planned.state() == State.TO_MOVE ? Item.of(planned.kind(), planned.text(), State.MOVED) : planned;
    }

    private void add(List<AccessRule> missing) {
        missing.stream()
                .gather(Gatherers.windowFixed(RULES_PER_REQUEST_MAX))
                .forEachOrdered(some -> target.alterRules(List.of(), some, false));
    }

    private Item plannedAcl(SourceAccess.Entry<AclRule> acl) {
        if (acl.counterpart().map(AccessMigration::rule).filter(rules::contains).isPresent()) {
            return Item.of("acl", acl.text(), State.ALREADY_THERE);
        }
        return acl.problem()
                .map(problem -> Item.notMoved("acl", acl.text(), problem))
                .orElseGet(() -> Item.of("acl", acl.text(), State.TO_MOVE));
    }

    private Item plannedLimit(SourceAccess.Entry<SourceAccess.Limit> entry) {
        if (entry.problem().isPresent()) {
            return Item.notMoved("quota", entry.text(), entry.problem().get());
        }
        var limit = entry.counterpart().orElseThrow();
        if (hasNoEffect(limit)) {
            var isThere = Double.valueOf(limit.value()).equals(percentages.get(subject(limit)));
            return Item.of("quota", entry.text(), isThere ? State.ALREADY_THERE : State.TO_MOVE);
        }
        double present =
                quotas.getOrDefault(subject(limit), Map.of()).getOrDefault(key(limit), Double.POSITIVE_INFINITY);
        if (present < limit.value()) {
            return Item.notMoved(
                    "quota", entry.text(), "Weirlog has a lower limit, which stays: raise it with 'weirlog quota set'");
        }
        return Item.of("quota", entry.text(), present > limit.value() ? State.TO_MOVE : State.ALREADY_THERE);
    }

    private Item moveLimit(SourceAccess.Entry<SourceAccess.Limit> entry) {
        var planned = plannedLimit(entry);
        if (planned.state() == State.TO_MOVE) {
            var limit = entry.counterpart().orElseThrow();
            try {
                if (hasNoEffect(limit)) {
                    target.setRequestPercentage(subject(limit), OptionalDouble.of(limit.value()));
                } else {
                    target.alterQuota(subject(limit), Map.of(key(limit), limit.value()), Set.of());
                }
            } catch (WeirlogException e) {
                var needsUpgrade = hasNoEffect(limit) && e.reason() == ErrorReason.ERROR_REASON_INVALID_REQUEST;
                if (e.reason() != ErrorReason.ERROR_REASON_INVALID_QUOTA && !needsUpgrade) {
                    throw e;
                }
                return Item.notMoved("quota", entry.text(), String.valueOf(e.getMessage()));
            }
        }
        return moved(planned);
    }

    private Item password(String user) {
        return users.contains(user)
                ? Item.of("password", user, State.ALREADY_THERE)
                : Item.notMoved("password", user, "Kafka does not reveal passwords: set one with 'weirlog user add'");
    }

    private List<String> notes() {
        var notes = new ArrayList<>(source.notes());
        if (source.limits().stream()
                .flatMap(entry -> entry.counterpart().stream())
                .anyMatch(AccessMigration::hasNoEffect)) {
            notes.add(
                    "request_percentage has no effect in Weirlog: limit requests with 'weirlog quota set --requests'");
        }
        var own = new HashSet<>(rules);
        source.acls()
                .forEach(acl -> acl.counterpart().map(AccessMigration::rule).ifPresent(own::remove));
        if (!own.isEmpty()) {
            notes.add(
                    "rules that only Weirlog has stay in force, also those that were removed in Kafka since an earlier"
                            + " run: " + own.size() + " (see 'weirlog acl list')");
        }
        return notes;
    }

    private static AccessRule rule(AclRule rule) {
        return new AccessRule(
                ResourceType.valueOf(rule.getResourceType().name().replace("ACL_RESOURCE_TYPE_", "")),
                rule.getResource(),
                rule.getPrefix(),
                rule.getPrincipal(),
                rule.getHost().isEmpty() ? AccessRule.ANY : rule.getHost(),
                AccessOperation.valueOf(rule.getOperation().name().replace("ACL_OPERATION_", "")),
                !rule.getDeny());
    }

    private static boolean hasNoEffect(SourceAccess.Limit limit) {
        return limit.key().equals(REQUEST_PERCENTAGE);
    }

    private static QuotaKey key(SourceAccess.Limit limit) {
        return QuotaKey.valueOf(limit.key().toUpperCase(Locale.ROOT));
    }

    private static QuotaSubject subject(SourceAccess.Limit limit) {
        var subject = limit.subject();
        return new QuotaSubject(
                part(subject.hasUser(), subject.getUser(), subject.getDefaultUser()),
                part(subject.hasClientId(), subject.getClientId(), subject.getDefaultClientId()));
    }

    private static Optional<Part> part(boolean isNamed, String name, boolean isDefault) {
        if (isNamed) {
            return Optional.of(Part.named(name));
        }
        return isDefault ? Optional.of(Part.DEFAULT) : Optional.empty();
    }
}
