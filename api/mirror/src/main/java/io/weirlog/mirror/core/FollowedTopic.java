package io.weirlog.mirror.core;

import com.google.protobuf.ByteString;
import io.weirlog.common.ShellCommand;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.Problem;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The verdict and the entry of one topic name in a process that copies. The entry is stored once in each interval.
final class FollowedTopic {
    /// A refusal stops its topic after so many intervals. Until then it holds the recovery point back.
    private static final int REFUSED_INTERVALS = 6;

    private final String name;
    private final Context context;
    private final TopicChange change = new TopicChange();
    private final TopicLanes lanes;
    private final TopicProgress progress;
    private MirroredTopic.Builder entry;
    private Verdict verdict = new Verdict.Await();
    private Optional<TopicView> copy = Optional.empty();
    /// The id of the source's topic with this name in the latest survey.
    private Optional<ByteString> originalId = Optional.empty();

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
        lanes = new TopicLanes(stored.getPartitionsList(), context);
        progress = new TopicProgress(name, stored, state, lanes);
    }

    void surveyBegins() {
        lanes.partitions().forEach(FollowedPartition::surveyBegins);
    }

    void surveyed(TopicRules rules, Time now, List<Effect> effects) {
        originalId = rules.source().topic(name).map(TopicView::id);
        if (change.outdates(context.survey())) {
            // The survey may show the topic before the change. Its leaders still count.
            rules.source().topic(name).ifPresent(original -> lanes.closeDoubtful(original, entry, rules, effects));
            return;
        }
        copy = rules.target().topic(name);
        progress.surveyed(rules);
        identify(copy.map(TopicView::id).orElse(ByteString.EMPTY), now, effects);
        progress.lagOffsets(copy.isPresent()).ifPresent(entry::setLagOffsets);
        verdict = change.withoutRepetition(
                entry.getDiverged() ? new Verdict.Stop(entry.getReason()) : rules.decide(name));
        change.plan(prepare(rules));
        var original = rules.source().topic(name).filter(_ -> isCopied());
        original.ifPresent(one -> {
            entry.setSourceTopicId(one.id()).setSourceGeneration(one.generation());
            rules.configs().noteDifferences(rules.withoutOptions(one), copy, entry);
        });
        if (original.isEmpty() || hasLasted(change.refusal())) {
            close(effects);
            return;
        }
        lanes.closeDoubtful(original.get(), entry, rules, effects);
        if (verdict instanceof Verdict.Follow) {
            lanes.open(original.get(), copy.orElseThrow(), rules.source().extent(name), now, effects);
        }
    }

    /// Forgets the progress of a copy that a person has deleted. A copy without an entry may be of any age.
    private void identify(ByteString id, Time now, List<Effect> effects) {
        if (!id.equals(entry.getTopicId())) {
            close(effects);
            lanes.resetTo(List.of());
            // An earlier process may have created and filled the copy, and ended before it stored the id.
            long sinceMillis = entry.getPendingConfigsCount() > 0 ? entry.getSinceMillis() : 0;
            entry = MirroredTopic.newBuilder().setTopicId(id).setSinceMillis(sinceMillis);
            progress.includedAt(0);
        }
        if (id.isEmpty() && entry.getSinceMillis() == 0) {
            entry.setSinceMillis(now.wallMillis());
        }
    }

    /// Notes in the entry what the verdict's change would hide from later surveys, and returns that change.
    private Optional<Change> prepare(TopicRules rules) {
        entry.clearPendingConfigs();
        return switch (verdict) {
            case Verdict.Create(var creation) -> {
                entry.putAllPendingConfigs(creation.request().getConfigsMap());
                lanes.resetTo(Collections.nCopies(creation.request().getPartitions(), 0L));
                yield Optional.of(creation);
            }
            case Verdict.Reverse(var reversal, long forkMillis, boolean isHandedOver) -> {
                entry.setSinceMillis(forkMillis).setHandedOver(isHandedOver);
                lanes.resetTo(rules.target().extent(name).orElseThrow().ends());
                yield Optional.of(reversal);
            }
            case Verdict.Adjust(var adjustment) -> {
                // A promotion records a fork only for an entry with partitions.
                lanes.grow(copy.orElseThrow().partitions());
                yield Optional.of(adjustment);
            }
            case Verdict.Replace(var deletion) -> Optional.of(deletion);
            case Verdict.Ignore _, Verdict.Await _, Verdict.Follow _, Verdict.Stop _, Verdict.Orphan _ ->
                Optional.empty();
        };
    }

    void close(List<Effect> effects) {
        lanes.close(effects);
    }

    /// Starts the due change once its entry is stored, for a promotion to find. An adjustment waits only for the
    /// entry's configs, because its offsets keep changing.
    ///
    /// @return whether the entry must be stored first
    boolean applyChange(@Nullable MirroredTopic stored, List<Effect> effects) {
        if (!change.isDue()) {
            return false;
        }
        var known = Objects.requireNonNullElse(stored, MirroredTopic.getDefaultInstance());
        if (verdict instanceof Verdict.Adjust
                ? !entry.getOwnConfigsMap().equals(known.getOwnConfigsMap())
                : !entry().equals(stored)) {
            return true;
        }
        effects.add(new Effect.Apply(name, change.begin()));
        return false;
    }

    /// Lets the lanes fill the gaps that the stored entry counts.
    ///
    /// @return whether others wait until the entry is stored
    boolean fillGaps(@Nullable MirroredTopic stored, List<Effect> effects) {
        var counted = stored != null
                        && stored.getTopicId().equals(entry.getTopicId())
                        && stored.getMissedOffsets() == entry.getMissedOffsets()
                ? stored.getPartitionsList()
                : List.<MirroredPartition>of();
        return lanes.fillGaps(counted, effects);
    }

    void changed(Optional<Problem> failure, Time now) {
        change.ended(failure, context.survey(), now);
    }

    void on(LaneEvent event, Time now, List<Effect> effects) {
        lanes.of(event.lane()).ifPresent(partition -> on(event, partition, now, effects));
    }

    private void on(LaneEvent event, FollowedPartition partition, Time now, List<Effect> effects) {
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
                change.cancel();
                close(effects);
            }
        }
    }

    /// Returns whether a survey could open a partition now.
    boolean awaitsSurvey(Time now) {
        return verdict instanceof Verdict.Follow && lanes.partitions().anyMatch(one -> one.isDue(now));
    }

    boolean isIgnored() {
        return verdict instanceof Verdict.Ignore;
    }

    /// Returns whether the target's topic is the source's copy, or about to become it.
    private boolean isCopied() {
        return !(verdict instanceof Verdict.Ignore || verdict instanceof Verdict.Stop || isOrphaned());
    }

    private boolean isOrphaned() {
        return verdict instanceof Verdict.Orphan || verdict instanceof Verdict.Replace;
    }

    /// Returns whether the copy is to follow the deletion of its original.
    boolean isDoomed() {
        return verdict instanceof Verdict.Replace
                || (verdict instanceof Verdict.Orphan(boolean isDeleted) && isDeleted);
    }

    /// Returns whether the source has lost or deleted the topic while a change kept the verdict from showing it.
    boolean isOutdated() {
        return originalId.isEmpty() && isCopied();
    }

    /// Returns whether the source still has this topic.
    boolean isOwed(TopicView original) {
        return originalId.equals(Optional.of(original.id()));
    }

    boolean isCopyOf(TopicView original) {
        return entry.getSourceTopicId().equals(original.id());
    }

    MirroredTopicState state() {
        if (isOrphaned()) {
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
        if (state() == MirroredTopicState.MIRRORED_TOPIC_STATE_STOPPED) {
            return originalId.map(_ -> "topic " + name + " is stopped, and no checkpoint may leave it out");
        }
        return refusals()
                .findFirst()
                .filter(_ -> originalId.isPresent())
                .map(refusal -> "topic " + name + ", " + refusal.message());
    }

    private Stream<Refusal> refusals() {
        return Stream.concat(
                change.refusal().stream(),
                lanes.partitions()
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
        return progress.hasReached(reading, original, extent, entry.getSinceMillis(), now, effects)
                ? copy
                : Optional.empty();
    }

    void stored(CopiedTopic topic, long recoveryMillis) {
        if (topic.copy().id().equals(entry.getTopicId())) {
            progress.includedAt(recoveryMillis);
        }
    }

    TopicProgress progress() {
        return progress;
    }

    Progress.Offsets offsets() {
        return progress.offsets(entry.getMissedOffsets());
    }

    MirroredTopic entry() {
        var reason = stopReason().orElse("");
        if (isDoomed()) {
            reason = "the source has deleted the topic, and its copy is about to follow";
        } else if (isOrphaned()) {
            reason = "the source has no such topic, so it stays closed. To remove it, run: "
                    + ShellCommand.format("weirlog topic delete %s", name);
        }
        return entry.clone()
                .setState(state())
                .setDoomed(isDoomed())
                .setReason(reason)
                .addAllPartitions(
                        lanes.partitions().map(FollowedPartition::entry).toList())
                .build();
    }
}
