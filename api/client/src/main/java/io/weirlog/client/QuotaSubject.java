package io.weirlog.client;

import java.util.Optional;

/// The subject of a quota: a user, a client id, or a client id of a user.
///
/// @param user empty for any user
/// @param clientId empty for any client id
public record QuotaSubject(Optional<Part> user, Optional<Part> clientId) {
    /// A named user or client id, or the default for those without their own quota.
    ///
    /// @param name empty for the default
    public record Part(Optional<String> name) {
        public static final Part DEFAULT = new Part(Optional.empty());

        public static Part named(String name) {
            return new Part(Optional.of(name));
        }
    }
}
