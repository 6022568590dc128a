package io.weirlog.mirror.role;

import io.weirlog.metadata.image.SiteImage;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// The steps of `weirlog mirror promote`. Its methods block, and may be repeated after a kill.
///
/// This class decides whether the cluster may be promoted, and writes the role PROMOTING. That write ends every `run`,
/// so the state stays as it was then. [Opening] does the rest.
public final class Promotion {
    private final Site site;
    private final boolean isForced;
    private final Duration timeout;
    private final Remedies remedies;

    public Promotion(Site site, boolean isForced, Duration timeout) {
        this(site, isForced, timeout, Remedies.NONE);
    }

    /// @param timeout the limit of each wait
    public Promotion(Site site, boolean isForced, Duration timeout, Remedies remedies) {
        this.remedies = remedies;
        this.site = site;
        this.isForced = isForced;
        this.timeout = timeout;
    }

    /// Changes nothing, and does not wait for a checkpoint.
    ///
    /// @return sentences that say what [#run] would do; empty if nothing is left to do
    /// @throws RoleChangeFailed if the promotion is refused
    public List<String> plan() throws RoleChangeFailed {
        var change = new RoleChange(site, timeout, _ -> {});
        var plan = new ArrayList<String>();
        change.step(() -> {
            if (Rehearsal.isOn(change.site)) {
                refuseUnlessForced();
                var _ = change.log.read();
                plan.addAll(PromotionPlan.afterRehearsal(change));
            } else if (hasWork(change, change.log.read())) {
                change.requireRights();
                plan.addAll(PromotionPlan.of(change, isForced, remedies));
            }
        });
        return plan;
    }

    /// @param notes gets a sentence for each wait and each warning
    /// @throws RoleChangeFailed also if the cluster is promoted, but has not taken over everything
    public void run(Consumer<String> notes) throws RoleChangeFailed {
        var change = new RoleChange(site, timeout, notes);
        Rehearsal.end(change, this::refuseUnlessForced);
        var isNeeded = new AtomicBoolean();
        change.step(() -> isNeeded.set(hasWork(change, change.log.read())));
        if (!isNeeded.get()) {
            return;
        }
        change.step(change::requireRights);
        change.createState();
        var finalCheckpoint = new FinalCheckpoint(change);
        if (!isForced) {
            finalCheckpoint.await();
        }
        var before = new AtomicReference<>(SiteImage.NONE);
        change.step(() -> before.set(change.record().current()));
        boolean hasWork = change.claim(state -> {
            if (!hasWork(change, state)) {
                return Optional.empty();
            }
            if (state.phase() == MirrorPhase.MIRROR_PHASE_PROMOTING) {
                return Optional.of(state.role().toBuilder());
            }
            return Optional.of(begun(
                    inItsTerm(state, Objects.requireNonNull(before.get())),
                    isForced ? "" : finalCheckpoint.confirm(state)));
        });
        if (!hasWork) {
            return;
        }
        int warnings = new Opening(change, remedies).run();
        change.end(role -> role.setPhase(MirrorPhase.MIRROR_PHASE_UNSPECIFIED));
        if (warnings > 0) {
            throw new RoleChangeFailed("the cluster is promoted and takes records, but you must act on "
                    + FindingTexts.count(warnings, "warning") + " above");
        }
    }

    /// An undone demotion keeps its term, so it closes again if the other site was promoted meanwhile (Y12).
    private static MirrorRole.Builder inItsTerm(MirrorState state, SiteImage site) {
        var role = state.role();
        boolean takesOver = state.phase() == MirrorPhase.MIRROR_PHASE_STANDBY
                || site.role() == SiteImage.Role.STANDBY
                || (site.isClosed() && site.term() > role.getTerm());
        return role.toBuilder()
                .setTerm(Math.max(role.getTerm(), site.term()) + (takesOver ? 1 : 0))
                .setPair(role.getPair().isEmpty() ? site.pair() : role.getPair())
                .clearPrimary()
                .clearServes();
    }

    /// @param sourceDemotion empty for a failover
    static MirrorRole.Builder begun(MirrorRole.Builder role, String sourceDemotion) {
        return role.setWasStandby(role.getPhase() == MirrorPhase.MIRROR_PHASE_STANDBY)
                .setPhase(MirrorPhase.MIRROR_PHASE_PROMOTING)
                .setPromotion(UUID.randomUUID().toString())
                .setSourceDemotion(sourceDemotion)
                .clearPrepared()
                .clearUnpreparedTopics()
                .clearUnpreparedQueues()
                .clearSubjectsOpen();
    }

    private void refuseUnlessForced() throws RoleChangeFailed {
        if (!isForced) {
            throw new RoleChangeFailed("this cluster rehearses a failover: " + Rehearsal.REMEDY + " first");
        }
    }

    private boolean hasWork(RoleChange change, MirrorState state) throws RoleChangeFailed {
        return switch (state.phase()) {
            case MIRROR_PHASE_PROMOTING -> {
                RoleChange.refuseSuperseded(change.record());
                yield true;
            }
            case MIRROR_PHASE_STANDBY -> {
                if (!isForced) {
                    FinalCheckpoint.refuseDivergence(state);
                }
                yield true;
            }
            case MIRROR_PHASE_DEMOTING, MIRROR_PHASE_DEMOTED -> mayUndo();
            // A demotion that was overtaken by its undoing may have closed topics afterwards, or the state was deleted.
            case MIRROR_PHASE_UNSPECIFIED -> {
                var record = change.record();
                RoleChange.refuseSuperseded(record);
                yield (record.current().isClosed()
                                || change.catalog.topics().values().stream().anyMatch(new Standby(state)::isLeftClosed))
                        && mayUndo();
            }
            case UNRECOGNIZED ->
                throw new RoleChangeFailed(RoleChange.unfinished(state.phase()).orElseThrow());
        };
    }

    private boolean mayUndo() throws RoleChangeFailed {
        if (!isForced) {
            throw new RoleChangeFailed(
                    "this cluster was demoted, but is no standby, so it has no checkpoint to wait for. Promote the other cluster, or undo the demotion with `weirlog mirror promote --force`");
        }
        return true;
    }
}
