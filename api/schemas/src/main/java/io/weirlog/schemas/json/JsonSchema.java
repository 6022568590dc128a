package io.weirlog.schemas.json;

import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaSource;

public final class JsonSchema {
    private JsonSchema() {}

    public static ParsedSchema parse(SchemaSource source) throws SchemaException {
        throw new SchemaException("the format is not supported");
    }
}
