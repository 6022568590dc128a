package io.weirlog.server.queue.routing;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.Futures;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.ImportedPartition;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.server.group.LogEnds;
import io.weirlog.server.queue.LeaseMessages;
import io.weirlog.server.queue.LetterCodec;
import io.weirlog.server.queue.ProgressCodec;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.QueueProgressRecord;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.QueueSeek;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Turns the seeks that carry a queue's exported progress into an import.
///
/// A lease names the leader epoch of its records (Q4), and a copy of a log has other epochs than its original. So the
/// broker looks them up in the log that the queue will read.
///
/// @param executor runs blocking tasks
record QueueImports(LogEnds ends, Executor executor) {
    /// If the open jobs lie in more epochs, the queue repeats its work from the oldest job on.
    private static final int EPOCHS_MAX = 1_000;

    /// Returns the partitions whose progress can be imported. Fails unless their leaders answer.
    CompletableFuture<List<ImportedPartition>> of(List<QueueSeek> seeks, List<QueuePositions.Found> targets) {
        var last = new HashMap<Map.Entry<String, Integer>, QueueSeek>();
        for (var seek : seeks) {
            if (!seek.getProgress().isEmpty()) {
                if (seek.getTopic().isEmpty() || !seek.hasPartition()) {
                    throw ProblemException.invalid("a seek with `progress` needs a `topic` and a `partition`");
                }
                last.put(Map.entry(seek.getTopic(), seek.getPartition()), seek);
            }
        }
        var lookups = targets.stream()
                .flatMap(target -> Optional.ofNullable(last.get(Map.entry(
                                target.query().getTopic(), target.query().getPartition())))
                        .map(seek -> imported(target, progress(seek)))
                        .stream())
                .toList();
        return Futures.all(lookups)
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    private static QueueProgressRecord progress(QueueSeek seek) {
        try {
            return QueueProgressRecord.parseFrom(seek.getProgress());
        } catch (InvalidProtocolBufferException _) {
            throw ProblemException.invalid("`progress` is not the export of a queue");
        }
    }

    /// The progress says nothing about the jobs before its start, so a seek to those stays a plain one.
    private CompletableFuture<Optional<ImportedPartition>> imported(
            QueuePositions.Found target, QueueProgressRecord progress) {
        long from = target.listed().getOffset();
        var partition = ImportedPartition.newBuilder()
                .setPartition(target.offset().getPartition())
                .setProgress(progress);
        return from < progress.getStartOffset()
                ? CompletableFuture.completedFuture(Optional.empty())
                : withEpochs(partition, target.query(), Integer.MAX_VALUE, from);
    }

    /// Adds the epochs from `epoch` back to that of the offset `from`.
    private CompletableFuture<Optional<ImportedPartition>> withEpochs(
            ImportedPartition.Builder partition, ListOffsetsPartition query, int epoch, long from) {
        return CompletableFuture.completedFuture(
                        List.of(query.toBuilder().setEndOfLeaderEpoch(epoch).build()))
                .thenComposeAsync(ends::list, executor)
                .thenCompose(listed -> {
                    var end = listed.getFirst();
                    ProblemException.throwIfPresent(
                            Optional.of(end.getProblem()).filter(_ -> end.hasProblem()));
                    if (epoch == Integer.MAX_VALUE) {
                        var progress = partition.getProgressBuilder();
                        progress.setNextOffset(Math.min(progress.getNextOffset(), end.getOffset()));
                    }
                    if (end.getOffset() > from) {
                        partition
                                .addEpochsBuilder()
                                .setLeaderEpoch(end.getLeaderEpoch())
                                .setEndOffset(end.getOffset());
                    }
                    if (end.getOffset() <= from || end.getLeaderEpoch() == 0) {
                        return CompletableFuture.completedFuture(Optional.of(partition.build()));
                    }
                    return partition.getEpochsCount() < EPOCHS_MAX
                            ? withEpochs(partition, query, end.getLeaderEpoch() - 1, from)
                            : CompletableFuture.completedFuture(Optional.empty());
                });
    }

    /// Reads an import at the coordinator.
    static QueueRequest.Import decode(QueueRequest.Seek seek, ChangeQueueRequest message) {
        var partitions = new TreeMap<TopicPartition, QueueRequest.Import.Partition>();
        for (var one : message.getImportsList()) {
            // An epoch without records has the same end as the one before it, which comes later in the list.
            var epochs = new TreeMap<Long, LeaderEpoch>();
            one.getEpochsList().forEach(end -> epochs.put(end.getEndOffset(), new LeaderEpoch(end.getLeaderEpoch())));
            try {
                partitions.put(
                        LeaseMessages.decode(one.getPartition()),
                        new QueueRequest.Import.Partition(ProgressCodec.progress(one.getProgress()), epochs));
            } catch (MalformedRecordException e) {
                throw ProblemException.invalid("`progress` is not the export of a queue: " + e.getMessage());
            }
        }
        return new QueueRequest.Import(seek, partitions, LetterCodec.configurer(message.getConfigurer()));
    }
}
