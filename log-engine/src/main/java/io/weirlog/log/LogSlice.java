package io.weirlog.log;

import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import io.weirlog.log.storage.CachedReads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A range of whole batches in one segment or [BatchFile]. The slice holds the file open until it is closed, so later
/// changes to the log do not affect it. Not thread-safe.
public final class LogSlice implements AutoCloseable {
    private final AtomicReference<@Nullable Pin> pin;
    private final @Nullable SegmentFile file;
    /// The bytes of an in-memory slice, which has no file.
    private final @Nullable ByteBuffer memory;
    /// Copies that serve instead of the file, until they are evicted.
    private final @Nullable FreshWrites fresh;

    private final int position;
    private final int length;
    private final Offset baseOffset;
    private final Offset nextOffset;

    /// Keeps a file open and unchanged while its count is above zero.
    public interface Pin {
        /// Returns false if the file is gone.
        boolean retain();

        void release();

        /// Records that the bytes before a position are sent zero-copy, so a socket may still refer to them.
        default void transferring(int endPosition) {}

        /// Records that the reader has not used the bytes, and will ask for them again.
        default void postponed() {}

        /// See [LogSlice#mayLackRecords].
        default boolean mayLackRecords() {
            return true;
        }
    }

    /// Takes over the caller's reference to the pin.
    LogSlice(Pin retained, SegmentFile file, int position, int length, long baseOffset, long nextOffset) {
        this(retained, file, null, new FreshWrites.Run(position, length, baseOffset, nextOffset));
    }

    private LogSlice(Pin retained, SegmentFile file, @Nullable FreshWrites fresh, FreshWrites.Run run) {
        this.pin = new AtomicReference<>(retained);
        this.file = file;
        this.memory = null;
        this.fresh = fresh;
        this.position = run.position();
        this.length = run.length();
        this.baseOffset = new Offset(run.baseOffset());
        this.nextOffset = new Offset(run.nextOffset());
    }

    private LogSlice(ByteBuffer memory, Offset baseOffset, Offset nextOffset) {
        this.pin = new AtomicReference<>();
        this.file = null;
        this.memory = memory;
        this.fresh = null;
        this.position = memory.position();
        this.length = memory.remaining();
        this.baseOffset = baseOffset;
        this.nextOffset = nextOffset;
    }

    /// Returns a slice of a segment's newest writes. It takes over the caller's reference to the segment.
    static LogSlice ofFresh(Segment retained, FreshWrites.Run run) throws IOException {
        return new LogSlice(retained, retained.reader(), retained.fresh(), run);
    }

    /// Returns a slice without batches, after which the reader continues at `offset`.
    public static LogSlice empty(long offset) {
        return ofCopy(ByteBuffer.allocate(0), new Offset(offset), new Offset(offset));
    }

    /// Wraps an exact copy of the log's bytes from `baseOffset` to `nextOffset`. The buffer must not change afterwards;
    /// several slices may share it.
    public static LogSlice ofCopy(ByteBuffer copy, Offset baseOffset, Offset nextOffset) {
        return new LogSlice(copy, baseOffset, nextOffset);
    }

    public int length() {
        return length;
    }

    public boolean isEmpty() {
        return length == 0;
    }

    /// The base offset of the first batch, which may be before the offset that was asked for; that offset itself
    /// if the slice is empty.
    public Offset baseOffset() {
        return baseOffset;
    }

    /// Returns the offset for the next read.
    public Offset nextOffset() {
        return nextOffset;
    }

    /// Writes all bytes, in pieces of at most 64 KiB.
    public void writeTo(OutputStream out) throws IOException {
        writeTo(out, 0, length);
    }

    /// Writes `count` bytes from `from` on, in pieces of at most 64 KiB.
    public void writeTo(OutputStream out, int from, int count) throws IOException {
        Objects.checkFromIndexSize(from, count, length);
        var chunk = ChunkPool.HEAP.take();
        try {
            for (int at = from, end = from + count; at < end; at += chunk.limit()) {
                chunk.clear().limit(Math.min(chunk.capacity(), end - at));
                read(at, chunk);
                out.write(chunk.array(), chunk.arrayOffset(), chunk.limit());
            }
        } finally {
            ChunkPool.HEAP.giveBack(chunk);
        }
    }

    /// Copies all bytes to the target's position.
    ///
    /// @throws java.nio.BufferOverflowException if they do not fit
    public void copyTo(ByteBuffer target) throws IOException {
        if (target.remaining() < length) {
            throw new BufferOverflowException();
        }
        copyTo(0, target.slice(target.position(), length));
        target.position(target.position() + length);
    }

    /// Fills the target's remaining bytes from `from` on.
    public void copyTo(int from, ByteBuffer target) throws IOException {
        Objects.checkFromIndexSize(from, target.remaining(), length);
        read(from, target);
    }

    /// Sends `count` bytes, starting at `from`, to a channel. The transfer is zero-copy if the target is a JDK socket.
    ///
    /// @return the number of bytes sent, which is less than `count` if the target is full
    public long transferTo(int from, int count, WritableByteChannel target) throws IOException {
        Objects.checkFromIndexSize(from, count, length);
        if (memory != null) {
            return target.write(memory.slice(position + from, Math.min(count, ChunkPool.CHUNK_BYTES)));
        }
        if (isFresh()) {
            var chunk = ChunkPool.DIRECT.take();
            try {
                read(from, chunk.limit(Math.min(count, chunk.capacity())));
                return target.write(chunk.flip());
            } finally {
                ChunkPool.DIRECT.giveBack(chunk);
            }
        }
        retained().transferring(position + from + count);
        return file == null ? 0 : file.transferTo((long) position + from, count, target);
    }

    private boolean isFresh() {
        return fresh != null && fresh.has(position, length);
    }

    /// Whether the bytes have to come from the file.
    ///
    /// @throws io.weirlog.log.storage.ColdReadException within [CachedReads#inMemory], if they do
    private boolean needsFile() {
        if (isFresh()) {
            return false;
        }
        CachedReads.beforeFile();
        return true;
    }

    /// Returns whether the bytes can be read or sent without waiting for the disk.
    public boolean isCached() {
        return file == null || !needsFile() || file.isCached(position, length);
    }

    /// Brings the bytes into the page cache without copying them, so that [#transferTo] need not wait for the disk.
    public void load() throws IOException {
        if (file != null && needsFile()) {
            checkOpen();
            file.load(position, length);
        }
    }

    /// Returns the same bytes for another owner, who closes them separately.
    public LogSlice share() {
        return part(0, length, baseOffset, nextOffset);
    }

    /// Returns some whole batches of this slice, for an owner who closes them separately.
    public LogSlice part(int from, int count, Offset base, Offset next) {
        Objects.checkFromIndexSize(from, count, length);
        if (file == null) {
            return ofCopy(Objects.requireNonNull(memory).slice(position + from, count), base, next);
        }
        var shared = retained();
        Invariant.check(shared.retain(), "the file of an open slice at offset %s is gone", baseOffset);
        return new LogSlice(
                shared, file, fresh, new FreshWrites.Run(position + from, count, base.value(), next.value()));
    }

    /// Returns false only if each batch has a record for each of its offsets. It reads nothing, and is reliable only
    /// after [#validateLoaded].
    public boolean mayLackRecords() {
        return file == null || retained().mayLackRecords();
    }

    /// Reads all bytes and discards them, so that a read error comes before anything is sent.
    public void probe() throws IOException {
        if (file != null && needsFile()) {
            checkOpen();
            file.readInChunks(position, (long) position + length, _ -> {});
        }
    }

    /// Validates the batches' checksums and offsets if some of their bytes may have come from the disk, and reports
    /// damage. It does nothing for bytes that this log has written or validated, and that no read has loaded since.
    ///
    /// @throws io.weirlog.log.storage.ColdReadException within [CachedReads#only], instead of validating
    public void validateLoaded() throws IOException {
        int end = position + length;
        if (file == null
                || !needsFile()
                || !file.unvalidated().overlaps(position, end)
                || !(retained() instanceof Segment segment)) {
            return;
        }
        CachedReads.beforeWait();
        try (var batches = new HeaderCursor(segment, position, end, nextOffset.value())) {
            batches.continueAt(baseOffset.value());
            while (batches.next()) {
                batches.validateCrc();
                segment.noteBatch(batches.header());
            }
        } catch (CorruptLogException e) {
            file.report(e);
            throw e;
        }
        file.unvalidated().remove(position, end);
    }

    private void checkOpen() {
        var _ = retained();
    }

    private Pin retained() {
        var retained = pin.get();
        if (retained == null) {
            throw new IllegalStateException("the slice is closed");
        }
        return retained;
    }

    private void read(int from, ByteBuffer target) throws IOException {
        if (memory != null) {
            target.put(memory.slice(position + from, target.remaining()));
            return;
        }
        checkOpen();
        if (file != null && (fresh == null || !fresh.read(position + from, target))) {
            CachedReads.beforeFile();
            file.read((long) position + from, target);
        }
    }

    /// Closes a slice whose reader will ask for the same bytes again, so that a cache does not count them as read.
    public void closeUnread() {
        var retained = pin.get();
        if (retained != null) {
            retained.postponed();
        }
        close();
    }

    @Override
    public void close() {
        var retained = pin.getAndSet(null);
        if (retained != null) {
            retained.release();
        }
    }
}
