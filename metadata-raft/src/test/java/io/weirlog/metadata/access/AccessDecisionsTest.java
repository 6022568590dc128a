package io.weirlog.metadata.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.core.RandomAccess;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AccessDecisionsTest {
    private static final InetAddress HOST = InetAddress.ofLiteral("10.1.2.3");
    private static final InetAddress OTHER_HOST = InetAddress.ofLiteral("192.168.0.1");
    /// One role has the name of a user.
    private static final List<String> ROLES = List.of("ann", "ops");

    private static final List<Set<String>> CLAIMS =
            List.of(Set.of(), Set.of(), Set.of("ann"), Set.of("ops", "bob"), Set.of("ann", "ops", "*", "none"));

    private static AccessRule rule(boolean allow, String principal, Operation operation, String topic) {
        boolean prefix = topic.endsWith("-*");
        var name = prefix ? topic.substring(0, topic.length() - 1) : topic;
        return new AccessRule(
                new ResourcePattern(ResourceType.TOPIC, name, prefix), principal, HostPattern.ANY, operation, allow);
    }

    private static AccessDecisions decisions(AccessRule... rules) {
        return AccessImage.EMPTY
                .evolve(new AccessEvent.RulesChanged(List.of(), List.of(rules)))
                .decisions();
    }

    private static boolean may(AccessDecisions decisions, String principal, Operation operation, String topic) {
        return decisions.check(principal, Set.of(), HOST, operation, ResourceType.TOPIC, topic)
                instanceof AccessDecision.Allowed;
    }

    @Test
    void whatNoRuleAllowsIsDenied() {
        var decisions = decisions(rule(true, "ann", Operation.READ, "orders-*"));
        assertTrue(may(decisions, "ann", Operation.READ, "orders-eu"));
        assertTrue(may(decisions, "ann", Operation.DESCRIBE, "orders-eu"), "it is implied");
        assertEquals(
                new AccessDecision.Denied(Optional.empty()),
                decisions.check("ann", Set.of(), HOST, Operation.WRITE, ResourceType.TOPIC, "orders-eu"));
        assertTrue(!may(decisions, "ann", Operation.READ, "orders"));
        assertTrue(!may(decisions, "bob", Operation.READ, "orders-eu"));
        assertInstanceOf(
                AccessDecision.Denied.class,
                decisions.check("ann", Set.of(), HOST, Operation.READ, ResourceType.GROUP, "orders-eu"));
    }

    @Test
    void aDenialWinsWhereverItStands() {
        var decisions = decisions(
                rule(true, "ann", Operation.ALL, "orders"),
                rule(true, "*", Operation.READ, "*"),
                rule(false, "*", Operation.WRITE, "ord-*"),
                rule(false, "ann", Operation.READ, "bills"));
        assertTrue(may(decisions, "ann", Operation.WRITE, "orders"));
        assertTrue(!may(decisions, "ann", Operation.READ, "bills"));
        assertTrue(may(decisions, "ann", Operation.DESCRIBE, "bills"), "to deny reading hides nothing");
        assertTrue(may(decisions, "bob", Operation.READ, "bills"));
    }

    @Test
    void anExplanationSaysWhatWouldHaveToChange() {
        var denial = rule(false, "*", Operation.WRITE, "orders-*");
        var elsewhere = new AccessRule(
                ResourcePattern.literal(ResourceType.TOPIC, "orders-eu"),
                "ann",
                HostPattern.parse("10.0.0.0/8"),
                Operation.WRITE,
                true);
        var decisions = decisions(denial, elsewhere);
        var missing = rule(true, "ann", Operation.WRITE, "orders-eu");
        assertEquals(
                new AccessExplanation(
                        new AccessDecision.Denied(Optional.of(denial)),
                        List.of(denial),
                        Optional.of(missing),
                        List.of(elsewhere)),
                decisions.explain("ann", Set.of(), Optional.empty(), Operation.WRITE, ResourceType.TOPIC, "orders-eu"));
        assertEquals(
                new AccessExplanation(
                        new AccessDecision.Denied(Optional.of(denial)), List.of(denial), Optional.empty(), List.of()),
                decisions.explain(
                        "ann", Set.of(), Optional.of(HOST), Operation.WRITE, ResourceType.TOPIC, "orders-eu"));
    }

    /// Against a search through all rules.
    @Test
    void randomRulesDecideAsWithoutAnIndex() {
        int allowed = 0;
        int denied = 0;
        for (long seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var rules = new RandomAccess(random);
            var image = AccessImage.EMPTY;
            for (var role : ROLES) {
                image = image.evolve(new AccessEvent.RoleCreated(role));
            }
            image = image.evolve(new AccessEvent.RoleGranted(new RoleGrant("ops", "bob")));
            for (int i = 0; i < 40; i++) {
                var rule = random.nextInt(3) == 0 ? rules.rule().forRole(ROLES.get(random.nextInt(2))) : rules.rule();
                var claimed = CLAIMS.get(random.nextInt(CLAIMS.size()));
                image = image.evolve(
                        image.has(rule)
                                ? new AccessEvent.RulesChanged(List.of(rule), List.of())
                                : new AccessEvent.RulesChanged(List.of(), List.of(rule)));
                var asked = rules.rule();
                var host = random.nextBoolean() ? HOST : OTHER_HOST;
                boolean expected = isAllowed(image.rules().toList(), asked, claimed, host);
                var decision = image.decisions()
                        .check(
                                asked.principal(),
                                claimed,
                                host,
                                asked.operation(),
                                asked.resource().type(),
                                asked.resource().name());
                assertEquals(expected, decision instanceof AccessDecision.Allowed, "seed " + seed + ": " + asked);
                var explained = image.decisions()
                        .explain(
                                asked.principal(),
                                claimed,
                                Optional.of(host),
                                asked.operation(),
                                asked.resource().type(),
                                asked.resource().name());
                assertEquals(decision.getClass(), explained.decision().getClass());
                assertEquals(
                        Set.copyOf(explained.denials()).size(),
                        explained.denials().size());
                if (claimed.size() < 2) {
                    assertEquals(decision, explained.decision());
                }
                allowed += expected ? 1 : 0;
                denied += decision instanceof AccessDecision.Denied(var by) && by.isPresent() ? 1 : 0;
            }
        }
        assertTrue(allowed > 500 && denied > 200, allowed + " allowed, " + denied + " denied by a rule");
    }

    private static boolean isAllowed(List<AccessRule> rules, AccessRule asked, Set<String> claimed, InetAddress host) {
        var concerned = rules.stream()
                .filter(rule -> rule.resource().type() == asked.resource().type())
                .filter(rule -> rule.resource().matches(asked.resource().name()))
                .filter(rule -> rule.isForRole()
                        ? claimed.contains(rule.principal())
                                || (rule.principal().equals("ops")
                                        && asked.principal().equals("bob"))
                        : rule.principal().equals(asked.principal())
                                || rule.principal().equals("*"))
                .filter(rule -> rule.host().matches(host))
                .toList();
        return concerned.stream()
                        .noneMatch(rule -> !rule.allow() && rule.operation().denies(asked.operation()))
                && concerned.stream()
                        .anyMatch(rule -> rule.allow() && rule.operation().allows(asked.operation()));
    }

    @Test
    void theMatchingRuleIsFoundAmongTenThousand() {
        var rules = new ArrayList<AccessRule>();
        for (int user = 0; user < 100; user++) {
            for (int topic = 0; topic < 100; topic++) {
                rules.add(rule(true, "user-" + user, Operation.READ, "topic-" + topic + (topic % 2 == 0 ? "-*" : "")));
            }
        }
        var decisions = decisions(rules.toArray(AccessRule[]::new));
        assertTrue(may(decisions, "user-77", Operation.READ, "topic-42-eu"));
        assertFalse(may(decisions, "user-77", Operation.READ, "topic-43-eu"));
        assertFalse(may(decisions, "user-100", Operation.READ, "topic-42-eu"));
    }
}
