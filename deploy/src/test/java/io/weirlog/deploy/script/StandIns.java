package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A checkout in which scripts stand in for the test pool, Maven and git. They note their calls in the file `events`.
abstract class StandIns {
    /// Each tier ends with the code in the file `<tier>.exit`, and has run as many methods as `<tier>.methods` says.
    private static final String POOL = """
        echo "begins $1" >>events
        echo "$*" >$1.arguments
        sed 's#.*/##' >$1.classes
        mkdir -p "$2"
        echo "$(cat $1.methods 2>/dev/null || echo 45) of their 100 test methods ran" >"$2/summary"
        echo "7 passed, 0 failed, 0 skipped" >>"$2/summary"
        exit "$(cat $1.exit 2>/dev/null || echo 0)"
        """;

    private static final String MAVEN = """
        echo "$*" >arguments
        case $* in *-DskipTests*) echo 'begins build' >>events ;; esac
        [ ! -e broken ]
        """;

    Checkout checkout = new Checkout(Path.of(""));

    @BeforeEach
    void layOut(@TempDir Path folder) throws IOException {
        checkout = Checkout.in(folder);
        checkout.program(".ci/pool", POOL);
        checkout.program("jdk/bin/mvn", MAVEN);
        checkout.program("jdk/bin/git", "exit 1");
    }

    /// Returns the tiers and the runs of Maven that have begun since the last call.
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
