package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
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
            List.of("README.md", "CONTRIBUTING.md", "docs", "api", "deploy", "bench", "proto");
    private static final String LINK = "]\\(([^)\\s]+)\\)";
    private static final String HEADING = "^#+ (.+)$";
    private static final Pattern CODE_BLOCK = Pattern.compile("^```.*?^```$", Pattern.MULTILINE | Pattern.DOTALL);

    /// A page that a comment or message names.
    private static final String NAMED_PAGE = "\\b(docs/[a-z0-9/-]+\\.md(?:#[a-z0-9-]+)?)";

    @Test
    void ofPages() throws IOException {
        assertNoBrokenLinks(files("md"));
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

    private static void assertNoBrokenLinks(List<Path> pages) {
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
    void ofSourcesAndSettings() throws IOException {
        var broken = new ArrayList<String>();
        var count = 0;
        for (var file : files("java|proto|js|yml|yaml|tpl|sh|service")) {
            for (var page : Documents.matches(NAMED_PAGE, Documents.text(file))) {
                count++;
                if (!leadsSomewhere(Repository.ROOT.resolve("README.md"), page)) {
                    broken.add(Repository.ROOT.relativize(file) + ": " + page);
                }
            }
        }
        assertEquals(List.of(), broken);
        assertTrue(count > 20, "only " + count + " pages are named");
    }

    private static boolean leadsSomewhere(Path page, String link) {
        var parts = link.split("#", 2);
        var target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        return Files.exists(target) && (parts.length == 1 || sections(target).contains(parts[1]));
    }

    /// The names that GitHub gives to a page's headings.
    private static Set<String> sections(Path page) {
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

    private static List<Path> files(String endings) throws IOException {
        var found = new ArrayList<Path>();
        for (var place : PLACES) {
            try (var files = Files.walk(Repository.ROOT.resolve(place))) {
                files.filter(file -> file.toString().matches(".*\\.(" + endings + ")"))
                        .filter(file -> !file.toString().matches(".*/(target|node_modules)/.*"))
                        .filter(Files::isRegularFile)
                        .forEach(found::add);
            }
        }
        return found;
    }
}
