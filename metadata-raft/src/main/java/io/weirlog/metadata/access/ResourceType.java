package io.weirlog.metadata.access;

import static io.weirlog.metadata.access.Operation.ALL;
import static io.weirlog.metadata.access.Operation.ALTER;
import static io.weirlog.metadata.access.Operation.ALTER_CONFIGS;
import static io.weirlog.metadata.access.Operation.CLUSTER_ACTION;
import static io.weirlog.metadata.access.Operation.CREATE;
import static io.weirlog.metadata.access.Operation.DELETE;
import static io.weirlog.metadata.access.Operation.DESCRIBE;
import static io.weirlog.metadata.access.Operation.DESCRIBE_CONFIGS;
import static io.weirlog.metadata.access.Operation.IDEMPOTENT_WRITE;
import static io.weirlog.metadata.access.Operation.READ;
import static io.weirlog.metadata.access.Operation.WRITE;

import java.util.EnumSet;
import java.util.Set;

/// The kinds of resources that rules apply to.
public enum ResourceType {
    TOPIC,
    GROUP,
    /// The only resource of this type is [ResourcePattern#CLUSTER].
    CLUSTER,
    TRANSACTIONAL_ID;

    /// Returns the operations on this type, including [Operation#ALL]. A rule for any other would never match.
    public Set<Operation> operations() {
        return switch (this) {
            case TOPIC ->
                EnumSet.of(ALL, READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
            case GROUP -> EnumSet.of(ALL, READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
            case CLUSTER ->
                EnumSet.of(
                        ALL,
                        CREATE,
                        ALTER,
                        DESCRIBE,
                        CLUSTER_ACTION,
                        DESCRIBE_CONFIGS,
                        ALTER_CONFIGS,
                        IDEMPOTENT_WRITE);
            case TRANSACTIONAL_ID -> EnumSet.of(ALL, WRITE, DESCRIBE);
        };
    }
}
