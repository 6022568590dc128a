package io.weirlog.server.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/// Decides when an operator must hear of a certificate's end. The log, the metrics and the health check agree on that.
final class Renewals {
    private static final Duration NOTICE = Duration.ofDays(30);

    /// The names of the authorities of `cluster init` and `tls init` begin so.
    private static final String OWN_AUTHORITY = "CN=Weirlog ";

    private Renewals() {}

    /// Tools such as cert-manager renew a short-lived certificate when a third of its life is left. So its notice is
    /// a quarter of its life, unless Weirlog has issued it: then only an operator renews it.
    static boolean isDue(X509Certificate certificate, Instant now) {
        var end = certificate.getNotAfter().toInstant();
        var left = Duration.between(now, end);
        var life = Duration.between(certificate.getNotBefore().toInstant(), end);
        boolean isOwn = certificate.getIssuerX500Principal().getName().startsWith(OWN_AUTHORITY);
        return left.compareTo(NOTICE) < 0 && (isOwn || left.compareTo(life.dividedBy(4)) < 0);
    }
}
