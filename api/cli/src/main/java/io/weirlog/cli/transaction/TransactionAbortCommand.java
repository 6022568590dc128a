package io.weirlog.cli.transaction;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.TransactionServiceGrpc;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "abort",
        description = {
            "Abort a producer's open transaction. Asks for confirmation.",
            "The transaction's records stay invisible to read_committed consumers.",
            "With --producer-id, abort a transaction that an unclean election has left open in one partition."
        })
final class TransactionAbortCommand extends ClientCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @ArgGroup(multiplicity = "1")
    private Target target = new Target();

    static final class Target {
        @Parameters(paramLabel = "ID", description = "The transactional id.")
        private String id = "";

        @ArgGroup(exclusive = false)
        private @Nullable LeftOpen leftOpen;
    }

    static final class LeftOpen {
        @Option(
                names = "--topic",
                required = true,
                paramLabel = "NAME",
                description = "The topic in which the transaction is open.")
        private String topic = "";

        @Option(names = "--partition", required = true, paramLabel = "N", description = "The partition of that topic.")
        private int partition;

        @Option(
                names = "--producer-id",
                required = true,
                paramLabel = "N",
                description = "The producer id, as 'weirlog explain partition' shows it.")
        private long producerId;
    }

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var leftOpen = target.leftOpen;
            if (leftOpen == null) {
                abort(client, target.id);
            } else {
                abort(client, leftOpen);
            }
        }
        return ExitCode.OK;
    }

    private void abort(WeirlogClient client, String id) throws CommandFailed {
        var request =
                AbortTransactionRequest.newBuilder().setTransactionalId(id).build();
        var done = new Plans(client.calls(), streams())
                .carryOut(
                        TransactionServiceGrpc.getAbortTransactionMethod(),
                        request,
                        confirmation,
                        "Abort the open transaction of " + id + "?",
                        "aborted");
        if (done.response().isEmpty()) {
            throw new CommandFailed(done.report());
        }
        print(() -> "aborted the transaction of " + id, () -> Json.object("aborted", id));
    }

    private void abort(WeirlogClient client, LeftOpen leftOpen) throws CommandFailed {
        if (leftOpen.partition < 0) {
            throw new CommandFailed("--partition counts from 0, but is " + leftOpen.partition);
        }
        var partition = new PartitionRef(leftOpen.topic, leftOpen.partition);
        var what = "the transaction of producer " + leftOpen.producerId + " in " + partition;
        confirmation.require(streams(), "Abort " + what + ", even if it was committed in other partitions?", "aborted");
        client.transactions().abort(partition, leftOpen.producerId);
        print(() -> "aborted " + what, () -> {
            var json = Json.partition(partition);
            json.addProperty("producer_id", leftOpen.producerId);
            return json;
        });
    }
}
