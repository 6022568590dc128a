package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// The order of the long tests, and how `./check all` runs them.
@Tag("long")
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts of .ci are for Linux")
class LongTierTest extends StandIns {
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
            var order = order("rotation", run);
            assertEquals(all.size(), order.size());
            reached.addAll(order.subList(0, 2));
            first.add(order.getFirst());
            assertEquals(run >= 3, reached.equals(all), "after run " + run);
        }
        assertEquals(all, first, "even one class a run reaches all");
    }

    @Test
    void changedModulesAndChangedClassesOfDeployCountAsChanged() throws Exception {
        var ofModule = checkout.testClass("api/server", "ATest", "long");
        var touched = checkout.testClass("deploy", "BTest", "long");
        checkout.testClass("deploy", "CTest", "long");
        checkout.testClass("api/cli", "DTest", "long");
        checkout.write("changed", "api/server/src/main/java/Node.java\n" + touched + "\n");
        assertEquals(Set.of(ofModule, touched), Set.copyOf(order("changed", 1)));
    }

    @Test
    void classesOfRealProcessesRunAloneUnlessTheySayOtherwise() throws Exception {
        var files = List.of(
                checkout.testClass("deploy", "LeftTest", "side-by-side"),
                checkout.testClass("api/server", "RightTest"),
                checkout.testClass("deploy", "AloneTest"),
                checkout.testClass("deploy", "LastTest", "side-by-side"));
        checkout.run(".ci/long results 9999999999")
                .input(String.join("\n", files) + "\n")
                .success();
        assertEquals(
                List.of("begins AloneTest", "ends AloneTest", "begins LastTest", "ends LastTest"),
                checkout.lines("events").subList(4, 8));
    }

    @Test
    void aRunContinuesUntilEverythingHasPassedAndThenBeginsAnew() throws Exception {
        for (var name : List.of("BrokenTest", "FlakyTest", "SkippedTest")) {
            checkout.testClass("deploy", name, "long");
        }
        checkout.write("commit", "aaa");
        assertEnds(3, "./check all --minutes 0", "not run: BrokenTest FlakyTest SkippedTest", "all: NOT FINISHED");
        assertEquals(List.of("build"), begun());

        assertEnds(1, "./check all", "expected 1", "FAILED: BrokenTest", "passed only when repeated: FlakyTest");
        assertEquals(List.of("BrokenTest", "BrokenTest", "FlakyTest", "FlakyTest", "SkippedTest"), begun());

        checkout.write("mended", "");
        checkout.write("commit", "bbb");
        checkout.testClass("deploy", "NewTest", "long");
        assertEnds(
                0,
                "./check all",
                "skipped SkippedTest.mounts(): needs root",
                "SEVERAL commits: bbb (2) aaa (2)",
                "earlier sitting: BrokenTest",
                "3 of 4 classes passed with 9 tests, 0 failed, 1 skipped",
                "all: passed");
        assertEquals(List.of("build", "NewTest", "BrokenTest", "quick"), begun());

        assertEnds(3, "./check all --minutes 0", "0 of 4 classes passed");
    }

    @Test
    void aRunIsUnfinishedWithoutItsQuickTierAndCanBeDiscarded() throws Exception {
        checkout.testClass("log", "ATest", "long");
        checkout.write("quick-tests", "");
        assertEnds(1, "./check all", "1 of 1 classes passed", "all: FAILED");
        assertEnds(3, "./check all --minutes 0", "1 of 1 classes passed", "quick tier: not run");
        assertEnds(3, "./check all --minutes 0 --anew", "0 of 1 classes passed");
    }

    @Test
    void aPartOrAModuleRunsOnlyItsClasses() throws Exception {
        checkout.testClass("api/server", "ATest", "long");
        checkout.testClass("log", "BTest", "long");
        assertEnds(0, "./check all --part 2/2");
        assertEnds(0, "./check all -pl api/server");
        assertEquals(List.of("build", "BTest", "quick", "ATest", "quick"), begun());
    }

    @Test
    void aClassThatMayBuildReleasesHasTwiceTheTime() throws Exception {
        checkout.testClass("deploy", "ATest", "long");
        checkout.write(checkout.testClass("deploy", "BTest"), "@Tag(\"long\")\n@Needs(Tool.RELEASED_VERSION)\n");
        checkout.program("jdk/bin/timeout", "echo $2 >>deadlines; shift 2; exec \"$@\"");
        assertEnds(0, "./check all");
        assertEquals(List.of("900", "1800"), checkout.lines("deadlines"));
    }

    @Test
    void aClassThatExitsWithoutItsCountsFails() throws Exception {
        checkout.testClass("log", "ExitingTest", "long");
        assertEnds(1, "./check all", "FAILED: ExitingTest");
    }

    private List<String> order(String kind, int run) throws InterruptedException {
        return checkout.run("GATE_RUN=" + run + " .ci/long-order " + kind).success();
    }
}
