package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the scripts with stand-ins for programs that differ on macOS.
@Tag("side-by-side")
class MacOsTest {
    private Checkout checkout = new Checkout(Path.of(""));

    @BeforeEach
    void layOut(@TempDir Path folder) throws IOException {
        checkout = Checkout.in(folder);
        checkout.program("jdk/bin/uname", "echo Darwin");
        checkout.program("jdk/bin/readlink", "[ \"$1\" != -f ] && command -p readlink \"$1\"");
    }

    @Test
    void theLauncherFollowsAChainOfLinks() throws Exception {
        checkout.program("jdk/bin/java", "echo started");
        checkout.write("home/lib/a.jar", "");
        var run = checkout.run("""
            ln -s ../../weirlog jdk/bin/relative && ln -s "$PWD/jdk/bin/relative" home/absolute && cd home &&
            WEIRLOG_HOME=$PWD WEIRLOG_TRAIN=off ./absolute
            """);
        assertEquals(List.of("started"), run.success());
    }

    /// Only this JDK has the program, so the machine's own JDKs are passed over.
    @Test
    void aJdkInTheUsersLibraryIsFound() throws Exception {
        var home = "./Library/Java/JavaVirtualMachines/25.jdk/Contents/Home";
        checkout.write(home + "/release", "JAVA_VERSION=\"25\"\n");
        checkout.program(home + "/bin/only-here", "");
        var run = checkout.run("HOME=. && . .mvn/find-jdk.sh && weirlog_find_java only-here && echo $JAVA_HOME");
        assertEquals(List.of(home), run.success());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {".ci/run", "deploy/release", "deploy/bundle/build", "deploy/tarball/build", "deploy/image/build"
            })
    void theGateAndThePackagingRefuseAtOnce(String script) throws Exception {
        checkout.program(".ci/install", "");
        checkout.program(script, Files.readString(Repository.ROOT.resolve(script)));
        var run = checkout.run("bash " + script);
        assertEquals(2, run.exitCode(), run::output);
        assertEquals(List.of(script + ": needs Linux"), run.lines());
    }
}
