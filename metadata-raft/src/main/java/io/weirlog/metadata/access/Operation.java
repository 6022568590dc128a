package io.weirlog.metadata.access;

/// An operation that a rule can allow or deny.
public enum Operation {
    /// Matches every operation in a rule. It is never the subject of a check.
    ALL,
    READ,
    WRITE,
    CREATE,
    DELETE,
    ALTER,
    DESCRIBE,
    /// Requests between brokers.
    CLUSTER_ACTION,
    DESCRIBE_CONFIGS,
    ALTER_CONFIGS,
    /// Getting a producer id without the right to write to a topic.
    IDEMPOTENT_WRITE;

    /// Whether a rule that allows this operation also allows `asked`. For example, the right to read, write, delete or
    /// alter a resource implies the right to describe it.
    public boolean allows(Operation asked) {
        return this == asked
                || switch (this) {
                    case ALL -> true;
                    case READ, WRITE, DELETE, ALTER -> asked == DESCRIBE;
                    case ALTER_CONFIGS -> asked == DESCRIBE_CONFIGS;
                    case CREATE, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, IDEMPOTENT_WRITE -> false;
                };
    }

    /// Whether a rule that denies this operation also denies `asked`. Denying READ does not imply denying DESCRIBE.
    public boolean denies(Operation asked) {
        return this == ALL || this == asked;
    }
}
