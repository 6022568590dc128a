package io.weirlog.log;

import io.weirlog.log.storage.DiskFull;
import io.weirlog.log.storage.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rebuilds missing or damaged transaction indexes from their segments' batches. Owner thread only.
final class TransactionIndexRepair {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionIndexRepair.class);

    private final LogContext context;
    private final ProducerSnapshots snapshots;
    private final TransactionChecksums checksums;

    TransactionIndexRepair(LogContext context, ProducerSnapshots snapshots, TransactionChecksums checksums) {
        this.context = context;
        this.snapshots = snapshots;
        this.checksums = checksums;
    }

    /// Validates each segment's index, rebuilds the wrong ones, and records all checksums.
    ///
    /// @param parts consecutive segments from the start of the log
    /// @param indexed the base offsets of segments that have an index
    void mend(List<LogProducers.Part> parts, List<Long> indexed) throws IOException {
        for (var i = 0; i < parts.size(); i++) {
            var baseOffset = parts.get(i).segment().baseOffset();
            var found = indexed.contains(baseOffset) ? read(parts.get(i)) : Optional.of(List.<AbortedTransaction>of());
            var isWhole = found.isPresent() && !checksums.contradicts(baseOffset, found.get());
            var entries = isWhole ? found.get() : replace(baseOffset, replay(parts.subList(0, i + 1)));
            checksums.add(baseOffset, entries);
            if (!entries.isEmpty()) {
                parts.get(i).segment().expectAborted(entries);
            }
        }
    }

    /// Replaces the index of a segment in an open log. After a failed read or on a full disk it stays as it is.
    ///
    /// @param parts the log's segments up to and including the one to rebuild
    /// @throws IOException if a write failed
    void rebuild(List<LogProducers.Part> parts) throws IOException {
        var segment = parts.getLast().segment();
        var baseOffset = segment.baseOffset();
        List<AbortedTransaction> entries;
        try {
            entries = replay(parts);
        } catch (IOException e) {
            LOG.error("{}: cannot build a transaction index: {}", segment.file(), e.getMessage());
            return;
        }
        try {
            replace(baseOffset, entries);
        } catch (IOException e) {
            if (!DiskFull.isCauseOf(e)) {
                throw e;
            }
            var file = context.segmentFile(baseOffset, LogFileNames.TRANSACTION_INDEX);
            context.storage().delete(SmallFiles.temporary(file));
            return;
        }
        segment.expectAborted(entries);
        checksums.forget(baseOffset, baseOffset + 1);
        checksums.add(baseOffset, entries);
    }

    /// Empty if the entries are impossible.
    private Optional<List<AbortedTransaction>> read(LogProducers.Part part) throws IOException {
        var baseOffset = part.segment().baseOffset();
        try (var in = context.storage().openForRead(context.segmentFile(baseOffset, LogFileNames.TRANSACTION_INDEX))) {
            if (in.sizeBytes() > Integer.MAX_VALUE) {
                return Optional.empty();
            }
            var bytes = ByteBuffer.allocate((int) in.sizeBytes());
            in.read(0, bytes);
            return TransactionIndex.decode(bytes.flip(), baseOffset, part.endOffset());
        }
    }

    /// @param parts the log's segments up to and including the one to replay
    private List<AbortedTransaction> replay(List<LogProducers.Part> parts) throws IOException {
        var part = parts.getLast();
        var baseOffset = part.segment().baseOffset();
        LOG.warn(
                "{}: its transaction index is missing or damaged, rebuilding it",
                part.segment().file());
        var table = LogProducers.tableAt(
                snapshots,
                parts.subList(0, parts.size() - 1),
                parts.getFirst().segment().baseOffset(),
                baseOffset);
        // The replay goes by headers, and one wrong bit there would make aborted records visible.
        try (var headers = new HeaderCursor(part.segment(), 0, part.endPosition(), part.endOffset())) {
            while (headers.next()) {
                headers.validateCrc();
            }
        }
        return LogProducers.replay(part, baseOffset, part.endOffset(), table);
    }

    /// Replaces the file atomically (L7): without a checksum, a missing or shorter index would look complete.
    private List<AbortedTransaction> replace(long baseOffset, List<AbortedTransaction> entries) throws IOException {
        var file = context.segmentFile(baseOffset, LogFileNames.TRANSACTION_INDEX);
        if (entries.isEmpty()) {
            context.storage().delete(file);
            context.storage().syncDirectory(context.directory());
            return entries;
        }
        var bytes = ByteBuffer.allocate(entries.size() * TransactionIndex.ENTRY_BYTES);
        entries.forEach(entry -> TransactionIndex.put(bytes, entry));
        SmallFiles.replace(context.storage(), file, bytes.flip());
        return entries;
    }
}
