package io.weirlog.cli;

import java.util.List;
import java.util.stream.Stream;

/// The base of tests that run command lines against one broker. Spaces separate the arguments of a line.
public abstract class CommandsBase {
    /// Returns the value of `--bootstrap-server`.
    protected abstract String bootstrapServer();

    protected final Console withInput(String input, String line) {
        var arguments = Stream.concat(Stream.of(line.split(" ")), Stream.of("--bootstrap-server", bootstrapServer()));
        return Console.runWithInput(input, arguments.toArray(String[]::new));
    }

    protected final Console run(String line) {
        return withInput("", line);
    }

    /// Returns the stripped output of a command that must succeed.
    protected final String done(String line) {
        return run(line).succeeded().out().strip();
    }

    /// Returns the output lines of a command that must succeed.
    protected final List<String> lines(String line) {
        return run(line).succeeded().lines();
    }
}
