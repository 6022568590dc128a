package io.weirlog.cli;

import io.weirlog.cli.node.Logging;
import io.weirlog.cli.queue.QueueCommand;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Streams;
import io.weirlog.cli.support.WeirlogCommand;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;

/// The process behind `weirlog`: runs one command and exits with 0 (done), 1 (failed) or 2 (invalid usage).
public final class Main {
    /// The launcher passes the terminal's width in this property.
    private static final String COLUMNS_PROPERTY = "weirlog.terminal.columns";

    private static final int COLUMNS_MIN = 80;
    private static final int COLUMNS_MAX = 140;

    private Main() {}

    public static void main(String[] arguments) {
        DnsCache.forgetSoon();
        Logging.install();
        Logging.ownProcess();
        System.exit(run(Streams.ofProcess(), arguments));
    }

    /// Returns the exit code.
    public static int run(Streams streams, String... arguments) {
        if (arguments.length == 2 && arguments[0].equals(NameCompletion.CALL)) {
            NameCompletion.print(streams, arguments[1]);
            streams.out().flush();
            return CommandLine.ExitCode.OK;
        }
        int code;
        try {
            var words = Aliases.commandFirst(List.of(arguments));
            var commandLine = commandLine(streams, Subcommands.neededFor(words.toArray(String[]::new)));
            var resolved = Aliases.resolve(commandLine.getCommandSpec(), words).toArray(String[]::new);
            code = adapted(commandLine, resolved).execute(resolved);
        } catch (OutOfMemoryError full) {
            streams.err().println("weirlog: " + ErrorLines.describe(full));
            code = CommandLine.ExitCode.SOFTWARE;
        }
        streams.out().flush();
        var unwritten = streams.out().failure();
        unwritten.ifPresent(
                why -> streams.err().println("weirlog: the output is incomplete: " + ErrorLines.describe(why)));
        return unwritten.isPresent() && code == CommandLine.ExitCode.OK ? CommandLine.ExitCode.SOFTWARE : code;
    }

    /// Lets the parser read the names in these arguments. It would take `-billing` for the option `-b`, even in
    /// `--topic=-billing`. Other command lines keep that check, which finds a forgotten value.
    static CommandLine adapted(CommandLine parser, String... arguments) {
        boolean hasValueLikeOption = Arrays.stream(arguments)
                .takeWhile(word -> !word.equals("--"))
                .anyMatch(word -> word.matches("--[a-z-]+=-[a-zA-Z-].*"));
        return parser.setExpandAtFiles(!QueueCommand.isLiteral(arguments))
                .setAllowOptionsAsOptionParameters(hasValueLikeOption);
    }

    /// Returns a parser with all subcommands.
    static CommandLine commandLine(Streams streams) {
        return commandLine(streams, Subcommands.ALL);
    }

    static CommandLine commandLine(Streams streams, List<Subcommands.Entry> subcommands) {
        var root = new WeirlogCommand(streams);
        var errors = new ErrorLines(root);
        var commandLine = new CommandLine(root);
        subcommands.forEach(entry -> commandLine.addSubcommand(entry.factory().get()));
        Subcommands.groupInHelp(commandLine.getCommandSpec().usageMessage());
        return Converters.addTo(commandLine)
                .setOut(new PrintWriter(streams.out(), true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(streams.err(), true, StandardCharsets.UTF_8))
                .setUsageHelpWidth(Math.clamp(Integer.getInteger(COLUMNS_PROPERTY, 0), COLUMNS_MIN, COLUMNS_MAX))
                .setParameterExceptionHandler(errors)
                .setExecutionExceptionHandler(errors);
    }
}
