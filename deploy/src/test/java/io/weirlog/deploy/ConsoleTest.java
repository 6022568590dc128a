package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// People open the address that `weirlog dev` prints, and use each page and each action.
///
/// The test fails if the browser reports an error, contacts another host, or shows a page wider than a phone. It needs
/// Chromium, and `npm ci` in `deploy/console`. [ConsolePictures] renews the pictures of the manual.
@Timeout(480)
@Tag("side-by-side")
@Tag("long")
class ConsoleTest {
    private static final String CONSOLE = "console ";

    @Test
    @Needs(Tool.BROWSER)
    void everyPageAndActionWorks(@TempDir Path folder) throws Exception {
        var pictures = folder.resolve("pictures");
        var data = folder.resolve("data").toString();
        try (var nodes = Run.weirlog("dev", "--nodes", "3", "--data-dir", data, "--port", "0");
                var _ = reader(nodes.awaitReady())) {
            assertEquals("every page and action works", browse("test.js", nodes, pictures));
        }
        ConsolePictures.assertTaken(
                pictures,
                ConsolePictures.OF_THE_INCIDENT.or(ConsolePictures.OF_THE_TEAM).negate());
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

    @Test
    @Needs(Tool.BROWSER)
    void recordsAreDecodedAndVersionsCompared(@TempDir Path folder) throws Exception {
        var data = folder.resolve("data").toString();
        try (var node = Run.weirlog(
                "dev", "--data-dir", data, "--port", "0", "-c", "schemas.port=0", "-c", "http.records.mask=iban")) {
            assertEquals("records and schemas are readable", browse("schemas.js", node, folder.resolve("pictures")));
        }
    }

    @Test
    @Needs(Tool.BROWSER)
    void theTrashUndoesAndErases(@TempDir Path folder) throws Exception {
        var data = folder.resolve("data").toString();
        try (var node = Run.weirlog("dev", "--data-dir", data, "--port", "0")) {
            assertEquals("deletions are undone", browse("trash.js", node, folder.resolve("pictures")));
        }
    }

    @Test
    @Needs(Tool.BROWSER)
    void jobsAreListedAndTimesNameTheirZone(@TempDir Path folder) throws Exception {
        var data = folder.resolve("data").toString();
        try (var node = Run.weirlog("dev", "--data-dir", data, "--port", "0", "-c", "http.records.mask=iban")) {
            assertEquals("jobs are listed", browse("jobs.js", node, folder.resolve("pictures")));
            assertEquals("times name their zone", browse("zones.js", node, folder.resolve("pictures")));
        }
    }

    /// Opens the address that the nodes print.
    ///
    /// @return the last line that the script says
    static String browse(String script, Run nodes, Path pictures) throws Exception {
        var address = nodes.line(line -> line.startsWith(CONSOLE)).substring(CONSOLE.length());
        var command = "node " + script + " " + address + " " + pictures;
        try (var browser = Run.shell(command, Repository.ROOT.resolve("deploy/console"))) {
            return browser.success(420).getLast();
        }
    }

    /// A member of a group, for pages that show such.
    private static Run reader(String brokers) {
        Command.run("topic", "create", "invoices", "-p", "3", "-b", brokers).success();
        return Run.weirlog("consume", "invoices", "--group", "billing", "--follow", "-b", brokers);
    }
}
