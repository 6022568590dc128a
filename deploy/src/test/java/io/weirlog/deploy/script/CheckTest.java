package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("side-by-side")
class CheckTest {
    private static final String BOTH_TIERS = "-Dweirlog.test.excluded=no-test";

    /// Notes its arguments and the chosen classes, and reports eleven classes of which the n-th took n seconds.
    private static final String MAVEN = """
        echo "$*" >arguments
        for argument; do
            case $argument in -Dsurefire.includesFile=*) cp "${argument#*=}" included ;; esac
        done
        mkdir -p log/target/surefire-reports
        for n in 1 2 3 4 5 6 7 8 9 10 11; do
            report=log/target/surefire-reports/TEST-$n.xml
            echo "<testsuite name=\\"p.T$n\\" time=\\"$n.2\\" tests=\\"2\\" skipped=\\"1\\">" >"$report"
            touch -t 209901010000 "$report"
        done
        [ ! -e broken ]
        """;

    private Checkout checkout = new Checkout(Path.of(""));

    @BeforeEach
    void layOut(@TempDir Path folder) throws IOException {
        checkout = Checkout.in(folder);
        checkout.program("jdk/bin/mvn", MAVEN);
        checkout.testClass("log", "ATest", "long");
        checkout.testClass("log", "BTest", "slow");
        checkout.testClass("api/server", "CTest");
        checkout.testClass("api/server", "DTest", "long");
        checkout.testClass("api/server", "ETest");
    }

    @Test
    void aRunEndsWithItsSlowestClassesItsTimeAndItsCounts() throws Exception {
        var lines = checkout.run("./check").success();
        assertFalse(arguments().contains(BOTH_TIERS));
        assertEquals(15, lines.size(), lines::toString);
        assertEquals("    11 s  T11", lines.get(1));
        assertEquals("     2 s  T2", lines.get(10));
        assertEquals("1 classes have slow tests, which ./check --slow adds", lines.get(11));
        assertEquals("2 classes have long tests, which ./check all runs", lines.get(12));
        assertTrue(lines.get(13).matches("took \\d+ min \\d+ s"), lines.get(13));
        assertEquals("11 passed, 0 failed, 11 skipped", lines.get(14));
    }

    @Test
    void slowTestsRunOnRequest() throws Exception {
        checkout.run("./check --slow").success();
        assertTrue(arguments().contains("-Dweirlog.test.excluded=long"));
        checkout.run("./check --slow ATest").success();
        assertFalse(arguments().contains("-Dweirlog.test.excluded=long"));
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
        checkout.program("jdk/bin/mvn", "echo \"$CHART_TEST_KUBECONFIG\" >cluster\n" + MAVEN);
        checkout.run("CHART_TEST_KUBECONFIG= KUBECONFIG=log/kind.yaml ./check kubernetes")
                .success();
        assertTrue(arguments().contains("-Dtest=HelmTest"));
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
            var included = checkout.lines("included");
            assertTrue(included.contains("p/ATest.java") ^ included.contains("p/DTest.java"), included::toString);
            all.addAll(included);
        }
        all.sort(null);
        assertEquals(List.of("p/ATest.java", "p/BTest.java", "p/CTest.java", "p/DTest.java", "p/ETest.java"), all);
    }

    @Test
    void aModuleIsTestedWithoutThoseBelowIt() throws Exception {
        checkout.run("./check -pl api/server/").success();
        assertTrue(arguments().contains("-pl api/server -am"), arguments());
        assertEquals(List.of("p/CTest.java", "p/DTest.java", "p/ETest.java"), checkout.lines("included"));
    }

    @Test
    void aNameFindsItsModuleInEitherTier() throws Exception {
        checkout.run("./check ATest#one -Dseeds=7").success();
        for (var expected : List.of(BOTH_TIERS, "-pl log -am", "-Dtest=ATest#one", "-Dseeds=7")) {
            assertTrue(arguments().contains(expected), arguments());
        }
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
