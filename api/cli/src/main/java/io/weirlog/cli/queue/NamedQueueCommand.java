package io.weirlog.cli.queue;

import io.weirlog.cli.support.ClientCommand;
import picocli.CommandLine.Parameters;

/// A command about one queue.
abstract class NamedQueueCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the queue.")
    protected String name = "";

    protected final void warn(String warning) {
        streams().report("warning: " + warning);
    }

    protected final void requirePositive(String option, long value) {
        if (value < 1) {
            throw usageError(option + " must be positive, not " + value);
        }
    }
}
