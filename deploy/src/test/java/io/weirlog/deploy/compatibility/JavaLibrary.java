package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// The Java library that programs get, built from a copy of `api/client/standalone`.
record JavaLibrary(Path folder) {
    static final String OLDEST_PROTOBUF = "3.25.5";
    static final String OLDEST_PROTOBUF_4 = "4.28.2";

    private static final long BUILD_SECONDS = 600;

    /// Maven fetches the jars that the local repository lacks, as for a build of a release.
    static JavaLibrary buildIn(Path folder) throws IOException, InterruptedException {
        Files.createDirectories(folder.resolve(".mvn"));
        for (var file : List.of("pom.xml", ".mvn/maven.config")) {
            Files.copy(Repository.ROOT.resolve("api/client/standalone").resolve(file), folder.resolve(file));
        }
        var plugin = "org.apache.maven.plugins:maven-dependency-plugin:" + version("dependency-plugin");
        var library = new JavaLibrary(folder);
        library.maven(
                "package",
                "-Dmaven.javadoc.skip",
                "-Dmaven.source.skip",
                plugin + ":copy-dependencies",
                "-DincludeArtifactIds=protobuf-java",
                plugin + ":copy",
                "-Dartifact=com.google.protobuf:protobuf-java:" + OLDEST_PROTOBUF_4,
                "-DoutputDirectory=" + folder.resolve("older"));
        // A program's build sees neither the profile nor the optional dependencies.
        library.maven(
                "-P-oldest-protobuf",
                plugin + ":copy-dependencies",
                "-DexcludeGroupIds=io.micrometer,io.opentelemetry",
                "-DoutputDirectory=" + folder.resolve("lib"));
        return library;
    }

    /// Returns the version that the root POM gives a library or a plugin.
    static String version(String name) throws IOException {
        var found = Pattern.compile("<" + name + ".version>(.+?)<")
                .matcher(Files.readString(Repository.ROOT.resolve("pom.xml")));
        assertTrue(found.find(), name);
        return found.group(1);
    }

    private void maven(String... arguments) throws InterruptedException {
        var command = new ArrayList<>(
                List.of("./mvnw", "-B", "-q", "-f", folder.toString(), "-Dcheckout=" + Repository.ROOT));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).directory(Repository.ROOT.toFile());
        builder.environment().putIfAbsent("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        try (var run = Run.of(builder)) {
            run.success(BUILD_SECONDS);
        }
    }

    /// Returns the library and the dependencies that its POM brings.
    List<Path> jars() throws IOException {
        try (var own = Files.list(folder.resolve("target"));
                var others = Files.list(folder.resolve("lib"))) {
            return Stream.concat(own, others)
                    .filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    /// Returns the jars of a program that has chosen an older protobuf.
    List<Path> jarsWith(String protobuf) throws IOException {
        var older = folder.resolve("older/protobuf-java-" + protobuf + ".jar");
        assertTrue(Files.exists(older), older::toString);
        return jars().stream()
                .map(jar -> jar.getFileName().toString().startsWith("protobuf-java-") ? older : jar)
                .toList();
    }

    /// Merges the accepted files into one jar. The last file of each name wins, as when jars are unpacked in turn.
    Path merge(Predicate<String> accepted) throws IOException {
        var merged = Files.createTempFile(folder, "merged", ".jar");
        var written = new HashSet<String>();
        try (var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(merged)))) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (var jar : jars().reversed()) {
                try (var zip = new ZipFile(jar.toFile())) {
                    for (var entry : zip.stream().toList()) {
                        if (accepted.test(entry.getName()) && written.add(entry.getName())) {
                            out.putNextEntry(new ZipEntry(entry.getName()));
                            zip.getInputStream(entry).transferTo(out);
                        }
                    }
                }
            }
        }
        return merged;
    }
}
