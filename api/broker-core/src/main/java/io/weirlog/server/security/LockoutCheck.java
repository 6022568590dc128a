package io.weirlog.server.security;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessDecision;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ClientIdentity;

/// Finds changes of access rules and roles that their author could not undo.
public final class LockoutCheck {
    private LockoutCheck() {}

    /// Returns whether the change would remove the right of `author` to change rules. Returns false if the author is
    /// anonymous or the rules do not grant that right now, because the right then has another source.
    public static boolean follows(MetadataImage image, AccessRequest change, ClientIdentity author) {
        return switch (author.principal()) {
            case ClientIdentity.Principal.Anonymous() -> false;
            case ClientIdentity.Principal.Certificate _, ClientIdentity.Principal.User _ -> {
                var command = new MetadataCommand.AlterAccess(Uuids.newRequestId(), change);
                var after = MetadataMachine.apply(image.state(), image.index() + 1, command)
                        .state()
                        .access();
                yield mayChangeRules(image.access(), author) && !mayChangeRules(after, author);
            }
        };
    }

    private static boolean mayChangeRules(AccessImage access, ClientIdentity author) {
        return access.decisions()
                        .explain(
                                author.principalName(),
                                author.claimedRoles(),
                                author.ip(),
                                Operation.ALTER,
                                ResourceType.CLUSTER,
                                ResourcePattern.CLUSTER_NAME)
                        .decision()
                instanceof AccessDecision.Allowed;
    }
}
