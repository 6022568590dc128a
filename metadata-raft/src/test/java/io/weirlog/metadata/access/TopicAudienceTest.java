package io.weirlog.metadata.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopicAudienceTest {
    private static final List<ResourcePattern> TOPICS = List.of(
            ResourcePattern.literal(ResourceType.TOPIC, "*"),
            ResourcePattern.literal(ResourceType.TOPIC, "old"),
            ResourcePattern.literal(ResourceType.TOPIC, "new"),
            new ResourcePattern(ResourceType.TOPIC, "o", true));

    /// The model asks the authorizer about every kind of login.
    @Test
    void aComparisonFindsALoginIfAndOnlyIfThereIsOne() {
        for (int seed = 0; seed < 5_000; seed++) {
            var access = randomRules(new Random(seed));
            boolean exists = false;
            for (var user : List.of("ann", "bob", "other")) {
                for (var roles : List.of(Set.<String>of(), Set.of("a"), Set.of("b"), Set.of("a", "b"))) {
                    exists |= Stream.of("10.1.0.1", "10.2.0.1", "11.0.0.1", "12.0.0.1")
                            .anyMatch(host -> reads(access, user, roles, host, "new")
                                    && !reads(access, user, roles, host, "old"));
                }
            }
            var found = new TopicAudience(access, Operation.READ, "new")
                    .beyond(new TopicAudience(access, Operation.READ, "old"))
                    .toList();
            assertEquals(
                    exists, !found.isEmpty(), found + " of " + access.rules().toList());
        }
    }

    private static boolean reads(AccessImage access, String user, Set<String> roles, String host, String topic) {
        return access.decisions()
                        .check(user, roles, InetAddress.ofLiteral(host), Operation.READ, ResourceType.TOPIC, topic)
                instanceof AccessDecision.Allowed;
    }

    private static AccessImage randomRules(Random random) {
        var rules = new HashSet<AccessRule>();
        for (int count = 1 + random.nextInt(6); count > 0; count--) {
            var rule = new AccessRule(
                    pick(random, TOPICS),
                    pick(random, List.of("ann", "bob", "*")),
                    HostPattern.parse(pick(random, List.of("*", "*", "10.0.0.0/8", "10.1.0.0/16", "11.0.0.0/8"))),
                    pick(random, List.of(Operation.READ, Operation.ALL, Operation.WRITE)),
                    random.nextInt(3) > 0);
            rules.add(random.nextInt(3) == 0 ? rule.forRole(pick(random, List.of("a", "b"))) : rule);
        }
        return AccessImage.EMPTY
                .evolve(new AccessEvent.RoleCreated("a"))
                .evolve(new AccessEvent.RoleCreated("b"))
                .evolve(new AccessEvent.RoleGranted(new RoleGrant("a", "ann")))
                .evolve(new AccessEvent.RulesChanged(List.of(), List.copyOf(rules)));
    }

    private static <T> T pick(Random random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
