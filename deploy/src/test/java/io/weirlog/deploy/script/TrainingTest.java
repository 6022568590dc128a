package io.weirlog.deploy.script;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When the launcher makes the cache for fast starts.
@Tag("side-by-side")
class TrainingTest {
    private static final String LAUNCH = "WEIRLOG_HOME=$PWD/home ./weirlog topic list";

    /// A training notes the launcher's process, and lasts until the file `go` exists or the checkout is gone.
    private static final String JAVA = """
        case $1 in
        -XX:AOTCacheOutput=*)
            echo "$PPID" >>trainings
            until [ -e go ] || [ ! -e trainings ]; do sleep 0.01; done
            [ ! -e broken ] && echo cache >"${1#*=}" && echo cache >"${1#*=}-commands"
            ;;
        -XX:AOTCache=*-commands) echo fast ;;
        -XX:AOTCache=*) echo fast node ;;
        *) echo slow ;;
        esac
        """;

    private Checkout checkout = new Checkout(Path.of(""));

    @BeforeEach
    void layOut(@TempDir Path folder) throws IOException {
        checkout = Checkout.in(folder);
        checkout.program("jdk/bin/java", JAVA);
        checkout.write("home/lib/a.jar", "");
    }

    @AfterEach
    void finishTheTraining() throws IOException {
        checkout.write("go", "");
        for (var launcher : checkout.lines("trainings")) {
            // Where nothing reaps orphans, the process stays without a command.
            await(() -> ProcessHandle.of(Long.parseLong(launcher))
                    .flatMap(process -> process.info().command())
                    .isEmpty());
        }
    }

    @Test
    void theFirstResultDoesNotWaitForIt() throws Exception {
        assertEquals(List.of("slow"), checkout.run(LAUNCH).success());
        awaitTheTraining();
        assertEquals(
                List.of("slow"), checkout.run("WEIRLOG_TRAIN=first " + LAUNCH).success());

        finishTheTraining();
        assertEquals(List.of("fast"), checkout.run(LAUNCH).success());
        assertEquals(
                List.of("fast node"),
                checkout.run(LAUNCH.replace("topic list", "server")).success());
        assertEquals(1, checkout.lines("trainings").size());
    }

    @Test
    void aNewBuildGetsNothingFromTheTrainingOfTheOldOne() throws Exception {
        checkout.run(LAUNCH).success();
        awaitTheTraining();
        checkout.run("rm -r home").success();
        checkout.write("home/lib/a.jar", "");

        finishTheTraining();
        try (var files = Files.list(checkout.root().resolve("home"))) {
            assertEquals(List.of(checkout.root().resolve("home/lib")), files.toList());
        }
    }

    @Test
    void aTrainingThatFailsIsNotRepeated() throws Exception {
        checkout.write("go", "");
        checkout.write("broken", "");
        for (var i = 0; i < 2; i++) {
            assertEquals(
                    "slow",
                    checkout.run("WEIRLOG_TRAIN=first " + LAUNCH).success().getLast());
        }
        assertEquals(1, checkout.lines("trainings").size());
    }

    @Test
    void itCanComeFirstOrNotAtAll() throws Exception {
        checkout.write("go", "");
        assertEquals(
                List.of("slow"), checkout.run("WEIRLOG_TRAIN=off " + LAUNCH).success());
        assertEquals(2, checkout.run("WEIRLOG_TRAIN=never " + LAUNCH).exitCode());
        assertFalse(checkout.has("trainings"));
        assertEquals(
                "fast", checkout.run("WEIRLOG_TRAIN=first " + LAUNCH).success().getLast());
    }

    private void awaitTheTraining() throws IOException {
        await(() -> !checkout.lines("trainings").isEmpty());
    }
}
