package io.weirlog.tls;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Explains in plain words why a TLS connection could not be established.
///
/// @param kind a coarse category, for metrics
/// @param message a human-readable explanation
public record TlsFailure(Kind kind, String message) {
    private static final int CAUSES_MAX = 16;
    /// Matches a peer's alert in the messages of both the JDK and BoringSSL.
    private static final Pattern ALERT = Pattern.compile("(?:Received fatal alert: |(?:SSLV3|TLSV1)_ALERT_)(\\w+)");
    /// Matches an alert that the peer sent before it had the handshake's keys. The JDK names it only in the cause of an
    /// "Unexpected exception".
    private static final Pattern EARLY_ALERT = Pattern.compile("Unexpected plaintext alert received: .*Alert: (\\w+)");
    /// A peer that closes the connection sends these alerts, such as a caller whose deadline has passed.
    private static final Set<String> CLOSING_ALERTS = Set.of("close_notify", "user_canceled");
    /// Matches the JDK's two refusals of a client's versions. BoringSSL never gets such a client.
    private static final Pattern OLD_VERSION =
            Pattern.compile("Client requested protocol |The client supported protocol versions ");

    public enum Kind {
        /// The other side speaks no TLS.
        PLAINTEXT,
        NO_CERTIFICATE,
        EXPIRED,
        UNKNOWN_AUTHORITY,
        WRONG_HOST,
        NOT_ALLOWED,
        /// The peer refused this side's certificate.
        REFUSED_BY_PEER,
        OTHER
    }

    /// Classifies a failure. Returns empty if it is unrelated to TLS, which includes a connection that merely broke.
    public static Optional<TlsFailure> of(@Nullable Throwable failure) {
        Throwable cause = failure;
        Optional<TlsFailure> general = Optional.empty();
        for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
            if (cause instanceof PeerRefusedException refused) {
                return Optional.of(new TlsFailure(kind(refused.why()), String.valueOf(refused.getMessage())));
            }
            Matcher early = EARLY_ALERT.matcher(String.valueOf(cause.getMessage()));
            if (early.find()) {
                return CLOSING_ALERTS.contains(early.group(1))
                        ? Optional.empty()
                        : Optional.of(ofAlert(early.group(1)));
            }
            if (cause instanceof SSLException && general.isEmpty()) {
                general = of((SSLException) cause);
            }
        }
        return general;
    }

    private static Kind kind(PeerRefusedException.Cause why) {
        return switch (why) {
            case EXPIRED, NOT_YET_VALID -> Kind.EXPIRED;
            case UNKNOWN_AUTHORITY -> Kind.UNKNOWN_AUTHORITY;
            case WRONG_HOST -> Kind.WRONG_HOST;
            case NOT_ALLOWED -> Kind.NOT_ALLOWED;
            case OTHER -> Kind.OTHER;
        };
    }

    private static Optional<TlsFailure> of(SSLException failure) {
        String message = String.valueOf(failure.getMessage());
        String type = failure.getClass().getSimpleName();
        Matcher alert = ALERT.matcher(message);
        if (alert.find()) {
            return Optional.of(ofAlert(alert.group(1).toLowerCase(Locale.ROOT)));
        }
        // Netty's exception is matched by name, because Netty is optional in this module.
        if (type.equals("NotSslRecordException") || message.startsWith("Unsupported or unrecognized SSL message")) {
            return Optional.of(new TlsFailure(Kind.PLAINTEXT, "the other side does not speak TLS"));
        }
        if (message.contains("Empty client certificate chain")
                || message.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
            return Optional.of(new TlsFailure(Kind.NO_CERTIFICATE, "the other side presented no certificate"));
        }
        if (OLD_VERSION.matcher(message).find()) {
            return Optional.of(new TlsFailure(
                    Kind.OTHER,
                    "the other side offers only versions of TLS below tls.min.version: enable TLS 1.3 there, also in a"
                            + " proxy's connections to the nodes (" + message + ")"));
        }
        if (type.contains("Closed") || message.contains("closed")) {
            return Optional.empty();
        }
        return Optional.of(new TlsFailure(Kind.OTHER, "no TLS connection: " + message));
    }

    private static TlsFailure ofAlert(String alert) {
        return switch (alert) {
            case "certificate_required" ->
                new TlsFailure(Kind.NO_CERTIFICATE, "the other side demands a certificate, and none was shown");
            case "certificate_expired" ->
                new TlsFailure(
                        Kind.REFUSED_BY_PEER, "the other side refuses the certificate shown to it: it has expired");
            case "unknown_ca", "bad_certificate", "certificate_unknown", "certificate_revoked", "access_denied" ->
                new TlsFailure(
                        Kind.REFUSED_BY_PEER,
                        "the other side refuses the certificate shown to it (" + alert
                                + "): it is from an untrusted authority, not valid for this use or port, or for"
                                + " another host; its log says which");
            case "protocol_version" ->
                new TlsFailure(
                        Kind.OTHER,
                        "no version of TLS is common to both sides: one of them demands 1.3 (" + alert + ")");
            default -> new TlsFailure(Kind.OTHER, "the other side broke off the TLS handshake: " + alert);
        };
    }
}
