package io.weirlog.log;

import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/// Compares copies of a segment's index files with its batches. Every entry must be true, and the time index must end
/// with the latest time. The offset index may lack entries, because it is sparse.
///
/// Of the active segment only the transaction index is compared: the other two are still written through their maps.
final class IndexScrub {
    private final LogContext context;
    private final Segment segment;
    private final boolean isClosed;
    private ByteBuffer offsets = ByteBuffer.allocate(0);
    private ByteBuffer times = ByteBuffer.allocate(0);
    private long latestMillis = -1;
    private long indexedMillis = -1;
    /// The first problem of the offset index or the time index.
    private Optional<String> problem = Optional.empty();
    private Optional<String> transactionsProblem = Optional.empty();
    private Optional<TransactionIndex> transactions = Optional.empty();

    private IndexScrub(LogContext context, Segment segment, boolean isClosed) {
        this.context = context;
        this.segment = segment;
        this.isClosed = isClosed;
    }

    static IndexScrub read(LogContext context, LogView view, int index, ScrubReads reads) throws IOException {
        var scrub = new IndexScrub(context, view.segment(index), index < view.segmentCount() - 1);
        if (scrub.isClosed) {
            var entriesMax = view.endPosition(index) / BatchFormat.HEADER_BYTES;
            scrub.offsets = scrub.copy(LogFileNames.OFFSET_INDEX, OffsetIndex.ENTRY_BYTES, entriesMax, reads);
            scrub.times = scrub.copy(LogFileNames.TIME_INDEX, TimeIndex.ENTRY_BYTES, entriesMax, reads);
        }
        scrub.validateTransactions(reads);
        return scrub;
    }

    private ByteBuffer copy(String suffix, int entryBytes, int entriesMax, ScrubReads reads) throws IOException {
        long sizeBytes;
        try {
            sizeBytes = context.storage().sizeBytes(file(suffix));
        } catch (IOException e) {
            found(file(suffix) + " is missing or cannot be read");
            return ByteBuffer.allocate(0);
        }
        try {
            if (sizeBytes % entryBytes == 0 && sizeBytes / entryBytes <= entriesMax) {
                return reads.copy(file(suffix), (int) sizeBytes);
            }
            found(file(suffix) + " has " + sizeBytes + " bytes, which is impossible");
        } catch (DamagedLogException e) {
            found(String.valueOf(e.getMessage()));
        }
        return ByteBuffer.allocate(0);
    }

    private void validateTransactions(ScrubReads reads) throws IOException {
        transactions = segment.transactionsIfOpen();
        var known = transactions.map(TransactionIndex::checksums).orElse(BlockChecksums.NONE);
        var file = file(LogFileNames.TRANSACTION_INDEX);
        try {
            if (!known.fitsFile(reads.copy(file, known.entries() * TransactionIndex.ENTRY_BYTES))) {
                transactionsProblem = Optional.of(file + " does not hold the entries that were written");
            }
        } catch (DamagedLogException e) {
            transactionsProblem = Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// Processes the segment's next batch, which is sound.
    void take(RecordBatch batch, int position) {
        var lastOffset = batch.lastOffset() - segment.baseOffset();
        var isLatest = batch.recordCount() > 0 && batch.maxTimestamp() > latestMillis;
        if (isLatest) {
            latestMillis = batch.maxTimestamp();
        }
        // Each batch consumes its matching entry. A wrong entry matches none, so it remains after the last batch.
        var at = offsets.position();
        if (offsets.hasRemaining()
                && offsets.getInt(at) == lastOffset
                && offsets.getInt(at + Integer.BYTES) == position) {
            offsets.position(at + OffsetIndex.ENTRY_BYTES);
        }
        at = times.position();
        if (isLatest
                && times.hasRemaining()
                && times.getLong(at) == latestMillis
                && times.getInt(at + Long.BYTES) == lastOffset) {
            times.position(at + TimeIndex.ENTRY_BYTES);
            indexedMillis = latestMillis;
        }
    }

    /// Marks the wrong indexes for a rebuild, after the last batch.
    ///
    /// @return the first problem
    Optional<String> rejectIfWrong() throws IOException {
        if (offsets.hasRemaining()) {
            found(wrongEntry(LogFileNames.OFFSET_INDEX, offsets));
        }
        if (times.hasRemaining()) {
            found(wrongEntry(LogFileNames.TIME_INDEX, times));
        }
        if (isClosed && indexedMillis != latestMillis) {
            found(file(LogFileNames.TIME_INDEX) + " ends before the segment's latest time");
        }
        if (problem.isPresent() && segment.retain()) {
            try {
                segment.indexes().rejectFiles();
            } finally {
                segment.release();
            }
        }
        if (transactionsProblem.isPresent()) {
            transactions.ifPresent(TransactionIndex::reject);
        }
        return problem.or(() -> transactionsProblem);
    }

    private String wrongEntry(String suffix, ByteBuffer entries) {
        return file(suffix) + " is damaged at byte " + entries.position() + ": the entry fits no batch";
    }

    private void found(String description) {
        problem = problem.or(() -> Optional.of(description));
    }

    private Path file(String suffix) {
        return context.segmentFile(segment.baseOffset(), suffix);
    }
}
