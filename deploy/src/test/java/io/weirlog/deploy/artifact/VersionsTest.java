package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Repository;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The product's version stands in the POM above all modules, and each release has its own. Where it has to be said
/// again, it is the same: in the modules' POMs for Maven, and in pages, files and examples for those who copy them.
/// Chart, image and compose file have tests of their own.
@Tag("side-by-side")
class VersionsTest {
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
    /// A library for Maven, an image, or a file that is named after the version.
    private static final List<Pattern> NAMED = List.of(
            Pattern.compile("<artifactId>weirlog[\\w-]*</artifactId>\\s*<version>([^<$]+)<"),
            Pattern.compile("weirlog[:-](\\d+\\.\\d+\\.\\d+(?:-[A-Z]+)?)"));

    private static final List<String> PAGES = List.of("README.md", "docs", "api", "deploy", "bench", "proto");

    @Test
    void isAReleasesNumber() {
        assertTrue(Settings.version().matches("\\d+\\.\\d+\\.\\d+"), Settings.version());
    }

    @Test
    void isThatOfAllModules() {
        var modules = MODULE.matcher(Documents.text(Repository.ROOT.resolve("pom.xml")));
        var count = 0;
        for (; modules.find(); count++) {
            var pom = Documents.text(Repository.ROOT.resolve(modules.group(1)).resolve("pom.xml"));
            assertEquals(Settings.version(), Documents.match("^ {4}<version>(.*)</version>$", pom), modules.group(1));
        }
        assertTrue(count > 5, count + " modules");
    }

    @Test
    void isTheOneThatPagesAndExamplesName() {
        var named = new ArrayList<String>();
        for (var file : Repository.files(PAGES, "md|xml|yaml|yml|sh|txt")) {
            var text = Documents.text(file);
            for (var pattern : NAMED) {
                var found = pattern.matcher(text);
                while (found.find()) {
                    named.add(Repository.ROOT.relativize(file) + " " + found.group(1));
                }
            }
        }
        assertTrue(named.size() > 5, named::toString);
        assertEquals(
                List.of(),
                named.stream()
                        .filter(one -> !one.endsWith(" " + Settings.version()))
                        .toList());
    }
}
