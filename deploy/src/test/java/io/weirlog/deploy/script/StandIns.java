package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A checkout in which scripts stand in for JUnit, Maven and git. They note their calls in the file `events`.
abstract class StandIns {
    /// `BrokenTest` fails until the file `mended` exists, and `FlakyTest` the first time. `LeftTest` and `RightTest`
    /// end
    /// only when both have begun.
    private static final String JUNIT = """
        for argument; do
            case $argument in --reports-dir=*) reports=${argument#*=} ;; esac
            class=${argument##*.}
        done
        echo "begins $class" >>events
        passed=3
        case $class in
        BrokenTest) [ -e mended ] || { echo 'expected 1'; exit 1; } ;;
        FlakyTest) [ "$(grep -c FlakyTest events)" -gt 1 ] || exit 1 ;;
        EndlessTest) exec tail -f /dev/null ;;
        ExitingTest) exit 0 ;;
        LeftTest | RightTest) until grep -q LeftTest events && grep -q RightTest events; do sleep 0.01; done ;;
        SkippedTest)
            passed=0
            echo '<testcase name="mounts()" classname="p.SkippedTest">
                <skipped><![CDATA[needs root]]></skipped>' >"$reports/TEST-junit-jupiter.xml" ;;
        esac
        echo "ends $class" >>events
        echo "[         $passed tests successful      ]"
        """;

    /// The quick tier reports as many tests as the file `quick-tests` says, and fails if that is empty.
    private static final String MAVEN = """
        case $* in
        *-DskipTests*) echo 'begins build' >>events; exit ;;
        *-Plint*) exit ;;
        esac
        case $* in *-Dweirlog.test.excluded=long*) echo 'begins quick' ;; *) echo 'begins quick without slow tests' ;; esac >>events
        mkdir -p log/target/surefire-reports
        echo "<testsuite name=\\"p.T\\" time=\\"1\\" tests=\\"$(cat quick-tests)\\">" >log/target/surefire-reports/TEST-T.xml
        touch -t 209901010000 log/target/surefire-reports/TEST-T.xml
        [ -s quick-tests ]
        """;

    Checkout checkout = new Checkout(Path.of(""));

    @BeforeEach
    void layOut(@TempDir Path folder) throws IOException {
        checkout = Checkout.in(folder);
        checkout.program(".ci/junit", JUNIT);
        checkout.program("weirlog", "");
        checkout.program("jdk/bin/mvn", MAVEN);
        checkout.program("jdk/bin/git", "case $1 in diff) cat changed ;; describe) cat commit ;; *) exit 1 ;; esac");
        checkout.write("quick-tests", "9000");
    }

    /// Returns the classes and the runs of Maven that have begun since the last call.
    List<String> begun() throws IOException {
        var events = checkout.lines("events");
        checkout.write("events", "");
        return events.stream()
                .filter(event -> event.startsWith("begins "))
                .map(event -> event.substring("begins ".length()))
                .toList();
    }

    /// Runs the command, which must end with this code and print each of these texts.
    void assertEnds(int exitCode, String command, String... texts) throws InterruptedException {
        var run = checkout.run(command);
        assertEquals(exitCode, run.exitCode(), run::output);
        for (var text : texts) {
            assertTrue(run.output().contains(text), () -> text + " is missing in:\n" + run.output());
        }
    }
}
