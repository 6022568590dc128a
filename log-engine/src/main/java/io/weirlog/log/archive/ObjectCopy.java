package io.weirlog.log.archive;

import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// The bytes of a stored object, validated and held in memory one block at a time.
final class ObjectCopy extends InputStream {
    private final ObjectReader reader;
    private int nextBlock;
    private ByteBuffer piece = ByteBuffer.allocate(0);

    private ObjectCopy(ObjectReader reader) {
        this.reader = reader;
    }

    /// Stores an object under a second key.
    static ArchivedObject put(ObjectStore store, ArchivedObject object, String key) throws IOException {
        var reader = ObjectReader.open(store, object);
        store.put(key, new ObjectStore.Body(object.sizeBytes(), () -> new ObjectCopy(reader)));
        return reader.footer().describe(key);
    }

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(piece.get()) : -1;
    }

    @Override
    public int read(byte[] target, int from, int countMax) throws IOException {
        if (!fill()) {
            return -1;
        }
        int count = Math.min(countMax, piece.remaining());
        piece.get(target, from, count);
        return count;
    }

    private boolean fill() throws IOException {
        var blocks = reader.footer().blocks();
        if (!piece.hasRemaining() && nextBlock <= blocks.size()) {
            piece = nextBlock < blocks.size()
                    ? reader.read(blocks.get(nextBlock))
                    : ByteBuffer.wrap(reader.footer().encode());
            nextBlock++;
        }
        return piece.hasRemaining();
    }
}
