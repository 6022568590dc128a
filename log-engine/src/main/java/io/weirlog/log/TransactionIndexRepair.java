package io.weirlog.log;

import io.weirlog.log.storage.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes transaction indexes that cannot be right anew from the batches of their segments, when a log is opened.
final class TransactionIndexRepair {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionIndexRepair.class);

    private final LogContext context;
    private final ProducerSnapshots snapshots;

    TransactionIndexRepair(LogContext context, ProducerSnapshots snapshots) {
        this.context = context;
        this.snapshots = snapshots;
    }

    /// @param parts all of the log up to somewhere
    /// @param indexed the base offsets of segments that have an index
    /// @param abortedCounts the entries that the indexes had at a clean stop, by base offset. Without them a lost
    ///     index looks like a segment without aborts, and aborted records would be read as committed (P3)
    void mend(List<LogProducers.Part> parts, List<Long> indexed, Map<Long, Integer> abortedCounts) throws IOException {
        for (var i = 0; i < parts.size(); i++) {
            var baseOffset = parts.get(i).segment().baseOffset();
            int entriesMin = abortedCounts.getOrDefault(baseOffset, 0);
            var isWhole = indexed.contains(baseOffset) ? isSane(parts.get(i), entriesMin) : entriesMin == 0;
            if (!isWhole) {
                rebuild(parts.subList(0, i + 1));
            }
        }
    }

    private boolean isSane(LogProducers.Part part, int entriesMin) throws IOException {
        var baseOffset = part.segment().baseOffset();
        try (var in = context.storage().openForRead(context.segmentFile(baseOffset, LogFileNames.TRANSACTION_INDEX))) {
            if (in.sizeBytes() > Integer.MAX_VALUE) {
                return false;
            }
            var bytes = ByteBuffer.allocate((int) in.sizeBytes());
            in.read(0, bytes);
            return TransactionIndex.decode(bytes.flip(), baseOffset, part.endOffset())
                    .filter(entries -> entries.size() >= entriesMin)
                    .isPresent();
        }
    }

    /// @param parts up to and with the segment
    private void rebuild(List<LogProducers.Part> parts) throws IOException {
        var part = parts.getLast();
        var baseOffset = part.segment().baseOffset();
        LOG.warn(
                "{}: its transaction index is missing or damaged, making it anew",
                part.segment().file());
        var table = LogProducers.tableAt(
                snapshots,
                parts.subList(0, parts.size() - 1),
                parts.getFirst().segment().baseOffset(),
                baseOffset);
        replace(baseOffset, LogProducers.replay(part, baseOffset, part.endOffset(), table));
    }

    /// In one step (L7): after a crash a missing or shorter index would pass for a whole one.
    private void replace(long baseOffset, List<AbortedTransaction> entries) throws IOException {
        var file = context.segmentFile(baseOffset, LogFileNames.TRANSACTION_INDEX);
        if (entries.isEmpty()) {
            context.storage().delete(file);
            context.storage().syncDirectory(context.directory());
            return;
        }
        var bytes = ByteBuffer.allocate(entries.size() * TransactionIndex.ENTRY_BYTES);
        entries.forEach(entry -> TransactionIndex.put(bytes, entry));
        SmallFiles.replace(context.storage(), file, bytes.flip());
    }
}
