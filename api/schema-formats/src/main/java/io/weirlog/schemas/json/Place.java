package io.weirlog.schemas.json;

import io.weirlog.schemas.SchemaException;
import org.jspecify.annotations.Nullable;

/// A position in a schema's text, for error messages.
record Place(@Nullable Place parent, String name) {
    Place at(String child) {
        return new Place(this, child);
    }

    SchemaException invalid(String problem) {
        return new SchemaException("the schema is invalid at " + JsonText.brief(pointer(), 500) + ": " + problem);
    }

    void expect(boolean condition, String expected) throws SchemaException {
        if (!condition) {
            throw invalid("the value must be " + expected);
        }
    }

    private String pointer() {
        return (parent == null ? "" : parent.pointer() + "/") + JsonText.brief(name);
    }
}
