package io.weirlog.deploy.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.cli.drill.ControllerList;
import io.weirlog.cli.drill.Drill;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node's service stops or is killed, and controllers lose their disks or their machines.
@Tag("long")
@Needs(Tool.SYSTEMD)
class ServiceDrillsTest extends InstalledDrill {
    private static final String DOWN = "runbooks/node-down.md#";
    private static final String JOURNAL = "sudo journalctl -u weirlog -n 100";

    ServiceDrillsTest() {
        super("");
    }

    @Test
    @Order(1)
    @Drill(of = "runbooks/README.md#if-you-do-not-know-what-is-wrong", withOutput = true)
    @Drill(
            of = DOWN + "symptoms",
            runs = {"explain cluster", "explain broker ID"},
            withOutput = true)
    @Drill(of = DOWN + "a-replica-stays-out-of-sync", runs = "broker evacuate", withOutput = true)
    @Drill(of = DOWN + "start-the-node", withOutput = true)
    @Drill(of = DOWN + "the-node-keeps-restarting", withOutput = true)
    @Drill(of = DOWN + "prometheus-finds-no-nodes", runs = "explain cluster")
    @Drill(of = DOWN + "the-nodes-run-different-versions", runs = "explain cluster")
    @Drill(of = DOWN + "verify", withOutput = true)
    void aBrokerStopsReturnsAndRestarts() throws Exception {
        topics.create(ORDERS, Map.of("min.insync.replicas", "2"), 1, 2, 3);
        topics.create("invoices", Map.of("min.insync.replicas", "2"), 2, 3);
        topics.write(ORDERS, 0, 5);
        on(3, operator.named(STOP));
        topics.write(ORDERS, 5, 10);

        operator.awaitStep("cluster health", "invoices-0");
        operator.awaitStep("explain cluster", "refuses appends");

        operator.awaitStep("explain cluster", "refuses appends");
        operator.awaitOutput("explain cluster", "Broker 3 is down");
        operator.awaitOutput("explain broker ID", "Broker 3 is down", "ID", 3);
        operator.awaitStep("explain partition", "2 of 3 replicas in sync");
        assertEquals(1, operator.attempt("broker evacuate", "ID", 3).code(), "no broker is left for a third replica");

        assertContains(on(3, operator.named(JOURNAL)), "Stopped weirlog.service");
        on(3, operator.named(START));
        awaitHealthy();
        operator.varying("(?m)(?<=service) +\\d+").awaitStep("broker list", "node-3");
        on(3, "sudo systemctl kill --kill-who main --signal KILL weirlog");
        await(() -> on(3, JOURNAL).contains(operator.named("status=9/KILL")));
        awaitHealthy();
        // A node counts only the starts that it has seen, and the cluster's first one may precede its first metadata.
        if (!on(3, "sudo weirlog explain broker 3 --connection /etc/weirlog/admin.env || true")
                .contains("has started")) {
            on(3, "sudo systemctl restart weirlog");
            awaitHealthy();
        }
        operator.awaitStep("explain broker", "has started 3 times");
        assertContains(on(3, "sudo weirlog broker list --connection /etc/weirlog/admin.env"), "node-3:7171");

        operator.awaitStep("cluster health", "healthy");
        topics.assertContinues(ORDERS, 0, 10);
        operator.assertAllRan();
    }

    /// `LostMetadataTest` follows the same steps under load.
    @Test
    @Order(2)
    @Drill(of = "runbooks/controllers-lost.md#symptoms", withOutput = true)
    @Drill(of = "runbooks/controllers-lost.md#most-controllers-are-lost-for-good", withOutput = true)
    @Drill(of = "runbooks/controllers-lost.md#start-all-brokers", runs = "recovery status")
    @Drill(of = "runbooks/controllers-lost.md#continue-without-lost-brokers", runs = "recovery continue")
    @Drill(of = "runbooks/controllers-lost.md#end-the-recovery", withOutput = true)
    @Drill(of = "runbooks/controllers-lost.md#verify", withOutput = true)
    void twoOfThreeControllersAreLostForGood() throws Exception {
        topics.create(ORDERS, Map.of(), 3, 1, 2);
        topics.write(ORDERS, 0, 10);
        awaitHealthy();
        for (int id : List.of(1, 2)) {
            cluster.hosts().discard(id);
            cluster.powerOn(id, List.of(), List.of());
        }
        operator.varying("(?<=node \\d at )[\\w.-]+:\\d+");
        operator.awaitStep("explain cluster", "No controller is active");

        workOn(3);
        stop(3);
        operator.varying("entry \\d+ of term \\d+");
        operator.step("metadata force-single --dry-run");
        operator.step("metadata force-single");
        start(3);
        operator.awaitOutput("recovery status", "Start brokers 1, 2.");
        assertContains(operator.run("recovery continue"), "continues without brokers 1, 2");
        cluster.installBundles(1, 2);
        await(() -> operator.improvise("recovery status").out().contains("weirlog recovery end"));
        operator.step("recovery end");

        ControllerList.awaitThree(operator, topics.client());
        operator.awaitStep("cluster health", "healthy");
        topics.assertContinues(ORDERS, 0, 10);
        operator.assertAllRan();
    }

    @Test
    @Order(3)
    @Drill(of = "runbooks/node-down.md#replace-the-controller", runs = "controller remove")
    void aDiskIsLostWhileAnotherControllerLags() throws Exception {
        startLoad(Map.of());
        stop(2);
        topics.create(ORDERS, Map.of(), 3, 1);
        topics.write(ORDERS, 0, 10);
        stop(3);
        moveAway(3, HOME);

        on(3, operator.named(START));
        start(2);
        operator.awaitSuccess("controller remove");
        awaitReady(3);

        await(() -> topics.client().controllers().describe().controllers().stream()
                        .filter(one -> !one.joining())
                        .count()
                == 3);
        assertRecovered();
        // Without node 1, the quorum needs the vote of node 3, and the topic needs its replica.
        cluster.kill(1);
        topics.assertContinues(ORDERS, 0, 10);
    }
}
