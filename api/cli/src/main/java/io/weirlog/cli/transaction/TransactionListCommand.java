package io.weirlog.cli.transaction;

import io.weirlog.cli.support.ClientCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = {
            "List transactional ids and their states.",
            "If a broker that coordinates transactions is unreachable, the list lacks its transactional"
                    + " ids, and the command exits with 1."
        })
final class TransactionListCommand extends ClientCommand {
    @Option(names = "--unfinished", description = "Only transactions that are open, committing or aborting.")
    private boolean unfinished;

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var list = unfinished
                    ? client.transactions().listUnfinished()
                    : client.transactions().list();
            print(TransactionOutput.COLUMNS, list.transactions());
            list.missing().forEach(why -> streams().report("transactions may be missing: " + why.getMessage()));
            return list.missing().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }
}
