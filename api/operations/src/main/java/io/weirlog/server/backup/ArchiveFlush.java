package io.weirlog.server.backup;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Deadline;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.status.ArchiveReporter;
import io.weirlog.server.status.UploadFlushes;
import io.weirlog.storage.v1.CheckpointDelays;
import io.weirlog.v1.FlushArchiveResponse;
import io.weirlog.v1.UnflushedPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Brings a backup up to date: first the records, then a checkpoint that has their heads.
public record ArchiveFlush(BackupContext context, UploadFlushes flushes) {
    private static final Duration WITHOUT_DEADLINE = Duration.ofMinutes(10);
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final int NAMED_MAX = 100;

    /// This outlasts the open transaction of a mover that has crashed.
    private static final Duration DELAYS_PATIENCE = Duration.ofSeconds(15);

    public static List<Long> checkpointIndexes(ObjectStore store, String folder) throws IOException {
        return new BackupFolder(store, folder)
                .checkpoints().stream().map(CheckpointKey::index).toList();
    }

    /// Returns the delayed records of the newest checkpoint up to a metadata index.
    public static CheckpointDelays delays(ObjectStore store, String folder, long indexMax) throws IOException {
        var backup = new BackupFolder(store, folder);
        var keys = backup.checkpoints().stream()
                .filter(key -> key.index() <= indexMax)
                .toList();
        return backup.newest(keys, _ -> {})
                .map(checkpoint -> checkpoint.body().getDelays())
                .orElse(CheckpointDelays.getDefaultInstance());
    }

    /// @param topic empty for all archived topics
    public List<TopicImage> topics(String topic) {
        var image = context.newestImage();
        var topics = topic.isEmpty()
                ? ArchiveReporter.archived(image).toList()
                : List.of(context.topics().require(topic, ByteString.EMPTY, OptionalInt.empty()));
        if (!topics.stream().allMatch(ArchiveReporter::isArchived)) {
            throw RestoreProblems.refused("topic " + topic + " is not archived: set remote.storage.enable=true");
        }
        return topics;
    }

    /// Returns whether the delayed records need a checkpoint before the uploads. Otherwise one that is delivered
    /// after its topic's upload would be in neither copy.
    public boolean hasDelays() {
        return DelayedTopic.TOPIC.in(context.image()).isPresent();
    }

    public Checkpoint write(Optional<Checkpoint> first, Context call) throws IOException {
        var effort = new DelayCopy.Effort(
                () -> Deadline.after(time(call).toMillis() / 2, TimeUnit.MILLISECONDS), DELAYS_PATIENCE);
        return Checkpointer.upload(context, context.own().checkpoints(), first, effort);
    }

    public List<UnflushedPartition> upload(List<TopicImage> topics, Context call) {
        return flushes.flush(topics, time(call), PATIENCE, call);
    }

    private static Duration time(Context call) {
        return Optional.ofNullable(call.getDeadline())
                .map(deadline -> Duration.ofMillis(deadline.timeRemaining(TimeUnit.MILLISECONDS) / 4 * 3))
                .orElse(WITHOUT_DEADLINE);
    }

    private int unarchivedCount() {
        return Math.toIntExact(context.image().topics().stream()
                .filter(topic -> !InternalTopics.isInternal(topic.name()) && ArchiveReporter.lacksBackup(topic))
                .count());
    }

    /// @param first the checkpoint before the uploads
    public FlushArchiveResponse checkpoint(
            List<TopicImage> topics, Optional<Checkpoint> first, List<UnflushedPartition> uploads, Context call)
            throws IOException {
        var written = write(first, call);
        flushes.announceCheckpoint(written.key().index());
        var unflushed = new ArrayList<UnflushedPartition>();
        Stream.concat(first.stream(), Stream.of(written))
                .map(checkpoint -> checkpoint.body().getDelays().getProblem())
                .filter(problem -> !problem.isEmpty())
                .findFirst()
                .ifPresent(problem -> unflushed.add(UnflushedPartition.newBuilder()
                        .setTopic(InternalTopics.DELAYED)
                        .setProblem("delayed jobs may be missing: " + problem)
                        .build()));
        unflushed.addAll(uploads);
        var delays = written.body().getDelays();
        return FlushArchiveResponse.newBuilder()
                .setCheckpointTime(ProtoTimes.timestamp(written.key().time()))
                .addAllPartitions(unflushed.stream().limit(NAMED_MAX).toList())
                .setUnflushedCount(unflushed.size())
                .setTopicCount(topics.size())
                .setUnarchivedCount(unarchivedCount())
                .setMissingDelayedJobs(topics.stream()
                        .filter(_ -> delays.getStepsCount() == 0)
                        .mapToLong(topic ->
                                delays.getWaitingOrDefault(topic.id().value().toString(), 0))
                        .sum())
                .build();
    }
}
