package io.weirlog.deploy.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `./mvnw` with a folder as the repository, and with scripts in place of the installed and the pinned Maven.
@Tag("side-by-side")
@Needs(Tool.CURL)
class WrapperTest {
    private static final String ARCHIVE = "org/apache/maven/apache-maven/9/apache-maven-9-bin.tar.gz";
    private static final String MVNW = "MVNW_REPOURL=file://$PWD MAVEN_USER_HOME=home ./mvnw 'two words'";

    private Checkout checkout = new Checkout(Path.of(""));

    @BeforeEach
    void layOut(@TempDir Path folder) throws Exception {
        checkout = Checkout.in(folder);
        install("3.6.3");
        checkout.program("apache-maven-9/bin/mvn", "echo \"pinned $1\"");
        checkout.write(ARCHIVE, "");
        checkout.run("tar -czf " + ARCHIVE + " apache-maven-9").success();
        var sum = Hashing.sha512().hashBytes(Files.readAllBytes(folder.resolve(ARCHIVE)));
        checkout.run("echo weirlog_maven_version=9 weirlog_maven_sha512=" + sum + " >>.mvn/maven.sh")
                .success();
    }

    @ParameterizedTest
    @CsvSource({"3.9.16, pinned", "3.10.0, installed", "4.0.0, installed"})
    void itPrefersAnInstalledMavenThatIsNewEnough(String version, String chosen) throws Exception {
        install(version);
        assertEquals(chosen + " two words", checkout.run(MVNW).success().getLast());
    }

    @Test
    void itDownloadsOnce() throws Exception {
        checkout.run(MVNW + " && rm " + ARCHIVE).success();
        assertEquals(List.of("pinned two words"), checkout.run(MVNW).success());
    }

    @ParameterizedTest
    @CsvSource({"echo >>, has the wrong SHA-512", "rm, could not download"})
    void aChangedOrMissingArchiveLeavesNothing(String damage, String message) throws Exception {
        var run = checkout.run(damage + " " + ARCHIVE + " && " + MVNW);
        assertEquals(1, run.exitCode(), run::output);
        assertTrue(run.output().contains(message), run::output);
        assertEquals(List.of(), checkout.run("ls home/wrapper/weirlog").success());
    }

    private void install(String version) throws Exception {
        checkout.program("jdk/bin/mvn", "echo Apache Maven " + version + "; echo \"installed $1\"");
    }
}
