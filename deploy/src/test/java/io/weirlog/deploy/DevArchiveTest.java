package io.weirlog.deploy;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("side-by-side")
class DevArchiveTest {
    @Test
    void theArchiveIsFoundFromAnotherDirectoryAndHiddenFromGit(@TempDir Path folder) throws Exception {
        var archive = Files.createDirectories(folder.resolve("project/weirlog-archive"));
        var dev = Run.weirlogBuilder("dev", "--archive", "--data-dir", folder + "/data", "--port", "0");
        for (var current : List.of(folder.resolve("project"), folder)) {
            try (var node = Run.of(dev.directory(current.toFile()))) {
                node.awaitReady();
                await(() -> node.output().contains("the archive's store works"));
                assertEquals("archive " + archive.toRealPath(), node.line(line -> line.startsWith("archive ")));
            }
        }
        assertEquals("*\n", Files.readString(archive.resolve(".gitignore")));
        assertEquals("*\n", Files.readString(folder.resolve("data/.gitignore")));
    }

    @Test
    @Needs(Tool.BROWSER)
    void theFirstStepsOfTheGuideArchiveATopicThatTheConsoleShows(@TempDir Path folder) throws Exception {
        var numbers = IntStream.rangeClosed(1, 1000).mapToObj(n -> n + "\n").collect(Collectors.joining());
        try (var node =
                Run.of(Run.weirlogBuilder("dev", "--archive", "--port", "0").directory(folder.toFile()))) {
            var address = node.awaitReady();
            var page = Repository.ROOT.resolve("docs/guides/backups.md");
            for (var step : Repository.shellCommands(page, "## Keeping less on the disks")) {
                Command.runWithInput(numbers, (step.replaceFirst(".*weirlog ", "") + " -b " + address).split(" "))
                        .success();
            }
            await(() -> Command.run("archive", "status", "archived", "-b", address)
                    .success()
                    .getLast()
                    .matches(" *0 +0 +1000 .*"));
            assertTrue(Files.isDirectory(folder.resolve("weirlog-archive")));
            Command.run("topic", "create", "local", "-c", "remote.storage.enable=false", "-b", address)
                    .success();
            assertEquals("the archive is shown", ConsoleTest.browse("archive.js", node, folder));
        }
    }
}
