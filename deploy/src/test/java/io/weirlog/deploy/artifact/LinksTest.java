package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Links between pages, to their sections and to files lead somewhere. Nothing is asked of the internet.
@Tag("side-by-side")
class LinksTest {
    private static final List<String> PLACES =
            List.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "docs", "api", "deploy", "bench", "proto");
    private static final String LINK = "]\\(([^)\\s]+)\\)";
    private static final String HEADING = "^#+ (.+)$";
    private static final Pattern CODE_BLOCK =
            Pattern.compile("^( *)```.*?^\\1```$", Pattern.MULTILINE | Pattern.DOTALL);

    /// A page that a comment or message names.
    private static final String NAMED_PAGE = "\\b(docs/[a-z0-9/-]+\\.md(?:#[a-z0-9-]+)?)";

    private final Map<Path, Set<String>> sections = new HashMap<>();

    @Test
    void ofPages() {
        assertNoBrokenLinks(Repository.files(PLACES, "md"));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the tarball is built on Linux")
    void ofTheManualInTheTarball(@TempDir Path share) throws Exception {
        Run.shell("deploy/tarball/manual '" + share + "'", Repository.ROOT).success();
        try (var files = Files.walk(share)) {
            assertNoBrokenLinks(
                    files.filter(file -> file.toString().endsWith(".md")).toList());
        }
    }

    /// The site's contents come from the front page, so a page that they lack is missing there too. A stand-in for
    /// mdBook keeps the pages that the script hands to it.
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the script needs GNU's sed")
    void ofTheSite(@TempDir Path folder) throws Exception {
        var book = folder.resolve("book");
        var mdbook = Files.writeString(folder.resolve("mdbook"), "#!/bin/sh\ncp -R \"$2/doc\" '" + book + "'\n");
        assertTrue(mdbook.toFile().setExecutable(true));
        Run.shell("PATH='" + folder + "':$PATH deploy/site", Repository.ROOT).success();
        var pages = Repository.files(List.of(book.toString()), "md");
        assertNoBrokenLinks(pages);
        var contents = book.resolve("SUMMARY.md");
        var unlisted = new ArrayList<>(pages);
        unlisted.remove(contents);
        for (var link : Documents.matches(LINK, Documents.text(contents))) {
            assertTrue(unlisted.remove(book.resolve(link)), link + " is listed twice");
        }
        assertEquals(List.of(), unlisted, "docs/README.md does not list these pages");
    }

    private void assertNoBrokenLinks(List<Path> pages) {
        var broken = new ArrayList<String>();
        var count = 0;
        for (var page : pages) {
            for (var link : Documents.matches(LINK, prose(page))) {
                if (!link.matches("[a-z]+:.*")) {
                    count++;
                    if (!leadsSomewhere(page, link)) {
                        broken.add(Repository.ROOT.relativize(page) + ": " + link);
                    }
                }
            }
        }
        assertEquals(List.of(), broken);
        assertTrue(count > 200, "only " + count + " links were found");
    }

    @Test
    void ofSourcesAndSettings() {
        var broken = new ArrayList<String>();
        var count = 0;
        for (var file : Repository.files(PLACES, "java|proto|js|yml|yaml|tpl|sh|service")) {
            var text = Documents.text(file);
            for (var page : text.contains("docs/") ? Documents.matches(NAMED_PAGE, text) : List.<String>of()) {
                count++;
                if (!leadsSomewhere(Repository.ROOT.resolve("README.md"), page)) {
                    broken.add(Repository.ROOT.relativize(file) + ": " + page);
                }
            }
        }
        assertEquals(List.of(), broken);
        assertTrue(count > 20, "only " + count + " pages are named");
    }

    private boolean leadsSomewhere(Path page, String link) {
        var parts = link.split("#", 2);
        var target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        return Files.exists(target)
                && (parts.length == 1
                        || sections.computeIfAbsent(target, LinksTest::sectionsOf)
                                .contains(parts[1]));
    }

    /// The names that GitHub gives to a page's headings.
    private static Set<String> sectionsOf(Path page) {
        var sections = new HashSet<String>();
        var seen = new HashMap<String, Integer>();
        for (var heading : Documents.matches(HEADING, prose(page))) {
            var name = heading.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                    .replace(' ', '-');
            int earlier = seen.merge(name, 1, Integer::sum) - 1;
            sections.add(earlier == 0 ? name : name + "-" + earlier);
        }
        return sections;
    }

    private static String prose(Path page) {
        return CODE_BLOCK.matcher(Documents.text(page)).replaceAll("");
    }
}
