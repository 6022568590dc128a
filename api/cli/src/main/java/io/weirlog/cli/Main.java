package io.weirlog.cli;

import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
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
        prepareProcess();
        exit(run(Streams.ofProcess(), arguments));
    }

    static void prepareProcess() {
        DnsCache.forgetSoon();
        Logging.install();
        Logging.ownProcess();
    }

    static void exit(int code) {
        try {
            stopEventLoops();
        } finally {
            System.exit(code); // Also if the heap has run out.
        }
    }

    /// The JVM's exit waits 300 ms for threads in native code, such as gRPC's shared event loops in their poll. gRPC
    /// stops them only a second after its last channel, and offers them only as the scheduler of a transport.
    private static void stopEventLoops() {
        if (Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().startsWith("grpc-default-worker"))) {
            var unused = NettyChannelBuilder.forAddress("127.0.0.1", 1).usePlaintext();
            InternalNettyChannelBuilder.buildTransportFactory(unused)
                    .getScheduledExecutorService()
                    .shutdown();
        }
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
            var commandLine = commandLine(streams, Subcommands.toRun(words));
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
