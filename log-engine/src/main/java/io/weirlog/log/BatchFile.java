package io.weirlog.log;

import io.weirlog.log.storage.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;

/// A file of batches that belongs to no log and never changes. Its slices are sent like those of a segment.
/// Thread-safe.
public final class BatchFile implements Closeable {
    private final SegmentFile file;

    public BatchFile(Storage storage, Path path) throws IOException {
        this.file = new SegmentFile(new DamageReports(), path, storage.openForRead(path));
    }

    /// Reads the bytes from `from` to `to` in pieces. Each piece is valid only during its call.
    public void readInChunks(int from, int to, Consumer<ByteBuffer> reader) throws IOException {
        file.readInChunks(from, to, reader);
    }

    /// Takes over one reference to the pin, which must keep this file open.
    public LogSlice slice(LogSlice.Pin retained, int position, int length, long baseOffset, long nextOffset) {
        return new LogSlice(retained, file, position, length, baseOffset, nextOffset);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
