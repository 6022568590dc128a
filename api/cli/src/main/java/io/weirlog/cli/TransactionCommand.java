package io.weirlog.cli;

import picocli.CommandLine.Command;

/// `weirlog transaction`: only the place where its commands hang.
@Command(
        name = "transaction",
        description = "List, describe and abort transactions, and delete their ids.",
        synopsisSubcommandLabel = "COMMAND")
final class TransactionCommand {}
