package io.weirlog.log.cache;

import io.weirlog.log.BatchFile;
import io.weirlog.log.archive.BatchSplitter;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Divides a block into spans of whole batches while it is downloaded, and keeps their checksums in memory. Each read
/// validates the spans that it touches, so a damaged cache file reaches no reader (A6).
final class BlockIndex extends BatchSplitter {
    private static final int SPANS_MAX = 48;

    private final int blockBytes;
    /// Span `i` lies between the positions `i` and `i + 1`.
    private final int[] positions = new int[SPANS_MAX + 1];
    private final long[] endOffsets = new long[SPANS_MAX];
    private final int[] crcs = new int[SPANS_MAX];
    private final CRC32C spanCrc = new CRC32C();
    private int spans;
    private boolean lacksRecords;

    /// Whole batches of the block.
    record Run(int position, int length, long baseOffset, long nextOffset) {}

    BlockIndex(int blockBytes) {
        super(blockBytes);
        this.blockBytes = blockBytes;
    }

    @Override
    protected void piece(ByteBuffer bytes, boolean isHeader) {
        spanCrc.update(bytes);
    }

    @Override
    protected void end(RecordBatch header, int position) {
        lacksRecords |= header.lacksRecords();
        int end = position + header.sizeBytes();
        if (end - positions[spans] >= Math.ceilDiv(blockBytes, SPANS_MAX) || end == blockBytes) {
            endOffsets[spans] = header.nextOffset();
            crcs[spans] = (int) spanCrc.getValue();
            positions[++spans] = end;
            spanCrc.reset();
        }
    }

    /// Whether a batch of the block has offsets without records.
    boolean lacksRecords() {
        return lacksRecords;
    }

    /// Finds the batches from the one that holds `from`; the first may exceed `maxBytes`. Thread-safe.
    ///
    /// @return empty if none begins before `upTo`
    Optional<Run> find(BatchFile file, long from, int maxBytes, long upTo) throws IOException {
        int span = 0;
        while (span < spans && endOffsets[span] <= from) {
            span++;
        }
        var search = new Search(positions[span], from, maxBytes, upTo);
        for (; span < spans && !search.isComplete; span++) {
            search.crc.reset();
            file.readInChunks(positions[span], positions[span + 1], search::scan);
            if (search.isMalformed || (int) search.crc.getValue() != crcs[span]) {
                throw new IOException("a cache file is damaged after byte " + positions[span]);
            }
        }
        return search.length == 0
                ? Optional.empty()
                : Optional.of(new Run(search.first, search.length, search.baseOffset, search.nextOffset));
    }

    private final class Search extends BatchSplitter {
        private final CRC32C crc = new CRC32C();
        private final long from;
        private final int maxBytes;
        private final long upTo;
        private int first;
        private int length;
        private long baseOffset;
        private long nextOffset;
        private boolean isComplete;
        private boolean isMalformed;

        Search(int start, long from, int maxBytes, long upTo) {
            super(blockBytes - start);
            this.first = start;
            this.from = from;
            this.maxBytes = maxBytes;
            this.upTo = upTo;
        }

        void scan(ByteBuffer chunk) {
            crc.update(chunk.duplicate());
            try {
                if (!isComplete && !isMalformed) {
                    accept(chunk);
                }
            } catch (MalformedBatchException e) {
                isMalformed = true;
            }
        }

        @Override
        protected void end(RecordBatch header, int position) {
            isComplete |= header.baseOffset() >= upTo || (length > 0 && header.sizeBytes() > maxBytes - length);
            if (header.nextOffset() <= from) {
                first += header.sizeBytes();
            } else if (!isComplete) {
                baseOffset = length == 0 ? header.baseOffset() : baseOffset;
                nextOffset = header.nextOffset();
                length += header.sizeBytes();
                isComplete = length >= maxBytes;
            }
        }
    }
}
