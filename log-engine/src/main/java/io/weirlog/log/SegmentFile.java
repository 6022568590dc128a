package io.weirlog.log;

import io.weirlog.log.storage.Storage;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.record.BatchFormat;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A segment's file of batches, open for reads by any thread. It reports read errors as [UnreadableLogException], so
/// that a step which both reads and writes does not take them for failed writes.
final class SegmentFile implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentFile.class);

    /// The kernel loads whole folios, which may begin this far before the bytes that were asked for.
    private static final long FOLIO_BYTES_MAX = 2 << 20;

    private final DamageReports reports;
    private final Path path;
    private final Storage.ReadableFile file;
    private final AtomicBoolean failed = new AtomicBoolean();
    private final UnvalidatedBytes unvalidated = new UnvalidatedBytes();
    private volatile boolean isInherited;

    SegmentFile(DamageReports reports, Path path, Storage.ReadableFile file) {
        this.reports = reports;
        this.path = path;
        this.file = file;
        file.onColdRead(this::loading);
    }

    /// The rest of the file counts too: the kernel reads ahead, so later reads find those bytes in the page cache.
    private void loading(long position) {
        long end;
        try {
            end = file.sizeBytes();
        } catch (IOException e) {
            end = Long.MAX_VALUE; // The read reports the failure.
        }
        unvalidated.add(position - position % FOLIO_BYTES_MAX, end);
    }

    /// Notes that the file existed before its segment, so nothing is known of the origin of its cached pages.
    void inherited() {
        isInherited = true;
    }

    UnvalidatedBytes unvalidated() {
        if (isInherited) {
            loading(0);
            isInherited = false;
        }
        return unvalidated;
    }

    void report(DamagedLogException damage) {
        reports.report(damage);
    }

    static SegmentFile open(LogContext context, Path path) throws IOException {
        try {
            return new SegmentFile(context.damage(), path, context.storage().openForRead(path));
        } catch (SystemLimitException e) {
            throw e;
        } catch (IOException e) {
            throw new UnreadableLogException(path, 0, e);
        }
    }

    /// See [Storage.ReadableFile#read].
    void read(long position, ByteBuffer target) throws IOException {
        try {
            file.read(position, target);
        } catch (SystemLimitException | ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            var unreadable = new UnreadableLogException(path, position, e);
            if (failed.compareAndSet(false, true)) {
                LOG.error("{}", unreadable.getMessage());
                reports.report(unreadable); // The transport that sends a slice cannot tell which log to report.
            }
            throw unreadable;
        }
    }

    /// Whether a read has failed since the file was opened.
    boolean hasFailed() {
        return failed.get();
    }

    /// Reads the bytes from `from` to `to` in pieces. Each piece is valid only during its call.
    void readInChunks(long from, long to, Consumer<ByteBuffer> reader) throws IOException {
        var chunk = ChunkPool.DIRECT.take();
        try {
            for (var at = from; at < to; at += ChunkPool.CHUNK_BYTES) {
                read(at, chunk.clear().limit((int) Math.min(ChunkPool.CHUNK_BYTES, to - at)));
                reader.accept(chunk.flip());
            }
        } finally {
            ChunkPool.DIRECT.giveBack(chunk);
        }
    }

    /// Computes the CRC of the batch between two positions.
    long crcOfBatch(int start, int end) throws IOException {
        var crc = new CRC32C();
        readInChunks(start + BatchFormat.ATTRIBUTES_AT, end, crc::update);
        return crc.getValue();
    }

    /// See [Storage.ReadableFile#transferTo].
    long transferTo(long position, long count, WritableByteChannel target) throws IOException {
        try {
            var sent = file.transferTo(position, count, target);
            if (sent == 0 && count > 0) {
                // Either the target is full or the file was shortened. This read fails in the second case, in which the
                // caller would otherwise retry for ever.
                file.read(position, ByteBuffer.allocate(1));
            }
            return sent;
        } catch (IOException e) {
            // The system does not say whether the file or the target failed.
            readInChunks(position, position + Math.min(count, ChunkPool.CHUNK_BYTES), _ -> {});
            throw e;
        }
    }

    boolean isCached(long position, long count) {
        return file.isCached(position, count);
    }

    /// Brings bytes into the page cache. An ordinary read finds and reports the cause of a failure.
    void load(long position, long count) throws IOException {
        if (!file.tryLoad(position, count)) {
            readInChunks(position, position + count, _ -> {});
        }
    }

    /// See [Storage.ReadableFile#keepOpen].
    void keepOpen() throws IOException {
        try {
            file.keepOpen();
        } catch (SystemLimitException e) {
            throw e;
        } catch (IOException e) {
            throw new UnreadableLogException(path, 0, e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
