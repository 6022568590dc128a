package io.weirlog.server.security;

import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;

/// A permission that a request requires.
public sealed interface RequiredPermission {
    /// A right to one named resource, which need not exist.
    record Right(Operation operation, ResourceType type, String name) implements RequiredPermission {}

    /// A right to at least one resource of the type.
    record Some(Operation operation, ResourceType type) implements RequiredPermission {}

    /// A right to all resources whose names begin with the prefix.
    record Every(Operation operation, ResourceType type, String prefix) implements RequiredPermission {}

    /// Either of two permissions. The error for a client that has neither names the first.
    record Either(RequiredPermission first, RequiredPermission second) implements RequiredPermission {}

    /// Ownership of a batch's producer id.
    record ProducerId(long id, boolean inTransaction) implements RequiredPermission {}

    /// A login, or any rule that allows the anonymous client something.
    record Identity() implements RequiredPermission {}

    static Right cluster(Operation operation) {
        return new Right(operation, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
    }

    static Right topic(Operation operation, String name) {
        return new Right(operation, ResourceType.TOPIC, name);
    }

    static RequiredPermission group(Operation operation, String name) {
        return new Right(operation, ResourceType.GROUP, name);
    }

    static Right transactionalId(Operation operation, String name) {
        return new Right(operation, ResourceType.TRANSACTIONAL_ID, name);
    }
}
