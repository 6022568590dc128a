package io.weirlog.cli.record;

import io.weirlog.cli.schema.SchemaTexts;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.schemas.CellKind;
import io.weirlog.schemas.Leniency;
import io.weirlog.schemas.SchemaEncoder;
import io.weirlog.schemas.SchemaException;
import io.weirlog.server.input.MalformedInput;
import io.weirlog.v1.GetSchemaVersionResponse;
import io.weirlog.v1.SchemaType;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/// Encodes keys or values from JSON, by one version of a subject.
final class RecordEncoder {
    private final RecordPart part;
    private final String name;
    private final SchemaEncoder encoder;

    @FunctionalInterface
    interface Notes {
        /// @param text continues a sentence that begins with the line's number
        void accept(Leniency leniency, String text) throws CommandFailed;
    }

    /// @param message the name of a Protobuf message, by default the file's first
    RecordEncoder(RecordPart part, GetSchemaVersionResponse found, Optional<String> message, boolean skipsPatterns)
            throws CommandFailed {
        var version = found.getVersion();
        this.part = part;
        this.name = SchemaTexts.name(version.getSubject(), version.getVersion());
        if (version.getDeleted()) {
            throw new CommandFailed(name + " is deleted");
        }
        if (message.isPresent() && version.getSchema().getType() != SchemaType.SCHEMA_TYPE_PROTOBUF) {
            throw new CommandFailed("--" + part + "-message needs a Protobuf schema, and " + name + " is none");
        }
        try {
            var schema = SchemaTexts.parse(version.getSchema(), found.getDependenciesList());
            this.encoder = new SchemaEncoder(version.getId(), schema, message, skipsPatterns);
        } catch (SchemaException e) {
            throw new CommandFailed(name + " cannot be parsed: " + e.getMessage(), e);
        }
    }

    /// @param column empty if one cell is the whole key or value
    Set<CellKind> cellKinds(Optional<String> column) {
        return encoder.cellKinds(column);
    }

    byte[] encode(byte[] json, Notes notes) throws MalformedInput, CommandFailed {
        try {
            MalformedInput.requireUtf8(json, "");
        } catch (MalformedInput binary) {
            throw new MalformedInput("has a " + part + " that is not UTF-8", RecordLines.TO_UTF_8);
        }
        try {
            var encoded = encoder.encode(new String(json, StandardCharsets.UTF_8));
            for (var doubt : encoded.doubts().entrySet()) {
                notes.accept(doubt.getKey(), "has a doubtful " + part + ": " + doubt.getValue());
            }
            return encoded.bytes().array();
        } catch (SchemaException e) {
            var advice = e.remedy().equals(Optional.of(Leniency.SKIP_PATTERNS))
                    ? "; --skip-patterns checks all the rest, and sends it"
                    : "";
            throw new MalformedInput("has a " + part + " that does not fit " + name, e.getMessage() + advice);
        }
    }
}
