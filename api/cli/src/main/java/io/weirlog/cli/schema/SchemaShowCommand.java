package io.weirlog.cli.schema;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.common.SafeText;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaType;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "show",
        description = {
            "Print a schema, by its subject or its id.",
            "Its version, id and references go to standard error, so that the output is a schema file."
        })
final class SchemaShowCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "SUBJECT", arity = "0..1", description = "The subject, such as orders-value.")
    private Optional<String> subject = Optional.empty();

    @Parameters(
            index = "1",
            paramLabel = "VERSION",
            arity = "0..1",
            description = "A version number;" + " default latest.")
    private Optional<String> version = Optional.empty();

    @Option(
            names = "--id",
            paramLabel = "N",
            description = "Select the schema by its id, such as the id in an"
                    + " encoded record. Give this option instead of SUBJECT.")
    private Optional<Integer> id = Optional.empty();

    @Override
    public Integer call() {
        if (subject.isPresent() == id.isPresent()) {
            throw usageError("name either a subject or an --id");
        }
        var number = SchemaTexts.version(version);
        try (var client = bootstrap.client()) {
            if (id.isPresent()) {
                var json = new JsonObject();
                json.addProperty("id", id.get());
                show("id " + id.get(), json, client.schemas().get(id.get()).getSchema());
            } else {
                var found = client.schemas().get(subject.orElseThrow(), number).getVersion();
                var name = SchemaTexts.name(found.getSubject(), found.getVersion())
                        + (found.getDeleted() ? " (deleted)" : "");
                show(name + ", id " + found.getId(), SchemaTexts.VERSIONS.object(found), found.getSchema());
            }
        }
        return ExitCode.OK;
    }

    private void show(String title, JsonObject json, SchemaDefinition schema) {
        var format = SchemaTexts.word(schema.getType());
        if (!output.json()) {
            streams().err().println(SafeText.of(title + ", " + format));
            for (var one : schema.getReferencesList()) {
                streams()
                        .err()
                        .println(SafeText.of(
                                "reference " + one.getName() + "=" + one.getSubject() + ":" + one.getVersion()));
            }
        }
        json.addProperty("format", format);
        json.add("references", Json.array(schema.getReferencesList(), reference -> {
            var one = Json.object("name", reference.getName());
            one.addProperty("subject", reference.getSubject());
            one.addProperty("version", reference.getVersion());
            return one;
        }));
        json.addProperty("schema", schema.getText());
        print(() -> indented(schema), () -> json);
    }

    private static String indented(SchemaDefinition schema) {
        if (schema.getType() == SchemaType.SCHEMA_TYPE_PROTOBUF) {
            return schema.getText().stripTrailing();
        }
        var gson = new GsonBuilder()
                .setPrettyPrinting()
                .serializeNulls()
                .disableHtmlEscaping()
                .create();
        try {
            var strict = gson.newBuilder().setStrictness(Strictness.STRICT).create();
            return SafeText.ofJson(gson.toJson(strict.fromJson(schema.getText(), JsonElement.class)));
        } catch (JsonParseException _) {
            // An import stores even a text that is no JSON.
            return schema.getText().lines().map(SafeText::of).collect(Collectors.joining("\n"));
        }
    }
}
