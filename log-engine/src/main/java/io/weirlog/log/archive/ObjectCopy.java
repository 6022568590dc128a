package io.weirlog.log.archive;

import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;

/// The bytes of a stored object, validated and held in memory one block at a time.
final class ObjectCopy extends InputStream {
    private final ObjectReader reader;
    private final List<ObjectFooter.Block> blocks;
    private final ObjectFooter footer;
    private int nextBlock;
    private ByteBuffer piece = ByteBuffer.allocate(0);

    private ObjectCopy(ObjectReader reader, List<ObjectFooter.Block> blocks, ObjectFooter footer) {
        this.blocks = blocks;
        this.footer = footer;
        this.reader = reader;
    }

    /// Stores an object under a second key.
    static ArchivedObject put(ObjectStore store, ArchivedObject object, String key) throws IOException {
        return put(store, object, object.offsets(), key);
    }

    /// Stores a part of an object as an object of its own.
    ///
    /// @param part begins and ends with a block, or with the object
    static ArchivedObject put(ObjectStore store, ArchivedObject object, OffsetRange part, String key)
            throws IOException {
        var reader = ObjectReader.open(store, object);
        var blocks = reader.footer().blocks().stream()
                .filter(block ->
                        block.end().isAfter(part.from()) && !block.end().isAfter(part.to()))
                .toList();
        // The positions of the blocks are not encoded, so those in the original do no harm.
        var footer = part.equals(object.offsets())
                ? reader.footer()
                : new ObjectFooter(
                        part.from(), part.to(), blocks, reader.footer().abortedBetween(part.from(), part.to()));
        store.put(key, new ObjectStore.Body(footer.objectBytes(), () -> new ObjectCopy(reader, blocks, footer)));
        return footer.describe(key);
    }

    /// Stores the sound blocks after `start` as new objects, and returns them with gaps for the other blocks.
    static List<ArchivedObject> putSoundBlocks(
            ObjectStore store,
            ArchivedObject object,
            List<OffsetRange> damaged,
            Offset start,
            Function<ArchiveKey.Kind, String> newKey)
            throws IOException {
        var borders = new TreeSet<>(List.of(object.start(), object.end()));
        damaged.forEach(range -> borders.addAll(List.of(range.from(), range.to())));
        // Blocks of deleted records are not copied, because no check has read them.
        ObjectReader.open(store, object).footer().blocks().stream()
                .map(ObjectFooter.Block::end)
                .filter(end -> !end.isAfter(start))
                .forEach(borders::add);
        var parts = new ArrayList<ArchivedObject>();
        var from = borders.removeFirst();
        for (var to : borders) {
            var part = new OffsetRange(from, to);
            parts.add(
                    damaged.contains(part) || !to.isAfter(start)
                            ? ArchivedObject.gap(part)
                            : put(store, object, part, newKey.apply(ArchiveKey.Kind.RECORDS)));
            from = to;
        }
        return parts;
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

        if (!piece.hasRemaining() && nextBlock <= blocks.size()) {
            piece = nextBlock < blocks.size() ? reader.read(blocks.get(nextBlock)) : ByteBuffer.wrap(footer.encode());
            nextBlock++;
        }
        return piece.hasRemaining();
    }
}
