package io.weirlog.cli.support;

import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// A command below `weirlog`. Picocli creates it and fills in its options; `call` returns the exit code.
public abstract class BaseCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create(); // Replaced by picocli.

    protected final CommandSpec root() {
        return spec.root();
    }

    protected final Streams streams() {
        return ((WeirlogCommand) root().userObject()).streams();
    }

    /// An error in the arguments: exit code 2, and a pointer to this command's help.
    protected final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
