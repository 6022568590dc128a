package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// People open the address that `weirlog dev` prints, and use each page and each action.
@Timeout(300)
@Tag("side-by-side")
class ConsoleTest {
    private static final Path PAGE = Repository.ROOT.resolve("docs/console.md");
    private static final Pattern PICTURE = Pattern.compile("]\\((console/[a-z-]+\\.png)\\)");
    private static final String CONSOLE = "console ";

    /// The pictures that it takes are those of the documentation: `-Dweirlog.screenshots=true` puts them there.
    @Test
    @Needs(Tool.BROWSER)
    @Tag("long")
    void everyPageAndActionWorks(@TempDir Path folder) throws Exception {
        var pictures = folder.resolve("pictures");
        var data = folder.resolve("data").toString();
        try (var nodes = Run.weirlog("dev", "--nodes", "3", "--data-dir", data, "--port", "0");
                var _ = reader(nodes.line(line -> line.startsWith("ready ")).substring("ready ".length()))) {
            assertEquals("every page and action works", browse("test.js", nodes, pictures.resolve("console")));
        }
        assertShown(pictures);
    }

    /// What the README does with commands.
    @Test
    @Needs(Tool.BROWSER)
    void theFirstFiveMinutesWorkInABrowser(@TempDir Path folder) throws Exception {
        var data = folder.resolve("data").toString();
        try (var node = Run.weirlog("dev", "--data-dir", data, "--port", "0")) {
            assertEquals("the first five minutes work", browse("minutes.js", node, folder.resolve("pictures")));
        }
    }

    /// Opens the address that the nodes print.
    ///
    /// @return the last line that the script says
    private static String browse(String script, Run nodes, Path pictures) throws Exception {
        var address = nodes.line(line -> line.startsWith(CONSOLE)).substring(CONSOLE.length());
        var command = "node " + script + " " + address + " " + pictures;
        try (var browser = Run.shell(command, Repository.ROOT.resolve("deploy/console"))) {
            return browser.success(240).getLast();
        }
    }

    /// A member of a group, for pages that show such.
    private static Run reader(String brokers) {
        Command.run("topic", "create", "invoices", "-p", "3", "-b", brokers).success();
        return Run.weirlog("consume", "invoices", "--group", "billing", "--follow", "-b", brokers);
    }

    private static void assertShown(Path pictures) throws IOException {
        var shown = PICTURE.matcher(Files.readString(PAGE)).results().toList();
        assertTrue(shown.size() > 5, () -> PAGE + " shows no pictures");
        for (var picture : shown) {
            var taken = pictures.resolve(picture.group(1));
            assertTrue(Files.exists(taken), () -> "no test takes the picture " + picture.group(1));
            if (Boolean.getBoolean("weirlog.screenshots")) {
                Files.copy(taken, PAGE.resolveSibling(picture.group(1)), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
