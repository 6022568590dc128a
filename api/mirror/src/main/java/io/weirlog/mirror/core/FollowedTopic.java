package io.weirlog.mirror.core;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.Problem;
import io.weirlog.wire.MirrorMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state of one topic name in a process that copies. Its entry is stored once in each interval.
final class FollowedTopic {
    private static final int EXAMPLES_MAX = 20;

    /// A refusal stops its topic after so many intervals. Until then it holds the recovery point back.
    private static final int REFUSED_INTERVALS = 6;

    private final String name;
    private final Context context;
    private final List<FollowedPartition> partitions = new ArrayList<>();
    private MirroredTopic.Builder entry;
    private Verdict verdict = new Verdict.Await();
    private Optional<TopicView> copy = Optional.empty();
    private Optional<Extent> originalExtent = Optional.empty();
    private Optional<Extent> copyExtent = Optional.empty();

    /// The time of the last checkpoint that has included the topic.
    private long checkpointMillis;

    private Optional<Change> dueChange = Optional.empty();
    private Optional<Change> runningChange = Optional.empty();
    private Optional<Refusal> refusedChange = Optional.empty();
    private long changedInSurvey;

    /// The target may show a value in another form than it took, so the same change is not made twice in a row.
    private Optional<Change> appliedChange = Optional.empty();

    /// What all topics of a process share.
    interface Context {
        long intervalMillis();

        /// Returns the number of the latest survey that has begun.
        long survey();

        long newLaneId();
    }

    FollowedTopic(String name, MirrorState state, Context context) {
        this.name = name;
        this.context = context;
        var stored = state.get(Kind.TOPIC, name).orElse(MirroredTopic.getDefaultInstance());
        entry = stored.toBuilder().clearPartitions();
        stored.getPartitionsList().forEach(one -> partitions.add(new FollowedPartition(one)));
        // The ends of an idle topic keep their time, so only the checkpoint shows that it has included them again.
        long includedMillis = state.get(Kind.CHECKPOINT)
                .filter(last -> stored.getState() == MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING
                        && !last.getStoppedTopicsList().contains(name))
                .map(MirrorCheckpoint::getRecoveryMillis)
                .orElse(0L);
        checkpointMillis = state.get(Kind.ENDS, name)
                .filter(ends -> ends.getTopicId().equals(stored.getTopicId()))
                .map(ends -> Math.max(ends.getMillis(), includedMillis))
                .orElse(0L);
    }

    static String some(List<String> items) {
        return String.join(", ", items.subList(0, Math.min(items.size(), EXAMPLES_MAX)))
                + (items.size() > EXAMPLES_MAX ? ", and more in " + (items.size() - EXAMPLES_MAX) + " others" : "");
    }

    void surveyBegins() {
        partitions.forEach(FollowedPartition::surveyBegins);
    }

    void surveyed(TopicRules rules, Time now, List<Effect> effects) {
        if (runningChange.isPresent() || context.survey() <= changedInSurvey) {
            // The survey may show the topic before the change. Its leaders still count.
            rules.source().topic(name).ifPresent(original -> closeDoubtful(original, rules, effects));
            return;
        }
        copy = rules.target().topic(name);
        originalExtent = rules.source().extent(name);
        copyExtent = rules.target().extent(name);
        identify(copy.map(TopicView::id).orElse(ByteString.EMPTY), now, effects);
        verdict = entry.getDiverged() ? new Verdict.Stop(entry.getReason()) : rules.decide(name);
        if (!(verdict instanceof Verdict.Adjust(var change) && appliedChange.equals(Optional.of(change)))) {
            appliedChange = Optional.empty();
        } else {
            verdict = new Verdict.Follow();
        }
        dueChange = prepare();
        refusedChange = refusedChange.filter(_ -> dueChange.isPresent());
        var original = rules.source().topic(name).filter(_ -> isCopied());
        original.ifPresent(one -> entry.setSourceTopicId(one.id()).setSourceGeneration(one.generation()));
        if (original.isEmpty() || hasLasted(refusedChange)) {
            close(effects);
            return;
        }
        closeDoubtful(original.get(), rules, effects);
        if (verdict instanceof Verdict.Follow) {
            open(original.get(), copy.orElseThrow(), now, effects);
        }
    }

    /// Forgets the progress of a copy that a person has deleted. A copy without an entry may be of any age.
    private void identify(ByteString id, Time now, List<Effect> effects) {
        if (!id.equals(entry.getTopicId())) {
            close(effects);
            partitions.clear();
            // An earlier process may have created and filled the copy, and ended before it stored the id.
            long sinceMillis = entry.getPendingConfigsCount() > 0 ? entry.getSinceMillis() : 0;
            entry = MirroredTopic.newBuilder().setTopicId(id).setSinceMillis(sinceMillis);
            checkpointMillis = 0;
        }
        if (id.isEmpty() && entry.getSinceMillis() == 0) {
            entry.setSinceMillis(now.wallMillis());
        }
    }

    /// Notes in the entry what the verdict's change would hide from later surveys, and returns that change.
    private Optional<Change> prepare() {
        entry.clearPendingConfigs();
        return switch (verdict) {
            case Verdict.Create(var change) -> {
                entry.putAllPendingConfigs(change.request().getConfigsMap());
                partitions.clear();
                grow(change.request().getPartitions());
                yield Optional.of(change);
            }
            case Verdict.Reverse(var change, long forkMillis, boolean isHandedOver) -> {
                entry.setSinceMillis(forkMillis).setHandedOver(isHandedOver);
                partitions.clear();
                copyExtent
                        .orElseThrow()
                        .ends()
                        .forEach(end -> partitions.add(new FollowedPartition(MirroredPartition.newBuilder()
                                .setCheckedOffset(end)
                                .build())));
                yield Optional.of(change);
            }
            case Verdict.Adjust(var change) -> {
                // A promotion records a fork only for an entry with partitions.
                grow(copy.orElseThrow().partitions());
                yield Optional.of(change);
            }
            case Verdict.Ignore _, Verdict.Await _, Verdict.Follow _, Verdict.Stop _, Verdict.Orphan _ ->
                Optional.empty();
        };
    }

    private void grow(int count) {
        while (partitions.size() < count) {
            partitions.add(new FollowedPartition(MirroredPartition.getDefaultInstance()));
        }
    }

    private void closeDoubtful(TopicView original, TopicRules rules, List<Effect> effects) {
        var target = rules.target().topic(name).filter(one -> one.id().equals(entry.getTopicId()));
        boolean isSame = original.id().equals(entry.getSourceTopicId()) && target.isPresent();
        for (int number = 0; number < partitions.size(); number++) {
            var partition = partitions.get(number);
            if (!isSame
                    || number
                            >= Math.min(
                                    original.partitions(), target.orElseThrow().partitions())
                    || partition.isInDoubt(
                            original,
                            target.orElseThrow(),
                            rules.source().extent(name),
                            rules.target().extent(name))) {
                partition.close(context.survey(), effects);
            }
        }
    }

    private void open(TopicView original, TopicView target, Time now, List<Effect> effects) {
        grow(target.partitions());
        for (int number = 0; number < target.partitions(); number++) {
            var partition = partitions.get(number);
            if (partition.mayOpen(context.survey(), now)) {
                partition.open(new Lane(context.newLaneId(), number, original, target), effects);
            } else if (originalExtent.isPresent()
                    && partition.hasReached(originalExtent.get().ends().get(number))) {
                partition.works();
            }
        }
    }

    void close(List<Effect> effects) {
        partitions.forEach(partition -> partition.close(context.survey(), effects));
    }

    /// Starts the due change. A creation or a reversal waits until its entry is stored, for a promotion to find.
    ///
    /// @return whether the entry must be stored first
    boolean applyChange(@Nullable MirroredTopic stored, List<Effect> effects) {
        if (dueChange.isEmpty()) {
            return false;
        }
        if (!(verdict instanceof Verdict.Adjust) && !entry().equals(stored)) {
            return true;
        }
        effects.add(new Effect.Apply(name, dueChange.get()));
        runningChange = dueChange;
        dueChange = Optional.empty();
        return false;
    }

    /// Lets the lanes fill the gaps that the stored entry counts.
    ///
    /// @return whether others wait until the entry is stored
    boolean fillGaps(@Nullable MirroredTopic stored, List<Effect> effects) {
        var counted = stored != null && stored.getTopicId().equals(entry.getTopicId())
                ? stored.getPartitionsList()
                : List.<MirroredPartition>of();
        boolean isAwaited = false;
        for (int number = 0; number < partitions.size(); number++) {
            long end = number < counted.size() ? counted.get(number).getCountedOffset() : 0;
            isAwaited |= partitions.get(number).fill(end, effects);
        }
        return isAwaited;
    }

    void changed(Optional<Problem> failure, Time now) {
        refusedChange =
                failure.map(problem -> Refusal.after(refusedChange, "the target refuses a change", problem, now));
        appliedChange = runningChange.filter(change -> failure.isEmpty() && change instanceof Change.Alter);
        runningChange = Optional.empty();
        changedInSurvey = context.survey();
    }

    void on(LaneEvent event, Time now, List<Effect> effects) {
        int number = event.lane().partition();
        if (number >= partitions.size() || !partitions.get(number).has(event.lane())) {
            return;
        }
        var partition = partitions.get(number);
        switch (event) {
            case LaneEvent.Equal equal -> partition.equal(equal, effects);
            case LaneEvent.Copied copied -> partition.copied(copied);
            case LaneEvent.Missed gap -> entry.setMissedOffsets(entry.getMissedOffsets() + partition.missed(gap));
            case LaneEvent.KeysEqual _ -> partition.keysEqual();
            case LaneEvent.KeysRefused(var lane, var problem) -> {
                partition.keysRefused();
                on(new LaneEvent.Broken(lane, problem), now, effects);
            }
            case LaneEvent.Broken broken -> {
                long pauseMillisMax = context.intervalMillis() * (hasLasted(partition.refusal) ? REFUSED_INTERVALS : 1);
                partition.broken(broken, context.survey(), now, pauseMillisMax, effects);
            }
            case LaneEvent.Diverged diverged -> {
                entry.setDiverged(true).setReason(TopicRules.withRemedy(name, diverged.reason()));
                verdict = new Verdict.Stop(entry.getReason());
                dueChange = Optional.empty();
                close(effects);
            }
        }
    }

    /// Returns whether a survey could open a partition now.
    boolean awaitsSurvey(Time now) {
        return verdict instanceof Verdict.Follow && partitions.stream().anyMatch(one -> one.isDue(now));
    }

    boolean isIgnored() {
        return verdict instanceof Verdict.Ignore;
    }

    /// Returns whether the target's topic is the source's copy, or about to become it.
    private boolean isCopied() {
        return !(verdict instanceof Verdict.Ignore
                || verdict instanceof Verdict.Stop
                || verdict instanceof Verdict.Orphan);
    }

    boolean isCopyOf(TopicView original) {
        return entry.getSourceTopicId().equals(original.id());
    }

    MirroredTopicState state() {
        if (verdict instanceof Verdict.Orphan) {
            return MirroredTopicState.MIRRORED_TOPIC_STATE_ORPHANED;
        }
        return stopReason().isPresent()
                ? MirroredTopicState.MIRRORED_TOPIC_STATE_STOPPED
                : MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING;
    }

    private Optional<String> stopReason() {
        return verdict instanceof Verdict.Stop(var reason)
                ? Optional.of(reason)
                : refusals()
                        .filter(one -> hasLasted(Optional.of(one)))
                        .map(Refusal::message)
                        .findFirst();
    }

    /// Returns a failure that holds the recovery point back.
    Optional<String> obstacle() {
        if (verdict instanceof Verdict.Await) {
            return Optional.of("a partition of the target's topic " + name + " has no leader that answers");
        }
        return refusals()
                .findFirst()
                .filter(_ -> state() == MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING)
                .map(refusal -> "topic " + name + ", " + refusal.message());
    }

    private Stream<Refusal> refusals() {
        return Stream.concat(
                refusedChange.stream(),
                partitions.stream()
                        .map(one -> one.refusal)
                        .filter(Optional::isPresent)
                        .map(Optional::get));
    }

    private boolean hasLasted(Optional<Refusal> refusal) {
        return refusal.filter(one -> one.hasLasted(REFUSED_INTERVALS * context.intervalMillis()))
                .isPresent();
    }

    /// Returns the copy if it has all records and no deleted key of a reading.
    Optional<TopicView> reached(long reading, TopicView original, Extent extent, Time now, List<Effect> effects) {
        int count = extent.ends().size();
        if (partitions.size() < count
                || !IntStream.range(0, count)
                        .allMatch(one ->
                                partitions.get(one).hasReached(extent.ends().get(one)))) {
            return Optional.empty();
        }
        // Half of the time allows for the clocks of the source and of earlier processes.
        boolean isOverdue = original.wasCompacted()
                && now.wallMillis() - Math.max(checkpointMillis, entry.getSinceMillis())
                        >= Long.parseLong(original.config(TopicConfigs.DELETE_RETENTION_MS)) / 2;
        boolean isWhole = true;
        for (var partition : partitions.subList(0, count)) {
            isWhole &= partition.hasNoDeletedKeys(reading, isOverdue, effects);
        }
        return isWhole ? copy : Optional.empty();
    }

    /// Returns the partitions whose copies end before this extent.
    IntStream behind(Extent extent) {
        return IntStream.range(0, extent.ends().size())
                .filter(number -> number >= partitions.size()
                        || partitions.get(number).checked.getCheckedOffset()
                                < extent.ends().get(number));
    }

    /// Returns what a reading with this extent waits for.
    Optional<String> awaited(Extent extent) {
        return behind(extent)
                .mapToObj(number -> "offset " + (extent.ends().get(number) - 1) + " of partition " + number
                        + " of topic " + name + ": the copy lags, or a transaction is open at the source")
                .findFirst()
                .or(() -> Optional.of("the key check of topic " + name)
                        .filter(_ -> partitions.stream().anyMatch(FollowedPartition::isComparingKeys)));
    }

    /// Returns the deletions that move the copy's starts to those of a checkpoint.
    List<DeleteRecordsPartition> deletions(CopiedTopic topic) {
        var starts = topic.extent().starts();
        return IntStream.range(0, starts.size())
                .filter(number -> starts.get(number) > start(number))
                .mapToObj(number -> DeleteRecordsPartition.newBuilder()
                        .setTopic(name)
                        .setTopicId(topic.copy().id())
                        .setPartition(number)
                        .setOffset(starts.get(number))
                        .setIfMirror(topic.copy().config(MirrorMark.CONFIG))
                        .build())
                .toList();
    }

    private long start(int number) {
        return copyExtent
                .filter(one -> number < one.starts().size())
                .map(one -> one.starts().get(number))
                .orElse(0L);
    }

    void stored(CopiedTopic topic, long recoveryMillis) {
        if (topic.copy().id().equals(entry.getTopicId())) {
            checkpointMillis = recoveryMillis;
        }
    }

    Progress.Offsets offsets() {
        long total = 0;
        long lag = 0;
        var extent = originalExtent.orElse(new Extent(List.of(), List.of()));
        for (int number = 0; number < extent.ends().size(); number++) {
            long start = extent.starts().get(number);
            long end = extent.ends().get(number);
            long copied =
                    number < partitions.size() ? partitions.get(number).checked.getCheckedOffset() : 0;
            total += Math.max(0, end - start);
            lag += Math.max(0, end - Math.max(start, copied));
        }
        return new Progress.Offsets(total, lag, entry.getMissedOffsets());
    }

    MirroredTopic entry() {
        var reason = verdict instanceof Verdict.Orphan
                ? "the source has no such topic, so it stays closed. To remove it, run: weirlog topic delete " + name
                : stopReason().orElse("");
        return entry.clone()
                .setState(state())
                .setReason(reason)
                .addAllPartitions(
                        partitions.stream().map(FollowedPartition::entry).toList())
                .build();
    }
}
