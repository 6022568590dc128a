package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.security.RequiredPermission;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with `auth.mode=on`. What Kafka's clients ask of its services is judged a second time there, by another
/// table.
@Tag("slow")
class EnforcedRightsTest {
    @AutoClose
    private static TestNode node;

    private static String token;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.enforcing(folder).start();
        node.create(Samples.TOPIC, 2);
        var access = node.client().admin().access();
        access.createUser("ann", "secret".toCharArray());
        token = access.createToken("ann", Duration.ofHours(1), "").text();
        access.alterRules(List.of(), everything(), true);
        GroupSamples.make(node, Logged.scram("SCRAM-SHA-256", "ann", "secret"));
        access.alterRules(everything(), List.of(), true);
    }

    /// Lets the user `ann` do so.
    static List<AccessRule> everything() {
        return List.of(
                rule(AccessOperation.ALL, ResourceType.TOPIC),
                rule(AccessOperation.ALL, ResourceType.GROUP),
                rule(AccessOperation.ALL, ResourceType.CLUSTER));
    }

    private static AccessRule rule(AccessOperation operation, ResourceType type) {
        return AccessRule.allow(
                "ann", operation, type, type == ResourceType.CLUSTER ? AccessRule.CLUSTER : AccessRule.ANY);
    }

    private static AccessRule rule(RequiredPermission.Some permission) {
        return rule(
                AccessOperation.valueOf(permission.operation().name()),
                ResourceType.valueOf(permission.type().name()));
    }

    private static List<AccessRule> without(List<AccessRule> rules, List<AccessRule> others) {
        return rules.stream().filter(rule -> !others.contains(rule)).toList();
    }

    @Test
    void whatTheTableNamesIsEnough() throws IOException {
        var access = node.client().admin().access();
        List<AccessRule> granted = List.of();
        for (var one : RightsCase.all(node)) {
            var rules = one.api().permissions().stream()
                    .map(EnforcedRightsTest::rule)
                    .toList();
            // Each change is a write to the metadata log, and neighbouring cases often need the same rules.
            if (!rules.equals(granted)) {
                access.alterRules(without(granted, rules), without(rules, granted), true);
                granted = rules;
            }
            var errors = one.ask(node, token);
            assertFalse(RightsCase.isRefusal(errors), one + ": " + errors);
        }
    }
}
