package io.weirlog.cli;

import picocli.CommandLine.Command;

@Command(
        name = "transaction",
        description = "List, describe and abort transactions, and delete their ids.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            TransactionListCommand.class,
            TransactionDescribeCommand.class,
            TransactionAbortCommand.class,
            TransactionDeleteCommand.class
        })
final class TransactionCommand {}
