package io.weirlog.coordinator.schemas;

import java.util.Optional;

/// The settings of a subject, or of the registry. An empty one is inherited.
public record Policy(Optional<Level> level, Optional<Mode> mode) {
    public static final Policy NONE = new Policy(Optional.empty(), Optional.empty());
    static final Policy DEFAULT = new Policy(Optional.of(Level.BACKWARD), Optional.of(Mode.READWRITE));

    public enum Level {
        NONE,
        BACKWARD,
        BACKWARD_TRANSITIVE,
        FORWARD,
        FORWARD_TRANSITIVE,
        FULL,
        FULL_TRANSITIVE
    }

    public enum Mode {
        READWRITE,
        READONLY,
        READONLY_OVERRIDE,
        IMPORT
    }

    Policy or(Policy inherited) {
        return new Policy(level.or(inherited::level), mode.or(inherited::mode));
    }

    boolean is(Mode wanted) {
        return mode.equals(Optional.of(wanted));
    }
}
