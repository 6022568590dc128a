package io.weirlog.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The code of two sections of the client's guide is code of these tests, and so compiled and run. Lines may be broken
/// elsewhere.
class GuidesTest {
    private static final Path GUIDE = Path.of("../../docs/guides/client.md");
    private static final Pattern SNIPPET = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    @ParameterizedTest
    @ValueSource(strings = {"Testing a program", "Spring Boot"})
    void everySnippetIsCodeOfATest(String heading) throws IOException {
        var tests = sources();
        var snippets = SNIPPET.matcher(section(heading))
                .results()
                .map(match -> match.group(1))
                .toList();
        assertTrue(snippets.size() >= 3, "the guide has snippets");
        for (var snippet : snippets) {
            assertTrue(tests.contains(squeezed(snippet)), () -> "in no test: " + snippet);
        }
    }

    private static String section(String heading) throws IOException {
        return Files.readString(GUIDE).split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
    }

    private static String sources() throws IOException {
        try (var files = Files.walk(Path.of("src/test/java"))) {
            return files.filter(Files::isRegularFile)
                    .map(GuidesTest::text)
                    .map(GuidesTest::squeezed)
                    .collect(Collectors.joining("\n"));
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String squeezed(String code) {
        return code.replaceAll("\\s+", "");
    }

    /// Somebody has to set it beside Spring Boot, which brings another one.
    @Test
    void theVersionOfKafkasLibraryIsTheOneInUse() throws IOException {
        var used = Pattern.compile("<kafka.version>(.*)</kafka.version>")
                .matcher(Files.readString(Path.of("../../pom.xml")))
                .results()
                .map(MatchResult::group)
                .toList();
        assertEquals(1, used.size());
        var named = section("Testing a program");
        assertTrue(named.contains(used.get(0)), () -> "not named: " + used);
    }
}
