package io.weirlog.schemas;

/// A schema or a record is malformed or exceeds a limit. The message is meant for its author.
public final class SchemaException extends Exception {
    public SchemaException(String message) {
        super(message);
    }

    public SchemaException(String message, Throwable cause) {
        super(message, cause);
    }
}
