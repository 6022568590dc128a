package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "packages are built on Linux")
class PackagingTest {
    private static final String JAR = "deploy/target/weirlog/lib/weirlog.jar";

    @ParameterizedTest
    @ValueSource(strings = {"tarball", "image"})
    void jarsOlderThanThePomAreBuiltAgain(String kind, @TempDir Path folder) throws Exception {
        var checkout = Checkout.in(folder);
        var build = "deploy/" + kind + "/build";
        for (var script : List.of(build, "deploy/image/rootfs", "deploy/bundle/build")) {
            checkout.program(script, Files.readString(Repository.ROOT.resolve(script)));
        }
        checkout.write(JAR, "old");
        checkout.write("pom.xml", "new");
        checkout.program("jdk/bin/mvn", "case $* in *package*) cp pom.xml " + JAR + " ;; esac");
        checkout.program("jdk/bin/java", "");
        // The first step of the packing notes the jar and ends the run.
        checkout.program("jdk/bin/jlink", "cp " + JAR + " packed; exit 7");

        var run = checkout.run("touch -t 200001010000 deploy/target/weirlog/built && " + build);
        assertEquals(7, run.exitCode(), run::output);
        assertEquals(List.of("new"), checkout.lines("packed"));
    }
}
