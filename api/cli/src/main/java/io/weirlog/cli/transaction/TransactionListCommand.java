package io.weirlog.cli.transaction;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.TransactionListing;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = {
            "List transactional ids and their states.",
            "Exits with 1 if some coordinators are unreachable: their ids are then missing."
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
            print(() -> table(list.transactions()), () -> Json.array(list.transactions(), TransactionOutput::json));
            list.missing().forEach(why -> streams().report("transactions may be missing: " + why.getMessage()));
            return list.missing().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    private static String table(List<TransactionListing> transactions) {
        var table = new TextTable("TRANSACTIONAL ID", "STATE", "BEGUN", "PRODUCER", "EPOCH", "COORDINATOR");
        transactions.forEach(one -> table.row(
                one.transactionalId(),
                TransactionOutput.state(one.state()),
                TransactionOutput.begun(one),
                one.producerId(),
                one.producerEpoch(),
                one.coordinator().broker()));
        return table.toString();
    }
}
