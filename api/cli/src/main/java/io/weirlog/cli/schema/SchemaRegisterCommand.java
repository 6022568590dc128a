package io.weirlog.cli.schema;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Schemas;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.RegisterSchemaResponse;
import io.weirlog.v1.SchemaDefinition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "register",
        description = "Add a schema to a subject as its next version, unless the subject already" + " has that schema.")
final class SchemaRegisterCommand extends ClientCommand {
    @Mixin
    private final SchemaFile file = new SchemaFile();

    @Option(
            names = "--normalize",
            description = "Normalize the schema, so that insignificant differences, such as the order of properties,"
                    + " do not matter.")
    private boolean normalize;

    @Option(
            names = "--imports",
            paramLabel = "FOLDER",
            description = "A folder with files that the schema uses, directly or indirectly. The command registers"
                    + " those files first, and makes the schema refer to them. May be repeated.")
    private List<Path> folders = List.of();

    @Override
    public Integer call() throws IOException, CommandFailed {
        try (var client = bootstrap.client()) {
            var schema = file.read(streams().in());
            var imported = new ArrayList<RegisterSchemaResponse>();
            if (!folders.isEmpty()) {
                schema = new SchemaImports(folders, schema, file.path(), file.name())
                        .link(
                                (subject, one) -> {
                                    imported.add(register(client.schemas(), subject, one));
                                    // This line comes at once, because a later file may be refused.
                                    streams().report("import: " + text(imported.getLast()));
                                    return imported.getLast().getVersion();
                                },
                                "");
            }
            var result = file.send(schema, whole -> register(client.schemas(), file.subject(), whole));
            var json = json(result);
            if (!folders.isEmpty()) {
                json.add("imports", Json.array(imported, SchemaRegisterCommand::json));
            }
            print(() -> text(result), () -> json);
        }
        return ExitCode.OK;
    }

    private RegisterSchemaResponse register(Schemas schemas, String subject, SchemaDefinition schema) {
        var result = schemas.register(RegisterSchemaRequest.newBuilder()
                .setSubject(subject)
                .setNormalize(normalize)
                .setSchema(schema)
                .build());
        result.getWarningsList().forEach(one -> streams().report("warning: " + one.getMessage()));
        return result;
    }

    private static String text(RegisterSchemaResponse result) {
        var version = result.getVersion();
        return (result.getCreated() ? "registered " : "already registered as ")
                + SchemaTexts.name(version.getSubject(), version.getVersion()) + ", id " + version.getId();
    }

    private static JsonObject json(RegisterSchemaResponse result) {
        var json = SchemaTexts.VERSIONS.object(result.getVersion());
        json.addProperty("created", result.getCreated());
        return json;
    }
}
