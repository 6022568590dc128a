package io.weirlog.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/// The format of a [Journal], and the blocks of one write to it. Not thread-safe.
///
/// ```
/// block  "WLJ" │ version i8 = 0 │ entries │ zeros up to byte 4088 │ CRC32 u32 │ CRC32C u32
/// entry  name length i16 │ name │ key i64 │ segment i64 │ synced offset i64 │ position i32 │ length i16 │ bytes
/// ```
///
/// Each checksum covers all bytes before it. The CRC32C locates a single wrong bit, and the CRC32 validates the
/// corrected block. No entry crosses a block's end, so each block can be replayed without the others.
final class JournalBlocks {
    static final int BLOCK_BYTES = 4096;

    private static final int MAGIC = 0x574C_4A00;
    private static final int CRC32_AT = BLOCK_BYTES - 2 * Integer.BYTES;
    private static final int CRC32C_AT = BLOCK_BYTES - Integer.BYTES;
    private static final int ENTRY_FIELDS_BYTES = 2 * Short.BYTES + 3 * Long.BYTES + Integer.BYTES;
    private static final Pattern LOG_NAME = Pattern.compile("(?!\\.\\.?$)[ -~&&[^/]]{1,255}");
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(BLOCK_BYTES).asReadOnlyBuffer();

    private final ByteBuffer blocks;

    /// Bytes of a segment file.
    ///
    /// @param log the name of the log's directory
    /// @param key see [JournalMember]
    /// @param segment the base offset of the segment
    /// @param syncedOffset the log was durable up to here before this entry was written
    record Entry(String log, long key, long segment, long syncedOffset, int position, ByteBuffer bytes) {}

    JournalBlocks(int capacityBytes) {
        this.blocks = ByteBuffer.allocateDirect(capacityBytes + BLOCK_BYTES)
                .alignedSlice(BLOCK_BYTES)
                .slice(0, capacityBytes);
    }

    int capacityBytes() {
        return blocks.capacity();
    }

    /// Adds an entry, split at the ends of blocks. Returns false and adds nothing if it may not fit.
    boolean add(Entry entry) {
        var name = entry.log().getBytes(UTF_8);
        var headerBytes = ENTRY_FIELDS_BYTES + name.length;
        var bytes = entry.bytes().slice();
        if (Math.ceilDiv(bytes.limit(), CRC32_AT - Integer.BYTES - headerBytes) > blocks.remaining() / BLOCK_BYTES) {
            return false;
        }
        for (var done = 0; done < bytes.limit(); ) {
            if (roomInBlock() <= headerBytes) {
                endBlock();
            }
            if (blocks.position() % BLOCK_BYTES == 0) {
                blocks.putInt(MAGIC);
            }
            var length = Math.min(bytes.limit() - done, roomInBlock() - headerBytes);
            blocks.putShort((short) name.length).put(name).putLong(entry.key());
            blocks.putLong(entry.segment()).putLong(entry.syncedOffset()).putInt(entry.position() + done);
            blocks.putShort((short) length).put(bytes.slice(done, length));
            done += length;
        }
        return true;
    }

    private int roomInBlock() {
        return CRC32_AT - blocks.position() % BLOCK_BYTES;
    }

    private void endBlock() {
        blocks.put(ZEROS.slice(0, roomInBlock()));
        var block = blocks.slice(blocks.position() - CRC32_AT, BLOCK_BYTES);
        blocks.putInt(checksum(new CRC32(), block, CRC32_AT));
        blocks.putInt(checksum(new CRC32C(), block, CRC32C_AT));
    }

    /// Returns the blocks and starts anew. They are valid until the next [#add].
    ByteBuffer finish() {
        if (blocks.position() % BLOCK_BYTES > 0) {
            endBlock();
        }
        var finished = blocks.slice(0, blocks.position());
        blocks.clear();
        return finished;
    }

    /// Returns a block's entries, or empty if it is torn or damaged. Corrects a single wrong bit in place.
    ///
    /// @throws IOException if a newer program wrote the block
    static Optional<List<Entry>> decode(ByteBuffer block) throws IOException {
        if (block.equals(ZEROS)) {
            return Optional.of(List.of());
        }
        WrongBit.correct(block.slice(0, CRC32C_AT), block.getInt(CRC32C_AT));
        if (checksum(new CRC32(), block, CRC32_AT) != block.getInt(CRC32_AT)) {
            return Optional.empty();
        }
        var in = block.slice(0, CRC32_AT);
        if (in.getInt() != MAGIC) {
            throw new IOException("a block of the journal has the unknown version " + block.get(Integer.BYTES - 1));
        }
        try {
            return Optional.of(entries(in)).filter(all -> all.stream().allMatch(JournalBlocks::isPossible));
        } catch (BufferUnderflowException | IndexOutOfBoundsException wrongLength) {
            return Optional.empty();
        }
    }

    /// A replay writes where the entry says, so a name must not lead out of the data directory.
    private static boolean isPossible(Entry entry) {
        return LOG_NAME.matcher(entry.log()).matches()
                && entry.segment() >= 0
                && entry.position() >= 0
                && entry.position() <= Integer.MAX_VALUE - entry.bytes().remaining();
    }

    private static List<Entry> entries(ByteBuffer in) {
        var entries = new ArrayList<Entry>();
        while (in.remaining() > ENTRY_FIELDS_BYTES && in.getShort(in.position()) != 0) {
            var log = UTF_8.decode(takeSized(in)).toString();
            entries.add(new Entry(log, in.getLong(), in.getLong(), in.getLong(), in.getInt(), takeSized(in)));
        }
        return entries;
    }

    private static ByteBuffer takeSized(ByteBuffer in) {
        var length = in.getShort();
        var bytes = in.slice(in.position(), length);
        in.position(in.position() + length);
        return bytes;
    }

    private static int checksum(Checksum checksum, ByteBuffer block, int bytes) {
        checksum.update(block.slice(0, bytes));
        return (int) checksum.getValue();
    }
}
