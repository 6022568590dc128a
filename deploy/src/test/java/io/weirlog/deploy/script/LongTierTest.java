package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// How continuous integration orders and runs the long tests.
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts of .ci are for Linux")
class LongTierTest {
    /// `BrokenTest` always fails, `FlakyTest` the first time. `LeftTest` and `RightTest` end only when both have begun.
    private static final String JUNIT = """
        for argument; do class=${argument##*.}; done
        echo "begins $class" >>events
        case $class in
        BrokenTest) echo 'expected 1'; exit 1 ;;
        FlakyTest) [ "$(grep -c FlakyTest events)" -gt 1 ] || exit 1 ;;
        EndlessTest) exec tail -f /dev/null ;;
        LeftTest | RightTest) until grep -q LeftTest events && grep -q RightTest events; do sleep 0.01; done ;;
        esac
        echo "ends $class" >>events
        echo '[         3 tests successful      ]'
        """;

    private Checkout checkout = new Checkout(Path.of(""));

    @BeforeEach
    void layOut(@TempDir Path folder) throws IOException {
        checkout = Checkout.in(folder);
        checkout.program(".ci/junit", JUNIT);
        checkout.program("jdk/bin/git", "[ \"$1\" = diff ] && cat changed");
    }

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
    void changedModulesAndChangedClassesOfDeployComeFirst() throws Exception {
        var ofModule = checkout.testClass("api/server", "ATest", "long");
        var touched = checkout.testClass("deploy", "BTest", "long");
        checkout.testClass("deploy", "CTest", "long");
        checkout.testClass("api/cli", "DTest", "long");
        checkout.write("changed", "api/server/src/main/java/Node.java\n" + touched + "\n");
        for (var run = 0; run < 4; run++) {
            assertEquals(Set.of(ofModule, touched), Set.copyOf(order(run).subList(0, 2)));
        }
    }

    @Test
    void classesOfRealProcessesRunAloneUnlessTheySayOtherwise() throws Exception {
        var run = runAll(
                Instant.now().plusSeconds(3600),
                checkout.testClass("deploy", "LeftTest", "side-by-side"),
                checkout.testClass("api/server", "RightTest"),
                checkout.testClass("deploy", "AloneTest"),
                checkout.testClass("deploy", "LastTest", "side-by-side"));
        assertEquals("long tier: 4 of 4 classes passed, 0 failed", run.success().getLast());
        assertEquals(
                List.of("begins AloneTest", "ends AloneTest", "begins LastTest", "ends LastTest"),
                checkout.lines("events").subList(4, 8));
    }

    @Test
    void aClassThatFailsTwiceFailsTheRunAndOneThatPassesWhenRepeatedIsNamed() throws Exception {
        var run = runAll(
                Instant.now().plusSeconds(3600),
                checkout.testClass("deploy", "BrokenTest"),
                checkout.testClass("deploy", "FlakyTest"));
        assertEquals(1, run.exitCode());
        var expected = List.of("expected 1", "passed only when repeated: FlakyTest", "long tier: FAILED: BrokenTest");
        assertTrue(run.lines().containsAll(expected), run.output());
    }

    @Test
    void noClassStartsWhenTheTimeIsOver() throws Exception {
        var run = runAll(Instant.now(), checkout.testClass("deploy", "BrokenTest"));
        assertEquals(
                List.of("long tier: left to other runs: BrokenTest", "long tier: 0 of 1 classes passed, 0 failed"),
                run.success());
    }

    @Test
    void aClassThatStillRunsAtTheEndIsStoppedAndNamed() throws Exception {
        var startUntil = Instant.now().plusSeconds(3600).getEpochSecond();
        var file = checkout.testClass("deploy", "EndlessTest");
        var run = checkout.run(".ci/long " + startUntil + " 0").input(file + "\n");
        assertTrue(run.success().contains("long tier: stopped without a result: EndlessTest"), run.output());
    }

    private List<String> order(int run) throws InterruptedException {
        return checkout.run("GATE_RUN=" + run + " .ci/long-order").success();
    }

    private Run runAll(Instant until, String... files) {
        var command = ".ci/long " + until.getEpochSecond() + " " + until.getEpochSecond();
        return checkout.run(command).input(String.join("\n", files) + "\n");
    }
}
