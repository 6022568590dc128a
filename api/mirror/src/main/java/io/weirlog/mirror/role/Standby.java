package io.weirlog.mirror.role;

import static io.weirlog.server.explain.text.FindingTexts.names;
import static io.weirlog.server.explain.text.FindingTexts.time;

import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorProcess;
import io.weirlog.storage.v1.MirrorSchemas;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.wire.MirrorMark;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Answers questions about a cluster's topics from the state that `run` has stored. It makes no calls.
record Standby(MirrorState state) {
    static final String ORPHAN_REMEDY = "To open one, run `weirlog topic alter NAME --delete-config importing`";

    /// `run` writes once in each interval, and another process takes over after as many silent ones.
    private static final int SILENT_INTERVALS = 3;

    /// Returns the entry of this very topic. The entry of a copy that was just created lacks the id.
    Optional<MirroredTopic> entry(TopicView topic) {
        return state.get(Kind.TOPIC, topic.name())
                .filter(entry -> entry.getTopicId().equals(topic.id())
                        || (entry.getTopicId().isEmpty() && topic.mark().isPresent()));
    }

    /// Returns whether the topic stays closed. A copy without an entry is an orphan of an earlier time, unless the
    /// state knows of no such time because it was deleted.
    boolean isOrphaned(TopicView topic) {
        return topic.isClosed()
                && entry(topic)
                        .map(entry -> entry.getState() == MirroredTopicState.MIRRORED_TOPIC_STATE_ORPHANED)
                        .orElseGet(() -> topic.isMarked(MirrorMark.State.COPY)
                                && !state.role().getSourceIdentity().isEmpty());
    }

    /// Returns whether a promotion opens the topic, or has opened it.
    boolean isPromotable(TopicView topic) {
        return topic.mark().isPresent() && !isOrphaned(topic);
    }

    /// Returns whether the topic is closed although a primary should have it open.
    boolean isLeftClosed(TopicView topic) {
        return topic.isClosed() && isPromotable(topic);
    }

    /// Returns whether the state that belongs to these closed topics is gone, as after a deletion or a restore.
    boolean isLost(Collection<TopicView> closed) {
        return state.get(Kind.ROLE).isEmpty()
                || (state.role().getSourceIdentity().isEmpty()
                        && closed.stream().anyMatch(topic -> topic.isMarked(MirrorMark.State.COPY)));
    }

    Optional<MirrorEnds> checkpointEnds(TopicView topic) {
        return state.get(Kind.ENDS, topic.name())
                .filter(ends -> ends.getTopicId().equals(topic.id()));
    }

    /// Returns the mark of the promoted topic. The generation rises only if the topic's own delayed jobs have gone to
    /// the source, and a checkpoint has brought back those that are left.
    MirrorMark promoted(TopicView topic) {
        boolean replacesJobs = topic.isMarked(MirrorMark.State.COPY)
                && entry(topic).filter(MirroredTopic::getHandedOver).isPresent()
                && checkpointEnds(topic).isPresent();
        int afterFailback =
                checkpointEnds(topic).map(MirrorEnds::getNextGeneration).orElse(0);
        return MirrorMark.promoted(Math.max(afterFailback, topic.generation() + (replacesJobs ? 1 : 0)));
    }

    /// Returns the reasons of the stopped topics.
    SortedMap<String, String> stopped() {
        var stopped = new TreeMap<String, String>();
        state.all(Kind.TOPIC).forEach((name, entry) -> {
            if (entry.getState() == MirroredTopicState.MIRRORED_TOPIC_STATE_STOPPED) {
                stopped.put(name, entry.getReason());
            }
        });
        return stopped;
    }

    /// Names the groups whose offsets the last checkpoint could not commit.
    Optional<String> refusedGroups() {
        return state.get(Kind.CHECKPOINT)
                .filter(checkpoint -> checkpoint.getRefusedGroupsCount() > 0)
                .map(checkpoint -> "the groups " + names(checkpoint.getRefusedGroupsList()));
    }

    SortedMap<String, String> stoppedSubjects() {
        return new TreeMap<>(state.get(Kind.SCHEMAS)
                .map(MirrorSchemas::getStoppedSubjectsMap)
                .orElse(Map.of()));
    }

    /// Names the partitions that have lost records of the last checkpoint.
    ///
    /// @param extents a topic without one is not judged
    List<String> shortPartitions(Map<String, TopicView> topics, Map<String, Extent> extents) {
        var found = new ArrayList<String>();
        state.all(Kind.ENDS).forEach((name, ends) -> {
            var topic = topics.get(name);
            var extent = extents.get(name);
            if (topic == null || extent == null || !topic.id().equals(ends.getTopicId())) {
                return;
            }
            for (int number = 0; number < ends.getOffsetsCount(); number++) {
                long end = number < extent.ends().size() ? extent.ends().get(number) : 0;
                if (end < ends.getOffsets(number)) {
                    found.add(name + "-" + number + " (at " + end + " instead of " + ends.getOffsets(number) + ")");
                }
            }
        });
        return found;
    }

    /// Names the copies that the state has, and the cluster has not.
    List<String> deletedCopies(Map<String, TopicView> topics) {
        return state.all(Kind.TOPIC).entrySet().stream()
                .filter(one -> one.getValue().getState() == MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING)
                .filter(one -> !one.getValue().getTopicId().isEmpty())
                .map(Map.Entry::getKey)
                .filter(name -> Optional.ofNullable(topics.get(name))
                        .flatMap(this::entry)
                        .isEmpty())
                .toList();
    }

    Optional<Instant> recoveryPoint() {
        return state.get(Kind.CHECKPOINT).map(checkpoint -> Instant.ofEpochMilli(checkpoint.getRecoveryMillis()));
    }

    /// Another machine's clock has made the time, so it may lie in the future.
    static Duration age(Instant time) {
        var age = Duration.between(time, Instant.now());
        return age.isNegative() ? Duration.ZERO : age;
    }

    /// Returns why the recovery point does not advance, as far as the state tells.
    Optional<String> hindrance() {
        return state.get(Kind.PROCESS)
                .filter(process -> state.phase() == MirrorPhase.MIRROR_PHASE_STANDBY && isAtWork(process))
                .map(process -> Optional.of(process.getProblem()).filter(problem -> !problem.isEmpty()))
                .orElse(Optional.of("no `weirlog mirror run` is at work"));
    }

    private static boolean isAtWork(MirrorProcess process) {
        return !process.getStopped()
                && age(Instant.ofEpochMilli(process.getWrittenMillis())).toMillis()
                        <= SILENT_INTERVALS * process.getIntervalMillis();
    }
}
