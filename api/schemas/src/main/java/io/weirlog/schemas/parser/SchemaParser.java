package io.weirlog.schemas.parser;

import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaFormat;
import io.weirlog.schemas.SchemaSource;
import io.weirlog.schemas.avro.AvroSchema;
import io.weirlog.schemas.json.JsonSchema;
import io.weirlog.schemas.protobuf.ProtobufSchema;

/// Parses schemas. A format's libraries are loaded with its first schema.
public final class SchemaParser {
    private SchemaParser() {}

    public static ParsedSchema parse(SchemaFormat format, SchemaSource source) throws SchemaException {
        source.checkSize();
        return switch (format) {
            case AVRO -> AvroSchema.parse(source);
            case PROTOBUF -> ProtobufSchema.parse(source);
            case JSON -> JsonSchema.parse(source);
        };
    }
}
