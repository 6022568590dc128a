package io.weirlog.server.security;

import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;

/// What a client has to have for what it asks.
sealed interface Need {
    /// A right to one resource, whether there is one of that name or not.
    record Right(Operation operation, ResourceType type, String name) implements Need {}

    /// The same right to some resource, whichever.
    record Some(Operation operation, ResourceType type) implements Need {}

    /// The same right to all resources whose names begin so.
    record Every(Operation operation, ResourceType type, String prefix) implements Need {}

    /// One of two; the first is the one that is told to those who have none.
    record Either(Need first, Need second) implements Need {}

    /// To own the producer id of a batch.
    record ProducerId(long id, boolean inTransaction) implements Need {}

    /// To be somebody: to have logged in, or to have any right without it.
    record Identity() implements Need {}

    static Need cluster(Operation operation) {
        return new Right(operation, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
    }

    static Right topic(Operation operation, String name) {
        return new Right(operation, ResourceType.TOPIC, name);
    }

    static Need group(Operation operation, String name) {
        return new Right(operation, ResourceType.GROUP, name);
    }

    static Right transactionalId(Operation operation, String name) {
        return new Right(operation, ResourceType.TRANSACTIONAL_ID, name);
    }
}
