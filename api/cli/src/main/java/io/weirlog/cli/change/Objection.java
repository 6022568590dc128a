package io.weirlog.cli.change;

/// One reason against a change, with its remedy.
record Objection(Kind kind, String message) {
    enum Kind {
        /// The change has a cost that no wait avoids, such as the restart of an only replica.
        WARNING,
        /// The change is unsafe until nodes return or catch up.
        TRANSIENT,
        /// The change is unsafe until an operator acts.
        PERMANENT,
        /// No broker accepts a connection.
        UNREACHABLE,
        /// A node would not start with the configuration, so no override applies.
        INVALID
    }

    boolean refuses(boolean forced) {
        return kind == Kind.INVALID || (kind != Kind.WARNING && !forced);
    }
}
