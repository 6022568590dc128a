package io.weirlog.deploy.compatibility;

import static io.weirlog.deploy.compatibility.JavaLibrary.OLDEST_PROTOBUF;
import static io.weirlog.deploy.compatibility.JavaLibrary.OLDEST_PROTOBUF_4;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Programs that were compiled against the latest release run with today's library for programs: beside older versions
/// of
/// protobuf, and in merged jars.
@Timeout(300)
@Tag("long")
@Tag("side-by-side")
@Needs(Tool.RELEASED_VERSION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JavaLibraryTest {
    private final List<ProgramNode> nodes = new ArrayList<>();
    private JavaLibrary library = new JavaLibrary(Path.of(""));

    @BeforeAll
    void build(@TempDir Path folder) throws Exception {
        library = JavaLibrary.buildIn(folder);
        var released = ProgramsTest.jars(Released.LATEST.home());
        ClientApiTest.run(
                "javac",
                List.of(
                        "--release",
                        "17",
                        "-proc:none",
                        "-d",
                        classes().toString(),
                        "-cp",
                        released,
                        ProgramsTest.PROGRAM.toString()));
        nodes.add(new ProgramNode("off", folder));
    }

    @AfterAll
    void stop() {
        nodes.forEach(ProgramNode::close);
    }

    @Test
    void programsRunWithTheProtobufThatItBrings() throws Exception {
        var current = JavaLibrary.version("protobuf");
        assertTrue(library.jars().stream().anyMatch(jar -> jar.endsWith("protobuf-java-" + current + ".jar")));
        assertManualNames(current);
        runProgram(library.jars());
    }

    @ParameterizedTest
    @ValueSource(strings = {OLDEST_PROTOBUF, OLDEST_PROTOBUF_4})
    void programsRunWithAnOlderProtobuf(String version) throws Exception {
        assertManualNames(version);
        var jars = library.jarsWith(version);
        runProgram(jars);
        try (var loader = loader(jars)) {
            for (var name : generatedClasses(jars)) {
                Class.forName(name, true, loader);
            }
        }
    }

    @Test
    void programsRunInAJarWithOneServiceFileOfEachName() throws Exception {
        runProgram(List.of(library.merge(_ -> true)));
    }

    @Test
    void programsRunInAJarWithoutServiceFiles() throws Exception {
        runProgram(List.of(library.merge(name -> !name.startsWith("META-INF/services/"))));
    }

    /// Another generator gives the classes other superclasses, whose members [ClientApiTest] does not see.
    @Test
    void generatedClassesKeepAllThatCompiledProgramsCanLinkTo() throws Exception {
        var releasedJars = Stream.of(ProgramsTest.jars(Released.LATEST.home()).split(":"))
                .map(Path::of)
                .toList();
        var lost = new ArrayList<String>();
        try (var released = loader(releasedJars);
                var today = loader(library.jars())) {
            for (var name : generatedClasses(releasedJars)) {
                var before = released.loadClass(name);
                if (Modifier.isPublic(before.getModifiers())) {
                    var members = linkable(before);
                    members.removeAll(linkable(Class.forName(name, true, today)));
                    // The outer classes have no instances, and inherit nothing public from this one.
                    members.remove("com.google.protobuf.GeneratedFile");
                    members.forEach(member -> lost.add(name + ": " + member));
                }
            }
        }
        assertEquals(List.of(), lost);
    }

    /// Returns the supertypes, and the public fields and methods with their descriptors.
    private static Set<String> linkable(Class<?> type) {
        var found = supertypes(type).map(Class::getName).collect(Collectors.toCollection(HashSet::new));
        Stream.of(type.getFields())
                .forEach(field -> found.add(field.getName() + field.getType().descriptorString()));
        Stream.of(type.getMethods())
                .forEach(method -> found.add(method.getName()
                        + MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                                .descriptorString()));
        return found;
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.<Class<?>>concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(parent -> Stream.concat(Stream.of(parent), supertypes(parent)));
    }

    private static List<String> generatedClasses(List<Path> jars) throws IOException {
        var names = new ArrayList<String>();
        for (var jar : jars) {
            try (var zip = new ZipFile(jar.toFile())) {
                zip.stream()
                        .map(ZipEntry::getName)
                        .filter(name -> name.startsWith("io/weirlog/v1/") && name.endsWith(".class"))
                        .forEach(name -> names.add(name.replace(".class", "").replace('/', '.')));
            }
        }
        assertTrue(names.contains("io.weirlog.v1.Problem$Builder"), "there are generated classes");
        return names;
    }

    private static URLClassLoader loader(List<Path> jars) throws IOException {
        var urls = new ArrayList<URL>();
        for (var jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static void assertManualNames(String version) throws IOException {
        assertTrue(
                Files.readString(Repository.ROOT.resolve("docs/guides/client.md"))
                        .contains(version),
                version);
    }

    private Path classes() {
        return library.folder().resolve("program-classes");
    }

    private void runProgram(List<Path> jars) throws Exception {
        var node = nodes.getFirst();
        var java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        var classPath = jars.stream().map(Path::toString).collect(Collectors.joining(":", classes() + ":", ""));
        // The options silence the notices about missing service files.
        var said = node.run(new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-Dslf4j.internal.verbosity=ERROR",
                "-Djava.util.logging.config.file=/dev/null",
                "-cp",
                classPath,
                "Program",
                node.address));
        assertEquals(
                Files.readAllLines(Released.LATEST.kept().resolve("program.txt")), ProgramsTest.withoutWarnings(said));
    }
}
