package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs `deploy/release` in a repository with a copy of each file that names the current version.
@Tag("side-by-side")
@Needs(Tool.GIT)
@EnabledOnOs(value = OS.LINUX, disabledReason = "releases are built on Linux")
class ReleaseScriptTest {
    private static final String NEXT = "98.7.6";
    private static final String KEPT = "deploy/src/test/resources/released/";
    private static final int BUILD_FAILED = 7;

    private Checkout checkout = new Checkout(Path.of(""));
    private String current = "";
    private List<String> files = List.of();

    @BeforeEach
    void layOut(@TempDir Path folder) throws Exception {
        checkout = Checkout.in(folder);
        current = original("pom.xml").split("</?version>", 3)[1];
        files = Run.shell("git grep -lIF " + current, Repository.ROOT).success();
        for (var file : files) {
            checkout.write(file, original(file));
        }
        checkout.program("deploy/release", original("deploy/release"));
        checkout.write(".gitignore", "jdk\ntarget\n");
        checkout.run("""
            git init -q && git config user.name Ann && git config user.email ann@example.org &&
            git config commit.gpgSign false && git add . && git commit -qm first
            """).success();
    }

    @Test
    void itSetsTheVersionEverywhereOnceAndLeavesTheHistory() throws Exception {
        checkout.run("deploy/release --set " + NEXT + " && deploy/release --set " + NEXT)
                .success();
        assertCleanWithCommits(2);

        var version = Pattern.compile("(?<![\\d.])" + Pattern.quote(current) + "(?!\\d)");
        for (var file : files) {
            var text = original(file);
            var expected = version.matcher(text)
                    .replaceAll(found -> stays(file, text.substring(0, found.start())) ? current : NEXT)
                    .lines()
                    .toList();
            var actual = checkout.lines(file);
            assertEquals(expected.size(), actual.size(), file);
            for (var line = 0; line < expected.size(); line++) {
                assertEquals(expected.get(line), actual.get(line), file + ":" + (line + 1));
            }
        }
    }

    /// Whether the number after this text is a word of a sentence, a test's input, or the version of another project.
    private static boolean stays(String file, String before) {
        var line = before.substring(before.lastIndexOf('\n') + 1);
        if (file.endsWith("package-lock.json")) {
            return !file.startsWith("api/node/") || before.contains("\"node_modules/");
        }
        if (file.endsWith(".md")) {
            var isCode = before.chars().filter(character -> character == '`').count() % 2 == 1;
            return !isCode && line.matches("(.*[ (\\[])?");
        }
        return file.contains("/src/test/")
                || line.endsWith(".version>")
                || line.endsWith("\"cniVersion\": \"")
                || line.matches(" *(//|#|\\*)(.* )?")
                || (file.endsWith(".java") && line.matches(".*[a-z] "));
    }

    @Test
    void itRefusesABadVersion() throws Exception {
        for (var version : List.of("", "v9.0.0", "9.0", "9.01.0", "9.0.0-rc1", "9.0.0\n9.0.1", "--publish")) {
            assertRefuses("deploy/release '" + version + "'", "is no version");
        }
        assertRefuses("deploy/release", "needs one version");
        assertRefuses("deploy/release 0.0.9", "is older than");
        assertRefuses("mkdir -p " + KEPT + NEXT + " && deploy/release " + NEXT, "is released already");
        assertCleanWithCommits(1);
    }

    @Test
    void itRefusesChangedAndUntrackedFiles() throws Exception {
        assertRefuses("touch notes && deploy/release " + NEXT, "?? notes");
        assertRefuses("rm notes && echo >>check && deploy/release --set " + NEXT, "M check");
        checkout.run("git checkout check").success();
        assertCleanWithCommits(1);
    }

    @Test
    void itNamesAllMissingToolsBeforeItChangesAnything() throws Exception {
        checkout.run("for tool in dirname uname grep sed sort git; do ln -s \"$(command -v $tool)\" jdk/bin; done")
                .success();
        assertRefuses("PATH=$PWD/jdk/bin deploy/release " + NEXT, "node npm tar");
        assertCleanWithCommits(1);
    }

    @Test
    void itDemandsAWholeAndPassedRunOfAllTests() throws Exception {
        standInForToolsAndTests();
        var release = "; deploy/release " + current;
        assertRefuses("./check all --part 1/1; ./check all -pl log" + release, "./check all has not run");
        assertRefuses("./check all --minutes 0" + release, "is unfinished");
        assertRefuses("FAILING=SLOW ./check all" + release, "has failed");
        assertBuilds("NOTE='skipped ATest: another voter was faster' ./check all" + release);

        var lacking = "skipped ATest: not installed: kcat";
        assertRefuses("NOTE='" + lacking + "' ./check all" + release, "for want of tools:\n" + lacking);
        assertRefuses("./check all -Dweirlog.model.seeds=1" + release, "with -Dweirlog.model.seeds=1");
        assertRefuses("./check all --fail-never" + release, "with --fail-never");
        assertBuilds("./check all --offline" + release);
    }

    @Test
    void theTestsGetTheInstalledToolsAndAFreshNodeLibrary() throws Exception {
        standInForToolsAndTests();
        checkout.program(".ci/target/bin/installed-tool", "echo the tool ran");
        var run = checkout.run("MEANWHILE=installed-tool ./check all");
        assertTrue(run.success().contains("the tool ran"), run::output);
        assertRefuses("mkdir -p api/node/node_modules; ./check all; deploy/release " + current, "is unfinished");
    }

    @Test
    void itDemandsThatAllResultsAreOfTheCommitThatItPackages() throws Exception {
        standInForToolsAndTests();
        var release = "; deploy/release " + NEXT;
        assertRefuses("./check all" + release, "deploy/release --set " + NEXT);
        assertCleanWithCommits(1);
        assertRefuses("deploy/release --set " + NEXT + release, "other sources");

        assertRefuses("./check all --minutes 0; commit A.java; ./check all" + release, "other sources");
        assertRefuses("MEANWHILE='commit A.java' ./check all" + release, "other sources");
        assertRefuses("touch notes; ./check all; rm notes" + release, "with uncommitted changes");
        assertRefuses("MEANWHILE='touch pom.xml' ./check all" + release, "with pom.xml changed meanwhile");
        assertRefuses("rm target/all/whole/*; touch target/all/whole/ledger; ./check all" + release, "unknown");
        assertBuilds("./check all --anew" + release);
    }

    @Test
    void itAcceptsLaterPagesIfTheirTestsPass() throws Exception {
        checkout.write("docs/guides/topics.md", "");
        checkout.write("log/src/test/java/TopicsTest.java", "guides/topics.md");
        checkout.write("log/src/test/java/EachGuideTest.java", "resolve(\"docs/guides\")");
        checkout.write("log/src/test/java/EachPageTest.java", "resolve(\"docs\")");
        checkout.write("log/src/test/java/QueuesTest.java", "guides/queues.md");
        standInForToolsAndTests();
        var release = "; deploy/release " + current;
        assertBuilds("./check all; commit docs/guides/topics.md" + release);
        assertEquals(
                List.of("EachGuideTest", "EachPageTest", "TopicsTest"),
                checkout.run("grep -oP '^log/.*/\\K\\w+' target/check/classes | sort")
                        .success());

        assertRefuses("export FAILING=NAMED" + release, "the tests of the changed pages have failed");
        assertRefuses("commit README.md pom.xml" + release, "other sources");
    }

    /// The real `./check all` then runs with a pool that only writes a summary, and a release's build fails at once.
    private void standInForToolsAndTests() throws Exception {
        for (var tool : List.of("mvn", "node", "jlink")) {
            checkout.program("jdk/bin/" + tool, "");
        }
        checkout.program("jdk/bin/npm", "exit 1");
        checkout.program("jdk/bin/commit", "echo | tee -a \"$@\" && git add . && git commit -qm mend");
        checkout.program("deploy/tarball/libraries", "[ \"$1\" = --release ] && pwd && exit " + BUILD_FAILED);
        checkout.program(".ci/pool", """
            mkdir -p "$2"
            cat >"$2/classes"
            echo "$NOTE" >"$2/summary"
            $MEANWHILE
            [ "$1" != "$FAILING" ]
            """);
        checkout.testClass("log", "ATest", "long");
        checkout.run("git add . && git commit -q --amend --no-edit").success();
    }

    private void assertBuilds(String command) throws InterruptedException {
        var run = checkout.run(command);
        assertEquals(BUILD_FAILED, run.exitCode(), run::output);
    }

    @Test
    void aFailedBuildKeepsTheEarlierPackages() throws Exception {
        standInForToolsAndTests();
        checkout.run("./check all").success();
        var sums = "target/release/" + current + "/SHA256SUMS";
        checkout.write(sums, "earlier");
        var run = checkout.run("deploy/release " + current);
        assertEquals(BUILD_FAILED, run.exitCode(), run::output);
        assertFalse(Files.exists(Path.of(run.lines().getLast())), "the build's clone is left");
        assertEquals(List.of("earlier"), checkout.lines(sums));
    }

    @Test
    void aRecordingBeginsWithTheLastReleasesRequestsAndKeepsAdditions() throws Exception {
        for (var file : List.of("http.txt", "commands.txt", "rights.txt")) {
            checkout.write(KEPT + "9.9.0/" + file, "older");
            checkout.write(KEPT + "9.10.0/" + file, "last\n");
        }
        for (var file : List.of("behaviour.txt", "hashes-1.txt", "nodes-1.zip", "program.txt", "shapes-java.txt")) {
            checkout.write(KEPT + "9.10.0/" + file, "recorded");
        }
        checkout.write("deploy/src/test/java/io/weirlog/deploy/Released.java", "LATEST = V98_7_6;");
        checkout.program("check", "echo \"$1\"");
        assertRefuses("deploy/release --record 9.10.0", "the LATEST");

        var record = "deploy/release --record " + NEXT;
        assertEquals(
                List.of("KeptDataTest", "ProgramsTest"), checkout.run(record).success());
        checkout.run("echo added >>" + KEPT + NEXT + "/http.txt && " + record).success();
        assertEquals(List.of("last", "added"), checkout.lines(KEPT + NEXT + "/http.txt"));
        assertEquals(
                List.of("hashes-1.txt", "nodes-1.zip"),
                checkout.run("ls " + KEPT + "9.10.0").success());
    }

    private void assertRefuses(String command, String reason) throws InterruptedException {
        var run = checkout.run(command);
        assertEquals(2, run.exitCode(), run::output);
        assertTrue(run.output().contains(reason), run::output);
    }

    private void assertCleanWithCommits(int count) throws InterruptedException {
        assertEquals(
                List.of(Integer.toString(count)),
                checkout.run("git status --porcelain && git rev-list --count HEAD")
                        .success());
    }

    private static String original(String file) throws IOException {
        return Files.readString(Repository.ROOT.resolve(file));
    }
}
