package io.weirlog.server.restore;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.DamagedObjectException;
import io.weirlog.log.archive.ManifestDraft;
import io.weirlog.log.archive.ObjectFooter;
import io.weirlog.log.archive.ObjectReader;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.archive.Provenances;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.BackupTopics;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.server.request.ProblemException;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reads committed batches straight from the store, one block at a time. It needs no cluster.
public final class ArchivedBatches {
    private ArchivedBatches() {}

    @FunctionalInterface
    public interface Visitor {
        /// @param batch valid only during the call
        /// @param startOffset the offset before which records were deleted
        void visit(int partition, RecordBatch batch, long startOffset) throws IOException, MalformedBatchException;

        /// Returns whether a block is left out unread.
        default boolean skips(ObjectFooter.Block block) {
            return false;
        }

        /// Receives a damaged or missing manifest, object or block. If this returns, the reading continues after it.
        default void lost(int partition, IOException cause) throws IOException {
            throw cause;
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws IOException, MalformedBatchException;
    }

    /// A checkpoint in the store.
    ///
    /// @param backup a name or a cluster id; empty if the store has only one backup
    /// @param at absent for the newest
    public record Point(String backup, Optional<Instant> at) {}

    /// Reads a topic as of a checkpoint. Without a time, the later uploads follow.
    ///
    /// @param topic a name, or the id of a deleted topic
    /// @param partition absent for all
    /// @throws ProblemException if the checkpoint, the topic or the partition is unknown
    public static void readTopic(
            ObjectStore store,
            Point point,
            String topic,
            Optional<Integer> partition,
            Consumer<String> notes,
            Visitor visitor)
            throws IOException {
        var folder = BackupFolder.find(store, point.backup(), Optional.empty());
        var checkpoint = RestoreSource.choose(folder, folder.checkpoints(), point.at(), Optional.empty(), notes);
        var image = checkpoint.image();
        var source = BackupTopics.require(image, topic);
        if (partition.isPresent() && source.partition(partition.get()).isEmpty()) {
            throw new ProblemException(ServerProblems.unknownPartition(
                    topic, partition.get(), source.partitions().size()));
        }
        var later = new HashMap<Integer, ArchiveHead>();
        var numbers = source.partitions().stream()
                .map(PartitionImage::partition)
                .filter(number -> partition.map(number::equals).orElse(true))
                .toList();
        if (point.at().isEmpty()) {
            for (int number : numbers) {
                LaterUploads.head(
                                folder, image, source, number, checkpoint.key().millis())
                        .ifPresent(head -> later.put(number, head));
            }
        }
        if (source.archive().heads().isEmpty() && later.isEmpty()) {
            throw RestoreProblems.refused("topic '" + source.name() + "' was not archived at "
                    + checkpoint.key().time());
        }
        notes.accept("reading the checkpoint of " + checkpoint.key().time() + " in " + folder.name());
        for (int number : numbers) {
            var head = source.archiveHead(number);
            var rest = Optional.ofNullable(later.get(number))
                    .map(newer -> newer.from(head.map(ArchiveHead::end).orElse(Offset.ZERO)));
            for (var part : Stream.concat(head.stream(), rest.stream()).toList()) {
                var draft = draft(store, source, number, part, checkpoint.key().millis());
                read(store, number, objects(draft, number, notes, visitor), part.start(), visitor);
            }
        }
    }

    private static List<ArchivedObject> objects(
            ManifestDraft draft, int partition, Consumer<String> notes, Visitor visitor) throws IOException {
        draft.rebuilt().forEach(loss -> notes.accept("a list of objects is rebuilt: " + loss.problem()));
        for (var hole : draft.holes()) {
            visitor.lost(partition, new DamagedObjectException(hole.problem()));
        }
        return draft.objects();
    }

    static ManifestDraft draft(ObjectStore store, TopicImage topic, int partition, ArchiveHead head, long nowMillis)
            throws IOException {
        return ManifestDraft.open(
                store,
                head,
                TopicConfigs.effective(topic.configs()).isCompacted(),
                nowMillis,
                Provenances.of(topic, partition, Optional.empty()));
    }

    /// Visits the batches with records that end after `from`.
    static void read(ObjectStore store, int partition, List<ArchivedObject> objects, Offset from, Visitor visitor)
            throws IOException {
        for (var object : objects) {
            if (object.end().isAfter(from)) {
                attempt(
                        partition,
                        object.key(),
                        visitor,
                        () -> read(ObjectReader.open(store, object), partition, from, visitor));
            }
        }
    }

    private static void attempt(int partition, String key, Visitor visitor, Step step) throws IOException {
        try {
            step.run();
        } catch (MalformedBatchException e) {
            visitor.lost(partition, new DamagedObjectException(key, String.valueOf(e.getMessage())));
        } catch (DamagedObjectException e) {
            visitor.lost(partition, e);
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.MISSING) {
                throw e;
            }
            visitor.lost(partition, e);
        }
    }

    private static void read(ObjectReader reader, int partition, Offset from, Visitor visitor) throws IOException {
        for (var block : reader.footer().blocks()) {
            if (block.end().isAfter(from) && !visitor.skips(block)) {
                attempt(partition, reader.key(), visitor, () -> read(reader, block, partition, from, visitor));
            }
        }
    }

    private static void read(ObjectReader reader, ObjectFooter.Block block, int partition, Offset from, Visitor visitor)
            throws IOException, MalformedBatchException {
        var aborted = AbortedBatches.ofLog(reader.footer().abortedBetween(block.start(), block.end()));
        var bytes = reader.read(block);
        while (bytes.hasRemaining()) {
            var batch = RecordBatch.parse(bytes);
            if (batch.nextOffset() > from.value()
                    && batch.recordCount() > 0
                    && !batch.isControl()
                    && !aborted.has(batch)) {
                visitor.visit(partition, batch, from.value());
            }
            bytes.position(bytes.position() + batch.sizeBytes());
        }
    }
}
