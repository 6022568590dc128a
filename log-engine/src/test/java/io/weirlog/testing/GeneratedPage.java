package io.weirlog.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// A page of the reference whose end is generated from the code. The text above [#BEGIN] is written by hand.
public final class GeneratedPage {
    /// The tests of `api` run two folders below the repository's root.
    public static final Path REFERENCE = Path.of("../../docs/reference");

    private static final String BEGIN = "<!-- Generated from here on: see docs/internals/extending.md. -->\n\n";
    private static final Pattern LINE = Pattern.compile("(\\S.{0,119}|\\S+)(?: +|$)");

    private GeneratedPage() {}

    /// Fails unless the page ends with this text. With `-Dweirlog.pages.rewrite=true` it writes the text first.
    public static void assertCurrent(String name, String generated) throws IOException {
        var page = REFERENCE.resolve(name);
        var text = Files.exists(page) ? Files.readString(page) : BEGIN;
        assertTrue(text.contains(BEGIN), () -> name + " lacks the line " + BEGIN);
        var expected = text.substring(0, text.indexOf(BEGIN)) + BEGIN + generated;
        if (PageCommand.IS_REWRITING) {
            Files.createDirectories(page.resolve("..").normalize());
            Files.writeString(page, expected);
        } else {
            assertEquals(expected, text, name + " is stale: run this test with -Dweirlog.pages.rewrite=true");
        }
    }

    /// Escapes the characters that Markdown would interpret outside of backticks, and the bars that would end a cell.
    public static String cell(String plain) {
        return escaped(plain.strip().replaceAll("\\s+", " ")).replace("|", "\\|");
    }

    /// Returns the text as one paragraph with lines of at most 120 characters, after an empty line.
    public static String paragraph(String plain) {
        var text = escaped(plain.strip().replaceAll("\\s+", " "));
        return text.isEmpty() ? "" : "\n" + LINE.matcher(text).replaceAll("$1\n");
    }

    private static String escaped(String plain) {
        return plain.replaceAll("[*<\\\\](?=[^`]*+(?:`[^`]*+`[^`]*+)*+$)", "\\\\$0");
    }
}
