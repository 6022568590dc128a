package io.weirlog.client;

import io.grpc.Metadata;
import java.util.Objects;
import java.util.regex.Pattern;

/// What the headers of a response say about their cluster's place in a pair of sites.
///
/// @param cluster the cluster's identity; empty if a starting broker does not know it yet
/// @param role empty for a cluster that was never part of a pair
/// @param pair empty until a mirror has connected the cluster to another
record SiteReport(String cluster, String role, long term, String pair) {
    private static final Metadata.Key<String> SITE = Metadata.Key.of("weirlog-site", Metadata.ASCII_STRING_MARSHALLER);
    private static final Pattern FORM = Pattern.compile("(\\w+)/(\\d{1,18})/([^/]*).*");

    static SiteReport of(Metadata headers) {
        var cluster = Objects.requireNonNullElse(headers.get(ClusterGuard.IDENTITY), "");
        var parts = FORM.matcher(Objects.requireNonNullElse(headers.get(SITE), ""));
        return parts.matches()
                ? new SiteReport(cluster, parts.group(1), Long.parseLong(parts.group(2)), parts.group(3))
                : new SiteReport(cluster, "", 0, "");
    }

    boolean isSite() {
        return !role.isEmpty();
    }

    boolean isPrimary() {
        return role.isEmpty() || role.equals("PRIMARY");
    }

    /// Returns whether the other cluster may take over from this one. A demoted cluster without a pair has none yet.
    boolean isPairedWith(SiteReport other) {
        var namesOther = pair.isEmpty() || pair.equals(other.pair) || pair.equals(other.cluster);
        return (isSite() && namesOther) || cluster.equals(other.pair);
    }
}
