package io.weirlog.deploy.script;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/// A folder with the real scripts, and with the programs and test classes that a test puts there. Its folder `jdk` is
/// the JDK, and `jdk/bin` is first on the `PATH`.
record Checkout(Path root) {
    static Checkout in(Path root) throws IOException {
        for (var folder : List.of(".mvn", ".ci")) {
            Files.createDirectories(root.resolve(folder));
            try (var files = Files.list(Repository.ROOT.resolve(folder))) {
                for (var file : files.filter(Files::isRegularFile).toList()) {
                    Files.copy(
                            file, root.resolve(folder).resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        for (var script : List.of("check", "mvnw", "weirlog")) {
            Files.copy(Repository.ROOT.resolve(script), root.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        var checkout = new Checkout(root);
        checkout.write("jdk/release", "JAVA_VERSION=\"25\"\n");
        checkout.program("jdk/bin/javac", "");
        return checkout;
    }

    void write(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }

    void program(String path, String shell) throws IOException {
        write(path, "#!/bin/sh\n" + shell);
        Files.setPosixFilePermissions(root.resolve(path), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /// Lays out a build of the simulator, whose JVM is this script.
    void simulator(String shell) throws IOException {
        write("api/simulation/target/class-path", "");
        write("api/simulation/target/test-classes/Sweeps.class", "");
        program("jdk/bin/java", shell);
    }

    /// Returns the path of the new class.
    String testClass(String module, String name, String... tags) throws IOException {
        var text = new StringBuilder();
        for (var tag : tags) {
            text.append("@Tag(\"").append(tag).append("\")\n");
        }
        var path = module + "/src/test/java/p/" + name + ".java";
        write(path, text + "class " + name + " {}\n");
        return path;
    }

    boolean has(String path) {
        return Files.exists(root.resolve(path));
    }

    List<String> lines(String path) throws IOException {
        return has(path) ? Files.readAllLines(root.resolve(path)) : List.of();
    }

    Run run(String command) {
        var builder = new ProcessBuilder("sh", "-c", command).directory(root.toFile());
        var environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("WEIRLOG_") || name.startsWith("GATE_"));
        environment.put("JAVA_HOME", root.resolve("jdk").toString());
        environment.compute("PATH", (_, path) -> root.resolve("jdk/bin") + ":" + path);
        return Run.of(builder);
    }
}
