package io.weirlog.server.archive;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.AbortedTransaction;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ReadResult;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ObjectWriter;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.record.MalformedBatchException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Copies a range of a leader's log into one object. The batches stay in the log's files until the store reads them.
final class ObjectUpload {
    /// Each slice may keep a file open. Those that end with a block, two for each, share their files and do not count.
    private static final int SLICES_MAX = 64;

    /// Bounds the footer, and the memory for it.
    private static final int ABORTED_MAX = 50_000;

    private final PartitionLog log;
    private final UploadConfig config;
    private final Set<AbortedTransaction> aborted =
            new TreeSet<>(Comparator.comparingLong(AbortedTransaction::lastOffset));
    private final List<Manifest.EpochStart> epochs = new ArrayList<>();

    ObjectUpload(PartitionLog log, UploadConfig config) {
        this.log = log;
        this.config = config;
    }

    /// Uploads the batches from `from` on, up to `limit` or about the size of a round.
    ///
    /// @throws IOException also if a batch is damaged. It is then reported for repair, and nothing is stored
    ArchivedObject put(ObjectStore store, String key, Offset from, Offset limit) throws IOException {
        try (var writer = new ObjectWriter(from, config.blockBytes())) {
            var end = from;
            for (int slices = 0;
                    slices < SLICES_MAX + 2 * (writer.batchBytes() / config.blockBytes())
                            && end.isBefore(limit)
                            && writer.batchBytes() < config.roundBytes()
                            && aborted.size() < ABORTED_MAX;
                    slices++) {
                end = append(writer, end, limit);
            }
            try {
                return writer.put(store, key, end, List.copyOf(aborted));
            } catch (MalformedBatchException e) {
                var range = writer.damagedOffsets();
                log.repair().report(range);
                throw new IOException("the log is damaged within offsets " + range + ": " + e.getMessage(), e);
            }
        }
    }

    /// The epochs of the uploaded records.
    List<Manifest.EpochStart> epochs() {
        return epochs;
    }

    /// One read returns batches together with their aborted transactions, so compaction cannot come between them.
    private Offset append(ObjectWriter writer, Offset from, Offset limit) throws IOException {
        var read = log.readCommitted(
                from, (int) Math.min(writer.blockRoomBytes(), config.roundBytes() - writer.batchBytes()), limit);
        if (!(read.result() instanceof ReadResult.Slice(var slice))) {
            throw new IOException("the log no longer has offset " + from);
        }
        var next = slice.nextOffset();
        if (!next.isAfter(from)) {
            slice.close();
            throw new IOException("the log has no decided records at offset " + from);
        }
        writer.append(slice);
        addAborted(read.aborted());
        addEpochs(from, next);
        return next;
    }

    private void addAborted(List<AbortedTransaction> found) {
        aborted.addAll(found);
    }

    private void addEpochs(Offset from, Offset to) throws IOException {
        for (var at = from; at.isBefore(to); ) {
            var epoch = log.epochAt(at);
            var end = log.endOffsetForEpoch(epoch.orElse(new LeaderEpoch(0))).endOffset();
            if (!end.isAfter(at)) {
                throw new IOException("the log no longer has offset " + at);
            }
            if (epoch.isPresent()
                    && (epochs.isEmpty() || epoch.get().isAfter(epochs.getLast().epoch()))) {
                epochs.add(new Manifest.EpochStart(epoch.get(), at));
            }
            at = end;
        }
    }
}
