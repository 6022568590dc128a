package io.weirlog.cli.transaction;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.client.TransactionListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Delete an unused transactional id. Asks for confirmation.",
            "A producer that still uses the id must be restarted. An id with a transaction in progress is"
                    + " not deleted."
        })
final class TransactionDeleteCommand extends ClientCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "ID", description = "The transactional id.")
    private String id = "";

    @Option(names = "--prefix", description = "Delete all ids that begin with ID.")
    private boolean prefix;

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            if (prefix) {
                return deleteAll(client);
            }
            confirmation.require(streams(), "Delete the transactional id " + id + "?", "deleted");
            client.transactions().delete(id);
            print(() -> "deleted the transactional id " + id, () -> json(List.of(id)));
            return ExitCode.OK;
        }
    }

    private int deleteAll(WeirlogClient client) throws CommandFailed {
        if (id.isEmpty()) {
            throw new CommandFailed("--prefix needs at least one character");
        }
        var list = client.transactions().list();
        var ids = list.transactions().stream()
                .map(TransactionListing::transactionalId)
                .filter(one -> one.startsWith(id))
                .toList();
        if (!ids.isEmpty()) {
            confirmation.require(streams(), "Delete " + count(ids) + " with the prefix " + id + "?", "deleted");
        }
        List<String> deleted = new ArrayList<>();
        List<WeirlogException> problems = new ArrayList<>(list.missing());
        for (var one : ids) {
            try {
                client.transactions().delete(one);
                deleted.add(one);
            } catch (WeirlogException e) {
                if (e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID) {
                    continue; // The id has expired since the listing.
                }
                problems.add(e);
                if (e.reason() != ErrorReason.ERROR_REASON_TRANSACTION_IN_PROGRESS) {
                    break; // The other ids would most likely fail in the same way.
                }
            }
        }
        print(() -> "deleted " + count(deleted), () -> json(deleted));
        problems.forEach(why -> streams().report(why.getMessage()));
        return problems.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static String count(List<String> ids) {
        return ids.size() + (ids.size() == 1 ? " transactional id" : " transactional ids");
    }

    private static JsonObject json(List<String> deleted) {
        return Json.object("deleted", Json.strings(deleted));
    }
}
