package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs `deploy/tarball/libraries` with a Maven that only copies one source, and without the tools for Python and Node.
/// `TarballTest` uses the real packages.
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "packages are built on Linux")
class LibrariesScriptTest {
    private static final String SCRIPT = "deploy/tarball/libraries";
    private static final String SOURCE = "api/client/src/main/Client.java";
    private static final String JAR = "share/java/lib/weirlog-client-1.jar";

    private Checkout checkout = new Checkout(Path.of(""));

    @BeforeEach
    void layOut(@TempDir Path folder) throws Exception {
        checkout = Checkout.in(folder);
        checkout.program(SCRIPT, Files.readString(Repository.ROOT.resolve(SCRIPT)));
        for (var program : List.of("jdk/bin/jar", "deploy/bundle/licenses", "deploy/bundle/sbom")) {
            checkout.program(program, "");
        }
        for (var file : List.of(
                "pom.xml",
                "deploy/bundle/licenses.txt",
                "api/client/standalone/pom.xml",
                "api/client/standalone/.mvn/maven.config",
                "proto/src/main/java/Batch.java",
                "proto/src/main/proto/weirlog/v1/common.proto")) {
            checkout.write(file, "");
        }
        checkout.write(SOURCE, "first");
        checkout.write("build.py", "raise ImportError");
        checkout.program("jdk/bin/npm", "exit 1");
        checkout.program("jdk/bin/mvn", """
            case $* in *package*)
                mkdir -p target/lib
                cp ../src/main/Client.java target/weirlog-client-1.jar
                [ -z "$FAILING" ] ;;
            esac
            """);
    }

    private Run run(String variables, String arguments) {
        return checkout.run(
                "PYTHONPATH=$PWD XDG_CACHE_HOME=$PWD/cache %s %s %s".formatted(variables, SCRIPT, arguments));
    }

    @Test
    void itNamesTheLibrariesThatItLeavesOut() throws Exception {
        var run = run("", "share");
        run.success();
        assertTrue(run.output().contains("Python is left out, because it needs Python 3 with"), run::output);
        assertTrue(run.output().contains("Node is left out, because it needs npm"), run::output);
        assertEquals(List.of("java"), checkout.run("ls share").success());
    }

    @Test
    void aReleaseDemandsAll() throws Exception {
        var run = run("", "--release share");
        assertEquals(2, run.exitCode(), run::output);
        assertTrue(run.output().contains("Python needs Python 3 with"), run::output);
        assertFalse(checkout.has(JAR));
    }

    @Test
    void itBuildsAgainOnlyAfterAChangeOrAFailure() throws Exception {
        run("", "share").success();
        run("FAILING=yes", "share").success();
        assertEquals(List.of("first"), checkout.lines(JAR));

        checkout.write(SOURCE, "second");
        assertEquals(1, run("FAILING=yes", "share").exitCode());
        assertEquals(1, run("FAILING=yes", "share").exitCode());
        run("", "share").success();
        assertEquals(List.of("second"), checkout.lines(JAR));
    }
}
