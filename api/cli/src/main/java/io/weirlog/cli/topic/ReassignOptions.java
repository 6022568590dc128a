package io.weirlog.cli.topic;

import io.weirlog.cli.support.Confirmation;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of the commands that reassign partitions.
public final class ReassignOptions {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Option(names = "--dry-run", description = "Only show the plan.")
    private boolean dryRun;

    @Option(names = "--no-wait", description = "Start the reassignments and exit.")
    private boolean noWait;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "How long the command waits for the reassignments. They continue even after this time. By"
                    + " default it waits until they finish.")
    private Duration timeout = Duration.ofDays(365);

    public Confirmation confirmation() {
        return confirmation;
    }

    public boolean dryRun() {
        return dryRun;
    }

    public boolean waits() {
        return !noWait;
    }

    public Duration timeout() {
        return timeout;
    }
}
