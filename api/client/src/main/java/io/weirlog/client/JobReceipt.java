package io.weirlog.client;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The receipt of one job. The jobs of a range share the bytes of its first receipt, and rarely need their own.
///
/// @param index the job's place in its range; 0 for a job that came singly
record JobReceipt(ByteString first, int index) {
    private static final int OFFSET_AT = 37;

    boolean follows(JobReceipt other) {
        return index == other.index + 1 && first.equals(other.first);
    }

    /// Returns the form that every call and every broker accepts, by the rule of `ReceiptRange` in `queue.proto`.
    ByteString bytes() {
        if (index == 0) {
            return first;
        }
        var bytes = first.toByteArray();
        var fields = ByteBuffer.wrap(bytes);
        fields.putLong(OFFSET_AT, fields.getLong(OFFSET_AT) + index);
        var crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - Integer.BYTES);
        fields.putInt(bytes.length - Integer.BYTES, (int) crc.getValue());
        return ByteString.copyFrom(bytes);
    }
}
