package io.weirlog.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageCommandTest {
    @Test
    void findsCommandsWithTheirSectionsAndOutput(@TempDir Path folder) throws IOException {
        var page = Files.writeString(folder.resolve("page.md"), """
                # A page

                ```sh
                true
                ```

                ## What's next

                1. List them:

                   ```sh
                   weirlog topic \\
                     list
                   ```

                   ```text
                   orders
                   ```
                """);

        assertEquals(
                List.of(
                        new PageCommand(page, 0, "", "true", ""),
                        new PageCommand(page, 1, "whats-next", "weirlog topic list", "orders\n")),
                PageCommand.allOf(page));
    }

    @Test
    void ignoresOnlyWhatVariesBetweenRuns() {
        var command = showing("broker 2  127.0.0.1:7171  1.5 KiB  since 2026-01-02T03:04:05Z, for 1m 5s\n");

        assertTrue(command.hasPrinted("broker 2 127.0.0.1:40000 900 B since 2027-11-12T13:14:15.6Z, for 3 s"));
        assertFalse(command.hasPrinted("broker 3 127.0.0.1:7171 1.5 KiB since 2026-01-02T03:04:05Z, for 1m 5s"));
        assertTrue(command.hasPrinted(command.output().replace("broker 2", "broker 3"), "broker \\d"));
        assertFalse(command.hasPrinted(command.output() + "a further line"));
        assertFalse(command.hasPrinted(""));
        assertFalse(showing("").hasPrinted("a warning"));
    }

    @Test
    void dotsStandForOmittedText() {
        var command = showing("first\n...\nid: ...\n");

        assertTrue(command.hasPrinted("first\nid: 7"));
        assertTrue(command.hasPrinted("first\nsecond\nthird\nid: 7"));
        assertTrue(command.hasPrinted("first\nid: 3 ms"));
        assertFalse(command.hasPrinted("first\nsecond"));
        assertFalse(command.hasPrinted("first\nid: 7\nlast"));
    }

    private static PageCommand showing(String output) {
        return new PageCommand(Path.of("page.md"), 0, "", "weirlog", output);
    }
}
