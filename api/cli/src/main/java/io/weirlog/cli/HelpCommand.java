package io.weirlog.cli;

import io.weirlog.cli.support.BaseCommand;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.UnmatchedArgumentException;

@Command(name = "help", description = "Show the help of a command, as its option --help does.")
final class HelpCommand extends BaseCommand {
    @Parameters(paramLabel = "COMMAND", description = "The words of the command, such as: topic create.")
    private List<String> words = List.of();

    @Override
    public Integer call() {
        var command = root().commandLine();
        for (var word : Aliases.commandFirst(words)) {
            var next = command.getSubcommands().get(word);
            if (next == null) {
                throw new UnmatchedArgumentException(command, List.of(word));
            }
            command = next;
        }
        command.usage(command.getOut());
        return ExitCode.OK;
    }
}
