package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
                "jdk/bin/shellcheck",
                "jdk/bin/npm",
                "jdk/bin/gcc",
                "weirlog",
                "api/python/lint",
                "api/examples/lint")) {
            checkout.program(step, "");
        }
        // A process of idle priority would starve beside other tests.
        checkout.program("jdk/bin/chrt", "shift 2; exec \"$@\"");
        checkout.simulator("echo '200 seeds'");
        checkout.testClass("log", "ATest", "long");
        checkout.testClass("log", "PowerCutTest", "long");
    }

    @Test
    void itPassesWithEnoughMethodsAndRunsOnlyItsFixedLongClasses() throws Exception {
        assertEnds(0, ".ci/run", "passed, with 90 % of all test methods (90 of 100)");
        assertEquals(List.of("PowerCutTest.java"), checkout.lines("LONG.classes"));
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
        assertEnds(1, ".ci/run", "FAILED: the sweep ran no seed");
    }

    @Test
    void aFailedSweepFailsIt() throws Exception {
        checkout.simulator("echo '200 seeds'; exit 1");
        assertEnds(1, ".ci/run", "FAILED: ./check sim --from 1 ");
    }

    @Test
    void theSearchRunsBothPartsAndNamesTheOneThatFailed() throws Exception {
        checkout.program(".ci/chaos", "echo \"begins chaos $2\" >>events");
        assertEnds(0, "./check search --minutes 10", "search: no fault was found");
        checkout.simulator("exit 1");
        assertEnds(1, "./check search", "search: FAILED: ./check sim --from 20");
        assertEquals(List.of("build", "chaos 5", "chaos 30"), begun());
    }
}
