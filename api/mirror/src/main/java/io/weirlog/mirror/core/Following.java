package io.weirlog.mirror.core;

import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorProcess;
import io.weirlog.storage.v1.MirrorSchemas;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.Problem;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The decisions of the process that copies. Surveys, writes of the state and checkpoints run beside each other, but
/// only one of each at a time.
final class Following implements FollowedTopic.Context {
    /// The least pause before a survey that partitions or changed topics wait for.
    private static final long SURVEY_PAUSE_MILLIS = 200;

    /// Clients wait during a planned switch, so checkpoints come this often once the demotion has begun.
    private static final long DEMOTED_INTERVAL_MILLIS = 500;

    /// Records arrive at once, so a revoked right must not wait for a checkpoint.
    private static final long ACCESS_INTERVAL_MILLIS = 1_000;

    /// A reading counts as a problem after so many intervals.
    private static final int PENDING_INTERVALS = 6;

    private static final String WAITS = "the next checkpoint waits for ";
    private static final int PROBLEM_LENGTH_MAX = 2_000;

    private final MirrorOptions options;
    private final MirrorProcess process;
    private final Map<String, String> configs;
    private final SortedMap<String, FollowedTopic> topics = new TreeMap<>();
    private long lastLaneId;

    private long survey;
    private final Job surveying = new Job();
    private boolean isReadingPositions;
    private boolean hasSurveyed;
    private boolean hasChanged;
    private boolean isSourceClosed;
    private long readMillis = Long.MIN_VALUE / 2;
    private String surveyProblem = "";
    private String readingProblem = "";
    private String waitProblem = "";

    private Optional<Reading> pending = Optional.empty();
    private Optional<Checkpoint> storing = Optional.empty();
    private String storeProblem = "";
    private MirrorState lastStored;

    private final Job writing = new Job();
    private Map<String, MirroredTopic> written;
    private Map<String, MirroredTopic> inWrite = Map.of();
    private boolean hasWriteFailed;
    private String notedProblem = "";

    private final Job copyingAccess = new Job();
    private AccessReport access = AccessReport.CLEAN;
    private boolean isAccessUnwritten;

    /// Work of which one runs at a time.
    private static final class Job {
        boolean isRunning;
        long begunMillis = Long.MIN_VALUE / 2;

        boolean isDue(long pauseMillis, Time now) {
            return !isRunning && now.millis() - begunMillis >= pauseMillis;
        }

        void begin(Time now) {
            isRunning = true;
            begunMillis = now.millis();
        }
    }

    Following(MirrorOptions options, MirrorProcess process, Event.Claimed claim) {
        this.options = options;
        this.process = process;
        this.configs = claim.configs();
        this.lastStored = claim.state();
        this.written = lastStored.all(Kind.TOPIC);
    }

    @Override
    public long intervalMillis() {
        return options.interval().toMillis();
    }

    @Override
    public long survey() {
        return survey;
    }

    @Override
    public long newLaneId() {
        return ++lastLaneId;
    }

    void tick(Time now, List<Effect> effects) {
        // A promotion takes a copy without an entry for an orphan, so no checkpoint may precede the entries.
        boolean lacksEntry = !written.keySet().containsAll(topics.keySet());
        boolean isAwaited = isAccessUnwritten;
        for (var topic : topics.entrySet()) {
            var stored = written.get(topic.getKey());
            // A promotion leaves an orphan closed, so a late deletion meets no topic that has taken records (Y5).
            lacksEntry |=
                    topic.getValue().isDoomed() && !topic.getValue().entry().equals(stored);
            isAwaited |= topic.getValue().applyChange(stored, effects);
            isAwaited |= topic.getValue().fillGaps(stored, effects);
        }
        if (writing.isDue((isAwaited || lacksEntry) && !hasWriteFailed ? 0 : intervalMillis(), now)) {
            write(now, effects);
        }
        // A checkpoint and a reading both change the stored delayed jobs, so they take turns.
        if (pending.isPresent() && surveyProblem.isEmpty() && !lacksEntry) {
            storing = pending.get().reached(topics, now, effects);
            storing.ifPresent(checkpoint -> effects.add(new Effect.Store(checkpoint)));
            pending = pending.filter(_ -> storing.isEmpty());
        }
        beginSurvey(now, effects);
        if (copyingAccess.isDue(
                access.differences().isEmpty() ? Math.min(intervalMillis(), ACCESS_INTERVAL_MILLIS) : intervalMillis(),
                now)) {
            copyingAccess.begin(now);
            effects.add(new Effect.CopyAccess());
        }
    }

    private void beginSurvey(Time now, List<Effect> effects) {
        long interval = isSourceClosed ? Math.min(intervalMillis(), DEMOTED_INTERVAL_MILLIS) : intervalMillis();
        boolean reads = hasSurveyed && pending.isEmpty() && storing.isEmpty() && now.millis() - readMillis >= interval;
        boolean isAwaited = surveyProblem.isEmpty()
                && (hasChanged || topics.values().stream().anyMatch(topic -> topic.awaitsSurvey(now)));
        long pause = isAwaited ? Math.min(SURVEY_PAUSE_MILLIS, interval) : interval;
        if (surveying.isDue(reads ? 0 : pause, now)) {
            surveying.begin(now);
            survey++;
            hasChanged = false;
            isReadingPositions = reads;
            readMillis = reads ? now.millis() : readMillis;
            topics.values().forEach(FollowedTopic::surveyBegins);
            effects.add(new Effect.TakeSurvey(reads));
        }
    }

    void surveyed(Survey result, Time now, List<Effect> effects) {
        surveying.isRunning = false;
        isSourceClosed = result.source().state().phase() != MirrorPhase.MIRROR_PHASE_UNSPECIFIED;
        if (result.source().traits().isRecovering() || result.target().traits().isRecovering()) {
            surveyProblem = "the " + (result.source().traits().isRecovering() ? "source" : "target")
                    + " has a recovery open, which may still replace its logs";
            topics.values().forEach(topic -> topic.close(effects));
            pending = Optional.empty();
            return;
        }
        surveyProblem = "";
        var known = hasSurveyed ? MirrorState.EMPTY : lastStored;
        hasSurveyed = true;
        var rules = new TopicRules(
                result.source(),
                result.target(),
                new FollowedConfigs(
                        configs,
                        result.target().traits().hasArchive(),
                        result.target().traits().featureLevel()),
                options.replicas());

        Stream.of(result.source(), result.target())
                .flatMap(cluster -> cluster.topics().keySet().stream())
                .forEach(name -> topics.computeIfAbsent(name, _ -> new FollowedTopic(name, known, this)));
        topics.values().forEach(topic -> topic.surveyed(rules, now, effects));
        topics.values().removeIf(FollowedTopic::isIgnored);
        pending = pending.filter(reading -> !reading.isVoidAfter(result, topics));
        if (isReadingPositions) {
            read(result);
        }
    }

    private void read(Survey result) {
        readingProblem = Reading.lacking(result, topics)
                .map(name -> "a partition of the source's topic " + name + " has no leader that answers")
                .orElse(result.problem());
        var ignored = new TreeSet<>(result.source().topics().keySet());
        ignored.removeAll(topics.keySet());
        pending = result.positions()
                .filter(_ -> readingProblem.isEmpty())
                .map(positions -> new Reading(survey, result, positions, ignored));
    }

    /// The lanes go on, but no checkpoint follows until a survey has shown their leaders again.
    void surveyFailed(String problem) {
        surveying.isRunning = false;
        surveyProblem = problem;
    }

    void changed(Event.Changed changed, Time now) {
        Optional.ofNullable(topics.get(changed.topic())).ifPresent(topic -> topic.changed(changed.failure(), now));
        hasChanged |= changed.failure().isEmpty();
    }

    void on(LaneEvent event, Time now, List<Effect> effects) {
        Optional.ofNullable(topics.get(event.lane().topic())).ifPresent(topic -> topic.on(event, now, effects));
    }

    void stored(Event.Stored stored, List<Effect> effects) {
        var checkpoint = storing.orElseThrow();
        long millis = checkpoint.summary().getRecoveryMillis();
        if (checkpoint.isWhole()
                ? recoveryMillis(stored.state()).equals(OptionalLong.of(millis))
                : stored.failure().isEmpty()) {
            for (var copied : checkpoint.topics()) {
                Optional.ofNullable(topics.get(copied.copy().name())).ifPresent(topic -> topic.stored(copied, millis));
            }
            if (checkpoint.isWhole() && recoveryMillis(lastStored).isEmpty()) {
                effects.add(new Effect.Note("the first checkpoint is stored"));
            }
        }
        storing = Optional.empty();
        lastStored = stored.state();
        storeProblem = stored.failure()
                .map(problem -> "a checkpoint has failed: " + problem.getMessage())
                .orElse("");
    }

    void accessCopied(Optional<AccessReport> report, List<Effect> effects) {
        copyingAccess.isRunning = false;
        report.filter(found -> !found.equals(access)).ifPresent(found -> {
            var differences = found.differences();
            if (!differences.equals(access.differences())) {
                effects.add(new Effect.Note(
                        differences.isEmpty() ? "the rights follow" : "the rights differ: " + differences.getFirst()));
            }
            access = found;
            isAccessUnwritten = true;
        });
    }

    /// Renews the claim, and stores the entries that have changed.
    private void write(Time now, List<Effect> effects) {
        waitProblem = pending.filter(_ -> now.millis() - readMillis >= PENDING_INTERVALS * intervalMillis())
                .flatMap(reading -> reading.awaited(topics))
                .map(WAITS::concat)
                .orElse("");
        var problem = problem();
        // The log names only the first of the partitions that a reading waits for.
        if (!problem.equals(notedProblem) && !(problem.startsWith(WAITS) && notedProblem.startsWith(WAITS))) {
            effects.add(new Effect.Note(problem.isEmpty() ? "the copying goes on" : problem));
            notedProblem = problem;
        }
        var entries = new TreeMap<String, MirroredTopic>(hasSurveyed ? Map.of() : written);
        topics.forEach((name, topic) -> entries.put(name, topic.entry()));
        var changes = new Changes();
        entries.forEach((name, entry) -> {
            var former = written.get(name);
            // A failed write may have been stored in part.
            if (hasWriteFailed || !entry.equals(former)) {
                noteOptions(name, entry, former, changes);
                changes.put(Kind.TOPIC, name, entry);
            }
            if (!entry.getReason().equals(former == null ? "" : former.getReason()) && !hasWriteFailed) {
                effects.add(new Effect.Note("topic " + name
                        + (entry.getReason().isEmpty() ? " follows" : " is not copied: " + entry.getReason())));
            }
        });
        Stream.concat(written.keySet().stream(), inWrite.keySet().stream())
                .filter(name -> !entries.containsKey(name))
                .forEach(name ->
                        changes.remove(Kind.TOPIC, name).remove(Kind.ENDS, name).remove(Kind.OPTIONS, name));
        changes.put(
                Kind.PROCESS,
                process.toBuilder()
                        .setWrittenMillis(now.wallMillis())
                        .setProblem(problem)
                        .addAllDifferentRights(access.differences())
                        .addAllOwnUsers(access.ownUsers())
                        .build());
        inWrite = entries;
        isAccessUnwritten = false;
        writing.begin(now);
        effects.add(new Effect.Write(changes));
    }

    private static void noteOptions(String name, MirroredTopic entry, @Nullable MirroredTopic former, Changes changes) {
        if (entry.getOwnConfigsCount() > 0) {
            var options = MirroredTopic.newBuilder()
                    .putAllOwnConfigs(entry.getOwnConfigsMap())
                    .putAllSourceConfigs(entry.getSourceConfigsMap());
            changes.put(Kind.OPTIONS, name, options.build());
        } else if (former != null && former.getOwnConfigsCount() > 0) {
            changes.remove(Kind.OPTIONS, name);
        }
    }

    void written(Optional<Problem> failure) {
        writing.isRunning = false;
        hasWriteFailed = failure.isPresent();
        written = hasWriteFailed ? written : inWrite;
    }

    private String problem() {
        var problem = Stream.concat(
                        Stream.of(surveyProblem, storeProblem, readingProblem).filter(one -> !one.isEmpty()),
                        topics.values().stream().flatMap(topic -> topic.obstacle().stream()))
                .findFirst()
                .orElse(pending.isPresent() ? waitProblem : "");
        return problem.substring(0, Math.min(problem.length(), PROBLEM_LENGTH_MAX));
    }

    static OptionalLong recoveryMillis(MirrorState state) {
        return state.get(Kind.CHECKPOINT).stream()
                .mapToLong(MirrorCheckpoint::getRecoveryMillis)
                .findAny();
    }

    Progress progress() {
        var counts = new EnumMap<MirroredTopicState, Integer>(MirroredTopicState.class);
        long total = 0;
        long lag = 0;
        long missed = 0;
        for (var topic : topics.values()) {
            var state = topic.state();
            counts.merge(state, 1, Integer::sum);
            var offsets = topic.offsets();
            missed += offsets.missed();
            if (state == MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING) {
                total += offsets.total();
                lag += offsets.lag();
            }
        }
        return new Progress(
                true,
                true,
                problem(),
                recoveryMillis(lastStored),
                new Progress.Topics(
                        counts.getOrDefault(MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING, 0),
                        counts.getOrDefault(MirroredTopicState.MIRRORED_TOPIC_STATE_STOPPED, 0),
                        counts.getOrDefault(MirroredTopicState.MIRRORED_TOPIC_STATE_ORPHANED, 0)),
                new Progress.Offsets(total, lag, missed),
                lastStored
                        .get(Kind.SCHEMAS)
                        .map(MirrorSchemas::getStoppedSubjectsCount)
                        .orElse(0),
                !access.differences().isEmpty());
    }
}
