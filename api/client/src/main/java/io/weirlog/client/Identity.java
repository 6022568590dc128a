package io.weirlog.client;

import java.util.List;

/// The identity under which a broker authenticated a client.
///
/// @param user `ANONYMOUS` without a login
/// @param roles those granted to the user, and those of its token's claim that exist
public record Identity(String user, List<String> roles, boolean superUser) {
    public Identity {
        roles = List.copyOf(roles);
    }
}
