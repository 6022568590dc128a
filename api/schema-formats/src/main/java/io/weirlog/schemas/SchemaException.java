package io.weirlog.schemas;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A schema or a record is malformed or exceeds a limit. The message is meant for its author.
public final class SchemaException extends Exception {
    private final @Nullable Leniency remedy;

    public SchemaException(String message) {
        this(message, Optional.empty());
    }

    public SchemaException(String message, Optional<Leniency> remedy) {
        super(message);
        this.remedy = remedy.orElse(null);
    }

    public SchemaException(String message, Throwable cause) {
        super(message, cause);
        this.remedy = null;
    }

    /// Returns the leniency with which encoding would get past this refusal.
    public Optional<Leniency> remedy() {
        return Optional.ofNullable(remedy);
    }
}
