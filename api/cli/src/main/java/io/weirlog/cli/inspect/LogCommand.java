package io.weirlog.cli.inspect;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.log.inspect.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

@Command(
        name = "log",
        description = "Inspect the files of partitions while no node is using those files.",
        subcommands = {LogDumpCommand.class, LogVerifyCommand.class, LogStatsCommand.class, LogExportCommand.class})
public final class LogCommand {
    static final String DIRECTORY = "A partition's directory, or a directory that contains several.";

    /// @throws CommandFailed if there is no log
    static List<LogFiles> find(Path directory, Consumer<String> notices) throws IOException, CommandFailed {
        var logs = LogFiles.find(directory);
        if (logs.isEmpty()) {
            throw new CommandFailed("no partition log found in " + directory);
        }
        for (var log : logs) {
            if (log.dependsOnJournal()) {
                notices.accept(
                        "notice: these logs were not closed. After a power failure or in a snapshot, their newest"
                                + " records may be only in the journal until a node starts on the data directory.");
                break;
            }
        }
        return logs;
    }
}
