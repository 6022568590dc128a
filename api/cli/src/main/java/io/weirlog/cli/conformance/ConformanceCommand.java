package io.weirlog.cli.conformance;

import picocli.CommandLine.Command;

@Command(
        name = "conformance",
        description = {
            "Test clients in any language against a real cluster.",
            "Each client needs a driver; see api/conformance/README.md."
        },
        subcommands = {ConformanceRunCommand.class, ConformanceListCommand.class, ConformanceDriverCommand.class})
public final class ConformanceCommand {}
