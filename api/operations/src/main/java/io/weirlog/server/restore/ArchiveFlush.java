package io.weirlog.server.restore;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.status.ArchiveReporter;
import io.weirlog.server.status.UploadFlushes;
import io.weirlog.v1.FlushArchiveResponse;
import io.weirlog.v1.UnflushedPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/// Brings a backup up to date: first the records, then a checkpoint that has their heads.
public record ArchiveFlush(BackupContext context, UploadFlushes flushes) {
    private static final Duration WITHOUT_DEADLINE = Duration.ofMinutes(10);
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final int NAMED_MAX = 100;

    public static List<Long> checkpointIndexes(ObjectStore store, String folder) throws IOException {
        return new BackupFolder(store, folder)
                .checkpoints().stream().map(CheckpointKey::index).toList();
    }

    /// @param topic empty for all archived topics
    List<UnflushedPartition> upload(String topic, Context call) {
        var image = context.newestImage();
        var topics = topic.isEmpty()
                ? ArchiveReporter.archived(image).toList()
                : List.of(context.topics().require(topic, ByteString.EMPTY, OptionalInt.empty()));
        if (!topics.stream().allMatch(ArchiveReporter::isArchived)) {
            throw RestoreProblems.refused("topic " + topic + " is not archived: set remote.storage.enable=true");
        }
        var time = Optional.ofNullable(call.getDeadline())
                .map(deadline -> Duration.ofMillis(deadline.timeRemaining(TimeUnit.MILLISECONDS) / 4 * 3))
                .orElse(WITHOUT_DEADLINE);
        return flushes.flush(topics, time, PATIENCE, call);
    }

    FlushArchiveResponse checkpoint(List<UnflushedPartition> unflushed) throws IOException {
        var key = Checkpointer.write(context, context.own().checkpoints());
        flushes.announceCheckpoint(key.index());
        return FlushArchiveResponse.newBuilder()
                .setCheckpointTime(ProtoTimes.timestamp(key.time()))
                .addAllPartitions(unflushed.stream().limit(NAMED_MAX).toList())
                .setUnflushedCount(unflushed.size())
                .build();
    }
}
