package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// `.ci/run` passes only if its tests have run and passed.
@Tag("slow")
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts of .ci are for Linux")
class GateTest extends StandIns {
    @BeforeEach
    void layOutTheSteps() throws IOException {
        for (var step : List.of(
                ".ci/install",
                ".ci/without-tools",
                ".ci/chaos",
                "jdk/bin/shellcheck",
                "jdk/bin/npm",
                "jdk/bin/gcc",
                "weirlog",
                "api/python/lint",
                "api/examples/lint",
                "deploy/librdkafka/run")) {
            checkout.program(step, "");
        }
        // A process of idle priority would starve beside other tests.
        checkout.program("jdk/bin/chrt", "shift 2; exec \"$@\"");
        checkout.simulator("echo '600 seeds'");
        checkout.testClass("log", "ATest", "long");
    }

    @Test
    void itPassesWithEnoughMethodsAlthoughLongClassesAreLeft() throws Exception {
        checkout.write("LONG.exit", "3");
        assertEnds(0, ".ci/run", "./check sim --from 20", "passed, with 90 % of all test methods (90 of 100)");
        assertEquals(List.of("ATest.java"), checkout.lines("LONG.classes"));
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
    void tooFewMethodsFailIt() throws Exception {
        checkout.write("SLOW.methods", "44");
        assertEnds(1, ".ci/run", "FAILED: only 89 % of all test methods ran");
    }

    @Test
    void aFailureInEitherTierFailsIt() throws Exception {
        checkout.write("LONG.exit", "1");
        assertEnds(1, ".ci/run", "FAILED: the long tier");
        checkout.write("SLOW.exit", "1");
        assertEnds(1, ".ci/run", "FAILED: ./check --slow");
    }

    @Test
    void anotherStepThatHangsFailsIt() throws Exception {
        checkout.program(".ci/without-tools", "exec tail -f /dev/null");
        assertEnds(1, "GATE_MINUTES=0 .ci/run", "still running at the gate's end");
    }

    @Test
    void aSweepWithoutASeedFailsIt() throws Exception {
        checkout.simulator("echo '0 seeds'");
        assertEnds(1, ".ci/run", "FAILED: only 0 seeds ran");
    }

    @Test
    void aFailedSweepFailsIt() throws Exception {
        checkout.simulator("echo '600 seeds'; exit 1");
        assertEnds(1, ".ci/run", "FAILED: ./check sim --from");
    }

    @Test
    void theChaosSuiteRunsBeforeTheLongTierWhileTheSweepPauses() throws Exception {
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
        assertEquals(List.of("build", "SLOW", "chaos 41 5", "LONG", "LONG"), begun());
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
}
