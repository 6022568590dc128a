package io.weirlog.server.security;

import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.request.ClientIdentity;
import java.util.Set;

/// What no rule changes: super users may do everything, and nobody else reads the cluster's own topics.
///
/// @param superUsers of this broker's configuration
public record FixedRights(Set<String> superUsers) {
    public enum Result {
        ALLOWED,
        DENIED,
        /// The rules decide.
        OPEN
    }

    public FixedRights {
        superUsers = Set.copyOf(superUsers);
    }

    /// Whoever has proved nothing is none, whatever the configuration says.
    public boolean isSuper(String principal) {
        return superUsers.contains(principal) && !principal.equals(ClientIdentity.ANONYMOUS);
    }

    public Result verdict(String principal, Operation operation, ResourceType type, String name) {
        if (isSuper(principal)) {
            return Result.ALLOWED;
        }
        // What is in them is of everybody.
        return type == ResourceType.TOPIC && operation == Operation.READ && InternalTopics.isReserved(name)
                ? Result.DENIED
                : Result.OPEN;
    }
}
