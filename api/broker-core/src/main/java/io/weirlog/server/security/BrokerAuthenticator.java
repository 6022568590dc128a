package io.weirlog.server.security;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.server.config.ListenerKeys;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.wire.ScramKeys;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Authenticates clients against the users and tokens in the metadata and the configuration.
public final class BrokerAuthenticator implements Authenticator {
    /// The name of clients with the token in `auth.admin.token.file`. A stored user may have the same name.
    public static final String ADMIN = "admin";

    private static final ScramKeys HASH = new ScramKeys(ScramMechanism.SCRAM_SHA_256.keyBytes());
    /// Matches the size limit of a call's headers.
    private static final int TOKEN_CHARS_MAX = 16 * 1024;

    private final NodeConfig.Auth config;
    private final Supplier<AccessImage> access;
    private final Clock clock;
    private final Optional<Supplier<SecretBytes>> adminToken;
    private final KnownPasswords known;
    private final PlainPasswords plain;
    private final SessionTokens sessions;
    private final JwtAuthenticator issued;
    private final TokenUses uses;

    /// @param adminToken supplies the current hash of a super user's token that the metadata do not have
    public BrokerAuthenticator(
            NodeConfig.Auth config,
            Supplier<AccessImage> access,
            Clock clock,
            Optional<Supplier<SecretBytes>> adminToken) {
        this.config = config;
        this.access = access;
        this.clock = clock;
        this.adminToken = adminToken;
        this.known = new KnownPasswords(access);
        this.plain = new PlainPasswords(known);
        this.sessions = new SessionTokens(access, clock);
        this.uses = new TokenUses(access, clock);
        this.issued = new JwtAuthenticator(config.oidc(), access, clock);
    }

    /// Returns one error for both a wrong password and an unknown user, so that it does not reveal which users exist.
    static LoginRefused wrongPassword() {
        return new LoginRefused("the password is wrong, or there is no such user");
    }

    public static byte[] hash(String token) {
        return HASH.hash(token.getBytes(StandardCharsets.UTF_8));
    }

    public SessionTokens sessions() {
        return sessions;
    }

    /// Returns the hash of the admin token that is in force.
    public Optional<SecretBytes> adminToken() {
        return adminToken.map(Supplier::get);
    }

    /// Returns the time by which logins expire.
    public Instant now() {
        return clock.instant();
    }

    public AccessImage users() {
        return access.get();
    }

    @Override
    public ScramExchange scram(ScramMechanism mechanism) {
        return new ScramServer(mechanism, known);
    }

    @Override
    public Login password(String user, char[] password) throws LoginRefused {
        return plain.check(user, password);
    }

    /// Returns the login if the password is cached as correct; empty if it needs the full check.
    public Optional<Login> knownPassword(String user, char[] password) {
        return plain.remembered(user, password);
    }

    /// Returns whether the password is wrong, if that is known without much work. It is only for `auth.mode=off`,
    /// where everybody may list the users: a quick refusal reveals which users exist.
    public boolean isKnownWrong(String user, char[] password) {
        return plain.isKnownWrong(user, password);
    }

    /// As [#token], but returns empty for a signature that is not cached: its check is slow, and may contact an issuer.
    public Optional<Login> knownToken(String bearer) throws LoginRefused {
        if (bearer.startsWith(SessionTokens.PREFIX) && bearer.length() <= TOKEN_CHARS_MAX) {
            return sessions.remembered(bearer);
        }
        if (!isJwt(bearer) || config.oidc().isEmpty()) {
            return Optional.of(token(bearer));
        }
        var login = issued.remembered(HexFormat.of().formatHex(hash(bearer)));
        if (login.isPresent()) {
            checkName(login.get().user().name());
        }
        return login;
    }

    @Override
    public Login token(String bearer) throws LoginRefused {
        if (bearer.length() > TOKEN_CHARS_MAX) {
            throw new LoginRefused("the token has more than " + TOKEN_CHARS_MAX
                    + " characters: let its issuer put fewer groups or claims into it");
        }
        if (bearer.startsWith(SessionTokens.PREFIX)) {
            return sessions.check(bearer);
        }
        var hash = hash(bearer);
        if (adminToken().filter(own -> own.isEqualTo(hash)).isPresent()) {
            return new Login(new Principal.User(ADMIN, LoginMethod.ADMIN_TOKEN), Optional.empty());
        }
        if (isJwt(bearer)) {
            if (config.oidc().isEmpty()) {
                throw new LoginRefused("this cluster takes no tokens of an OpenID provider (auth.oidc.issuer)");
            }
            var issuedLogin = issued.check(bearer, HexFormat.of().formatHex(hash));
            checkName(issuedLogin.user().name());
            return issuedLogin;
        }
        var login = access.get()
                .token(AccessToken.idOf(hash))
                .filter(token ->
                        token.sha256().isEqualTo(hash) && clock.instant().isBefore(token.expiresAt()))
                .map(token ->
                        new Login(new Principal.User(token.user(), LoginMethod.TOKEN), Optional.of(token.expiresAt())))
                .orElseThrow(BrokerAuthenticator::unknownToken);
        uses.record(login);
        return login;
    }

    @Override
    public void stillUses(Login login) {
        uses.record(login);
    }

    @Override
    public List<AccessToken> dueTokens() {
        return uses.due();
    }

    /// Refuses an external login as `admin`, which would share the admin's producer ids and tokens.
    @Override
    public void checkName(String user) throws LoginRefused {
        if (adminToken.isPresent() && user.equals(ADMIN) && !config.superUsers().contains(ADMIN)) {
            throw new LoginRefused(
                    "with auth.admin.token.file, no certificate, principal, listener or OpenID token stands for '"
                            + ADMIN + "': give the user another name, or put it into auth.super.users");
        }
    }

    private static LoginRefused unknownToken() {
        return new LoginRefused("the token is unknown, has expired, or was revoked");
    }

    /// A JWT has three dot-separated parts (RFC 7515 section 7.1). No other token contains dots.
    private static boolean isJwt(String token) {
        return token.chars().filter(c -> c == '.').count() == 2;
    }

    @Override
    public ClientIdentity recognize(ClientIdentity client) throws LoginRefused {
        return switch (client.principal()) {
            case Principal.Anonymous _, Principal.User _ -> client;
            case Principal.Certificate(var subject) -> {
                var rules = config.listenerRules().getOrDefault(client.listener(), config.certificateRules());
                var user = rules.stream()
                        .flatMap(rule -> rule.apply(subject).stream())
                        .filter(name -> !name.isEmpty())
                        .findFirst()
                        .orElseThrow(() -> new LoginRefused("the certificate of " + subject + " maps to no user ("
                                + rulesKey(client.listener()) + ")"));
                checkName(user);
                yield client.provedToBe(new Principal.User(user, LoginMethod.CERTIFICATE));
            }
        };
    }

    private String rulesKey(String listener) {
        return config.listenerRules().containsKey(listener)
                ? ListenerKeys.ofEndpoint(listener, "certificate.rules")
                : "auth.certificate.rules";
    }
}
