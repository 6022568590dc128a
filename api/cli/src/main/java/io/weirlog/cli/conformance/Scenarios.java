package io.weirlog.cli.conformance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Loads scenarios from the class path or a directory.
public final class Scenarios {
    private static final String INDEX = "index";
    private static final String ENDING = ".json";

    private Scenarios() {}

    /// Returns the built-in scenarios in the order of their index.
    public static List<Scenario> ofTheKit() {
        return resource(INDEX)
                .lines()
                .map(name -> ScenarioFile.parse(name, resource(name + ENDING)))
                .toList();
    }

    /// Returns a directory's scenarios, sorted by name.
    ///
    /// @throws IllegalArgumentException if a file is not a valid scenario
    public static List<Scenario> in(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(ENDING))
                    .sorted()
                    .map(Scenarios::read)
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static Scenario read(Path file) {
        try {
            var name = file.toFile().getName();
            return ScenarioFile.parse(name.substring(0, name.length() - ENDING.length()), Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String resource(String name) {
        try (var stream = Scenarios.class.getResourceAsStream(name)) {
            if (stream == null) {
                throw new IllegalStateException("the kit lacks its file " + name);
            }
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
