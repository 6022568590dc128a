package io.weirlog.cli.mirror;

import io.weirlog.cli.setup.CopyConnectionCommand;
import picocli.CommandLine.Command;

@Command(
        name = "mirror",
        description = "Keep a standby cluster with equal offsets, and switch to it.",
        subcommands = {
            MirrorRunCommand.class,
            MirrorStatusCommand.class,
            MirrorDemoteCommand.class,
            MirrorPromoteCommand.class,
            MirrorFailbackCommand.class,
            CopyConnectionCommand.class
        })
public final class MirrorCommand {}
