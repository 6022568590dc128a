package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.PageCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A newcomer types every command of the manual's first pages into a shell, including those inside sentences. The
/// commands of the page of concepts must also print what that page shows.
@Timeout(900)
class FirstPagesTest {
    private static final List<String> PAGES =
            List.of("concepts", "README", "guarantees", "guides/production", "guides/upgrading");

    private final int port = FreePorts.next();
    private final int httpPort = FreePorts.next();

    @TempDir
    private Path folder;

    private static SequencedSet<String> commands() throws IOException {
        var commands = new LinkedHashSet<String>();
        for (var name : PAGES) {
            var page = Repository.ROOT.resolve("docs/" + name + ".md");
            commands.addAll(Repository.inlineCommands(page));
            commands.addAll(Repository.shellCommands(page));
        }
        assertTrue(commands.remove("sudo /opt/weirlog-OLDER/install"), "TarballTest runs it");
        // These need systemd or Kubernetes. SystemdTest checks the unit's name, and ChartTest renders the upgrade.
        commands.removeIf(command -> command.matches("(sudo systemctl|helm|kubectl) .*"));
        // Other programs could change the machine that runs this test.
        commands.forEach(command -> assertTrue(command.matches("(printf .*\\| )?weirlog .*"), command));
        return commands;
    }

    @Test
    void everyCommandNamesItsProgram() throws IOException {
        var commands = commands();
        assertTrue(commands.size() > 15, commands::toString);
    }

    @Test
    @Tag("long")
    void everyCommandRuns() throws Exception {
        var commands = commands();
        var shown = new ArrayList<>(PageCommand.allOf(Repository.ROOT.resolve("docs/concepts.md")));
        Files.createSymbolicLink(folder.resolve("weirlog"), Repository.ROOT.resolve("weirlog"));
        try (var node = start("exec " + commands.removeFirst())) {
            node.line(line -> line.equals("ready 127.0.0.1:" + port));
            for (var command : commands) {
                try (var run = start(command)) {
                    boolean isChecklist = command.endsWith(" --production");
                    assertEquals(isChecklist ? 1 : 0, run.exitCode(), () -> command + "\n" + run.output());
                    assertEquals(isChecklist, run.lines().contains("not ready for production"), run::output);
                    System.out.println("$ " + command + "\n" + run.output());
                    if (!shown.isEmpty() && shown.getFirst().text().equals(command)) {
                        shown.removeFirst().assertPrintedInAnyOrder(run.output());
                    }
                }
            }
        }
        assertEquals(List.of(), shown, "blocks whose output was not compared");
    }

    private Run start(String command) {
        var builder = new ProcessBuilder("sh", "-c", command).directory(folder.toFile());
        var environment = Run.withWeirlog(builder).environment();
        environment.put("WEIRLOG_CLIENT_PORT", Integer.toString(port));
        environment.put("WEIRLOG_HTTP_PORT", Integer.toString(httpPort));
        environment.put("WEIRLOG_BOOTSTRAP_SERVER", "127.0.0.1:" + port);
        environment.merge("PATH", folder.toString(), (old, own) -> own + ":" + old);
        return Run.of(builder.redirectInput(new File("/dev/null")));
    }
}
