package io.weirlog.mirror.role;

import static io.weirlog.server.explain.text.FindingTexts.count;
import static io.weirlog.server.explain.text.FindingTexts.names;
import static io.weirlog.server.explain.text.FindingTexts.time;

import io.weirlog.mirror.readers.DelayedJobs;
import io.weirlog.mirror.readers.StandbyReaders;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.request.ProblemException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// Says what a promotion would do and lose. It changes nothing, and a partition without a leader does not stop it.
final class PromotionPlan {
    private static final String SOURCE_IS_AHEAD =
            "The source's later records may be missing here. The source closes itself once a mirror reaches it.";

    private final RoleChange change;
    private final Standby standby;
    private final SortedMap<String, TopicView> topics;
    private final List<TopicView> closed;
    private final List<String> sentences = new ArrayList<>();

    private PromotionPlan(RoleChange change) {
        this.change = change;
        this.standby = new Standby(change.log.state());
        this.topics = change.catalog.topics();
        this.closed = topics.values().stream().filter(standby::isLeftClosed).toList();
    }

    static List<String> of(RoleChange change, boolean isForced, Remedies remedies) {
        var plan = new PromotionPlan(change);
        if (change.site.hasOpenRecovery()) {
            plan.sentences.add(
                    "This cluster has an open recovery, so topics may lack records or still change: see `weirlog recovery status`.");
        }
        switch (change.role().getPhase()) {
            case MIRROR_PHASE_STANDBY -> {
                plan.addRecoveryPoint();
                plan.sentences.add(
                        isForced ? SOURCE_IS_AHEAD : "Waits until this cluster has all that the demoted source has.");
                if (isForced && change.log.state().get(Kind.COMMITS).isPresent()) {
                    plan.sentences.add("Aborts the transactions that have committed after the recovery point.");
                }
                plan.addLosses(isForced);
            }
            case MIRROR_PHASE_PROMOTING -> plan.sentences.add("An unfinished promotion goes on.");
            case MIRROR_PHASE_UNSPECIFIED, MIRROR_PHASE_DEMOTING, MIRROR_PHASE_DEMOTED, UNRECOGNIZED ->
                plan.sentences.add(
                        change.record().isSuperseded()
                                ? "Takes over from the other site, which was promoted. The records that only it has are missing here."
                                : "Undoes the demotion. If the other site has been promoted, both take records until a mirror reaches them.");
        }
        plan.addRemedies(remedies);
        plan.addTopics();
        return plan.sentences;
    }

    static List<String> ofRehearsal(RoleChange change, Remedies remedies) {
        var plan = new PromotionPlan(change);
        plan.addRecoveryPoint();
        plan.addLosses(true);
        plan.addRemedies(remedies);
        plan.addTopics();
        plan.sentences.add("Serves only the clients that ask for a rehearsal. The primary notices nothing.");
        plan.sentences.add("Nothing is copied until `weirlog mirror demote` ends the rehearsal.");
        return plan.sentences;
    }

    /// The rehearsal has changed the state, so only its end could tell the losses.
    static List<String> afterRehearsal(RoleChange change) {
        var plan = new PromotionPlan(change);
        plan.addRecoveryPoint();
        plan.sentences.addAll(List.of(SOURCE_IS_AHEAD, Rehearsal.ENDS, "Then opens the standby to all clients."));
        return plan.sentences;
    }

    private void addRemedies(Remedies remedies) {
        add("These topics take the delayed jobs of the source's topics with their names", remedies.namesakes());
        if (remedies.acceptsLoss()) {
            sentences.add("Drops the delayed jobs that it cannot put, and gives up the queues that it cannot set up.");
        }
    }

    private void addRecoveryPoint() {
        sentences.add(standby.recoveryPoint()
                .map(point -> "The recovery point is " + point.truncatedTo(ChronoUnit.SECONDS) + ", "
                        + time(Standby.age(point)) + " ago.")
                .orElse("There is no recovery point yet: topics may be incomplete, and groups and queues may lack"
                        + " their positions."));
    }

    private void addLosses(boolean isForced) {
        var stopped = standby.stopped();
        if (!stopped.isEmpty()) {
            sentences.add("Stopped, which holds the recovery point back: " + Marks.describe(stopped) + ".");
        }
        add(
                "These copies are newer than the recovery point, and may lack most of their records",
                closed.stream()
                        .filter(topic -> standby.recoveryPoint().isPresent()
                                && standby.checkpointEnds(topic).isEmpty())
                        .map(TopicView::name)
                        .toList());
        add("Stopped subjects of the schema registry", standby.stoppedSubjects().keySet());
        standby.state().get(Kind.PROCESS).stream()
                .flatMap(process -> process.getDifferentRightsList().stream())
                .forEach(one -> sentences.add("The rights differ: " + one + "."));
        standby.refusedGroups().ifPresent(groups -> sentences.add("This cluster lacks the offsets of " + groups + "."));
        add("These copies have been deleted", standby.deletedCopies(topics));
        var extents = extents();
        add("These partitions end before the checkpoint", standby.shortPartitions(topics, extents));
        var measured = closed.stream()
                .filter(topic -> extents.containsKey(topic.name()))
                .toList();
        add(
                "These topics have a partition without a leader that answers, and stay closed until it has one",
                closed.stream()
                        .map(TopicView::name)
                        .filter(name -> !extents.containsKey(name))
                        .toList());
        var readers = new StandbyReaders(change.site, change.log);
        var repeated = isForced ? readers.jobs(measured, extents) : readers.repeatedJobs();
        add(
                "Jobs that may be repeated",
                repeated.entrySet().stream()
                        .filter(queue -> queue.getValue() > 0)
                        .map(queue -> "up to " + queue.getValue() + " of queue '" + queue.getKey() + "'")
                        .toList());
        long delayed = DelayedJobs.count(standby.state());
        if (delayed > 0) {
            sentences.add("Puts about " + count(delayed, "delayed job") + ".");
        }
    }

    private Map<String, Extent> extents() {
        try {
            return change.catalog.extents(closed);
        } catch (ProblemException e) {
            // The command's own waits say which leader is silent.
            if (RestoreProblems.isTransient(e.problem())) {
                return Map.of();
            }
            throw e;
        }
    }

    private void addTopics() {
        var orphans = topics.values().stream()
                .filter(standby::isOrphaned)
                .map(TopicView::name)
                .toList();
        if (!orphans.isEmpty()) {
            sentences.add("Orphaned topics stay closed: " + names(orphans) + ". " + Standby.ORPHAN_REMEDY + ".");
        }
        var opens = "Opens " + count(closed.size(), "topic");
        sentences.add(
                standby.isLost(closed)
                        ? opens + " as they are, because the content of " + MirrorState.TOPIC
                                + " is lost. The source's queues and delayed jobs are not set up. Afterwards, check `weirlog queue list` for paused queues, and `weirlog schema mode`."
                        : opens + " and the schema registry, and resumes the queues.");
    }

    private void add(String heading, Collection<String> things) {
        if (!things.isEmpty()) {
            sentences.add(heading + ": " + names(things) + ".");
        }
    }
}
