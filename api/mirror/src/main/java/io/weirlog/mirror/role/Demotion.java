package io.weirlog.mirror.role;

import static io.weirlog.server.explain.text.FindingTexts.count;
import static io.weirlog.server.explain.text.FindingTexts.names;

import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.mirror.readers.StandbyReaders;
import io.weirlog.mirror.schemas.StandbySubjects;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorRole;
import io.weirlog.wire.MirrorMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The steps of `weirlog mirror demote`. Its methods block, and may be repeated after a kill.
///
/// The role says DEMOTED only when no topic can grow any more, because a promotion of the other site relies on that
/// (Y6). Every earlier step looks at the cluster and does what is missing.
public final class Demotion {
    private final Site site;
    private final Duration timeout;
    private final Set<Integer> stoppedBrokers;

    public Demotion(Site site, Duration timeout) {
        this(site, timeout, Set.of());
    }

    /// @param timeout the limit of each wait
    /// @param stoppedBrokers the operator knows that these take no requests of clients
    public Demotion(Site site, Duration timeout, Set<Integer> stoppedBrokers) {
        this.site = site;
        this.timeout = timeout;
        this.stoppedBrokers = stoppedBrokers;
    }

    /// Changes nothing.
    ///
    /// @return sentences that say what [#run] would do; empty if nothing is left to do
    /// @throws RoleChangeFailed if the demotion is refused
    public List<String> plan() throws RoleChangeFailed {
        return plan(new RoleChange(site, timeout, _ -> {}));
    }

    private List<String> plan(RoleChange change) throws RoleChangeFailed {
        var plan = new ArrayList<String>();
        change.require(() -> {
            if (Rehearsal.isOn(change.site)) {
                plan.addAll(List.of(Rehearsal.ENDS, "The cluster is a standby again, and its mirror goes on."));
            } else if (hasWork(change, change.log.read())) {
                change.requireRights();
                new BrokerRoll(change, stoppedBrokers).requireAnswers();
                var open = change.catalog.topics().values().stream()
                        .filter(Demotion::needsClosing)
                        .map(TopicView::name)
                        .toList();
                if (change.log.state().phase() == MirrorPhase.MIRROR_PHASE_DEMOTING) {
                    plan.add("An unfinished demotion goes on.");
                }
                plan.add(
                        open.isEmpty()
                                ? "No topic is open."
                                : "Closes " + count(open.size(), "topic") + " to writers: " + names(open) + ".");
                plan.add("Pauses the queues, closes the schema registry, and waits for open transactions.");
                plan.add("`weirlog mirror promote --force` undoes the demotion.");
            }
            return Optional.empty();
        });
        return plan;
    }

    /// @param notes gets a sentence for each wait and each warning
    public void run(Consumer<String> notes) throws RoleChangeFailed {
        var change = new RoleChange(site, timeout, notes);
        Rehearsal.end(change, () -> {});
        if (plan(change).isEmpty()) {
            return;
        }
        change.createState();
        boolean hasWork = change.claim(state -> hasWork(change, state)
                ? Optional.of(demoting(state, change.record().current()))
                : Optional.empty());
        if (!hasWork) {
            return;
        }
        // Below the feature level of the role's record, clients may create topics meanwhile.
        long beganNanos = System.nanoTime();
        while (!closeAll(change)) {
            if (System.nanoTime() - beganNanos > timeout.toNanos()) {
                throw change.failed(change.timedOut("the clients to stop creating topics"));
            }
        }
        var demotion = UUID.randomUUID().toString();
        change.end(role -> role.setPhase(MirrorPhase.MIRROR_PHASE_DEMOTED).setDemotion(demotion));
    }

    /// Only a primary owns the record's term. In any other cluster, the undoing of this demotion must begin a new one.
    private static MirrorRole.Builder demoting(MirrorState state, SiteImage site) {
        var role = state.role().toBuilder()
                .setPhase(MirrorPhase.MIRROR_PHASE_DEMOTING)
                .clearDemotion()
                .setDemotedMillis(System.currentTimeMillis())
                .setPair(site.pair());
        return site.isClosed() ? role : role.setTerm(site.term());
    }

    /// Returns whether no open topic has appeared meanwhile.
    private boolean closeAll(RoleChange change) throws RoleChangeFailed {
        change.step(new StandbyReaders(change.site, change.log)::pause);
        var refusals = Marks.changeAll(change, topic -> needsClosing(topic) && !isBeingFilled(topic), Marks::closing);
        if (!refusals.isEmpty()) {
            throw change.failed("cannot close " + Marks.describe(refusals));
        }
        change.step(new StandbySubjects(change.site, change.log)::close);
        new BrokerRoll(change, stoppedBrokers).awaitMetadata();
        var barrier = new Barrier(change);
        var isComplete = new AtomicBoolean();
        change.require(() -> {
            var obstacle = barrier.look(Marks::isSealed);
            var topics = change.catalog.topics().values();
            refuseFilling(change, topics);
            isComplete.set(topics.stream().noneMatch(Demotion::needsClosing));
            return obstacle;
        });
        return isComplete.get();
    }

    private static boolean hasWork(RoleChange change, MirrorState state) throws RoleChangeFailed {
        int level = change.cluster().getFeatureLevel();
        if (level < FeatureRange.FLOOR) {
            throw new RoleChangeFailed(
                    "a mirror needs feature level " + FeatureRange.FLOOR + ", but the cluster has level " + level
                            + ": upgrade all nodes, and then run `weirlog cluster upgrade`");
        }
        var topics = change.catalog.topics().values();
        boolean hasWork = switch (state.phase()) {
            case MIRROR_PHASE_UNSPECIFIED, MIRROR_PHASE_DEMOTING -> true;
            case MIRROR_PHASE_DEMOTED -> topics.stream().anyMatch(Demotion::needsClosing);
            case MIRROR_PHASE_STANDBY -> false;
            case MIRROR_PHASE_PROMOTING, UNRECOGNIZED -> {
                if (!change.record().isSuperseded()) {
                    throw new RoleChangeFailed(
                            RoleChange.unfinished(state.phase()).orElseThrow());
                }
                yield true;
            }
        };
        if (hasWork && change.site.hasOpenRecovery()) {
            throw new RoleChangeFailed("the cluster has an open recovery, so its topics may still change:"
                    + " end it first, with the help of `weirlog recovery status`");
        }
        if (hasWork) {
            refuseFilling(change, topics);
        }
        return hasWork;
    }

    private static void refuseFilling(RoleChange change, Collection<TopicView> topics) throws RoleChangeFailed {
        var filled = topics.stream()
                .filter(Demotion::isBeingFilled)
                .map(TopicView::name)
                .toList();
        if (!filled.isEmpty()) {
            throw change.failed("a migration or a restore is filling " + names(filled)
                    + " (importing=true): let it end, or delete what it has begun");
        }
    }

    private static boolean isBeingFilled(TopicView topic) {
        return topic.isClosed() && topic.mark().isEmpty();
    }

    /// A closed copy is an orphan, and stays as it is.
    static boolean needsClosing(TopicView topic) {
        return !topic.isClosed()
                || !(topic.isMarked(MirrorMark.State.DEMOTED) || topic.isMarked(MirrorMark.State.COPY));
    }
}
