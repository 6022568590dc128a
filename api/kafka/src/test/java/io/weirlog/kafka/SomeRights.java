package io.weirlog.kafka;

import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.security.RequiredPermission;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/// Gives everybody who has logged in the same rights to all things.
final class SomeRights implements Authorizer {
    private final AtomicInteger questions = new AtomicInteger();
    private volatile Set<RequiredPermission.Some> given = Set.of();

    void give(Set<RequiredPermission.Some> rights) {
        given = Set.copyOf(rights);
    }

    /// How often a right was looked up.
    int questions() {
        return questions.get();
    }

    @Override
    public boolean isOn() {
        return true;
    }

    @Override
    public boolean allows(ClientIdentity client, Operation operation, ResourceType type, String name) {
        return permits(client, operation, type, name);
    }

    @Override
    public boolean allowsAny(ClientIdentity client, Operation operation, ResourceType type) {
        return permits(client, operation, type, "");
    }

    @Override
    public boolean allowsEvery(ClientIdentity client, Operation operation, ResourceType type, String prefix) {
        return permits(client, operation, type, prefix);
    }

    @Override
    public boolean permits(ClientIdentity client, Operation operation, ResourceType type, String name) {
        var permitted = client.principal() instanceof ClientIdentity.Principal.User
                && given.contains(new RequiredPermission.Some(operation, type));
        questions.incrementAndGet();
        return permitted;
    }

    @Override
    public boolean sees(ClientIdentity client, ResourceType type, String name) {
        return permits(client, Operation.DESCRIBE, type, name);
    }
}
