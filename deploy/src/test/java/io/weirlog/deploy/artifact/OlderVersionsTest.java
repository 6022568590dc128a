package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Repository;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The manual describes today's product. Feature levels and older versions belong in the changelog, on the page about
/// upgrading, and in the internals. A measured figure names the release that it was measured on.
@Tag("side-by-side")
class OlderVersionsTest {
    private static final int MOST_SENTENCES = 10;
    private static final List<String> EXEMPT =
            List.of("docs/guides/upgrading.md", "docs/reference/performance.md", "docs/internals");

    /// A paragraph ends at an empty line, a heading, a table row or an item of a list.
    private static final Pattern PARAGRAPH_END = Pattern.compile("\\n\\s*\\n|\\n *(?=[|#]|[-*] |\\d+\\. )");

    /// A code block is divided at its empty lines, and before each option of a command's help.
    private static final Pattern HELP_ENTRY_END = Pattern.compile("\\n\\s*\\n|\\n {1,8}(?=-)");

    private static final Pattern FENCE = Pattern.compile("^ *```.*$", Pattern.MULTILINE);
    private static final Pattern SENTENCE_END = Pattern.compile("(?<=[.!?]|[.!?]\\*\\*) (?=[A-Z`\\[*])");

    private static final Pattern LEVEL = Pattern.compile("(?i)\\bfeature levels?\\b|(?<!compression )\\blevels? \\d");

    /// A number with only two parts is a version if a word before it says so, and no unit follows it.
    private static final Pattern RELEASE = Pattern.compile("(?i)(?<![\\d.])0\\.[1-6]\\.0(?!\\.?\\d)"
            + "|\\bbefore 0\\.7\\.0"
            + "|\\b(weirlog|version|release|chart|image|node|broker|client|pod)s? (of |before )?0\\.[1-6]"
            + "(?!\\.?\\d| ?(m?s|%|[KMG]i?B)(?!\\w))");

    private static final Pattern OLDER = Pattern.compile(
            "(?i)\\b(older|earlier|previous) (version|release|node|broker|controller|client|chart|image)s?\\b");

    /// Schemas, objects in a bucket and other programs have older versions too.
    private static final Pattern OTHER_SUBJECT = Pattern.compile(
            "(?i)\\b(schemas?|subjects?|buckets?|kafka|helm|kubernetes)\\b|--reference|version of the object");

    @Test
    void fewSentencesNameALevelOrAnOlderVersion() {
        var found = new ArrayList<String>();
        var count = 0;
        for (var page : Repository.files(List.of("README.md", "docs"), "md")) {
            Path name = Repository.ROOT.relativize(page);
            if (EXEMPT.stream().noneMatch(name::startsWith)) {
                var sentences = sentences(Documents.text(page));
                count += sentences.size();
                sentences.stream()
                        .filter(OlderVersionsTest::namesLevelOrVersion)
                        .forEach(sentence -> found.add(name + ": " + sentence));
            }
        }
        found.forEach(System.out::println);
        assertTrue(count > 1000, "only " + count + " sentences were found");
        assertTrue(
                found.size() <= MOST_SENTENCES,
                () -> found.size() + " sentences name a feature level or an older version. Move their facts to"
                        + " CHANGELOG.md:\n" + String.join("\n", found));
    }

    @Test
    void levelsAndVersionsAreToldFromOtherNumbers() {
        List.of(
                        "It needs level 3.",
                        "Raise the feature level.",
                        "0.4.0 refuses it.",
                        "Brokers before 0.5.0 ignore it.",
                        "Pods of chart 0.2 demand it.",
                        "Older brokers ignore it.")
                .forEach(sentence -> assertTrue(namesLevelOrVersion(sentence), sentence));
        List.of(
                        "Install weirlog-0.7.0.tgz.",
                        "It listens on 10.0.1.0.",
                        "That costs a client 0.3 s.",
                        "Set the log level or the compatibility level.",
                        "It uses compression level 3.",
                        "Store an earlier version of the object under its key.",
                        "A subject keeps its older versions.")
                .forEach(sentence -> assertFalse(namesLevelOrVersion(sentence), sentence));
    }

    @Test
    void sentencesRowsAndHelpLinesCountSingly() {
        var page = """
                One [a](b.md). Two
                lines.

                | A. B |
                | C |
                ```text
                  -a Is
                     long.
                  -b Is short.
                ```
                """;
        assertEquals(
                List.of("One [a].", "Two lines.", "| A. B |", "| C |", "-a Is long.", "-b Is short."), sentences(page));
    }

    private static boolean namesLevelOrVersion(String sentence) {
        return LEVEL.matcher(sentence).find()
                || RELEASE.matcher(sentence).find()
                || (OLDER.matcher(sentence).find()
                        && !OTHER_SUBJECT.matcher(sentence).find());
    }

    /// Returns the sentences, table rows and help lines of a page, each on one line and without the targets of links.
    private static List<String> sentences(String page) {
        var sentences = new ArrayList<String>();
        var parts = FENCE.split(page.replaceAll("]\\([^)\\s]+\\)", "]"), -1);
        for (int i = 0; i < parts.length; i++) {
            var isCode = i % 2 == 1;
            for (var block : (isCode ? HELP_ENTRY_END : PARAGRAPH_END).split(parts[i], -1)) {
                var line = block.strip().replaceAll("\\s+", " ");
                if (line.startsWith("|")) {
                    sentences.add(line);
                } else if (!line.isEmpty()) {
                    sentences.addAll(List.of(SENTENCE_END.split(line, -1)));
                }
            }
        }
        return sentences;
    }
}
