package io.weirlog.cli.transaction;

import picocli.CommandLine.Command;

@Command(
        name = "transaction",
        description = "List, describe and abort transactions, and delete transactional ids.",
        subcommands = {
            TransactionListCommand.class,
            TransactionDescribeCommand.class,
            TransactionAbortCommand.class,
            TransactionDeleteCommand.class
        })
public final class TransactionCommand {}
