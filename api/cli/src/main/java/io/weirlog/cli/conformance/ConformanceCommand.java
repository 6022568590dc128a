package io.weirlog.cli.conformance;

import picocli.CommandLine.Command;

@Command(
        name = "conformance",
        description = {
            "Try clients in any language on a real cluster.",
            "A client is tried through its driver, which api/conformance/README.md describes."
        },
        subcommands = {ConformanceRunCommand.class, ConformanceListCommand.class, ConformanceDriverCommand.class})
public final class ConformanceCommand {}
