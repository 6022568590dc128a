package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.config.TopicKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Findings and suggestions name only the groups, topics and users that the caller may see.
@Timeout(60)
@Tag("slow")
class HiddenClientsTest {
    private record Caller(TestNode node, String token) {
        Console run(String input, String line) {
            return Console.runWithInput(input, (line + " -b " + node.clientAddress() + " --token=" + token).split(" "));
        }

        String done(String line) {
            return run("record\n".repeat(300), line).succeeded().out();
        }

        Caller writer(String name) {
            assertEquals(
                    "",
                    run("a long password\n", "user add --password-file - " + name)
                            .err());
            done("acl add " + name + " --write orders");
            return new Caller(node, done("token create " + name).strip());
        }
    }

    @Test
    void eachRightRevealsOnlyItsOwnSubject(@TempDir Path folder) throws Exception {
        try (var node = NodeSetup.secured(folder, "on")
                .with(TopicKeys.METRICS_GROUP_LAG_INTERVAL, "1s")
                .start()) {
            var admin = new Caller(node, NodeSetup.ADMIN_TOKEN);
            var ann = admin.writer("ann");
            var bob = admin.writer("bob");
            for (var topic : List.of("orders", "salaries")) {
                admin.done("topic create " + topic);
                admin.done("produce " + topic);
                admin.done("group seek payroll --to 0 --yes --topic " + topic);
                admin.done("topic delete-records --before 10 --yes " + topic);
            }
            admin.done("quota set --user ann --write 2KB");
            ann.done("produce orders");
            assertTrue(ann.done("explain append orders").contains("throttles the clients of user ann"));
            assertFalse(bob.done("explain append orders").contains("user ann"));

            admin.done("acl add bob --read salarie");
            var unknown = bob.run("", "consume salarie").err();
            assertTrue(unknown.contains("there is no topic") && !unknown.contains("salaries"), unknown);

            await(() -> admin.done("explain cluster").contains("payroll has lost up to 20"));
            admin.done("acl add bob --operation describe:cluster:cluster");
            assertFalse(bob.done("explain cluster").contains("payroll"));
            admin.done("acl add bob --group payroll");
            assertTrue(bob.done("explain cluster").contains("payroll has lost up to 10 unread records of orders-0."));
        }
    }
}
