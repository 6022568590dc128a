package io.weirlog.log.archive;

import io.weirlog.log.store.ObjectStore;
import io.weirlog.record.MalformedBatchException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/// Reads one object, with one blocking request for the footer and one for each block. Wrong bytes are a
/// [DamagedObjectException]. Thread-safe.
public final class ObjectReader {
    /// This limit is far above any real footer. It bounds the memory that a damaged length can claim.
    private static final int FOOTER_BYTES_MAX = 16 << 20;

    private final ObjectStore store;
    private final String key;
    private final ObjectFooter footer;

    /// Receives a block in pieces, each of which is valid only during its call.
    @FunctionalInterface
    public interface Sink {
        void accept(ByteBuffer piece) throws IOException, MalformedBatchException;
    }

    private ObjectReader(ObjectStore store, String key, ObjectFooter footer) {
        this.store = store;
        this.key = key;
        this.footer = footer;
    }

    /// Downloads the footer and compares it with the manifest's entry. A gap has no blocks.
    public static ObjectReader open(ObjectStore store, ArchivedObject object) throws IOException {
        if (object.isGap()) {
            return new ObjectReader(
                    store, object.key(), new ObjectFooter(object.start(), object.end(), List.of(), List.of()));
        }
        var footer = readFooter(store, object.key(), object.sizeBytes(), object.footerBytes());
        if (!footer.describe(object.key()).equals(object)) {
            throw new DamagedObjectException(object.key(), "the footer does not match the manifest");
        }
        return new ObjectReader(store, object.key(), footer);
    }

    /// Describes an object that no manifest lists, with two requests.
    static ArchivedObject describe(ObjectStore store, String key, long sizeBytes) throws IOException {
        int footerBytes = ByteBuffer.wrap(
                        store.read(key, Math.max(0, sizeBytes - ObjectFooter.TAIL_BYTES), Integer.BYTES))
                .getInt();
        if (footerBytes > FOOTER_BYTES_MAX) {
            throw new DamagedObjectException(key, "the footer has a wrong length");
        }
        var object = readFooter(store, key, sizeBytes, footerBytes).describe(key);
        if (object.sizeBytes() != sizeBytes || !object.start().isBefore(object.end())) {
            throw new DamagedObjectException(key, "the footer does not match the object");
        }
        return object;
    }

    private static ObjectFooter readFooter(ObjectStore store, String key, long sizeBytes, int footerBytes)
            throws IOException {
        if (footerBytes <= 0 || footerBytes > sizeBytes) {
            throw new DamagedObjectException(key, "the footer has a wrong length");
        }
        var bytes = store.read(key, sizeBytes - footerBytes, footerBytes);
        try {
            return ObjectFooter.decode(bytes);
        } catch (DamagedObjectException e) {
            throw new DamagedObjectException(key, String.valueOf(e.getMessage()));
        }
    }

    public String key() {
        return key;
    }

    public ObjectFooter footer() {
        return footer;
    }

    /// Returns the validated batches of a block.
    public ByteBuffer read(ObjectFooter.Block block) throws IOException {
        var bytes = ByteBuffer.allocate(block.sizeBytes());
        copy(block, bytes::put);
        return bytes.flip();
    }

    /// Streams a block. Its bytes are valid only if this returns normally.
    public void copy(ObjectFooter.Block block, Sink sink) throws IOException {
        copy(List.of(block), sink);
    }

    /// Streams consecutive blocks with one request.
    void copy(List<ObjectFooter.Block> blocks, Sink sink) throws IOException {
        var crcs = blocks.stream().map(_ -> new CRC32C()).toList();
        long sizeBytes =
                blocks.stream().mapToLong(ObjectFooter.Block::sizeBytes).sum();
        store.getFully(key, blocks.getFirst().position(), sizeBytes, new OutputStream() {
            private int index;
            private int receivedBytes;

            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
                for (int at = from; at < from + count; ) {
                    var block = blocks.get(index);
                    int length = Math.min(from + count - at, block.sizeBytes() - receivedBytes);
                    crcs.get(index).update(bytes, at, length);
                    try {
                        sink.accept(ByteBuffer.wrap(bytes, at, length));
                    } catch (MalformedBatchException e) {
                        throw damaged(block, "is malformed: " + e.getMessage());
                    }
                    at += length;
                    receivedBytes += length;
                    if (receivedBytes == block.sizeBytes()) {
                        index++;
                        receivedBytes = 0;
                    }
                }
            }
        });
        for (int i = 0; i < blocks.size(); i++) {
            if ((int) crcs.get(i).getValue() != blocks.get(i).crc()) {
                throw damaged(blocks.get(i), "has a wrong checksum");
            }
        }
    }

    private DamagedObjectException damaged(ObjectFooter.Block block, String problem) {
        return new DamagedObjectException(key, "the block at byte " + block.position() + " " + problem);
    }
}
