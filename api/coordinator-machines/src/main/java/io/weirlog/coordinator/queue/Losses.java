package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.KeptPositions;
import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.TrashedTopics;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.LostJobs;
import io.weirlog.coordinator.queue.message.Progress;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.Start;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Keeps the [LostJobs] of all queues of one coordinator, for restores from the trash. Those of a partition stay while
/// the queue reads it, and then while its topic is in the trash.
final class Losses {
    private static final long PARTITION_BYTES = 240 + 32L * LostJobs.RANGES_MAX;
    private static final int HEAP_PER_PROGRESS_BYTE = 4;

    /// The progress is a part of one record.
    private static final int PROGRESS_BYTES_MAX = 256 << 10;

    private final KeptPositions<String, LostJobs> kept;
    private Topics topics = Topics.NONE;
    private boolean keepsProgress;

    Losses(MemoryBudget budget) {
        kept = new KeptPositions<>(
                budget,
                (queue, jobs) -> PARTITION_BYTES
                        + queue.length()
                        + HEAP_PER_PROGRESS_BYTE
                                * jobs.progress().map(Progress::sizeBytes).orElse(0L));
    }

    void keepsProgress(boolean keeps) {
        keepsProgress = keeps;
    }

    void remember(String queue, TopicPartition partition, LostJobs jobs) {
        kept.put(queue, partition, jobs);
    }

    void forget(String queue, TopicPartition partition) {
        kept.remove(queue, partition);
    }

    Stream<QueueRecord> records() {
        return kept.in(_ -> true).stream()
                .map(one -> new QueueRecord.LossChanged(one.reader(), one.partition(), one.position()));
    }

    QueueReply describe(String queue, TopicId topic) {
        var partitions = new TreeMap<Integer, LostJobs>();
        kept.of(queue).stream()
                .filter(one -> one.partition().topicId().equals(topic))
                .forEach(one -> partitions.put(one.partition().partition(), one.position()));
        return new QueueReply.Lost(partitions);
    }

    /// Must run before the queues follow the same topics.
    void follow(Topics now, Changes changes) {
        topics = now;
        for (var one : kept.in(now::isGone)) {
            remove(one, changes);
            changes.mayEndPart();
        }
    }

    /// Notes that the log no longer has the offsets of unfinished jobs. It must precede the records that finish them.
    void deleted(WorkQueue queue, Source source, long from, long to, Changes changes) {
        if (from < to && !source.ofDeadTopic()) {
            var jobs = with(queue, source, new LostJobs.Range(from, to));
            if (kept.get(queue.name(), source.partition()).filter(jobs::equals).isEmpty()) {
                store(queue, source, jobs, changes);
            }
        }
    }

    /// Notes the deleted jobs that a worker holds, or that no offer has reported yet. It must precede the seek's new
    /// cursor, after which no offer can note them.
    void sought(WorkQueue queue, Source source, Offset logStart, Changes changes) {
        if (source.cursor().unresolved().isEmpty()
                || source.jobCounts().confirmedStart().isPresent()) {
            deleted(queue, source, firstUnfinished(source), logStart.value(), changes);
        }
    }

    /// Notes that the queue no longer reads the partition. It must precede the removal of the cursor.
    void left(WorkQueue queue, Source source, Changes changes) {
        var jobs = with(queue, source, new LostJobs.Range(firstUnfinished(source), Long.MAX_VALUE));
        var wanted = new KeptPositions.Kept<>(queue.name(), source.partition(), jobs);
        if (kept.admits(wanted, topics.trash(), older -> remove(older, changes))) {
            // The progress would show jobs as finished that were deleted behind an open one.
            boolean hidesLoss = kept.get(queue.name(), source.partition()).stream()
                    .flatMap(known -> known.ranges().stream())
                    .anyMatch(range -> range.to() > firstUnfinished(source));
            var detailed = Exports.of(queue, source, topics)
                    .filter(progress -> keepsProgress && !hidesLoss && progress.sizeBytes() <= PROGRESS_BYTES_MAX)
                    .map(jobs::with)
                    .filter(one -> kept.fitsEasily(queue.name(), one));
            store(queue, source, detailed.orElse(jobs), changes);
        } else if (kept.get(queue.name(), source.partition()).isPresent()) {
            remove(wanted, changes);
        }
    }

    /// Must precede the queue's own removal, so that a later queue of its name inherits nothing.
    void removeAll(String queue, Changes changes) {
        for (var one : kept.of(queue)) {
            remove(one, changes);
            changes.mayEndPart();
        }
    }

    /// A start that no leader has resolved counts as 0.
    private static long firstUnfinished(Source source) {
        return source.cursor()
                .unresolved()
                .map(start -> start instanceof Start.At(var offset) ? offset.value() : 0L)
                .orElseGet(source::start);
    }

    private LostJobs with(WorkQueue queue, Source source, LostJobs.Range range) {
        var known =
                kept.get(queue.name(), source.partition()).map(LostJobs::ranges).orElse(List.of());
        // A coordinator that began after the deletion has never given the source its name and its role.
        var name = Optional.ofNullable(
                        topics.trash().deleted().get(source.partition().topicId()))
                .map(TrashedTopics.Deleted::name)
                .orElse(source.topic());
        return new LostJobs(
                LostJobs.joined(known, range),
                source.cursor().marks().began().orElse(0),
                queue.settings().topics().getOrDefault(name, 0),
                queue.settings().deadTopic().equals(Optional.of(name)));
    }

    private void store(WorkQueue queue, Source source, LostJobs jobs, Changes changes) {
        kept.put(queue.name(), source.partition(), jobs);
        changes.put(new QueueRecord.LossChanged(queue.name(), source.partition(), jobs));
    }

    private void remove(KeptPositions.Kept<String, LostJobs> one, Changes changes) {
        kept.remove(one.reader(), one.partition());
        changes.put(new QueueRecord.LossForgotten(one.reader(), one.partition()));
    }
}
