package io.weirlog.mirror.role;

import static io.weirlog.server.explain.text.FindingTexts.count;
import static io.weirlog.server.explain.text.FindingTexts.names;

import io.weirlog.metadata.core.Feature;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorRole;
import io.weirlog.v1.AlterSiteRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.SiteRole;
import io.weirlog.v1.SiteState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/// The steps of `weirlog mirror promote --rehearse`, and the end of a rehearsal (ADR 180). Its methods block, and may
/// be repeated after a kill.
///
/// A rehearsal gives the cluster a savepoint, and then runs the [Opening] of a failover. Its end is one change of the
/// role, at which the brokers go back to the savepoint. That also takes back all that the opening wrote to the state.
public final class Rehearsal {
    static final String ENDS = "Ends the rehearsal, and discards all that it has written.";
    static final String REMEDY = "end it with `weirlog mirror demote`";

    /// The role or the topics have changed since they were read.
    private static final Set<ErrorReason> OUTDATED =
            Set.of(ErrorReason.ERROR_REASON_POLICY_VIOLATION, ErrorReason.ERROR_REASON_INVALID_PARTITION_COUNT);

    private final Site site;
    private final Duration timeout;
    private final Remedies remedies;

    /// @param timeout the limit of each wait
    public Rehearsal(Site site, Duration timeout, Remedies remedies) {
        this.site = site;
        this.timeout = timeout;
        this.remedies = remedies;
    }

    /// Changes nothing.
    ///
    /// @return sentences that say what [#run] would do
    /// @throws RoleChangeFailed if the rehearsal is refused
    public List<String> plan() throws RoleChangeFailed {
        var change = new RoleChange(site, timeout, _ -> {});
        var plan = new ArrayList<String>();
        change.step(() -> {
            change.requireRights();
            if (isOn(change.site)) {
                plan.add("The rehearsal has begun already. Opens what is still closed.");
            } else {
                admit(change);
                plan.addAll(PromotionPlan.ofRehearsal(change, remedies));
            }
        });
        return plan;
    }

    private static void admit(RoleChange change) throws RoleChangeFailed {
        if (!Feature.REHEARSALS.isIn(change.cluster().getFeatureLevel())) {
            throw new RoleChangeFailed("a rehearsal needs feature level " + Feature.REHEARSALS.since()
                    + " in this cluster: upgrade all its nodes, and then run `weirlog cluster upgrade`");
        }
        if (change.log.read().phase() != MirrorPhase.MIRROR_PHASE_STANDBY) {
            throw new RoleChangeFailed("only a standby can rehearse: see `weirlog mirror status`");
        }
    }

    /// @param notes gets a sentence for each wait and each warning
    /// @throws RoleChangeFailed also if the rehearsal runs, but a failover would not take over everything
    public void run(Consumer<String> notes) throws RoleChangeFailed {
        var before = new RoleChange(site, timeout, notes);
        before.step(before::requireRights);
        before.require(() -> begin(before));
        try {
            var all = new Catalog(before.site, _ -> true);
            before.require(() -> save(before, all));
            var change = new RoleChange(site.rehearsing(), timeout, notes);
            var _ = change.claim(state -> Optional.of(promoting(state)));
            int warnings = new Opening(change, remedies).run();
            if (warnings > 0) {
                throw new RoleChangeFailed("the rehearsal runs, but after a failover you would have to act on "
                        + count(warnings, "warning") + " above");
            }
        } catch (RoleChangeFailed e) {
            throw new RoleChangeFailed(e.getMessage() + ". Nothing is copied during a rehearsal, so repeat"
                    + " `weirlog mirror promote --rehearse`, or " + REMEDY);
        }
    }

    private static Optional<String> begin(RoleChange change) throws RoleChangeFailed {
        var record = record(change.site);
        if (record.getRole() == SiteRole.SITE_ROLE_REHEARSING) {
            return Optional.empty();
        }
        if (change.log.read().role().getRehearsal()) {
            return Optional.of("the brokers to discard the last rehearsal");
        }
        admit(change);
        if (record.getRole() != SiteRole.SITE_ROLE_STANDBY) {
            var _ = change.record().publish(change.site);
        } else if (alter(change.site, become(record, SiteRole.SITE_ROLE_REHEARSING))) {
            return Optional.empty();
        }
        return Optional.of("the cluster's role to stop changing");
    }

    /// High watermarks only rise. So if two readings agree, all logs had these ends at one instant, and the cluster can
    /// go on from them as it would after a crash at that instant.
    private static Optional<String> save(RoleChange change, Catalog all) throws RoleChangeFailed {
        var record = record(change.site);
        if (record.getRole() != SiteRole.SITE_ROLE_REHEARSING) {
            throw new RoleChangeFailed("another command has ended the rehearsal");
        }
        var topics = all.topics().values();
        var first = all.extents(topics);
        if (first.containsKey(MirrorState.TOPIC) && change.log.read().role().getRehearsal()) {
            return Optional.empty();
        }
        var second = all.extents(topics);
        var restless = topics.stream()
                .map(TopicView::name)
                .filter(name -> !first.containsKey(name) || !Objects.equals(first.get(name), second.get(name)))
                .toList();
        if (!restless.isEmpty()) {
            return Optional.of("these topics to have their leaders, and to stop growing: " + names(restless));
        }
        var request = AlterSiteRequest.newBuilder().setSite(record);
        topics.forEach(topic -> request.addSavepointBuilder()
                .setTopicId(topic.id())
                .addAllEndOffsets(
                        Objects.requireNonNull(first.get(topic.name())).ends()));
        return alter(change.site, request) ? Optional.empty() : Optional.of("the cluster's topics to stop changing");
    }

    /// The term stays, so neither the primary nor its programs notice anything.
    private static MirrorRole.Builder promoting(MirrorState state) throws RoleChangeFailed {
        if (state.role().getRehearsal()) {
            return state.role().toBuilder();
        }
        if (state.phase() != MirrorPhase.MIRROR_PHASE_STANDBY) {
            throw new RoleChangeFailed("a promotion has begun before the rehearsal");
        }
        return Promotion.begun(state.role().toBuilder(), "").setRehearsal(true);
    }

    /// Returns whether the cluster has a rehearsal, even one that has not opened anything yet.
    public static boolean isOn(Site site) {
        return record(site).getRole() == SiteRole.SITE_ROLE_REHEARSING;
    }

    /// Ends the rehearsal, if there is one, and returns once the state is that of the standby again.
    ///
    /// @param consent runs before a rehearsal is ended, and may refuse that
    static void end(RoleChange change, RoleChange.Work consent) throws RoleChangeFailed {
        change.require(() -> {
            var record = record(change.site);
            if (record.getRole() == SiteRole.SITE_ROLE_REHEARSING) {
                consent.run();
                change.requireRights();
                if (!abandons(change, record) && !alter(change.site, become(record, SiteRole.SITE_ROLE_STANDBY))) {
                    return Optional.of("the cluster's role to stop changing");
                }
            }
            return Optional.of("the brokers to discard the rehearsal")
                    .filter(_ -> change.log.read().role().getRehearsal());
        });
    }

    /// Metadata that went back may show a rehearsal that the state has left behind. A cut would then drop all that the
    /// cluster has taken since. The brokers accept this only if a recovery has followed the savepoint.
    private static boolean abandons(RoleChange change, SiteState record) {
        if (change.log.read().role().getRehearsal()
                || !alter(change.site, become(record, SiteRole.SITE_ROLE_DEMOTED))) {
            return false;
        }
        change.notes.accept("discarded nothing, because the metadata went back into a rehearsal that had ended");
        var _ = change.record().publish(change.site);
        return true;
    }

    private static SiteState record(Site site) {
        return site.cluster(site.newestIndex()).getSite();
    }

    private static AlterSiteRequest.Builder become(SiteState record, SiteRole role) {
        return AlterSiteRequest.newBuilder().setSite(record.toBuilder().setRole(role));
    }

    private static boolean alter(Site site, AlterSiteRequest.Builder request) {
        request.setRequestId(Uuids.bytes(UUID.randomUUID()));
        return site.find(ClusterServiceGrpc.getAlterSiteMethod(), request.build(), OUTDATED)
                .isPresent();
    }
}
