package io.weirlog.cli.bench;

import picocli.CommandLine.Command;

@Command(
        name = "bench",
        description = "Measure the throughput, latency and failover pauses of a running cluster.",
        subcommands = {
            BenchProduceCommand.class,
            BenchConsumeCommand.class,
            BenchEndToEndCommand.class,
            BenchFailoverCommand.class
        })
public final class BenchCommand {}
