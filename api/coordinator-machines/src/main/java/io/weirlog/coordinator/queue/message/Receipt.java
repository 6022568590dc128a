package io.weirlog.coordinator.queue.message;

import com.google.protobuf.ByteString;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/// Names one delivery of one record. All numbers of its bytes are big-endian:
///
/// ```
/// version:1 | incarnation:8 | lease:8 | topic id:16 | partition:4 | offset:8 | queue:UTF-8 | CRC32C:4
/// ```
///
/// The checksum detects damage. A receipt is no secret, and grants no right. `ReceiptRange` in `queue.proto` fixes the
/// places of the offset and the checksum.
///
/// @param suspect is stored as version 2. It tells a stream that takes the job over to deliver nothing else.
public record Receipt(String queue, Claim.Lease lease, TopicPartition partition, Offset offset, boolean suspect) {
    private static final byte VERSION = 1;
    private static final byte SUSPECT_VERSION = 2;
    private static final int FIXED_BYTES = 49;
    private static final int BYTES_MAX = FIXED_BYTES + 3 * QueueLimits.NAME_CHARS_MAX;

    /// Returns the receipt of a later record under the same lease.
    public Receipt plus(int records) {
        return new Receipt(queue, lease, partition, offset.plus(records), suspect);
    }

    public Settlement settle(LeaseVerdict verdict) {
        return new Settlement(lease, partition, offset, 1, verdict);
    }

    public ByteString toBytes() {
        var name = queue.getBytes(StandardCharsets.UTF_8);
        var topic = partition.topicId().value();
        var bytes = new byte[FIXED_BYTES + name.length];
        ByteBuffer.wrap(bytes)
                .put(suspect ? SUSPECT_VERSION : VERSION)
                .putLong(lease.incarnation())
                .putLong(lease.number())
                .putLong(topic.getMostSignificantBits())
                .putLong(topic.getLeastSignificantBits())
                .putInt(partition.partition())
                .putLong(offset.value())
                .put(name)
                .putInt(checksum(bytes));
        return ByteString.copyFrom(bytes);
    }

    /// Returns empty if the bytes are damaged or no receipt.
    public static Optional<Receipt> parse(ByteString encoded) {
        if (encoded.size() <= FIXED_BYTES || encoded.size() > BYTES_MAX) {
            return Optional.empty();
        }
        var bytes = encoded.toByteArray();
        var buffer = ByteBuffer.wrap(bytes);
        byte version = buffer.get();
        if ((version != VERSION && version != SUSPECT_VERSION)
                || buffer.getInt(bytes.length - Integer.BYTES) != checksum(bytes)) {
            return Optional.empty();
        }
        var lease = new Claim.Lease(buffer.getLong(), buffer.getLong());
        var topic = new TopicId(new UUID(buffer.getLong(), buffer.getLong()));
        int partition = buffer.getInt();
        long offset = buffer.getLong();
        if (partition < 0 || offset < 0 || offset == Long.MAX_VALUE) {
            return Optional.empty();
        }
        var queue = new String(bytes, buffer.position(), bytes.length - FIXED_BYTES, StandardCharsets.UTF_8);
        return Optional.of(new Receipt(
                queue, lease, new TopicPartition(topic, partition), new Offset(offset), version == SUSPECT_VERSION));
    }

    private static int checksum(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
