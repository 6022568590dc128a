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
        assertEquals(
                Files.readString(EXAMPLES.resolve("go/consume.go")),
                String.join("\n", matches("^```go\n(.*?)^```", PAGE.resolveSibling("streams.md"))));
    }

    @Test
    void itsCommandsGenerateTheStubs() throws IOException {
        var command = "^((?:MAP=[^\n]+\n)?protoc [^\n]+)";
        assertEquals(matches(command, EXAMPLES.resolve("go/build")), matches(command, PAGE));
    }

    @Test
    void theProducerAndTheWorkerFitOnAPage() throws IOException {
        for (var file : List.of("go/shop.go", "ruby/shop.rb", "python/shop.py", "node/shop.mjs")) {
            var code = Files.readAllLines(EXAMPLES.resolve(file)).stream()
                    .filter(line -> !line.matches("\\s*((//|#).*)?"))
                    .toList();
            assertTrue(code.size() <= 60, file + " has " + code.size() + " lines of code");
            code.forEach(line -> assertTrue(line.length() <= 120, line));
        }
    }
}
