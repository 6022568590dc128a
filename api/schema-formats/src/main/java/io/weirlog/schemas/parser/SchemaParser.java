package io.weirlog.schemas.parser;

import io.weirlog.schemas.Outline;
import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaFormat;
import io.weirlog.schemas.SchemaSource;
import io.weirlog.schemas.avro.AvroOutline;
import io.weirlog.schemas.avro.AvroSchema;
import io.weirlog.schemas.json.JsonOutline;
import io.weirlog.schemas.json.JsonSchema;
import io.weirlog.schemas.protobuf.ProtobufOutline;
import io.weirlog.schemas.protobuf.ProtobufSchema;

/// Parses schemas. A format's libraries are loaded with its first schema.
public final class SchemaParser {
    private SchemaParser() {}

    /// Checks only the text's syntax.
    public static Outline outline(SchemaFormat format, String text) throws SchemaException {
        SchemaSource.of(text).checkSize();
        return switch (format) {
            case AVRO -> AvroOutline.of(text);
            case PROTOBUF -> ProtobufOutline.of(text);
            case JSON -> JsonOutline.of(text);
        };
    }

    public static ParsedSchema parse(SchemaFormat format, SchemaSource source) throws SchemaException {
        source.checkSize();
        return switch (format) {
            case AVRO -> AvroSchema.parse(source);
            case PROTOBUF -> ProtobufSchema.parse(source);
            case JSON -> JsonSchema.parse(source);
        };
    }
}
