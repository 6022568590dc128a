package io.weirlog.metadata.access;

import java.util.Comparator;
import java.util.Optional;

/// The subject of a quota: a user, a client id, or a client id of a user.
///
/// @param user empty for any user
/// @param clientId empty for any client id
public record QuotaEntity(Optional<Name> user, Optional<Name> clientId) implements Comparable<QuotaEntity> {
    private static final Comparator<Optional<Name>> BY_NAME =
            Comparator.comparing(name -> name.map(Name::order).orElse(""));

    /// The user or client id part of an entity.
    public sealed interface Name {
        record Named(String name) implements Name {}

        /// Matches each user or client id that has no quota of its own.
        record Default() implements Name {}

        /// Returns a non-empty sort key, so that present parts sort after absent ones.
        private String order() {
            return switch (this) {
                case Default() -> "d";
                case Named(var name) -> "n" + name;
            };
        }
    }

    @Override
    public int compareTo(QuotaEntity that) {
        int byUser = BY_NAME.compare(user, that.user);
        return byUser != 0 ? byUser : BY_NAME.compare(clientId, that.clientId);
    }
}
