package io.weirlog.cli.inspect;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.log.inspect.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "log",
        description = "Inspect the files of partitions that no node has open.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {LogDumpCommand.class, LogVerifyCommand.class, LogStatsCommand.class})
public final class LogCommand {
    static final String DIRECTORY = "A partition's directory, or a directory that contains several.";

    /// @throws CommandFailed if there is no log
    static List<LogFiles> find(Path directory) throws IOException, CommandFailed {
        var logs = LogFiles.find(directory);
        if (logs.isEmpty()) {
            throw new CommandFailed("no partition log found in " + directory);
        }
        return logs;
    }
}
