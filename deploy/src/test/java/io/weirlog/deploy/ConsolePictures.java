package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The pictures of `docs/guides/console.md`, which tests take. `-Dweirlog.screenshots=true` renews them.
final class ConsolePictures {
    static final Predicate<String> OF_THE_INCIDENT = name -> name.startsWith("incident-");
    static final Predicate<String> OF_THE_TEAM = name -> name.startsWith("team-");

    private static final Path PAGE = Repository.ROOT.resolve("docs/guides/console.md");
    private static final Path PICTURES = Repository.ROOT.resolve("docs/images/console");
    private static final Pattern PICTURE = Pattern.compile("]\\(\\.\\./images/console/([a-z-]+\\.png)\\)");

    private ConsolePictures() {}

    static void assertTaken(Path folder, Predicate<String> names) throws IOException {
        var shown = PICTURE.matcher(Files.readString(PAGE))
                .results()
                .map(found -> found.group(1))
                .filter(names)
                .toList();
        assertFalse(shown.isEmpty(), () -> PAGE + " shows no pictures");
        for (var name : shown) {
            var taken = folder.resolve(name);
            assertTrue(Files.exists(taken), () -> "no test takes the picture " + name);
            if (Boolean.getBoolean("weirlog.screenshots")) {
                Files.copy(taken, PICTURES.resolve(name), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
