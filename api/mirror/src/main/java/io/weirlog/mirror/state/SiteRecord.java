package io.weirlog.mirror.state;

import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.SiteImage.Role;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.SiteStates;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorRole;
import io.weirlog.v1.AlterSiteRequest;
import io.weirlog.v1.Broker;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ReportSiteRequest;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/// A cluster's record of its role, and the state that the record follows (ADR 178). Methods with a [Site] block.
///
/// The state comes first, because a write there also stops every older command and process. The record follows unless
/// it has the higher term, which only the other site can have given it.
///
/// @param cluster has no record while its feature level is too low
public record SiteRecord(DescribeClusterResponse cluster, MirrorState state) {
    private static final int ADDRESSES_MAX = 3;
    private static final Set<ErrorReason> OUTDATED = Set.of(ErrorReason.ERROR_REASON_POLICY_VIOLATION);

    /// A source's login that may only read still copies. The status names the right that it lacks.
    private static final Set<ErrorReason> NOT_TOLD =
            Set.of(ErrorReason.ERROR_REASON_POLICY_VIOLATION, ErrorReason.ERROR_REASON_NOT_ALLOWED);

    /// Reads the record first. So if the state changes afterwards, its writer's [#publish] changes the version.
    public static SiteRecord read(Site site, MirrorState known) {
        return new SiteRecord(site.cluster(site.newestIndex()), new StateLog(site, known).read());
    }

    private SiteImage stored() {
        return SiteStates.image(cluster.getSite());
    }

    /// Returns what the record says, or will say once it has followed the state.
    public SiteImage current() {
        var stored = stored();
        var role = state.role();
        var pair = pair(role, stored);
        boolean isAhead = stored.term() > role.getTerm() && stored.pair().equals(pair);
        return isAhead || state.get(Kind.ROLE).isEmpty() || isRehearsed()
                ? new SiteImage(stored.role(), stored.term(), pair, stored.primary(), stored.version())
                : new SiteImage(role(role), role.getTerm(), pair, role.getPrimary(), stored.version());
    }

    /// The record never follows a rehearsal's state, which a lagging broker may show even after the rehearsal.
    private boolean isRehearsed() {
        return stored().role() == Role.REHEARSING || state.role().getRehearsal();
    }

    /// An entry of 0.6.0 has no pair, and neither has a primary that has never changed its role.
    private String pair(MirrorRole role, SiteImage stored) {
        if (!role.getPair().isEmpty()) {
            return role.getPair();
        }
        if (role.getPhase() == MirrorPhase.MIRROR_PHASE_STANDBY) {
            return role.getSourceIdentity();
        }
        return stored.pair().isEmpty() ? cluster.getClusterIdentity() : stored.pair();
    }

    private static Role role(MirrorRole role) {
        return switch (role.getPhase()) {
            case MIRROR_PHASE_UNSPECIFIED -> Role.PRIMARY;
            case MIRROR_PHASE_DEMOTING -> Role.DEMOTING;
            case MIRROR_PHASE_DEMOTED, UNRECOGNIZED -> Role.DEMOTED;
            case MIRROR_PHASE_STANDBY -> Role.STANDBY;
            case MIRROR_PHASE_PROMOTING -> role.getServes() ? Role.PRIMARY : Role.PROMOTING;
        };
    }

    /// Returns whether the cluster has closed itself, because the other site was promoted in a later term.
    public boolean isSuperseded() {
        return current().role() == Role.DEMOTED
                && current().term() > state.role().getTerm();
    }

    /// Returns the role as the other site must know it, where this cluster's addresses are those of its primary.
    public SiteImage seenFromOutside() {
        var own = current();
        var addresses = cluster.getBrokersList().stream()
                .map(Broker::getAddress)
                .limit(ADDRESSES_MAX)
                .collect(Collectors.joining(","));
        return new SiteImage(own.role(), own.term(), own.pair(), addresses, own.version());
    }

    /// Returns whether the record has yet to follow the state, as after an upgrade or an interrupted command.
    public boolean lags() {
        return cluster.hasSite()
                && state.get(Kind.ROLE).isPresent()
                && !current().equals(stored());
    }

    /// Makes the record follow the state, and raises its version in any case, so that no earlier attempt succeeds.
    ///
    /// @return false if the record has changed since it was read
    public boolean publish(Site site) {
        var request = AlterSiteRequest.newBuilder()
                .setSite(SiteStates.of(current()))
                .setRequestId(Uuids.bytes(UUID.randomUUID()));
        return !cluster.hasSite()
                || isRehearsed()
                || site.find(ClusterServiceGrpc.getAlterSiteMethod(), request.build(), OUTDATED)
                        .isPresent();
    }

    /// Tells this cluster of the other one, if that changes its record. A later attempt repeats one that is outdated.
    ///
    /// @return whether the cluster was told
    public boolean learn(Site site, SiteRecord other) {
        var theirs = other.seenFromOutside();
        boolean counts = theirs.role() == Role.STANDBY
                ? other.state.role().getSourceIdentity().equals(cluster.getClusterIdentity())
                : theirs.term() > current().term();
        var request = ReportSiteRequest.newBuilder().setSite(SiteStates.of(theirs));
        return counts
                && cluster.hasSite()
                && stored().after(theirs, cluster.getClusterIdentity()).isPresent()
                && site.find(ClusterServiceGrpc.getReportSiteMethod(), request.build(), NOT_TOLD)
                        .isPresent();
    }
}
