package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// The order of the long tests, and how `./check all` runs them.
@Tag("slow")
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts of .ci are for Linux")
class LongTierTest extends StandIns {
    private static final String LEDGER = "target/all/whole/ledger";

    @Test
    void fourRunsInARowReachEveryClassIfEachRunsAQuarter() throws Exception {
        var all = new HashSet<String>();
        for (var i = 0; i < 8; i++) {
            all.add(checkout.testClass("deploy", "T" + i + "Test", "long"));
        }
        checkout.testClass("deploy", "QuickTest");
        var reached = new HashSet<String>();
        var first = new HashSet<String>();
        for (var run = 0; run < 8; run++) {
            var order = order(run);
            assertEquals(all.size(), order.size());
            reached.addAll(order.subList(0, 2));
            first.add(order.getFirst());
            assertEquals(run >= 3, reached.equals(all), "after run " + run);
        }
        assertEquals(all, first, "even one class a run reaches all");
    }

    @Test
    void changedModulesAndChangedClassesOfDeployComeEarly() throws Exception {
        var ofModule = checkout.testClass("api/server", "ATest", "long");
        var touched = checkout.testClass("deploy", "BTest", "long");
        for (var i = 0; i < 8; i++) {
            checkout.testClass("deploy", "T" + i + "Test", "long");
        }
        checkout.write("changed", "api/server/src/main/java/Node.java\n" + touched + "\n");
        for (var run = 0; run < 4; run++) {
            assertTrue(order(run).subList(0, 4).containsAll(Set.of(ofModule, touched)));
        }
    }

    @Test
    void onlyAChangedChartOrImageIsTriedOnKubernetes() throws Exception {
        var upgrade = checkout.testClass("deploy", "kubernetes/HelmUpgradeTest", "long");
        checkout.testClass("deploy", "kubernetes/LongerTest", "long");
        var other = checkout.testClass("log", "ATest", "long");
        assertEquals(List.of(other), order(0));
        for (var file : List.of("deploy/image/rootfs", "deploy/helm/weirlog/values.yaml")) {
            checkout.write("changed", file);
            assertEquals(List.of(upgrade, other), order(0));
        }
    }

    @Test
    void aRunKeepsItsResultsUntilBothTiersHavePassed() throws Exception {
        checkout.testClass("log", "ATest", "long");
        checkout.write(LEDGER, "");
        checkout.write("LONG.exit", "3");
        assertEnds(3, "./check all", "all: NOT FINISHED");
        checkout.write("LONG.exit", "1");
        assertEnds(1, "./check all", "all: FAILED");
        checkout.write("LONG.exit", "0");
        assertEnds(3, "./check all --minutes 0", "quick tier: not run");
        checkout.write("SLOW.exit", "1");
        assertEnds(1, "./check all", "all: FAILED");
        checkout.write("SLOW.exit", "0");
        assertEnds(0, "./check all", "all: passed");
        assertTrue(checkout.has(LEDGER));

        assertEnds(3, "./check all --minutes 0");
        assertFalse(checkout.has(LEDGER));
        checkout.write(LEDGER, "");
        assertEnds(3, "./check all --minutes 0 --anew");
        assertFalse(checkout.has(LEDGER));
    }

    @Test
    void aPartOrAModuleRunsOnlyItsClasses() throws Exception {
        checkout.testClass("api/server", "ATest", "long");
        checkout.testClass("log", "BTest", "long");
        assertEnds(0, "./check all --part 2/2");
        assertEquals(List.of("BTest.java"), checkout.lines("LONG.classes"));
        assertEnds(0, "./check all -pl api/server");
        assertEquals(List.of("ATest.java"), checkout.lines("LONG.classes"));
    }

    private List<String> order(int run) throws InterruptedException {
        return checkout.run("GATE_RUN=" + run + " .ci/long-order").success();
    }
}
