package io.weirlog.deploy.library;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The page for other languages shows the code and the commands that [LanguagesTest] runs.
class LanguagesPageTest {
    static final Path PAGE = Repository.ROOT.resolve("docs/guides/languages.md");
    static final Path EXAMPLES = Repository.ROOT.resolve("api/examples");

    private static List<String> matches(String pattern, Path file) throws IOException {
        return Pattern.compile(pattern, Pattern.MULTILINE | Pattern.DOTALL)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void itsBlocksAreTheGoProgram() throws IOException {
        assertEquals(
                Files.readString(EXAMPLES.resolve("go/shop.go")),
                String.join("\n", matches("^```go\n(.*?)^```", PAGE)));
    }

    @Test
    void itsCommandsGenerateTheStubs() throws IOException {
        var command = "^((?:MAP=[^\n]+\n)?protoc [^\n]+)";
        assertEquals(
                List.of(
                        matches(command, EXAMPLES.resolve("go/build")).getFirst(),
                        matches(command, EXAMPLES.resolve("ruby/build")).getFirst()),
                matches(command, PAGE));
    }

    @Test
    void eachProgramHasFewerThanFortyLines() throws IOException {
        for (var file : List.of("go/shop.go", "ruby/shop.rb")) {
            var programs = matches("^((?:func|def) (?:produce|consume|work)\\(.*?^(?:}|end)$)", EXAMPLES.resolve(file));
            assertEquals(3, programs.size(), file);
            programs.forEach(program -> assertTrue(program.lines().count() < 40, program));
        }
    }
}
