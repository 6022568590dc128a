package io.weirlog.cli.support;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/// The three streams of a process. What is printed is UTF-8 whatever the locale says: records mostly are, too.
///
/// @param out results only, flushed when a command ends
/// @param err errors and progress, flushed with every line
/// @param terminal whether a person watches `err`, so that progress bars make sense
/// @param shown whether `out` is a terminal, which other people's bytes must not steer
public record Streams(InputStream in, ResultStream out, PrintStream err, boolean terminal, boolean shown) {
    /// The JVM cannot tell for one stream alone, so the launcher does.
    private static final String TERMINAL_PROPERTY = "weirlog.terminal";

    private static final String SHOWN_PROPERTY = "weirlog.terminal.output";

    /// Prints an error or a warning on one line.
    public void report(String text) {
        err.println("weirlog: " + ErrorLines.oneLine(text));
    }

    public static Streams ofProcess() {
        return of(
                new FileInputStream(FileDescriptor.in),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                Boolean.getBoolean(TERMINAL_PROPERTY),
                Boolean.getBoolean(SHOWN_PROPERTY));
    }

    public static Streams of(InputStream in, OutputStream out, OutputStream err, boolean terminal) {
        return of(in, out, err, terminal, false);
    }

    public static Streams of(InputStream in, OutputStream out, OutputStream err, boolean terminal, boolean shown) {
        return new Streams(
                in, new ResultStream(out), new PrintStream(err, true, StandardCharsets.UTF_8), terminal, shown);
    }
}
