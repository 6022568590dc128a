package io.weirlog.log;

import io.weirlog.common.Crc;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/// Distinguishes a batch that was written completely and damaged later from a torn write.
///
/// A power failure may leave a whole batch with a wrong CRC, and sound batches behind it, so neither shows damage. But
/// it loses runs of bytes, and hardly ever leaves a batch that is one bit away from its CRC.
final class WrongBit {
    /// The polynomial of CRC32C, lowest bit first.
    private static final int POLYNOMIAL = 0x82F63B78;

    private WrongBit() {}

    /// Returns whether a rejected batch fits its CRC, as it is or with one other bit in its length, CRC or content.
    ///
    /// @param rest the remaining bytes of a segment, from the start of the batch
    static boolean explains(ByteBuffer rest) {
        if (rest.limit() < BatchFormat.HEADER_BYTES) {
            return false;
        }
        var batch = RecordBatch.at(rest, 0);
        var length = rest.getInt(BatchFormat.LENGTH_AT);
        if (batch.magic() != BatchFormat.MAGIC) {
            return fits(rest, length);
        }
        for (var bit = 0; bit < Integer.SIZE; bit++) {
            if (fits(rest, length ^ (1 << bit))) {
                return true;
            }
        }
        if (!isWithin(rest, length)) {
            return false;
        }
        var syndrome = syndrome(rest, length);
        return syndrome == 0
                || locate(syndrome, batch.sizeBytes() - BatchFormat.CRC_AT).isPresent();
    }

    /// Flips the one bit of the content that makes it fit a CRC32C, if there is such a bit.
    static void correct(ByteBuffer content, int storedCrc) {
        var syndrome = Crc.of(content) ^ storedCrc;
        var bit = syndrome == 0
                ? 0
                : locate(syndrome, content.limit() + Integer.BYTES).orElse(0);
        if (bit >= Integer.SIZE) {
            var at = content.limit() - 1 - (int) ((bit - Integer.SIZE) / Byte.SIZE);
            content.put(at, (byte) (content.get(at) ^ (0x80 >>> (bit % Byte.SIZE))));
        }
    }

    private static boolean fits(ByteBuffer rest, int length) {
        return isWithin(rest, length) && syndrome(rest, length) == 0;
    }

    private static boolean isWithin(ByteBuffer rest, int length) {
        return length >= BatchFormat.HEADER_BYTES - BatchFormat.PREFIX_BYTES
                && length <= rest.limit() - BatchFormat.PREFIX_BYTES;
    }

    /// The bits in which the stored and the computed CRC differ.
    private static int syndrome(ByteBuffer rest, int length) {
        return Crc.of(rest.slice(
                        BatchFormat.ATTRIBUTES_AT, BatchFormat.PREFIX_BYTES + length - BatchFormat.ATTRIBUTES_AT))
                ^ rest.getInt(BatchFormat.CRC_AT);
    }

    /// A CRC is linear, so the syndrome of a wrong bit depends on its position alone. Each step of the CRC's register
    /// yields the next one: first for the bits of the stored CRC, then for those of the content from its end.
    private static OptionalLong locate(int syndrome, int bytes) {
        var ofOneBit = Integer.MIN_VALUE;
        for (var bit = 0L; bit < (long) bytes * Byte.SIZE; bit++) {
            if (ofOneBit == syndrome) {
                return OptionalLong.of(bit);
            }
            ofOneBit = (ofOneBit >>> 1) ^ (-(ofOneBit & 1) & POLYNOMIAL);
        }
        return OptionalLong.empty();
    }
}
