package io.weirlog.cli.transaction;

import io.weirlog.cli.support.ClientCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description = "Show a producer's current transaction with the partitions written to, and what ended the"
                + " producer's last transaction.")
final class TransactionDescribeCommand extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The transactional id.")
    private String id = "";

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var transaction = client.transactions().describe(id);
            print(() -> TransactionOutput.text(transaction), () -> TransactionOutput.json(transaction));
        }
        return ExitCode.OK;
    }
}
