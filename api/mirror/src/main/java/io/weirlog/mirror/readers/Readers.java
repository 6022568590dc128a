package io.weirlog.mirror.readers;

import com.google.protobuf.ByteString;
import io.weirlog.mirror.core.CopiedTopic;
import io.weirlog.mirror.core.Positions;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.Staging;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.server.backup.ReaderSurvey;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.MirrorDelays;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirroredTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Copies the positions of groups and queues. Its methods block.
///
/// A group's offsets are committed in the standby. A queue is only stored in the state, because it would hand out jobs.
/// [StandbyReaders] creates it at the promotion.
public final class Readers {
    private Readers() {}

    /// Returns all groups and queues, or fails. A queue that only the source's demotion has paused counts as running.
    /// In a demoted source, it awaits the offsets of transactions that are ending.
    public static List<PackedReader> survey(Site source, MirrorState sourceState) {
        var purpose = sourceState.phase() == MirrorPhase.MIRROR_PHASE_DEMOTED
                ? ReaderSurvey.Purpose.SWITCH
                : ReaderSurvey.Purpose.MIRROR;
        return unpaused(source, sourceState, source.retry(() -> new ReaderSurvey(source, purpose).all()));
    }

    /// Returns the readers without the pauses of the source's demotion.
    public static List<PackedReader> unpaused(Site source, MirrorState sourceState, List<PackedReader> readers) {
        if (readers.stream().noneMatch(one -> one.unpack().getQueueSettings().getPaused())) {
            return readers;
        }
        // A demotion may have begun since the state was read.
        var demoted = new HashSet<>(
                new StateLog(source, sourceState).read().all(Kind.PAUSE).keySet());
        demoted.addAll(sourceState.all(Kind.PAUSE).keySet());
        return readers.stream().map(packed -> running(packed, demoted)).toList();
    }

    private static PackedReader running(PackedReader packed, Set<String> queues) {
        var reader = packed.unpack().toBuilder();
        if (reader.hasQueueSettings() && queues.contains(reader.getName())) {
            reader.getQueueSettingsBuilder().clearPaused();
        }
        return PackedReader.of(reader.build());
    }

    /// Commits the groups' offsets in these topics, and stores the queues.
    ///
    /// @return the first of the groups whose offsets the target has refused, each with the reason in parentheses
    public static List<String> store(Site target, StateLog log, List<PackedReader> readers, List<CopiedTopic> topics) {
        return store(target, log, new Positions(readers, MirrorDelays.getDefaultInstance()), 0, topics);
    }

    /// Also stores which transactions these positions include. See [CommittedReaders].
    public static List<String> store(
            Site target, StateLog log, Positions positions, long recoveryMillis, List<CopiedTopic> topics) {
        var readers = positions
                .commits()
                .map(commits -> CommittedReaders.merged(positions.readers(), commits))
                .orElse(positions.readers());
        var copies = ReadTopic.bySourceId(topics);
        var groups = new HashMap<String, PackedReader>();
        var queues = new ArrayList<CheckpointReader>();
        for (var packed : readers) {
            var reader = packed.unpack();
            if (reader.hasQueueSettings()) {
                queues.add(reader);
            } else {
                groups.put(reader.getName(), packed);
            }
        }
        positions
                .commits()
                .ifPresentOrElse(
                        commits -> new Staging(log)
                                .update(state -> CommittedReaders.store(
                                        commits, recoveryMillis, copies, state, changes(state, queues, copies))),
                        () -> log.update(state -> changes(state, queues, copies)));
        return new GroupOffsets(target, copies.values())
                .follow(
                        groups.keySet(),
                        name -> Optional.ofNullable(groups.get(name))
                                .map(PackedReader::unpack)
                                .map(group -> group.toBuilder()
                                        .clearPositions()
                                        .addAllPositions(ReadTopic.translate(group, copies))
                                        .build())
                                .orElse(CheckpointReader.getDefaultInstance()));
    }

    private static Changes changes(
            MirrorState state, List<CheckpointReader> queues, Map<ByteString, ReadTopic> copies) {
        var copied = copies.values().stream().map(ReadTopic::name).collect(Collectors.toSet());
        var stored = state.all(Kind.QUEUE);
        var changes = new Changes();
        for (var queue : queues) {
            var earlier =
                    Objects.requireNonNullElse(stored.remove(queue.getName()), CheckpointReader.getDefaultInstance());
            var next = queue.toBuilder().clearPositions().addAllPositions(ReadTopic.translate(queue, copies));
            QueueSetup.allTopics(queue)
                    .filter(name -> !copied.contains(name))
                    .forEach(name -> next.addAllPositions(positionsIn(state, name, queue, earlier)));
            if (!next.build().equals(earlier)) {
                changes.put(Kind.QUEUE, queue.getName(), next.build());
            }
        }
        stored.keySet().forEach(name -> changes.remove(Kind.QUEUE, name));
        return changes;
    }

    /// Returns the positions in a topic that the checkpoint leaves out. They stay as they were, because the results of
    /// later work may be missing. A queue that had none gets the offsets at which it began in the source.
    private static List<CheckpointPosition> positionsIn(
            MirrorState state, String name, CheckpointReader queue, CheckpointReader earlier) {
        var topic = state.get(Kind.TOPIC, name).orElse(MirroredTopic.getDefaultInstance());
        // An entry may lack the id that a checkpoint has already stored.
        var ends = state.get(Kind.ENDS, name);
        var id = ends.map(MirrorEnds::getTopicId).orElse(topic.getTopicId());
        var sourceId = ends.map(MirrorEnds::getSourceTopicId).orElse(topic.getSourceTopicId());
        if (id.isEmpty()) {
            return List.of();
        }
        var kept = earlier.getPositionsList().stream()
                .filter(one -> one.getTopicId().equals(id))
                .toList();
        if (!kept.isEmpty() || topic.getDiverged()) {
            return kept;
        }
        return queue.getPositionsList().stream()
                .filter(one -> one.getTopicId().equals(sourceId) && one.getFirstOffset() > 0)
                .map(one -> one.toBuilder()
                        .setTopicId(id)
                        .setOffset(one.getFirstOffset())
                        .clearProgress()
                        .build())
                .toList();
    }
}
