package io.weirlog.cli;

import java.security.Security;

/// Shortens the JVM's DNS cache. A restarted container or pod often has a new address under the same name, and by
/// default Java resolves a name again only after 30 seconds.
final class DnsCache {
    private static final String SECONDS_MAX = "5";

    private DnsCache() {}

    /// Must run before the first name is resolved, when Java reads the two security properties. gRPC reads the system
    /// property.
    static void forgetSoon() {
        Security.setProperty("networkaddress.cache.ttl", SECONDS_MAX);
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        System.setProperty("networkaddress.cache.ttl", SECONDS_MAX);
    }
}
