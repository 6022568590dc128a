package io.weirlog.cli.schema;

import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = "Soft-delete a subject or one of its versions. Records that were written with"
                + " the deleted versions stay readable. Asks for confirmation.")
final class SchemaDeleteCommand extends ClientCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject, such as orders-value.")
    private String subject = "";

    @Parameters(
            index = "1",
            paramLabel = "VERSION",
            arity = "0..1",
            description = "A version number. By default, all versions are deleted, and so are the subject's"
                    + " compatibility level and mode.")
    private Optional<Integer> version = Optional.empty();

    @Option(
            names = "--permanent",
            description = "Remove versions that are soft-deleted already. Records that were written with those"
                    + " versions can become unreadable.")
    private boolean permanent;

    @Override
    public Integer call() throws CommandFailed {
        var what = version.map(number -> SchemaTexts.name(subject, number)).orElse("all versions of " + subject);
        var question = "Delete " + what + (permanent ? " permanently? Records can become unreadable." : "?");
        try (var client = bootstrap.client()) {
            confirmation.require(streams(), question, "deleted");
            var deleted = client.schemas()
                    .delete(subject, version.map(OptionalInt::of).orElseGet(OptionalInt::empty), permanent);
            var json = Json.object("subject", subject);
            json.add("deleted", Json.array(deleted, JsonPrimitive::new));
            json.addProperty("permanent", permanent);
            var done = version.isPresent() ? what : Quantities.count(deleted.size(), "version") + " of " + subject;
            print(() -> (permanent ? "permanently deleted " : "soft-deleted ") + done, () -> json);
        }
        return ExitCode.OK;
    }
}
