package io.weirlog.cli.trash;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.cli.support.Quantities;
import io.weirlog.v1.EmptyTrashRequest;
import io.weirlog.v1.EmptyTrashResponse;
import io.weirlog.v1.TrashServiceGrpc;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "empty",
        description = {
            "Erase deleted topics and records from all disks. This cannot be undone. Shows the entries,"
                    + " and asks for confirmation.",
            "A broker that is away erases its copies when it returns."
        })
final class TrashEmptyCommand extends ClientCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "TOPIC",
            description =
                    "A topic's name, or the id of an entry in the trash. A name selects all entries of the" + " topic.")
    private Optional<String> topic = Optional.empty();

    @Option(names = "--all", description = "Erase the trash entries of all topics that you have the right to delete.")
    private boolean all;

    @Option(names = "--dry-run", description = "Only show the entries.")
    private boolean dryRun;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailed {
        if (all == topic.isPresent() || topic.equals(Optional.of(""))) {
            throw usageError("give either a TOPIC or --all");
        }
        try (var client = bootstrap.client()) {
            var request = EmptyTrashRequest.newBuilder();
            topic.ifPresentOrElse(request::setTopic, () -> request.setAll(true));
            var plans = new Plans(client.calls(), streams());
            var trash = client.trash();
            if (dryRun) {
                print(() -> Plans.text(plans.preview(request.build())), () -> {
                    var planned = trash.planEmptying(topic);
                    planned.getWarningsList().forEach(streams()::report);
                    return TrashEntries.json(planned.getEntriesList());
                });
            } else if (confirmation.isGiven()) {
                // A plan without entries cannot be confirmed, but a script repeats the call to see who is pending.
                var result = topic.map(trash::empty).orElseGet(trash::emptyAll);
                result.getWarningsList().forEach(streams()::report);
                print(() -> text(result), () -> json(result));
            } else {
                var method = TrashServiceGrpc.getEmptyTrashMethod();
                var done = plans.carryOut(method, request.build(), confirmation, "Erase them?", "erased");
                print(
                        () -> done.response().map(TrashEmptyCommand::text).orElse(done.report()),
                        () -> json(done.response().orElse(EmptyTrashResponse.getDefaultInstance())));
            }
        }
        return ExitCode.OK;
    }

    private static String text(EmptyTrashResponse result) {
        var text = "erased " + Quantities.count(result.getEntriesCount(), "entry", "entries");
        if (result.getEntriesCount() > 0) {
            text = TrashEntries.COLUMNS.table(result.getEntriesList()) + "\n" + text;
        }
        if (result.getConfirmedBrokersCount() > 0) {
            text += "; confirmed by " + TrashEntries.brokers(result.getConfirmedBrokersList());
        }
        if (result.getPendingBrokersCount() > 0) {
            text += "\npending on " + TrashEntries.brokers(result.getPendingBrokersList())
                    + ": a broker that is away or busy finishes by itself";
        }
        return text;
    }

    private static JsonObject json(EmptyTrashResponse result) {
        var json = TrashEntries.json(result.getEntriesList());
        json.add("confirmed_brokers", Json.array(result.getConfirmedBrokersList(), JsonPrimitive::new));
        json.add("pending_brokers", Json.array(result.getPendingBrokersList(), JsonPrimitive::new));
        return json;
    }
}
