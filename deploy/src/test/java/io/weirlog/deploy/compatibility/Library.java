package io.weirlog.deploy.compatibility;

import io.weirlog.deploy.Released;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/// The libraries for Python and Node, today's and those of the latest release.
enum Library {
    PYTHON("api/python"),
    NODE("api/node");

    private final String path;

    Library(String path) {
        this.path = path;
    }

    String language() {
        return name().toLowerCase(Locale.ROOT);
    }

    Path today() {
        return Repository.ROOT.resolve(path);
    }

    /// Copies the release's library to a new folder below `folder`, and builds it with today's dependencies.
    Path released(Path folder) throws IOException, InterruptedException {
        var root = Files.createTempDirectory(folder, "library");
        var home = Released.LATEST.extract(path, root);
        if (this == NODE) {
            Released.LATEST.extract("proto/src/main/proto", root);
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

    /// Returns the command that runs the release's program with the library in `home`.
    ProcessBuilder program(Path home, Path folder, String address) throws IOException {
        var name = Released.LATEST.name().toLowerCase(Locale.ROOT);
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
