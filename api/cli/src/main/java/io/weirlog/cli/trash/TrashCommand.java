package io.weirlog.cli.trash;

import picocli.CommandLine.Command;

@Command(
        name = "trash",
        description = "Undo a deletion: list, restore or erase deleted topics and records.",
        subcommands = {TrashListCommand.class, TrashRestoreCommand.class, TrashEmptyCommand.class})
public final class TrashCommand {}
