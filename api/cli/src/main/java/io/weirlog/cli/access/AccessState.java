package io.weirlog.cli.access;

import io.weirlog.client.Access;
import io.weirlog.client.AccessRule;
import io.weirlog.client.RoleGrant;
import io.weirlog.client.RoleListing;
import io.weirlog.client.TokenListing;
import io.weirlog.client.UserListing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// A cluster's rights and logins. A few lists fetch them, however many users a file declares.
///
/// @param grants the roles of each user
/// @param tokens by their users
/// @param passwords the users that have one
record AccessState(
        Set<String> roles,
        Map<Holder, List<AccessRule>> rules,
        Map<String, List<String>> grants,
        Map<String, List<TokenListing>> tokens,
        Map<String, TokenListing> tokensById,
        Set<String> passwords) {
    /// The user or the role of a rule. The other name is empty.
    record Holder(String user, String role) {}

    static AccessState of(Access access) {
        var tokens = access.listTokens();
        return new AccessState(
                access.roles().list().stream().map(RoleListing::name).collect(Collectors.toSet()),
                access.listRules(Optional.empty()).stream()
                        .collect(Collectors.groupingBy(rule -> new Holder(rule.principal(), rule.role()))),
                access.roles().grants(Optional.empty(), Optional.empty()).stream()
                        .collect(Collectors.groupingBy(
                                RoleGrant::user, Collectors.mapping(RoleGrant::role, Collectors.toList()))),
                tokens.stream().collect(Collectors.groupingBy(TokenListing::user)),
                tokens.stream().collect(Collectors.toMap(TokenListing::id, token -> token)),
                access.listUsers().stream().map(UserListing::name).collect(Collectors.toSet()));
    }
}
