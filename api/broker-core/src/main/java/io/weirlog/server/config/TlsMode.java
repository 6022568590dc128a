package io.weirlog.server.config;

import java.util.Locale;

/// Whether a node uses TLS. Nodes in neighbouring modes work together, so a cluster changes by rolling restarts.
///
/// ```
/// mode    accepts              connects to other nodes
/// off     plain text           in plain text
/// allow   plain text and TLS   in plain text
/// prefer  plain text and TLS   with TLS, and never falls back
/// on      TLS                  with TLS
/// ```
public enum TlsMode {
    OFF,
    ALLOW,
    PREFER,
    ON;

    /// Returns whether the ports accept both plain text and TLS.
    public boolean isTransitional() {
        return this == ALLOW || this == PREFER;
    }

    public boolean connectsWithTls() {
        return this == PREFER || this == ON;
    }

    /// Returns the value of `tls.mode`.
    public String value() {
        return name().toLowerCase(Locale.ROOT);
    }
}
