package io.weirlog.server.security;

import io.weirlog.metadata.access.AccessImage;
import java.util.function.Predicate;

/// The roles that a token's user may have besides those that were read. The login holds only while they do not matter.
///
/// @param refusal the message for the client once they matter
public record UnreadRoles(String refusal, Predicate<AccessImage> matterIn) {
    /// Returns roles that matter as soon as the cluster has any role.
    public static UnreadRoles ofAnyName(String refusal) {
        return new UnreadRoles(refusal, access -> !access.roles().names().isEmpty());
    }
}
