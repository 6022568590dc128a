package io.weirlog.cli.bench;

import picocli.CommandLine.Command;

@Command(
        name = "bench",
        description = "Measure how fast a running cluster is, and how long it pauses.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            BenchProduceCommand.class,
            BenchConsumeCommand.class,
            BenchEndToEndCommand.class,
            BenchFailoverCommand.class
        })
public final class BenchCommand {}
