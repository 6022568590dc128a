package io.weirlog.coordinator.schemas;

/// Refuses a request. The machine throws it before it changes anything.
public final class SchemaRefusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Reason error;

    public enum Reason {
        SUBJECT_NOT_FOUND,
        VERSION_NOT_FOUND,
        SCHEMA_NOT_FOUND,
        SUBJECT_SOFT_DELETED,
        SUBJECT_NOT_SOFT_DELETED,
        VERSION_SOFT_DELETED,
        VERSION_NOT_SOFT_DELETED,
        INCOMPATIBLE,
        INVALID_SCHEMA,
        INVALID_VERSION,
        INVALID_LEVEL,
        INVALID_MODE,
        NOT_PERMITTED,
        STILL_REFERENCED,
        INVALID_SUBJECT,
        FULL,
        /// The node has no room at the moment, although the registry is within its limits.
        HEAP_FULL
    }

    public SchemaRefusal(Reason error, String message) {
        super(message, null, false, false);
        this.error = error;
    }

    public static SchemaRefusal invalidSchema(String message) {
        return new SchemaRefusal(Reason.INVALID_SCHEMA, message);
    }

    static SchemaRefusal notPermitted(String message) {
        return new SchemaRefusal(Reason.NOT_PERMITTED, message);
    }

    static SchemaRefusal unknownSubject(String subject) {
        return new SchemaRefusal(Reason.SUBJECT_NOT_FOUND, "the subject '" + subject + "' does not exist");
    }

    static SchemaRefusal unknownSchema(String key) {
        return new SchemaRefusal(Reason.SCHEMA_NOT_FOUND, "no schema has the " + key);
    }

    public Reason error() {
        return error;
    }
}
