package io.weirlog.cli.queue;

import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "queue",
        description = "Hand jobs to workers, with retries, delay and dead letters.",
        subcommands = {
            QueueCreateCommand.class,
            QueuePutCommand.class,
            QueueWorkCommand.class,
            QueueTakeCommand.class,
            QueueListCommand.class,
            QueueDescribeCommand.class,
            QueueAlterCommand.class,
            QueuePauseCommand.class,
            QueueResumeCommand.class,
            QueueRetryCommand.class,
            QueueDropCommand.class,
            QueueSeekCommand.class,
            QueueKickCommand.class,
            QueueDeleteCommand.class
        })
public final class QueueCommand {
    /// Returns whether a command line carries jobs or another program's arguments. There `@name` is text, not a file of
    /// arguments.
    public static boolean isLiteral(String... arguments) {
        var words = Arrays.stream(arguments)
                .filter(word -> !word.startsWith("-"))
                .limit(2)
                .toList();
        return words.equals(List.of("queue", "put")) || words.equals(List.of("queue", "work"));
    }
}
