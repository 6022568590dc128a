package io.weirlog.log.archive;

import io.weirlog.common.Offset;
import io.weirlog.log.LogSlice;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// One pass over a new object: the slices, which are validated and indexed as they are read, and then the footer. The
/// stream fails before the footer if a batch is damaged, so no store accepts the object.
final class ObjectContent extends InputStream {
    private final Offset start;
    private final int blockBytesTarget;
    private final Iterator<LogSlice> slices;
    private final Outcome outcome;
    private final List<ObjectFooter.Block> blocks = new ArrayList<>();
    private final CRC32C blockCrc = new CRC32C();
    private int blockBytes;
    private long firstMillis = BatchFormat.NO_TIMESTAMP;
    private long latestMillis = BatchFormat.NO_TIMESTAMP;
    private long batchBytes;
    private long nextOffset;
    private int leaderEpoch = Integer.MIN_VALUE;
    private @Nullable Batches current;
    private @Nullable InputStream footer;
    private @Nullable IOException failure;

    interface Outcome {
        /// Returns the footer, after all batches were found sound.
        ObjectFooter footerOf(List<ObjectFooter.Block> blocks) throws IOException;

        void damaged(LogSlice slice, MalformedBatchException damage);
    }

    ObjectContent(Offset start, int blockBytesTarget, List<LogSlice> slices, Outcome outcome) {
        this.start = start;
        this.blockBytesTarget = blockBytesTarget;
        this.slices = slices.iterator();
        this.outcome = outcome;
        this.nextOffset = start.value();
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int from, int countMax) throws IOException {
        if (failure != null) {
            throw failure;
        }
        var batches = current;
        while (batches == null || batches.readBytes == batches.slice.length()) {
            if (!slices.hasNext()) {
                return footer().read(target, from, countMax);
            }
            batches = new Batches(slices.next());
            current = batches;
        }
        int count = Math.min(countMax, batches.slice.length() - batches.readBytes);
        batches.slice.copyTo(batches.readBytes, ByteBuffer.wrap(target, from, count));
        batches.readBytes += count;
        try {
            batches.accept(ByteBuffer.wrap(target, from, count));
        } catch (MalformedBatchException e) {
            outcome.damaged(batches.slice, e);
            failure = new IOException(e.getMessage(), e);
            throw failure;
        }
        return count;
    }

    private InputStream footer() throws IOException {
        if (footer == null) {
            if (blockBytes > 0) {
                endBlock();
            }
            footer = new ByteArrayInputStream(outcome.footerOf(blocks).encode());
        }
        return footer;
    }

    private void endBlock() {
        blocks.add(new ObjectFooter.Block(
                blocks.isEmpty() ? start : blocks.getLast().end(),
                new Offset(nextOffset),
                batchBytes - blockBytes,
                blockBytes,
                firstMillis,
                latestMillis,
                (int) blockCrc.getValue()));
        blockCrc.reset();
        blockBytes = 0;
        firstMillis = BatchFormat.NO_TIMESTAMP;
        latestMillis = BatchFormat.NO_TIMESTAMP;
    }

    private final class Batches extends BatchSplitter {
        private final LogSlice slice;
        private final CRC32C batchCrc = new CRC32C();
        private int readBytes;

        Batches(LogSlice slice) {
            super(slice.length());
            this.slice = slice;
        }

        /// A batch's CRC leaves out its base offset and its epoch, so only its neighbours reveal damage there.
        @Override
        protected void begin(RecordBatch header) throws MalformedBatchException {
            if (header.baseOffset() < (batchBytes == 0 ? slice.baseOffset().value() : nextOffset)
                    || header.nextOffset() <= nextOffset
                    || header.nextOffset() > slice.nextOffset().value()
                    || header.leaderEpoch() < leaderEpoch) {
                throw new MalformedBatchException(header + " does not continue the log at offset " + nextOffset);
            }
            batchCrc.reset();
        }

        @Override
        protected void piece(ByteBuffer bytes, boolean isHeader) {
            blockCrc.update(bytes);
            batchCrc.update(bytes.position(isHeader ? BatchFormat.ATTRIBUTES_AT : 0));
        }

        @Override
        protected void end(RecordBatch header, int position) throws MalformedBatchException {
            if (batchCrc.getValue() != header.crc()) {
                throw new MalformedBatchException("the checksum of " + header + " is wrong");
            }
            if (header.recordCount() > 0) {
                firstMillis = firstMillis < 0 ? header.firstTimestamp().orElse(firstMillis) : firstMillis;
                latestMillis = Math.max(latestMillis, header.maxTimestamp());
            }
            nextOffset = header.nextOffset();
            leaderEpoch = header.leaderEpoch();
            batchBytes += header.sizeBytes();
            blockBytes += header.sizeBytes();
            if (blockBytes >= blockBytesTarget) {
                endBlock();
            }
        }
    }
}
