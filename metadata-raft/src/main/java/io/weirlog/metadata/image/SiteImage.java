package io.weirlog.metadata.image;

import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.wire.MirrorMark;
import java.util.Optional;

/// The cluster's place in a pair of sites (ADR 178).
///
/// ```
/// PRIMARY ──► DEMOTING ──► DEMOTED ──► STANDBY ──► PROMOTING ──► PRIMARY, in the next term
///    └───── a later term ─────▲
/// ```
///
/// @param term rises with each promotion of a standby
/// @param pair the identity of the pair's first primary; empty if the cluster has never been a site
/// @param primary some addresses of the other site, if that is known to be the primary; otherwise empty
/// @param version the number of changes
public record SiteImage(Role role, long term, String pair, String primary, long version) {
    public static final SiteImage NONE = new SiteImage(Role.PRIMARY, 0, "", "", 0);

    public enum Role {
        PRIMARY,
        DEMOTING,
        DEMOTED,
        STANDBY,
        PROMOTING,
        REHEARSING
    }

    /// Returns whether a mirror copies and closes such a topic. The others belong to one cluster.
    public static boolean isShared(String topic) {
        return !ReservedTopics.contains(topic)
                && !topic.equals(MirrorMark.STATE_TOPIC)
                && !topic.contains("weirlog-canary");
    }

    /// Whether the cluster is a standby, or on its way to being one.
    public boolean isClosed() {
        return role == Role.DEMOTING || role == Role.DEMOTED || role == Role.STANDBY;
    }

    /// Whether the quotas on topics refuse anything. A standby must hold all that its primary has accepted.
    public boolean appliesQuotas() {
        return role != Role.STANDBY;
    }

    /// Returns what this site becomes when it learns of the other one, or empty if it stays as it is.
    ///
    /// @param identity this cluster's
    public Optional<SiteImage> after(SiteImage other, String identity) {
        if (!other.pair.equals(pair.isEmpty() ? identity : pair) || role == Role.STANDBY || role == Role.REHEARSING) {
            return Optional.empty();
        }
        if ((other.role == Role.PRIMARY || other.role == Role.PROMOTING) && other.term > term) {
            return Optional.of(new SiteImage(Role.DEMOTED, other.term, other.pair, other.primary, version));
        }
        // A standby has given up its own term, but clients may have seen that, and they never go back.
        return role == Role.PRIMARY && other.role == Role.STANDBY && (pair.isEmpty() || other.term > term)
                ? Optional.of(new SiteImage(role, Math.max(term, other.term), other.pair, "", version))
                : Optional.empty();
    }

    public SiteImage next() {
        return new SiteImage(role, term, pair, primary, version + 1);
    }

    /// Explains a refusal. It completes "because".
    public String whyNotPrimary() {
        var where = primary.isEmpty() ? "use the primary" : "use the primary at " + primary;
        return switch (role) {
            case PRIMARY, PROMOTING -> "this cluster's promotion has not ended: wait, or repeat weirlog mirror promote";
            case DEMOTING, DEMOTED -> "this cluster is demoted: " + where;
            case STANDBY -> "this cluster is a standby: " + where;
            case REHEARSING -> "this cluster is a standby, and serves only the clients of its rehearsal: " + where;
        };
    }
}
