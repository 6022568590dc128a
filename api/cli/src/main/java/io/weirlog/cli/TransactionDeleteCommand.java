package io.weirlog.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.client.TransactionListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Delete a transactional id that no producer needs any more: asks first.",
            "A producer that still uses it must start again. An id with a transaction in progress stays."
        })
final class TransactionDeleteCommand implements Callable<Integer> {
    private final Streams streams;

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    @Parameters(paramLabel = "ID", description = "The transactional id.")
    private String id = "";

    @Option(names = "--prefix", description = "Delete all ids that begin with ID.")
    private boolean prefix;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask.")
    private boolean yes;

    TransactionDeleteCommand(Streams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            if (prefix) {
                return deleteAll(client);
            }
            confirm("Delete the transactional id " + id + "?");
            client.transactions().delete(id);
            output.print(streams.out(), () -> "deleted the transactional id " + id, () -> json(List.of(id)));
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
            confirm("Delete " + count(ids) + " with the prefix " + id + "?");
        }
        List<String> deleted = new ArrayList<>();
        List<WeirlogException> problems = new ArrayList<>(list.missing());
        for (var one : ids) {
            try {
                client.transactions().delete(one);
                deleted.add(one);
            } catch (WeirlogException e) {
                if (e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID) {
                    continue; // It has expired since the listing.
                }
                problems.add(e);
                if (e.reason() != ErrorReason.ERROR_REASON_TRANSACTION_IN_PROGRESS) {
                    break; // The other ids would most likely fail in the same way.
                }
            }
        }
        output.print(streams.out(), () -> "deleted " + count(deleted), () -> json(deleted));
        problems.forEach(why -> streams.err().println("weirlog: " + ErrorLines.oneLine(why.getMessage())));
        return problems.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static String count(List<String> ids) {
        return ids.size() + (ids.size() == 1 ? " transactional id" : " transactional ids");
    }

    private static JsonObject json(List<String> deleted) {
        var ids = new JsonArray();
        deleted.forEach(ids::add);
        var json = new JsonObject();
        json.add("deleted", ids);
        return json;
    }

    private void confirm(String question) throws CommandFailed {
        if (!yes && !Confirmation.ask(streams, question)) {
            throw new CommandFailed("nothing was deleted: say yes, or give --yes");
        }
    }
}
