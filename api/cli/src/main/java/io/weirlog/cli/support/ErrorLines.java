package io.weirlog.cli.support;

import io.weirlog.client.WeirlogException;
import io.weirlog.common.SafeText;
import io.weirlog.kafka.migrate.SourceException;
import io.weirlog.metadata.inspect.MetadataFilesException;
import io.weirlog.server.NodeStartException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// Converts a failure to one line on standard error and an exit code.
public final class ErrorLines implements IParameterExceptionHandler, IExecutionExceptionHandler {
    private static final Pattern CHOICES =
            Pattern.compile("expected one of \\[([A-Za-z_, -]+)] \\(case-(?:in)?sensitive\\)");

    private final WeirlogCommand root;

    public ErrorLines(WeirlogCommand root) {
        this.root = root;
    }

    @Override
    public int handleParseException(ParameterException wrong, String[] arguments) {
        var commandLine = wrong.getCommandLine();
        var suggestion = wrong instanceof UnmatchedArgumentException unmatched
                ? unmatched.getUnmatched().stream()
                        .findFirst()
                        .flatMap(word -> Suggestions.forArgument(commandLine.getCommandSpec(), word))
                : Optional.<String>empty();
        var meant = meant(suggestion);
        var help = "; see " + commandLine.getCommandSpec().qualifiedName() + " --help";
        commandLine
                .getErr()
                .println("weirlog: " + oneLine(asWritten(String.valueOf(wrong.getMessage()))) + meant + help);
        return ExitCode.USAGE;
    }

    private static String meant(Optional<String> suggestion) {
        return suggestion.map(word -> "; did you mean " + word + "?").orElse("");
    }

    /// Lower-cases the enum constants in picocli's message, to match their spelling on the command line.
    private static String asWritten(String message) {
        return CHOICES.matcher(message)
                .replaceAll(words -> "expected one of " + words.group(1).toLowerCase(Locale.ROOT));
    }

    @Override
    public int handleExecutionException(Exception failure, CommandLine commandLine, ParseResult parsed) {
        var err = commandLine.getErr();
        var command = commandLine.getCommandSpec();
        var advice = connectionOf(command).map(one -> one.adviceAfter(failure)).orElse("");
        err.println("weirlog: " + oneLine(describe(failure) + advice + meant(Suggestions.forName(command, failure))));
        if (root.verbose()) {
            var trace = new StringWriter();
            failure.printStackTrace(new PrintWriter(trace));
            err.println(SafeText.ofLines(trace.toString().stripTrailing()));
        }
        return exitCode(failure);
    }

    public static Optional<BootstrapOption> connectionOf(CommandSpec command) {
        return command.userObject() instanceof BootstrapOption connection
                ? Optional.of(connection)
                : command.mixins().values().stream()
                        .flatMap(mixin -> connectionOf(mixin).stream())
                        .findFirst();
    }

    public static int exitCode(Exception failure) {
        return failure instanceof IllegalArgumentException ? ExitCode.USAGE : ExitCode.SOFTWARE;
    }

    /// Returns the message for the user. The JDK's file exceptions name only the file, so they get an explanation.
    public static String describe(Throwable failure) {
        var message = Optional.ofNullable(failure.getMessage());
        return switch (failure) {
            case CommandFailed failed -> message.orElse("failed");
            case NodeStartException notStarted -> message.orElse("the node did not start");
            case MetadataFilesException unreadable -> message.orElse("the metadata cannot be read");
            case IllegalArgumentException wrong -> message.orElse("an option is out of its range");
            case WeirlogException refused -> message.orElse("failed");
            case OutOfMemoryError full -> "out of memory: allow more with WEIRLOG_JAVA_OPTS=-Xmx...";
            case SourceException notRead -> notRead.getMessage();
            case NoSuchFileException missing -> "no such file: " + missing.getFile();
            case AccessDeniedException denied -> "permission denied: " + denied.getFile();
            case FileSystemException file ->
                file.getFile() + ": " + Optional.ofNullable(file.getReason()).orElse("failed");
            case CompletionException wrapper when wrapper.getCause() != null -> describe(wrapper.getCause());
            case ExecutionException wrapper when wrapper.getCause() != null -> describe(wrapper.getCause());
            case java.io.IOException io -> message.orElse(io.getClass().getSimpleName());
            default ->
                "unexpected " + failure.getClass().getSimpleName()
                        + message.map(text -> ": " + text).orElse("") + " (use --verbose for the stack trace)";
        };
    }

    /// Removes line breaks and terminal control characters from untrusted text.
    public static String oneLine(String text) {
        return SafeText.of(text.strip().replaceAll("\\s*\\R\\s*", " "));
    }
}
