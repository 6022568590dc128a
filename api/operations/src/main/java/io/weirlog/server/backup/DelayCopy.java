package io.weirlog.server.backup;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.status.ArchiveReporter;
import io.weirlog.storage.v1.CheckpointChunk;
import io.weirlog.storage.v1.CheckpointDelays;
import io.weirlog.storage.v1.CheckpointStep;
import io.weirlog.storage.v1.CheckpointStepTopic;
import io.weirlog.storage.v1.CopiedParcel;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Continues a checkpoint's copy of the delayed records of archived topics (ADR 64). It blocks.
///
/// The metadata must be older than the scan, and the partitions' ends newer. A parcel that the copy shows as waiting
/// is then in no head, and one that has departed lies before these ends ([DelayDepartures]).
final class DelayCopy {
    /// The newest parcels of a step stay in the checkpoint up to this size, so that no object is smaller.
    private static final int TAIL_BYTES_MAX = 64 << 10;

    private final DelayChunks chunks;
    private final InstantSource clock;
    private final MetadataImage image;
    private final CheckpointDelays earlier;
    private final List<CheckpointStep.Builder> steps = new ArrayList<>();
    private final Set<CheckpointChunk> lost;

    /// The limits of one scan.
    ///
    /// @param deadline is asked at the scan's beginning
    /// @param patience how long it goes on after a failure
    record Effort(Supplier<Deadline> deadline, Duration patience) {}

    private DelayCopy(DelayChunks chunks, MetadataImage image, CheckpointDelays earlier, InstantSource clock)
            throws IOException {
        this.clock = clock;
        this.chunks = chunks;
        this.image = image;
        this.earlier = earlier;
        lost = chunks.unlisted(DelayChunks.of(earlier));
    }

    /// Returns the copy with the new parcels, which is still to be settled.
    static Optional<CheckpointDelays> next(
            BackupContext context, BackupFolder backup, MetadataImage image, CheckpointDelays previous, Effort effort)
            throws IOException {
        var topic = DelayedTopic.TOPIC.in(image);
        if (topic.isEmpty()) {
            return Optional.empty();
        }
        var id = Uuids.bytes(topic.get().id());
        var earlier = previous.getTopicId().equals(id) ? previous : CheckpointDelays.getDefaultInstance();
        var next = earlier.toBuilder().setTopicId(id).clearProblem();
        var copy = new DelayCopy(new DelayChunks(backup), image, earlier, context.clock());
        for (int step = 0; step < topic.get().partitions().size(); step++) {
            copy.steps.add(copy.resumed(copy.earlier(step)));
        }
        new DelayScan(context.services(), topic.get().id(), copy.steps, copy::add)
                .run(effort.deadline().get(), effort.patience())
                .ifPresent(next::setProblem);
        next.clearSteps();
        copy.steps.forEach(next::addSteps);
        context.delays()
                .census()
                .apply(image)
                .ifPresent(census -> next.setCounted(true).clearWaiting().putAllWaiting(census.jobs()));
        return Optional.of(next.build());
    }

    private CheckpointStep earlier(int step) {
        return step < earlier.getStepsCount() ? earlier.getSteps(step) : CheckpointStep.getDefaultInstance();
    }

    /// Goes back to the step's cursor if the store has lost an object, or a skipped topic is archived now.
    private CheckpointStep.Builder resumed(CheckpointStep was) {
        var step = was.toBuilder().clearChunks();
        was.getChunksList().stream().filter(chunk -> !lost.contains(chunk)).forEach(step::addChunks);
        boolean repeats = step.getChunksCount() < was.getChunksCount();
        for (var topic : step.getTopicsBuilderList()) {
            if (topic.getSkipped() && isArchived(topic.getTopicId(), topic.getName())) {
                topic.clearSkipped();
                repeats = true;
            }
        }
        return repeats ? step.setEnd(was.getCursor()).clearLastLeaderEpoch() : step;
    }

    private void add(int number, List<CopiedParcel> read) throws IOException {
        var step = steps.get(number);
        var topics = new LinkedHashMap<ByteString, CheckpointStepTopic.Builder>();
        step.getTopicsList().forEach(topic -> topics.put(topic.getTopicId(), topic.toBuilder()));
        var archived = new HashMap<ByteString, Boolean>();
        var isCopied = copiedBefore(number);
        var tail = new ArrayList<>(step.getTailList());
        for (var one : read) {
            var id = one.getParcel().getTopicId();
            var name = one.getParcel().getTopic();
            var topic = topics.computeIfAbsent(
                    id, _ -> CheckpointStepTopic.newBuilder().setTopicId(id).setName(name));
            topic.setEnd(Math.max(topic.getEnd(), one.getOffset() + 1));
            if (!archived.computeIfAbsent(id, _ -> isArchived(id, name))) {
                topic.setSkipped(true);
            } else if (!topic.getCopied() || !isCopied.test(one)) {
                topic.setCopied(true);
                tail.add(one);
            }
        }
        if (tail.stream().mapToLong(CopiedParcel::getSerializedSize).sum() > TAIL_BYTES_MAX) {
            step.addChunks(chunks.put(tail, image.index(), clock.millis()));
            tail.clear();
        }
        step.clearTail().addAllTail(tail).clearTopics();
        topics.values().forEach(step::addTopics);
    }

    /// Selects the parcels that a step need not copy again after it went back. A second copy would only waste room.
    private Predicate<CopiedParcel> copiedBefore(int number) {
        var was = earlier(number);
        var holes = was.getChunksList().stream().filter(lost::contains).toList();
        var whole = was.getTopicsList().stream()
                .filter(topic -> !topic.getSkipped())
                .map(CheckpointStepTopic::getTopicId)
                .collect(Collectors.toSet());
        // A truncation has cleared the step, and its offsets now name other parcels.
        long end = steps.get(number).getTruncated() ? 0 : was.getEnd();
        return one -> one.getOffset() < end
                && whole.contains(one.getParcel().getTopicId())
                && holes.stream()
                        .noneMatch(hole -> hole.getStart() <= one.getOffset() && one.getOffset() < hole.getEnd());
    }

    /// A deleted topic counts while it can be restored, because its parcels wait for that.
    private boolean isArchived(ByteString topicId, String name) {
        var id = PartitionEnds.partition(topicId, 0).topicId();
        return DelayDepartures.target(image, topicId, name)
                .map(ArchiveReporter::isArchived)
                .orElseGet(() -> RestoredTopics.isInArchive(image, id, name));
    }
}
