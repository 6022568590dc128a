package io.weirlog.log.archive;

import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import io.weirlog.log.AbortedTransaction;
import io.weirlog.log.LogSlice;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.storage.IoAction;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.record.MalformedBatchException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes one object of consecutive slices of a log, without a copy in memory or on disk. Each pass over the object
/// validates its batches. After an exception the writer can only be closed.
public final class ObjectWriter implements AutoCloseable {
    public static final int BLOCK_BYTES = 4 << 20;

    private final Offset start;
    private final int blockBytesTarget;
    private final List<LogSlice> slices = new ArrayList<>();
    private long batchBytes;
    private int fullBlocks;
    private int blockRoomBytes;
    private @Nullable ObjectFooter footer;
    private @Nullable Damage damage;

    private record Damage(OffsetRange offsets, MalformedBatchException cause) {}

    /// @param blockBytesTarget a block ends with the batch that reaches this size
    public ObjectWriter(Offset start, int blockBytesTarget) {
        this.start = start;
        this.blockBytesTarget = blockBytesTarget;
        this.blockRoomBytes = blockBytesTarget;
    }

    /// Adds the next batches, without reading them. The writer closes the slice.
    public void append(LogSlice slice) {
        slices.add(slice);
        Invariant.check(footer == null, "the object from %s is finished", start);
        batchBytes += slice.length();
        blockRoomBytes -= slice.length();
        if (blockRoomBytes <= 0) {
            fullBlocks++;
            blockRoomBytes = blockBytesTarget;
        }
    }

    /// Returns the size of the batches so far.
    public long batchBytes() {
        return batchBytes;
    }

    /// Returns the bytes that would end the current block.
    public int blockRoomBytes() {
        return blockRoomBytes;
    }

    /// Stores the object, which only the store reads. Each slice must have been one batch, or at most
    /// [#blockRoomBytes]. Blocks then end with slices, so the footer's size is known beforehand.
    ///
    /// @param end not before the end of the last batch
    /// @param aborted all aborted transactions that touch the object's offsets
    /// @throws MalformedBatchException if the log is damaged within [#damagedOffsets]; nothing is stored
    public ArchivedObject put(ObjectStore store, String key, Offset end, List<AbortedTransaction> aborted)
            throws IOException, MalformedBatchException {
        var blocks = fullBlocks + (blockRoomBytes < blockBytesTarget ? 1 : 0);
        var sizeBytes = batchBytes + ObjectFooter.sizeBytes(blocks, aborted.size());
        var object = read(() -> store.put(key, new ObjectStore.Body(sizeBytes, () -> open(end, aborted))))
                .describe(key);
        Invariant.check(object.sizeBytes() == sizeBytes, "A1: %s was stored with %s bytes", object, sizeBytes);
        return object;
    }

    /// Reads slices of any size, for a later [#open]. The parameters are those of [#put].
    public ObjectFooter finish(Offset end, List<AbortedTransaction> aborted)
            throws IOException, MalformedBatchException {
        return read(() -> open(end, aborted).transferTo(OutputStream.nullOutputStream()));
    }

    private ObjectFooter read(IoAction reader) throws IOException, MalformedBatchException {
        try {
            reader.run();
        } catch (IOException e) {
            if (damage != null) {
                throw damage.cause();
            }
            throw e;
        }
        return Objects.requireNonNull(footer, "the object was not read to its end");
    }

    /// Returns the offsets of the slice that has caused a [MalformedBatchException].
    public OffsetRange damagedOffsets() {
        return Objects.requireNonNull(damage, "no batch is damaged").offsets();
    }

    /// Returns the bytes of the finished object, any number of times until the writer is closed. The stream fails
    /// before the footer if the disk returns other bytes than in the first pass.
    public InputStream open() {
        var first = Objects.requireNonNull(footer, "the object is not finished");
        return open(first.end(), first.aborted());
    }

    private InputStream open(Offset end, List<AbortedTransaction> aborted) {
        return new ObjectContent(start, blockBytesTarget, slices, new ObjectContent.Outcome() {
            @Override
            public ObjectFooter footerOf(List<ObjectFooter.Block> blocks) throws IOException {
                var last = blocks.isEmpty() ? start : blocks.getLast().end();
                Invariant.check(!end.isBefore(last), "A1: an object ends at %s, its batches at %s", end, last);
                var found = new ObjectFooter(start, end, blocks, aborted);
                if (footer != null && !footer.equals(found)) {
                    throw new IOException("the log's bytes from offset " + start + " changed between two reads");
                }
                footer = found;
                return found;
            }

            @Override
            public void damaged(LogSlice slice, MalformedBatchException cause) {
                var index = slices.indexOf(slice);
                var from = index == 0 ? start : slices.get(index - 1).nextOffset();
                damage = new Damage(new OffsetRange(from, slice.nextOffset()), cause);
            }
        });
    }

    @Override
    public void close() {
        slices.forEach(LogSlice::close);
    }
}
