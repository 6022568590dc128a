package io.weirlog.client;

import java.util.List;

/// The identity under which a broker authenticated a client.
///
/// @param user `ANONYMOUS` without a login
/// @param roles the roles granted to the user, and the existing roles that its token claims
public record Identity(String user, List<String> roles, boolean superUser) {
    public Identity {
        roles = List.copyOf(roles);
    }
}
