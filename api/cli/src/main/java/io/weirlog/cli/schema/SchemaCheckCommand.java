package io.weirlog.cli.schema;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Schemas;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.CheckCompatibilityResponse;
import io.weirlog.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "check",
        description = "Check a schema against a subject's compatibility level. Exits with 1 if it fails.")
final class SchemaCheckCommand extends ClientCommand {
    @Mixin
    private final SchemaFile file = new SchemaFile();

    @Option(
            names = "--against",
            paramLabel = "VERSION",
            description =
                    "Compare only with this version; default: the versions that the compatibility level" + " requires.")
    private Optional<Integer> against = Optional.empty();

    @Option(
            names = "--imports",
            paramLabel = "FOLDER",
            description = "A folder with files that the schema uses. The check references the registered versions of"
                    + " those files. May be repeated.")
    private List<Path> folders = List.of();

    @Override
    public Integer call() throws IOException, CommandFailed {
        var version = against.map(OptionalInt::of).orElseGet(OptionalInt::empty);
        try (var client = bootstrap.client()) {
            var schema = file.read(streams().in());
            if (!folders.isEmpty()) {
                schema = new SchemaImports(folders, schema, file.path(), file.name())
                        .link(client.schemas()::lookUp, " (register it first, or give a version with --reference)");
            }
            var result = file.send(schema, whole -> client.schemas().check(file.subject(), whole, version));
            print(() -> text(result), () -> json(result));
            if (result.getCompatible() && isEmpty(client.schemas())) {
                // A misspelled subject would otherwise pass every build unnoticed.
                streams().report("note: " + file.subject() + " has no versions, so every valid schema is compatible");
            }
            return result.getCompatible() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    private boolean isEmpty(Schemas schemas) {
        try {
            var _ = schemas.get(file.subject(), OptionalInt.empty());
            return false;
        } catch (WeirlogException e) {
            return e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA;
        }
    }

    private String text(CheckCompatibilityResponse result) {
        var text = new StringBuilder(result.getCompatible() ? "compatible" : "incompatible")
                .append(" with " + file.subject() + " at the level " + SchemaTexts.word(result.getLevel()));
        result.getIncompatibilitiesList()
                .forEach(one -> text.append("\n  ").append(ErrorLines.oneLine(one.getMessage())));
        return text.toString();
    }

    private JsonObject json(CheckCompatibilityResponse result) {
        var json = Json.object("subject", file.subject());
        json.addProperty("compatible", result.getCompatible());
        json.addProperty("level", SchemaTexts.word(result.getLevel()));
        json.add("incompatibilities", Json.array(result.getIncompatibilitiesList(), found -> {
            var one = Json.object("field", found.getPath());
            one.addProperty("rule", found.getRule());
            one.addProperty("version", found.getVersion());
            one.addProperty("message", found.getMessage());
            return one;
        }));
        return json;
    }
}
