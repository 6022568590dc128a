package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Libraries;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// The Java library that programs get, as the tarball has it.
record JavaLibrary(Path folder) {
    static final String OLDEST_PROTOBUF = "3.25.5";
    static final String OLDEST_PROTOBUF_4 = "4.28.2";

    private static final long BUILD_SECONDS = 600;

    /// Maven fetches the jars that the local repository lacks, as for a build of a release.
    static JavaLibrary buildIn(Path folder) throws IOException, InterruptedException {
        Libraries.packageIn(folder);
        for (var protobuf : List.of(OLDEST_PROTOBUF, OLDEST_PROTOBUF_4)) {
            var builder = new ProcessBuilder(
                    "./mvnw",
                    "-B",
                    "-q",
                    "--non-recursive",
                    "dependency:copy",
                    "-Dartifact=com.google.protobuf:protobuf-java:" + protobuf,
                    "-DoutputDirectory=" + folder.resolve("older"));
            builder.environment().putIfAbsent("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
            try (var run = Run.of(builder.directory(Repository.ROOT.toFile()))) {
                run.success(BUILD_SECONDS);
            }
        }
        return new JavaLibrary(folder);
    }

    /// Returns the version that the root POM gives a library or a plugin.
    static String version(String name) throws IOException {
        var found = Pattern.compile("<" + name + ".version>(.+?)<")
                .matcher(Files.readString(Repository.ROOT.resolve("pom.xml")));
        assertTrue(found.find(), name);
        return found.group(1);
    }

    /// Returns the library and the dependencies that its POM brings.
    List<Path> jars() throws IOException {
        try (var jars = Files.list(folder.resolve("java/lib"))) {
            return jars.filter(jar -> !jar.getFileName().toString().startsWith("slf4j-simple-"))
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
