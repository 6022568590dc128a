package io.weirlog.mirror.role;

import static io.weirlog.server.explain.text.FindingTexts.count;
import static io.weirlog.server.explain.text.FindingTexts.names;
import static io.weirlog.server.explain.text.FindingTexts.time;

import io.weirlog.metadata.image.SiteImage;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.SiteRecord;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.config.Units;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirroredTopic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// What `weirlog mirror status` shows.
///
/// @param role `primary`, `demoted`, `standby` or `rehearsing`. A cluster counts as primary during its demotion and its
/// promotion
/// @param problems sentences; with any of them the command exits with 1
/// @param notes sentences that need no action
public record MirrorStatus(
        String role, Optional<Instant> recoveryPoint, List<Topic> topics, List<String> problems, List<String> notes) {
    private static final Duration SKEW_MAX = Duration.ofSeconds(10);

    /// @param state `pending` until the copy exists, `following`, `stopped` or `orphaned`
    public record Topic(String name, String state, String reason, long missedOffsets) {}

    /// Blocks.
    ///
    /// @throws io.weirlog.server.request.ProblemException if the cluster does not answer
    public static MirrorStatus read(Site site, Duration lagMax) {
        var state = new StateLog(site).read();
        var record = new SiteRecord(site.cluster(0), state);
        if (record.isSuperseded() && state.phase() != MirrorPhase.MIRROR_PHASE_DEMOTED) {
            return new MirrorStatus(
                    "demoted", Optional.empty(), List.of(), List.of(RoleChange.superseded(record)), List.of());
        }
        var standby = new Standby(state);
        if (record.current().role() == SiteImage.Role.REHEARSING) {
            return ofRehearsal(standby, lagMax);
        }
        return switch (standby.state().phase()) {
            case MIRROR_PHASE_STANDBY -> ofStandby(standby, ownTopics(site, state), lagMax);
            case MIRROR_PHASE_DEMOTED,
                    MIRROR_PHASE_UNSPECIFIED,
                    MIRROR_PHASE_DEMOTING,
                    MIRROR_PHASE_PROMOTING,
                    UNRECOGNIZED ->
                ofOwnTopics(
                        standby,
                        new Catalog(site, TopicView::isMirrorable).topics().values());
        };
    }

    /// Returns the open topics of a standby: those that are skipped, restored, or were created under 0.6.0.
    private static List<String> ownTopics(Site site, MirrorState state) {
        var catalog = new Catalog(
                site,
                name -> TopicView.isMirrorable(name)
                        && state.get(Kind.TOPIC, name).isEmpty());
        return catalog.topics().values().stream()
                .filter(topic -> !topic.isClosed())
                .map(TopicView::name)
                .toList();
    }

    private static MirrorStatus ofRehearsal(Standby standby, Duration lagMax) {
        var paused = List.of("nothing is copied during the rehearsal: " + Rehearsal.REMEDY);
        boolean isRecent = standby.recoveryPoint()
                .filter(point -> Standby.age(point).compareTo(lagMax) <= 0)
                .isPresent();
        return new MirrorStatus(
                "rehearsing",
                standby.recoveryPoint(),
                List.of(),
                isRecent ? List.of() : paused,
                isRecent ? paused : List.of());
    }

    private static MirrorStatus ofOwnTopics(Standby standby, Collection<TopicView> topics) {
        var phase = standby.state().phase();
        var orphans = topics.stream()
                .filter(standby::isOrphaned)
                .map(topic -> new Topic(
                        topic.name(), "orphaned", "the former source had no such topic. " + Standby.ORPHAN_REMEDY, 0))
                .toList();
        var problems = new ArrayList<String>();
        RoleChange.unfinished(phase).ifPresent(problems::add);
        var closed = topics.stream().filter(standby::isLeftClosed).toList();
        if (phase == MirrorPhase.MIRROR_PHASE_UNSPECIFIED && !closed.isEmpty()) {
            var named = names(closed.stream().map(TopicView::name).toList());
            problems.add(
                    standby.isLost(closed)
                            ? "the content of " + MirrorState.TOPIC + " is lost, and these topics are closed: " + named
                                    + ". To be a standby, run `weirlog mirror demote`. To open them, run `weirlog mirror promote --force`"
                            : "a demotion has left " + named
                                    + " closed: undo it with `weirlog mirror promote --force`");
        }
        boolean isDemoted = phase == MirrorPhase.MIRROR_PHASE_DEMOTED;
        if (isDemoted) {
            problems.add("there is no recovery point: no `weirlog mirror run` has found a primary to follow");
            var open = topics.stream()
                    .filter(Demotion::needsClosing)
                    .map(TopicView::name)
                    .toList();
            if (!open.isEmpty()) {
                problems.add("these topics still take records: " + names(open) + ". Repeat `weirlog mirror demote`");
            }
        }
        return new MirrorStatus(isDemoted ? "demoted" : "primary", Optional.empty(), orphans, problems, List.of());
    }

    private static MirrorStatus ofStandby(Standby standby, List<String> own, Duration lagMax) {
        var state = standby.state();
        var problems = new ArrayList<String>();
        var notes = new ArrayList<String>();
        var cause = standby.hindrance().map(why -> ": " + why).orElse("");
        var age = standby.recoveryPoint().map(Standby::age);
        if (age.isEmpty()) {
            problems.add("there is no recovery point yet" + cause);
        } else if (standby.recoveryPoint().orElseThrow().isAfter(Instant.now().plus(SKEW_MAX))) {
            problems.add(
                    "the recovery point lies in the future, so its age is unknown: compare the clocks of this machine and of the mirror's");
        } else if (age.get().compareTo(lagMax) > 0) {
            problems.add("the recovery point is " + time(age.get()) + " old, which exceeds "
                    + Units.showDuration(lagMax) + cause);
        } else {
            standby.hindrance().ifPresent(notes::add);
        }
        standby.stopped().keySet().forEach(name -> problems.add("topic '" + name + "' is stopped"));
        standby.stoppedSubjects().forEach((name, why) -> problems.add("subject '" + name + "' is stopped: " + why));
        state.get(Kind.PROCESS)
                .ifPresent(process ->
                        process.getDifferentRightsList().forEach(one -> problems.add("the rights differ: " + one)));
        state.get(Kind.PROCESS)
                .filter(process -> process.getOwnUsersCount() > 0)
                .ifPresent(process -> notes.add(
                        "these users have a login that was made here, and that the source cannot change or revoke: "
                                + String.join(", ", process.getOwnUsersList())));
        standby.refusedGroups().ifPresent(groups -> problems.add("this cluster refuses the offsets of " + groups));
        if (!own.isEmpty()) {
            notes.add("these topics take records here, which the primary never gets: " + names(own));
        }
        var topics = state.all(Kind.TOPIC).entrySet().stream()
                .map(one -> topic(one.getKey(), one.getValue()))
                .toList();
        topics.stream()
                .filter(topic -> topic.missedOffsets() > 0)
                .forEach(topic -> notes.add("the source has deleted " + count(topic.missedOffsets(), "offset")
                        + " of topic '" + topic.name() + "' before they were copied"));
        return new MirrorStatus("standby", standby.recoveryPoint(), topics, problems, notes);
    }

    private static Topic topic(String name, MirroredTopic entry) {
        var state = switch (entry.getState()) {
            case MIRRORED_TOPIC_STATE_FOLLOWING -> entry.getTopicId().isEmpty() ? "pending" : "following";
            case MIRRORED_TOPIC_STATE_ORPHANED -> "orphaned";
            case MIRRORED_TOPIC_STATE_STOPPED, MIRRORED_TOPIC_STATE_UNSPECIFIED, UNRECOGNIZED -> "stopped";
        };
        return new Topic(name, state, entry.getReason(), entry.getMissedOffsets());
    }
}
