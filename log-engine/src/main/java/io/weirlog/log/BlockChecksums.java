package io.weirlog.log;

import io.weirlog.common.Crc;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// Checksums of the entries that a transaction index must hold, one for each block of about 4 KiB. They are kept in
/// memory, so that each lookup can validate what it reads. Immutable for readers: [#plus] shares the array, and writes
/// only behind this value's part of it.
final class BlockChecksums {
    private static final int BLOCK_ENTRIES = 120;
    static final int BLOCK_BYTES = BLOCK_ENTRIES * TransactionIndex.ENTRY_BYTES;
    static final BlockChecksums NONE = new BlockChecksums(0, new int[0], 0);

    private final int entries;
    private final int[] ofFullBlocks;
    private final int ofRest;

    private BlockChecksums(int entries, int[] ofFullBlocks, int ofRest) {
        this.entries = entries;
        this.ofFullBlocks = ofFullBlocks;
        this.ofRest = ofRest;
    }

    static BlockChecksums of(List<AbortedTransaction> aborted) {
        var checksums = NONE;
        var entry = ByteBuffer.allocate(TransactionIndex.ENTRY_BYTES);
        for (var transaction : aborted) {
            TransactionIndex.put(entry.clear(), transaction);
            checksums = checksums.plus(entry.flip());
        }
        return checksums;
    }

    /// Returns the checksums with one more entry. Keep only one result per instance, because results share the array.
    BlockChecksums plus(ByteBuffer entry) {
        var sum = ofRest + sumOf(entry);
        if ((entries + 1) % BLOCK_ENTRIES != 0) {
            return new BlockChecksums(entries + 1, ofFullBlocks, sum);
        }
        var block = entries / BLOCK_ENTRIES;
        var full = block < ofFullBlocks.length ? ofFullBlocks : Arrays.copyOf(ofFullBlocks, 2 * block + 1);
        full[block] = sum;
        return new BlockChecksums(entries + 1, full, 0);
    }

    int entries() {
        return entries;
    }

    int blocks() {
        return Math.ceilDiv(entries, BLOCK_ENTRIES);
    }

    int bytesOf(int block) {
        return Math.min(BLOCK_ENTRIES, entries - block * BLOCK_ENTRIES) * TransactionIndex.ENTRY_BYTES;
    }

    /// @param bytes the block's content between position and limit, with the length from [#bytesOf]
    boolean fits(int block, ByteBuffer bytes) {
        return sumOf(bytes) == (block < entries / BLOCK_ENTRIES ? ofFullBlocks[block] : ofRest);
    }

    /// Whether a file begins with all these entries.
    boolean fitsFile(ByteBuffer file) {
        if (file.limit() / TransactionIndex.ENTRY_BYTES < entries) {
            return false;
        }
        for (var block = 0; block < blocks(); block++) {
            if (!fits(block, file.slice(block * BLOCK_BYTES, bytesOf(block)))) {
                return false;
            }
        }
        return true;
    }

    /// Sums the entries' CRCs. A sum can be updated on append without reading the earlier entries.
    private static int sumOf(ByteBuffer bytes) {
        var sum = 0;
        for (var at = bytes.position(); at < bytes.limit(); at += TransactionIndex.ENTRY_BYTES) {
            sum += Crc.of(bytes.slice(at, TransactionIndex.ENTRY_BYTES));
        }
        return sum;
    }
}
