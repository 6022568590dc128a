package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("side-by-side")
class CheckTest extends StandIns {
    @BeforeEach
    void addClasses() throws IOException {
        checkout.testClass("log", "ATest", "long");
        checkout.testClass("log", "BTest", "slow");
        checkout.testClass("api/server", "CTest");
        checkout.testClass("api/server", "DTest", "long");
        checkout.testClass("api/server", "ETest");
    }

    @Test
    void itBuildsOnceAndEndsWithTheCountsAndTheVerdictOfItsTier() throws Exception {
        assertEquals(
                "7 passed, 0 failed, 0 skipped",
                checkout.run("./check").success().getLast());
        checkout.write("SLOW.exit", "1");
        assertEnds(1, "./check --slow", "took ");
        assertEquals(List.of("build", "QUICK", "SLOW"), begun());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "build", "lint", "sim", "format"})
    void itFailsIfMavenDoes(String task) throws Exception {
        checkout.write("broken", "");
        assertEquals(1, checkout.run("./check " + task).exitCode());
    }

    @Test
    void kubernetesRunsItsClassesAndPassesOnOnlyANamedCluster() throws Exception {
        checkout.write("deploy/src/test/java/p/kubernetes/HelmTest.java", "");
        checkout.write("log/kind.yaml", "");
        checkout.program("jdk/bin/mvn", "echo \"$CHART_TEST_KUBECONFIG\" >cluster");
        checkout.run("CHART_TEST_KUBECONFIG= KUBECONFIG=log/kind.yaml ./check kubernetes")
                .success();
        assertEquals(List.of("HelmTest.java#*"), checkout.lines("NAMED.classes"));
        assertEquals(List.of(""), checkout.lines("cluster"));
        checkout.run("cd log && ../check kubernetes --kubeconfig kind.yaml").success();
        assertTrue(checkout.lines("cluster").getFirst().endsWith("/log/kind.yaml"));
        assertEquals(
                2, checkout.run("./check kubernetes --kubeconfig missing.yaml").exitCode());
    }

    @Test
    void thePartsHaveEachClassOnceAndShareTheLongOnes() throws Exception {
        var all = new ArrayList<String>();
        for (var part = 1; part <= 2; part++) {
            checkout.run("./check --part " + part + "/2").success();
            var included = checkout.lines("QUICK.classes");
            assertTrue(included.contains("ATest.java") ^ included.contains("DTest.java"), included::toString);
            all.addAll(included);
        }
        all.sort(null);
        assertEquals(List.of("ATest.java", "BTest.java", "CTest.java", "DTest.java", "ETest.java"), all);
    }

    @Test
    void aModuleIsTestedWithoutThoseBelowIt() throws Exception {
        checkout.run("./check -pl api/server/").success();
        assertTrue(arguments().contains("-pl api/server,deploy/test-pool -am"), arguments());
        assertEquals(List.of("CTest.java", "DTest.java", "ETest.java"), checkout.lines("QUICK.classes"));
    }

    @Test
    void aNameFindsItsModuleInEitherTier() throws Exception {
        checkout.run("./check ATest#one ATest#two -Dseeds=7").success();
        assertTrue(arguments().contains("-pl log,deploy/test-pool -am"), arguments());
        assertEquals(List.of("ATest.java#one+two"), checkout.lines("NAMED.classes"));
        assertTrue(checkout.lines("NAMED.arguments").getFirst().endsWith(" -Dseeds=7"));
    }

    @Test
    void theSimulatorGetsItsArgumentsAndHasTheLastWord() throws Exception {
        checkout.simulator("echo \"$*\"; exit 1");
        var run = checkout.run("./check sim --from 7 -Dx=y --minutes 3 -o");
        assertEquals(1, run.exitCode());
        assertTrue(run.lines().getLast().matches(".* -Dx=y -cp .*Sweeps --from 7 --minutes 3"), run.output());
    }

    @Test
    void theSimulatorBeginsWithTheSeedOfTheDay() throws Exception {
        checkout.simulator("echo \"$*\" | sed 's/.*Sweeps //'");
        checkout.program("jdk/bin/date", "echo \"$*\" | sed 's/-u +%Y%m%d/20270131/'");
        assertEquals(
                List.of("--from 20270131000000 --seeds 5"),
                checkout.run("./check sim --seeds 5").success());
        assertEquals(List.of("--seed 5"), checkout.run("./check sim --seed 5").success());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ATest NoTest",
                "-pl nowhere",
                "-pl log CTest",
                "-pl",
                "--part 1/2 ATest",
                "--anew",
                "all --minutes soon",
                "sim --from today",
                "sim --disks 5",
                "all --part 3/2",
                "all --part 0/2",
                "all --part 9/9",
                "lint ATest"
            })
    void wrongArgumentsAreRefusedBeforeTheBuild(String arguments) throws Exception {
        var run = checkout.run("./check " + arguments);
        assertEquals(2, run.exitCode(), run.output());
        assertTrue(run.output().startsWith("check: "), run.output());
        assertFalse(checkout.has("arguments"));
    }

    private String arguments() throws IOException {
        return checkout.lines("arguments").getFirst();
    }
}
