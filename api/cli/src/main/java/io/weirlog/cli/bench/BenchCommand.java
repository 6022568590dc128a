package io.weirlog.cli.bench;

import picocli.CommandLine.Command;

@Command(
        name = "bench",
        description = "Measure the throughput, latency and failover pauses of a running cluster.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            BenchProduceCommand.class,
            BenchConsumeCommand.class,
            BenchEndToEndCommand.class,
            BenchFailoverCommand.class
        })
public final class BenchCommand {}
