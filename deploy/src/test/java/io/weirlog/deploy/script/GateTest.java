package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// `.ci/run` passes only if its tests have run and passed.
@Tag("long")
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts of .ci are for Linux")
class GateTest extends StandIns {
    private static final int CLASSES_MIN = 8;

    @BeforeEach
    void layOutOneClassTooFew() throws IOException {
        for (var step : List.of(
                ".ci/install",
                ".ci/without-tools",
                ".ci/chaos",
                "jdk/bin/shellcheck",
                "jdk/bin/npm",
                "jdk/bin/gcc",
                "api/python/lint",
                "deploy/librdkafka/run")) {
            checkout.program(step, "");
        }
        // A process of idle priority would starve beside other tests.
        checkout.program("jdk/bin/chrt", "shift 2; exec \"$@\"");
        checkout.simulator("echo '600 seeds'");
        for (var i = 1; i < CLASSES_MIN; i++) {
            checkout.testClass("log", "T" + i + "Test", "long");
        }
    }

    @Test
    void itPassesWithEnoughClassesAndNamesItsSeeds() throws Exception {
        checkout.write("changed", checkout.testClass("log", "LastTest", "long"));
        assertEnds(0, ".ci/run", "8 of 8 classes passed", "./check sim --from 20", "s: passed");
        assertEquals(1, Collections.frequency(begun(), "LastTest"));
    }

    /// The runner's stand-in notes the time that each call was given, and pretends that the first two came too late.
    @Test
    void theRotationHasHalfOfTheTimeAndASlowMachineGoesOnUntilTheMinimum() throws Exception {
        for (var name : List.of("ATest", "BTest", "CTest")) {
            checkout.testClass("log", name, "long");
        }
        checkout.run("mv .ci/long .ci/real").success();
        checkout.program(".ci/long", """
            echo $((($2 - $(date +%s)) / 60)) >>minutes
            [ "$(wc -l <minutes)" -gt 2 ] || set -- "$1" 0
            exec .ci/real "$@"
            """);
        assertEnds(0, ".ci/run", "8 of 10 classes passed");
        var minutes = checkout.lines("minutes");
        assertEquals(24, Double.parseDouble(minutes.get(0)), 2);
        assertEquals(48, Double.parseDouble(minutes.get(1)), 2);
    }

    @Test
    void beyondItsBudgetItPrefersClassesWithoutRealProcesses() throws Exception {
        checkout.testClass("log", "LastTest", "long");
        for (var name : List.of("ATest", "BTest", "CTest", "DTest")) {
            checkout.testClass("deploy", name, "long");
        }
        checkout.run("mv .ci/long .ci/real").success();
        checkout.program(".ci/long", "exec .ci/real \"$1\" $(($2 - 3600))");
        assertEnds(0, ".ci/run", "8 of 12 classes passed");
        assertEquals(
                List.of(),
                begun().stream().filter(name -> name.matches(".Test")).toList());
    }

    @Test
    void aChangedChartOrImageIsTriedOnKubernetesFirstAndOnce() throws Exception {
        checkout.write("deploy/src/test/java/p/kubernetes/HelmUpgradeTest.java", "@Tag(\"long\")");
        checkout.write("deploy/src/test/java/p/kubernetes/LongerTest.java", "@Tag(\"long\")");
        assertEquals(List.of(), checkout.run(".ci/long-order chart 2>/dev/null").success());
        assertEquals(
                CLASSES_MIN - 1,
                checkout.run(".ci/long-order rotation 2>/dev/null").success().size());
        checkout.write("changed", "deploy/image/rootfs");
        assertEnds(0, ".ci/long-order chart", "HelmUpgradeTest");
        checkout.write("changed", "deploy/helm/weirlog/values.yaml");
        assertEnds(0, ".ci/run", "on Kubernetes", "8 of 8 classes passed");
        var classes = begun().stream().filter(name -> name.endsWith("Test")).toList();
        assertEquals(0, classes.lastIndexOf("HelmUpgradeTest"));
    }

    @Test
    void itsStepsCanReadAnInputThatWasClosed() throws Exception {
        checkout.program(".ci/without-tools", "cat && echo 'the input is empty'; exit 1");
        assertEnds(1, "bash .ci/run <&-", "the input is empty");
    }

    /// The installation generates this file while the gate builds.
    @Test
    void theSweepDoesNotBuildAgainForAFileOfTheNodeLibrary() throws Exception {
        assertEnds(0, "./check build");
        checkout.write("api/node/src/contract.ts", "");
        assertEnds(0, "./check sim");
        assertEquals(List.of("build"), begun());
    }

    @Test
    void tooFewClassesFailItAndSkippedOnesDoNotCount() throws Exception {
        checkout.testClass("log", "SkippedTest", "long");
        assertEnds(1, ".ci/run", "RAN TOO LITTLE", "FAILED: the long tier");
    }

    @Test
    void aClassThatHangsFailsItAndIsNotRepeated() throws Exception {
        checkout.testClass("log", "LastTest", "long");
        checkout.testClass("log", "EndlessTest", "long");
        assertEnds(1, "GATE_CLASS_SECONDS=5 .ci/run", "MISSED THE DEADLINE: EndlessTest", "8 of 9 classes passed");
        assertEquals(1, Collections.frequency(begun(), "EndlessTest"));
    }

    @Test
    void anotherStepThatHangsFailsIt() throws Exception {
        checkout.program(".ci/without-tools", "exec tail -f /dev/null");
        assertEnds(1, "GATE_MINUTES=0 .ci/run", "still running at the gate's end");
    }

    @Test
    void aSweepWithoutASeedFailsIt() throws Exception {
        checkout.testClass("log", "LastTest", "long");
        checkout.simulator("echo '0 seeds'");
        assertEnds(1, ".ci/run", "FAILED: only 0 seeds ran");
    }

    @Test
    void aFailedSweepFailsIt() throws Exception {
        checkout.testClass("log", "LastTest", "long");
        checkout.simulator("echo '600 seeds'; exit 1");
        assertEnds(1, ".ci/run", "FAILED: ./check sim --from");
    }

    @Test
    void theChaosSuiteRunsBeforeTheLongTierWhileTheSweepPauses() throws Exception {
        checkout.testClass("log", "LastTest", "long");
        chaosBesideASweep("""
            echo "begins chaos $(($1 % 1000000)) $2" >>events
            echo 'skipped: hung disk: needs loop devices'
            echo 'PASSED: no anomaly, 1 skipped'
            touch api/simulation/enough
            """);
        assertEnds(
                0,
                "GATE_RUN=41 .ci/run",
                "chaos: skipped: hung disk: needs loop devices\nchaos: PASSED: no anomaly, 1 skipped\nci: ",
                "000041 --minutes 5");
        assertEquals(List.of("build", "quick", "chaos 41 5"), begun().subList(0, 3));
    }

    @Test
    void aFailedChaosSuiteFailsItAndEndsThePausedSweep() throws Exception {
        chaosBesideASweep("""
            echo 'skipped: hung disk: needs loop devices'
            seq 100
            echo 'FAILED: LOST'
            exit 1
            """);
        var run = checkout.run("GATE_RUN=42 .ci/run");
        assertEquals(1, run.exitCode(), run::output);
        var end = String.join("\n", run.lines().reversed().subList(0, 25).reversed());
        assertTrue(end.contains("chaos: skipped: hung disk") && end.contains("chaos: FAILED: LOST"), end);
        assertTrue(run.lines().getLast().matches(".* FAILED: ./check chaos --seed \\d+000042 --minutes 5"), end);
    }

    /// The sweep lasts until the file `enough` exists, and the suite's script begins once the sweep is paused.
    private void chaosBesideASweep(String script) throws IOException {
        // A shell that is paused while it starts a program has another state, so the sweep starts none.
        checkout.simulator("""
            exec perl -e 'open F, ">pid"; print F $$; close F;
                select undef, undef, undef, 0.05 until -e "enough"; print "600 seeds\\n"'
            """);
        // The gate waits for the sweep with `tail -s`.
        checkout.program("jdk/bin/tail", """
            [ "$1" = -s ] || exec /usr/bin/tail "$@"
            until [ -s api/simulation/pid ]; do sleep 0.05; done
            """);
        checkout.program(".ci/chaos", """
            timeout 10 sh -c 'until grep -q "^State:.T" "/proc/$(cat api/simulation/pid)/status"; do sleep 0.05; done' ||
                { echo 'the sweep runs on'; exit 1; }
            """ + script);
    }

    @Test
    void tooFewQuickTestsFailIt() throws Exception {
        checkout.write("quick-tests", "12");
        assertEnds(1, ".ci/run", "FAILED: only 12 quick tests ran");
    }
}
