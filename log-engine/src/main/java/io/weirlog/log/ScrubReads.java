package io.weirlog.log;

import io.weirlog.log.storage.Storage;
import io.weirlog.log.storage.SystemLimitException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;

/// The reads of one step of a scrub, and their cost.
final class ScrubReads {
    private final Storage storage;
    private final ByteBuffer buffer;
    private final boolean usesCache;
    private int count;
    private long bytes;

    /// @param buffer a buffer from [LogScrub#newBuffer]
    ScrubReads(Storage storage, ByteBuffer buffer, boolean usesCache) {
        this.storage = storage;
        this.usesCache = usesCache;
        this.buffer = buffer;
    }

    /// The next chunk of a file, which is valid until the next call.
    ///
    /// @param position a multiple of the chunk's size
    /// @param end the file must reach this byte, and the chunk ends there at the latest
    /// @throws UnreadableLogException if the file is missing, too short or unreadable
    ByteBuffer chunk(Path file, long position, long end) throws IOException {
        var wanted = (int) Math.min(buffer.capacity(), end - position);
        count++;
        bytes += wanted;
        try {
            if (usesCache) {
                try (var in = storage.openForRead(file)) {
                    in.read(position, buffer.clear().slice(0, wanted));
                    buffer.position(wanted);
                }
            } else {
                storage.readUncached(file, position, buffer.clear());
            }
            if (buffer.position() < wanted) {
                throw new EOFException("it ends at byte " + (position + buffer.position()) + " instead of " + end);
            }
        } catch (SystemLimitException | ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            throw new UnreadableLogException(file, position, e);
        }
        return buffer.flip().limit(wanted);
    }

    /// A copy of a file's first bytes.
    ByteBuffer copy(Path file, int sizeBytes) throws IOException {
        var copy = ByteBuffer.allocate(sizeBytes);
        while (copy.hasRemaining()) {
            copy.put(chunk(file, copy.position(), sizeBytes));
        }
        return copy.flip();
    }

    int count() {
        return count;
    }

    long bytes() {
        return bytes;
    }
}
