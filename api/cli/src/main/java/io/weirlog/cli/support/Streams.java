package io.weirlog.cli.support;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// A process's standard streams. Output is UTF-8 regardless of the locale, as most records are.
///
/// @param out results only, flushed when a command ends
/// @param err errors and progress, flushed with every line
/// @param terminal whether `err` is a terminal, so that progress bars make sense
/// @param shown whether `out` is a terminal, so that untrusted bytes must be escaped
/// @param typed whether a person typed this command at the terminal `in`; false if a script started it
public record Streams(
        InputStream in, ResultStream out, PrintStream err, boolean terminal, boolean shown, boolean typed) {
    /// The launcher sets these properties, because the JVM cannot detect whether a single stream is a terminal.
    private static final String TERMINAL_PROPERTY = "weirlog.terminal";

    private static final String SHOWN_PROPERTY = "weirlog.terminal.output";
    private static final String TYPED_PROPERTY = "weirlog.terminal.input";

    /// Returns whether a person can see a question and answer it: no stream is redirected.
    public boolean isInteractive() {
        return typed && shown && terminal;
    }

    /// Prints an error or a warning on one line.
    public void report(String text) {
        err.println("weirlog: " + ErrorLines.oneLine(text));
    }

    /// Prints a line with the time, for a command that runs long.
    public void log(String text) {
        err.println(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + ErrorLines.oneLine(text));
    }

    public static Streams ofProcess() {
        return of(
                new FileInputStream(FileDescriptor.in),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                Boolean.getBoolean(TERMINAL_PROPERTY),
                Boolean.getBoolean(SHOWN_PROPERTY),
                Boolean.getBoolean(TYPED_PROPERTY));
    }

    public static Streams of(InputStream in, OutputStream out, OutputStream err, boolean terminal) {
        return of(in, out, err, terminal, false, false);
    }

    public static Streams of(
            InputStream in, OutputStream out, OutputStream err, boolean terminal, boolean shown, boolean typed) {
        return new Streams(
                in, new ResultStream(out), new PrintStream(err, true, StandardCharsets.UTF_8), terminal, shown, typed);
    }
}
