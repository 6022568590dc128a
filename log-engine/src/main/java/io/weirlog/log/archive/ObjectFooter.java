package io.weirlog.log.archive;

import io.weirlog.common.Crc;
import io.weirlog.common.Offset;
import io.weirlog.log.AbortedTransaction;
import io.weirlog.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The index at the end of an object. Before it lie record batches, exactly as in the log. Integers are big-endian.
///
/// ```
/// start offset i64 | end offset i64 | block count i32 | aborted count i32
/// { end offset i64 | bytes i32 | first time i64 | latest time i64 | CRC32C u32 }*
/// { producer id i64 | first offset i64 | last offset i64 | last stable offset i64 }*
/// footer bytes i32 | version i32 = 1 | magic "WLAO" | CRC32C u32 of the footer before it
/// ```
///
/// @param start the first batch may begin before it, after a deletion of records, or behind it, after compaction
/// @param end the last batch may end before it, after compaction
/// @param aborted all aborted transactions that touch the range, also those whose marker lies in a later object
public record ObjectFooter(Offset start, Offset end, List<Block> blocks, List<AbortedTransaction> aborted) {
    private static final int MAGIC = 0x574c414f;
    private static final int VERSION = 1;
    private static final int HEAD_BYTES = 24;
    private static final int ENTRY_BYTES = 32;
    static final int TAIL_BYTES = 16;

    /// Whole batches, which are downloaded and validated together. A time is −1 if no record has one.
    ///
    /// @param start the end of the previous block, or the object's start
    /// @param end the end of the last batch
    /// @param position the position of the first byte in the object
    public record Block(
            Offset start,
            Offset end,
            long position,
            int sizeBytes,
            long firstTimestampMillis,
            long latestTimestampMillis,
            int crc) {}

    public ObjectFooter {
        blocks = List.copyOf(blocks);
        aborted = List.copyOf(aborted);
    }

    /// Returns the size of the footer alone.
    public int sizeBytes() {
        return sizeBytes(blocks.size(), aborted.size());
    }

    static int sizeBytes(int blocks, int aborted) {
        return HEAD_BYTES + Math.multiplyExact(ENTRY_BYTES, blocks + aborted) + TAIL_BYTES;
    }

    public long objectBytes() {
        return blocks.stream().mapToLong(Block::sizeBytes).sum() + sizeBytes();
    }

    /// Returns −1 if no record has a time.
    public long latestTimestampMillis() {
        return blocks.stream().mapToLong(Block::latestTimestampMillis).max().orElse(BatchFormat.NO_TIMESTAMP);
    }

    /// Returns the entry for a manifest.
    public ArchivedObject describe(String key) {
        return new ArchivedObject(key, start, end, objectBytes(), sizeBytes(), latestTimestampMillis());
    }

    /// Returns the aborted transactions that touch the offsets from `from` up to, not including, `to`.
    public List<AbortedTransaction> abortedBetween(Offset from, Offset to) {
        return aborted.stream()
                .filter(one -> one.lastOffset() >= from.value() && one.firstOffset() < to.value())
                .toList();
    }

    byte[] encode() {
        var out = ByteBuffer.allocate(sizeBytes());
        out.putLong(start.value()).putLong(end.value()).putInt(blocks.size()).putInt(aborted.size());
        for (var block : blocks) {
            out.putLong(block.end().value()).putInt(block.sizeBytes());
            out.putLong(block.firstTimestampMillis()).putLong(block.latestTimestampMillis());
            out.putInt(block.crc());
        }
        for (var one : aborted) {
            out.putLong(one.producerId()).putLong(one.firstOffset());
            out.putLong(one.lastOffset()).putLong(one.lastStableOffset());
        }
        out.putInt(out.capacity()).putInt(VERSION).putInt(MAGIC);
        return out.putInt(crcOf(out)).array();
    }

    /// @param bytes the footer, or any longer end of the object
    public static ObjectFooter decode(byte[] bytes) throws DamagedObjectException {
        var in = validated(bytes);
        long start = in.getLong();
        long end = in.getLong();
        long blockCount = Integer.toUnsignedLong(in.getInt());
        long abortedCount = Integer.toUnsignedLong(in.getInt());
        require(start >= 0 && start <= end, "has invalid offsets");
        require((blockCount + abortedCount) * ENTRY_BYTES + TAIL_BYTES == in.remaining(), "has invalid counts");
        var blocks = new ArrayList<Block>();
        for (long from = start, position = 0; blocks.size() < blockCount; ) {
            long to = in.getLong();
            int size = in.getInt();
            require(from < to && to <= end && size >= BatchFormat.HEADER_BYTES, "has an invalid block");
            blocks.add(new Block(
                    new Offset(from), new Offset(to), position, size, in.getLong(), in.getLong(), in.getInt()));
            from = to;
            position += size;
        }
        var aborted = new ArrayList<AbortedTransaction>();
        while (aborted.size() < abortedCount) {
            aborted.add(new AbortedTransaction(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
        }
        return new ObjectFooter(new Offset(start), new Offset(end), blocks, aborted);
    }

    private static ByteBuffer validated(byte[] bytes) throws DamagedObjectException {
        require(bytes.length >= HEAD_BYTES + TAIL_BYTES, "is too short");
        var tail = ByteBuffer.wrap(bytes, bytes.length - TAIL_BYTES, TAIL_BYTES);
        int size = tail.getInt();
        int version = tail.getInt();
        require(tail.getInt() == MAGIC, "is missing");
        require(size >= HEAD_BYTES + TAIL_BYTES && size <= bytes.length, "has a wrong length");
        var footer = ByteBuffer.wrap(bytes).slice(bytes.length - size, size);
        require(tail.getInt() == crcOf(footer), "has a wrong checksum");
        require(version == VERSION, "has the unknown version " + version);
        return footer;
    }

    private static int crcOf(ByteBuffer footer) {
        return Crc.of(footer.slice(0, footer.capacity() - Integer.BYTES));
    }

    private static void require(boolean holds, String problem) throws DamagedObjectException {
        if (!holds) {
            throw new DamagedObjectException("the footer " + problem);
        }
    }
}
