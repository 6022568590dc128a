package io.weirlog.mirror.core;

import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.DeleteRecordsPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The positions and ends of one survey, which become a checkpoint when the copy has reached these ends.
///
/// A reader writes its results before it commits, so they lie before the ends that are read after its position (Y3).
/// No newer reading replaces one that is pending, or a copy that always lags would never have a checkpoint.
///
/// @param number the survey's
/// @param ignored the topics that a restore or a migration was filling
record Reading(long number, Survey survey, Positions positions, Set<String> ignored) {

    /// Returns the first topic that follows, and whose ends the survey lacks.
    static Optional<String> lacking(Survey survey, Map<String, FollowedTopic> topics) {
        return survey.source().topics().keySet().stream()
                .filter(name -> survey.source().extent(name).isEmpty())
                .filter(name -> Optional.ofNullable(topics.get(name))
                        .filter(one -> one.state() == MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING)
                        .isPresent())
                .findFirst();
    }

    /// Returns whether the source may have lost records of this reading.
    ///
    /// A source that came back from a snapshot may have grown again. So a new leader counts too, unless
    /// the copy has the records already. A copy that gains on its source reaches each new reading sooner.
    boolean isVoidAfter(Survey later, Map<String, FollowedTopic> topics) {
        return isShorter(later)
                || awaitedTopics(topics)
                        .anyMatch(then -> later.source()
                                .topic(then.view.name())
                                .filter(now -> then.topic
                                        .progress()
                                        .behind(then.extent)
                                        .anyMatch(one -> one >= now.partitions()
                                                || now.leaders().get(one).getLeaderEpoch()
                                                        != then.view
                                                                .leaders()
                                                                .get(one)
                                                                .getLeaderEpoch()))
                                .isPresent());
    }

    /// Returns the first thing that keeps this reading from becoming a checkpoint.
    Optional<String> awaited(Map<String, FollowedTopic> topics) {
        return awaitedTopics(topics)
                .flatMap(one -> one.topic.progress().awaited(one.extent).stream())
                .findFirst();
    }

    private record Awaited(TopicView view, Extent extent, FollowedTopic topic) {}

    private Stream<Awaited> awaitedTopics(Map<String, FollowedTopic> topics) {
        return survey.source().topics().values().stream()
                .filter(view -> !ignored.contains(view.name()))
                .flatMap(view -> Stream.ofNullable(topics.get(view.name()))
                        .filter(topic -> topic.state() == MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING
                                && topic.isCopyOf(view))
                        .flatMap(topic -> survey.source().extent(view.name()).stream()
                                .map(extent -> new Awaited(view, extent, topic))));
    }

    private boolean isShorter(Survey later) {
        return survey.source().extents().entrySet().stream()
                .anyMatch(then -> later.source()
                        .extent(then.getKey())
                        .filter(now -> now.ends().size()
                                        < then.getValue().ends().size()
                                || IntStream.range(0, then.getValue().ends().size())
                                        .anyMatch(one -> now.ends().get(one)
                                                < then.getValue().ends().get(one)))
                        .isPresent());
    }

    /// Returns the checkpoint if all topics that follow have reached the reading.
    Optional<Checkpoint> reached(Map<String, FollowedTopic> topics, Time now, List<Effect> effects) {
        var summary = MirrorCheckpoint.newBuilder()
                .setRecoveryMillis(survey.begunMillis())
                .setBegunOffset(survey.begunOffset())
                .setSourceDemotion(survey.sourceDemotion().orElse(""));
        var copied = new ArrayList<CopiedTopic>();
        var deletions = new ArrayList<DeleteRecordsPartition>();
        boolean isReached = true;
        boolean isWhole = topics.values().stream().noneMatch(FollowedTopic::isOutdated);
        for (var original : survey.source().topics().values()) {
            var name = original.name();
            if (survey.sourceDemotion().isPresent() && !isSealed(original)) {
                summary.addOpenTopics(name);
            }
            // The standby lacks a topic that is being filled (Y2). An orphan of the source is owed to nobody.
            if (ignored.contains(name) && original.mark().isEmpty()) {
                summary.addStoppedTopics(name);
            }
            var topic = topics.get(name);
            if (topic == null || ignored.contains(name)) {
                continue;
            }
            var extent = survey.source().extent(name);
            // A topic that was deleted or created again is named too, so that no planned switch takes this checkpoint.
            if (topic.state() != MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING
                    || !topic.isCopyOf(original)
                    || extent.isEmpty()) {
                summary.addStoppedTopics(name);
                isWhole &= !topic.isOwed(original);
            } else {
                var copy = topic.reached(number, original, extent.get(), now, effects);
                isReached &= copy.isPresent();
                if (copy.isPresent()) {
                    copied.add(new CopiedTopic(original.id(), original.generation(), copy.get(), extent.get()));
                    deletions.addAll(topic.progress().deletions(copied.getLast()));
                }
            }
        }
        if (!isReached) {
            return Optional.empty();
        }
        return Optional.of(new Checkpoint(
                summary.build(),
                positions,
                survey.source().state(),
                copied,
                deletions,
                removals(topics, copied),
                isWhole));
    }

    private Removals removals(Map<String, FollowedTopic> topics, List<CopiedTopic> copied) {
        var doomed = survey.target().topics().values().stream()
                .filter(copy -> Stream.ofNullable(topics.get(copy.name())).anyMatch(FollowedTopic::isDoomed))
                .toList();
        return new RemovalRules(survey.source(), survey.target()).removals(doomed, copied);
    }

    /// An orphan keeps its mark through a demotion.
    private static boolean isSealed(TopicView topic) {
        return topic.isClosed() && topic.mark().isPresent();
    }
}
