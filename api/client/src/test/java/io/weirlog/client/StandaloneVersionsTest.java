package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The library for other people's programs has a POM of its own, which cannot ask the parent.
class StandaloneVersionsTest {
    private static final Pattern VERSION = Pattern.compile("<([\\w-]+\\.version)>([^<]+)</");
    private static final Pattern PROJECT =
            Pattern.compile("<artifactId>weirlog[\\w-]*</artifactId>\\s*<version>([^<]+)<");

    private static String pom(String path) throws IOException {
        return Files.readString(Path.of(System.getProperty("basedir", "."), path));
    }

    private static Map<String, String> versions(String pom) {
        var versions = new TreeMap<String, String>();
        var found = VERSION.matcher(pom);
        while (found.find()) {
            versions.put(found.group(1), found.group(2));
        }
        return versions;
    }

    private static String project(String pom) {
        var found = PROJECT.matcher(pom);
        assertTrue(found.find(), "no version of the project");
        return found.group(1);
    }

    @Test
    void areThoseOfAllModules() throws IOException {
        var standalone = pom("standalone/pom.xml");
        var parent = pom("../../pom.xml");
        var expected = versions(parent);
        var there = versions(standalone.substring(0, standalone.indexOf("<profiles>")));
        assertTrue(there.size() > 10, there::toString);
        expected.keySet().retainAll(there.keySet());
        assertEquals(expected, there);
        assertEquals(project(parent), project(standalone));
    }
}
