package io.weirlog.cli.archive;

import picocli.CommandLine.Command;

@Command(
        name = "archive",
        description = "Check, flush, verify and restore the archive of topics in an object store.",
        subcommands = {
            ArchiveCheckCommand.class,
            ArchiveStatusCommand.class,
            ArchiveVerifyCommand.class,
            ArchiveRepairCommand.class,
            ArchiveFlushCommand.class,
            ArchiveListCommand.class,
            ArchiveCheckpointsCommand.class,
            ArchiveRestoreCommand.class,
            ArchiveAdoptCommand.class,
            ArchiveReleaseCommand.class,
            ArchiveResumeCommand.class
        })
public final class ArchiveCommand {}
