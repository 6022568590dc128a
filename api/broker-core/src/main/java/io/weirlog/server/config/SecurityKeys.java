package io.weirlog.server.config;

import io.weirlog.tls.TlsVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// The keys for TLS, logins and rights.
public final class SecurityKeys {
    static final KeyList KEYS = new KeyList();

    public static final ConfigKey<TlsMode> TLS_MODE = KEYS.key(
            "tls.mode",
            ConfigTypes.tlsMode(),
            "off",
            "Whether the ports for clients, nodes and Raft use TLS. With 'on' they accept nothing else. With"
                    + " 'allow' and 'prefer' they also accept plain text, so that you can switch a running cluster"
                    + " to TLS. The node connects to other nodes in plain text with 'allow', and over TLS with"
                    + " 'prefer'.");
    public static final ConfigKey<Path> TLS_CERTIFICATE = KEYS.optional(
            "tls.certificate",
            ConfigTypes.file(),
            "The node's certificate (PEM), followed by any intermediate certificates. The node reads a changed file"
                    + " again.");
    public static final ConfigKey<Path> TLS_KEY = KEYS.optional(
            "tls.key",
            ConfigTypes.file(),
            "The private key of tls.certificate (PEM: PKCS #8, PKCS #1 or SEC 1; not encrypted).");
    public static final ConfigKey<Path> TLS_CA = KEYS.optional(
            "tls.ca",
            ConfigTypes.file(),
            "The certificates (PEM) of the authorities that sign for nodes and clients of this cluster.");
    public static final ConfigKey<NodeConfig.ClientAuth> TLS_CLIENT_AUTH = KEYS.key(
            "tls.client.auth",
            ConfigTypes.clientAuth(),
            "none",
            "Whether clients must present a certificate signed by an authority in tls.ca. Other nodes always must.");
    public static final ConfigKey<TlsVersion> TLS_MIN_VERSION = KEYS.key(
            "tls.min.version", ConfigTypes.tlsVersion(), "1.3", "The oldest version of TLS that the node accepts.");
    public static final ConfigKey<List<IdentityPattern>> TLS_NODE_IDENTITY = KEYS.key(
            "tls.node.identity",
            ConfigTypes.identities(),
            "uri:" + IdentityPattern.NODE_URI,
            "The name that marks a certificate as belonging to a node. A node refuses another node whose"
                    + " certificate lacks this name.");
    public static final ConfigKey<Duration> TLS_RELOAD_INTERVAL = KEYS.key(
            "tls.reload.interval",
            ConfigTypes.duration(Duration.ofMillis(10), Duration.ofDays(1)),
            "10s",
            "How often the node checks the TLS files for changes.");
    public static final ConfigKey<AuthMode> AUTH_MODE = KEYS.key(
            "auth.mode",
            ConfigTypes.authMode(),
            "off",
            "Whether requests are authorized. 'observe' allows all, but logs and counts the requests that 'on' would"
                    + " deny. Until this key is set, even to 'off', the node listens only on loopback.");
    public static final ConfigKey<Set<String>> AUTH_SUPER_USERS = KEYS.optional(
            "auth.super.users", ConfigTypes.users(), "Users who may do everything, separated by semicolons.");
    public static final ConfigKey<Path> AUTH_ADMIN_TOKEN_FILE = KEYS.optional(
            "auth.admin.token.file",
            ConfigTypes.file(),
            "A file with a token of at least 32 characters. A client that presents it is the super user 'admin',"
                    + " even before any users exist. The node reads a changed file again.");
    public static final ConfigKey<Path> AUTH_METRICS_TOKEN_FILE = KEYS.optional(
            "auth.metrics.token.file",
            ConfigTypes.file(),
            "A file with a token of at least 32 characters. A client that presents it may read /metrics and nothing"
                    + " else. The node reads a changed file again.");
    public static final ConfigKey<List<CertificateRule>> AUTH_CERTIFICATE_RULES = KEYS.key(
            "auth.certificate.rules",
            ConfigTypes.certificateRules(),
            "DEFAULT",
            "Rules that turn a client's certificate into a user, as in Kafka's ssl.principal.mapping.rules. By"
                    + " default the user is the whole subject.");
    public static final ConfigKey<String> AUTH_OIDC_ISSUER = KEYS.optional(
            "auth.oidc.issuer",
            ConfigTypes.text(),
            "The issuer of the tokens (JWT) that log clients in: their claim 'iss'.");
    public static final ConfigKey<String> AUTH_OIDC_AUDIENCE = KEYS.optional(
            "auth.oidc.audience",
            ConfigTypes.text(),
            "The required audience of the issuer's tokens: their claim" + " 'aud'.");
    public static final ConfigKey<String> AUTH_OIDC_KEYS = KEYS.optional(
            "auth.oidc.keys",
            ConfigTypes.fileOrUrl(),
            "The issuer's keys (JWKS), which the node reads again when they change. By default the node finds the"
                    + " keys through the issuer's discovery document.");
    public static final ConfigKey<Path> AUTH_OIDC_CA = KEYS.optional(
            "auth.oidc.ca",
            ConfigTypes.file(),
            "The authorities (PEM) that sign the provider's certificate. By default the node accepts the authorities"
                    + " that Java trusts.");
    public static final ConfigKey<Path> AUTH_OIDC_TOKEN_FILE = KEYS.optional(
            "auth.oidc.token.file",
            ConfigTypes.file(),
            "A file with the bearer token that the node must present to fetch the provider's keys. The node reads"
                    + " the file before each fetch.");
    public static final ConfigKey<String> AUTH_OIDC_USER_CLAIM =
            KEYS.key("auth.oidc.user.claim", ConfigTypes.text(), "sub", "The claim of a token that names the user.");
    public static final ConfigKey<String> AUTH_OIDC_USER_PREFIX = KEYS.optional(
            "auth.oidc.user.prefix", ConfigTypes.text(), "The text that goes before the names of the issuer's users.");
    public static final ConfigKey<String> AUTH_OIDC_ROLES_CLAIM = KEYS.key(
            "auth.oidc.roles.claim",
            ConfigTypes.text(),
            "groups",
            "The claim of a token that lists the user's roles, such as realm_access.roles, or 'none'.");
    public static final ConfigKey<String> AUTH_OIDC_ROLES_PREFIX = KEYS.optional(
            "auth.oidc.roles.prefix", ConfigTypes.text(), "The text that goes before the names of the issuer's roles.");
    public static final ConfigKey<Duration> AUTH_OIDC_CLOCK_SKEW = KEYS.key(
            "auth.oidc.clock.skew",
            ConfigTypes.duration(Duration.ZERO, Duration.ofMinutes(10)),
            "30s",
            "How far the issuer's clock may differ from this node's.");
    public static final ConfigKey<Path> AUTH_TRAIL_FILE = KEYS.optional(
            "auth.trail.file",
            ConfigTypes.file(),
            "The file that records administrative changes, logins and refusals, as JSON lines. Without it, they go to the"
                    + " node's log.");

    private SecurityKeys() {}
}
