package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The Java library is installed as its guide says, and its example runs. `LanguagesTest` runs the other examples.
@Tag("side-by-side")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExamplesTest {
    private static final long BUILD_SECONDS = 300;

    @TempDir
    private static Path copies;

    @TempDir
    private static Path dataDir;

    private Optional<DevNode> node = Optional.empty();

    /// The first test that is not skipped starts the node.
    @BeforeEach
    void start() throws InterruptedException {
        if (node.isEmpty()) {
            node = Optional.of(DevNode.start(dataDir));
        }
    }

    private String address() {
        return node.orElseThrow().address;
    }

    @AfterAll
    void stop() {
        node.ifPresent(DevNode::close);
    }

    @Test
    @Tag("long")
    void aCheckoutInstallsTheJavaLibrary(@TempDir Path repository) throws Exception {
        assertEquals(
                List.of("-javadoc.jar", "-sources.jar", ".jar"), install("standalone", Repository.ROOT, repository));
    }

    /// Upon the library that the tarball has, with Java 17 where that is to be had.
    @Test
    @Tag("long")
    void java(@TempDir Path share, @TempDir Path repository) throws Exception {
        Libraries.packageIn(share);
        assertEquals(List.of("-sources.jar", ".jar"), install("install-file", share.resolve("java"), repository));
        var home = copies.resolve("java");
        try (var copy = Run.shell("cp -a java " + home, Repository.EXAMPLES)) {
            copy.success();
        }
        var first = Repository.shellCommands(home.resolve("README.md")).getFirst();
        var command = withJava17(first.replace("127.0.0.1:7171", address()), repository);
        try (var run = Run.shell(command, home)) {
            assertEquals(0, run.exitCode(BUILD_SECONDS), run.output());
            // Maven sets colours back, and newer versions of Java warn of what its libraries do.
            var said = run.lines().stream()
                    .map(line -> line.replaceAll("\u001b\\[[0-9;]*m", ""))
                    .filter(line -> !line.isBlank() && !line.startsWith("WARNING: "))
                    .toList();
            assertEquals(List.of("written to first-0@0", "0 two books"), said);
        }
    }

    /// Runs the guide's command that has this word. The library goes to a local repository of its own, in which
    /// everything else is Maven's. Returns the endings of the installed jars.
    private static List<String> install(String word, Path folder, Path repository) throws Exception {
        var usual = System.getProperty("user.home") + "/.m2/repository";
        var local = System.getProperty("localRepository", System.getProperty("maven.repo.local", usual));
        var linked = "ln -s LOCAL/* . && rm -f io && mkdir io && ln -s LOCAL/io/* io && rm -f io/weirlog";
        try (var run = Run.shell(linked.replace("LOCAL", local), repository)) {
            run.success();
        }
        var install = Repository.shellCommands(Repository.ROOT.resolve("docs/guides/client.md")).stream()
                .filter(command -> command.contains(word))
                .findFirst()
                .orElseThrow();
        try (var run = Run.shell(withJava17(install, repository), folder)) {
            assertEquals(0, run.exitCode(BUILD_SECONDS), run.output());
        }
        try (var library = Files.walk(repository.resolve("io/weirlog"))) {
            return library.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".jar"))
                    .map(name -> name.replaceAll("^weirlog-client-[0-9.]*[0-9]", ""))
                    .sorted()
                    .toList();
        }
    }

    private static String withJava17(String maven, Path repository) {
        return "for jdk in /usr/lib/jvm/*17*; do [ ! -x $jdk/bin/javac ] || export JAVA_HOME=$jdk; done; "
                + "export MAVEN_OPTS=\"-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}\"; "
                + maven.replace("mvn ", "mvn -Dmaven.repo.local=" + repository + " ");
    }
}
