package io.weirlog.server.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// An OpenID provider whose tokens log clients in.
///
/// @param keyPrefix the prefix of its configuration keys, for messages: `auth.oidc.` or `auth.oidc.providers.NAME.`
/// @param roles absent: its tokens give no roles
/// @param clockSkew how far its clock may differ from this node's
public record OidcConfig(
        String keyPrefix,
        String issuer,
        String audience,
        Keys keys,
        Claim user,
        Optional<Claim> roles,
        Duration clockSkew) {

    /// The source of the provider's key set.
    ///
    /// @param location a file's path or an https URL; absent: the issuer's discovery document names it
    /// @param authority the CA that signed the provider's certificate; absent: Java's trusted CAs
    /// @param tokenFile holds a bearer token that the provider asks for
    public record Keys(Optional<String> location, Optional<Path> authority, Optional<Path> tokenFile) {}

    /// A claim that holds names.
    ///
    /// @param path the claim's name, or the names of nested claims with dots between them
    /// @param prefix goes before each name; may be empty
    /// @param implied whether a configuration of version 0.2.0 gets this claim without having asked for it
    public record Claim(String path, String prefix, boolean implied) {}
}
