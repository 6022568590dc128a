package io.weirlog.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientRulesTest {
    private static final int ROUNDS = 20_000;
    /// All names of up to three letters, and longer ones for what no rule names.
    private static final List<String> NAMES = Stream.iterate(
                    List.of(""),
                    before -> before.stream()
                            .flatMap(name -> Stream.of(name + "a", name + "b"))
                            .toList())
            .limit(5)
            .flatMap(List::stream)
            .filter(name -> !name.isEmpty())
            .toList();

    private static boolean allowed(List<AccessRule> rules, String name) {
        return rules.stream().anyMatch(rule -> rule.allow() && rule.resource().matches(name))
                && rules.stream()
                        .noneMatch(rule -> !rule.allow() && rule.resource().matches(name));
    }

    /// Against each name by itself. A name that all denials together leave out may be missed: each is looked at alone.
    @Test
    void answersForManyNamesAreThoseForEachOfThem() {
        var random = new Random(7);
        for (int round = 0; round < ROUNDS; round++) {
            var rules = new ArrayList<AccessRule>();
            for (int i = random.nextInt(4); i >= 0; i--) {
                var name = random.nextInt(6) == 0 ? "*" : NAMES.get(random.nextInt(14));
                boolean prefix = !name.equals("*") && random.nextBoolean();
                rules.add(new AccessRule(
                        new ResourcePattern(ResourceType.TOPIC, name, prefix),
                        "ann",
                        HostPattern.ANY,
                        Operation.WRITE,
                        random.nextInt(3) > 0));
            }
            var asked = new ClientRules(rules);
            for (var prefix : List.of("a", "ab", "b")) {
                boolean every =
                        NAMES.stream().filter(name -> name.startsWith(prefix)).allMatch(name -> allowed(rules, name));
                if (asked.permitEvery(Operation.WRITE, ResourceType.TOPIC, prefix)) {
                    assertEquals(true, every, () -> prefix + " by " + rules);
                }
            }
            if (NAMES.stream().anyMatch(name -> allowed(rules, name))) {
                assertEquals(true, asked.permitSome(Operation.WRITE, ResourceType.TOPIC), rules::toString);
            }
        }
    }

    /// A scan of all rules for each allowing one would take minutes.
    @Test
    @Timeout(60)
    void oneDenialOfManyRulesTakesLinearTime() {
        var orders = ResourcePattern.literal(ResourceType.TOPIC, "orders");
        var rules = new ArrayList<>(
                Collections.nCopies(300_000, new AccessRule(orders, "ann", HostPattern.ANY, Operation.ALL, true)));
        rules.add(new AccessRule(orders, "ann", HostPattern.ANY, Operation.ALL, false));
        assertFalse(new ClientRules(rules).permitSome(Operation.WRITE, ResourceType.TOPIC));
    }

    @ParameterizedTest
    @CsvSource({
        "orders-.*, orders-",
        "^orders\\.eu\\..*$, orders.eu.",
        "orders, orders",
        "orders?, order",
        "orders*, order",
        "orders{2}, order",
        "orders+, orders",
        "a|b, ''",
        "(a|b), ''",
        "(?i)orders, ''",
        "orders.x, orders",
        "\\Qorders\\E, ''",
        "\\pN, ''",
        ".*, ''"
    })
    void aPatternBeginsAsAllItsNamesDo(String pattern, String prefix) {
        assertEquals(prefix, TopicPatterns.prefix(pattern));
    }

    /// Flags and empty quotations match nothing, so a repetition behind them applies to the character before.
    @Test
    void noNameThatMatchesLacksThePrefix() {
        var parts = List.of("", "b", "+", "?", "*", "{0}", "(?i)", "(?-s)", "(?)", "\\Q\\E", "(b)", "\\.");
        for (var one : parts) {
            for (var two : parts) {
                for (var three : parts) {
                    assertPrefixOfMatches("ab" + one + two + three + ".*");
                }
            }
        }
    }

    private static void assertPrefixOfMatches(String text) {
        Pattern pattern;
        try {
            pattern = Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            return;
        }
        for (var name : List.of("x", "ax", "abx", "abbx", "ab.x", "abbbx")) {
            if (pattern.matches(name)) {
                assertEquals(true, name.startsWith(TopicPatterns.prefix(text)), text + " matches " + name);
            }
        }
    }
}
