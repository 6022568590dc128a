package io.weirlog.deploy.compatibility;

import io.weirlog.deploy.Released;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The libraries for Python and Node, today's and those of the releases.
enum Library {
    PYTHON("api/python"),
    NODE("api/node");

    private final String path;

    Library(String path) {
        this.path = path;
    }

    /// Returns the releases that have these libraries.
    static List<Released> releases() {
        return Stream.of(Released.values())
                .dropWhile(release -> release != Released.V0_3_0)
                .toList();
    }

    String language() {
        return name().toLowerCase(Locale.ROOT);
    }

    Path today() {
        return Repository.ROOT.resolve(path);
    }

    /// Copies a release's library to a new folder below `folder`, and builds it with today's dependencies.
    Path of(Released release, Path folder) throws IOException, InterruptedException {
        var root = Files.createTempDirectory(folder, "library");
        var home = release.extract(path, root);
        if (this == NODE) {
            release.extract("proto/src/main/proto", root);
            Files.createSymbolicLink(home.resolve("node_modules"), today().resolve("node_modules"));
            try (var build = Run.shell("npm run --offline prepare", home)) {
                build.success();
            }
        }
        return home;
    }

    /// Returns the public shapes of the library in `home`.
    List<String> shapes(Path home) throws InterruptedException {
        var command = switch (this) {
            case PYTHON -> python(home, "tests/shapes.py");
            case NODE -> new ProcessBuilder("node", "test/shapes.mjs", home + "/dist/index.d.ts");
        };
        try (var run = Run.of(command.directory(today().toFile()))) {
            return run.success();
        }
    }

    /// Returns the command that runs a release's program with the library in `home`.
    ProcessBuilder program(Released release, Path home, Path folder, String address) throws IOException {
        var name = release.name().toLowerCase(Locale.ROOT);
        return switch (this) {
            case PYTHON -> python(home, today() + "/tests/released/" + name + ".py", address);
            case NODE -> {
                var project = Files.createTempDirectory(folder, "program");
                Files.createSymbolicLink(
                        Files.createDirectory(project.resolve("node_modules")).resolve("weirlog"), home);
                var copy = Files.copy(today().resolve("test/released/" + name + ".mjs"), project.resolve("main.mjs"));
                yield new ProcessBuilder("node", copy.toString(), address);
            }
        };
    }

    private static ProcessBuilder python(Path home, String... arguments) {
        var builder = new ProcessBuilder("/usr/bin/python3");
        builder.command().addAll(List.of(arguments));
        builder.environment().put("PYTHONPATH", home.resolve("src").toString());
        return builder;
    }
}
