package io.weirlog.server.grpc.mover;

import com.google.protobuf.ByteString;
import io.weirlog.common.InvariantViolation;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.Death;
import io.weirlog.coordinator.queue.QueueReply;
import io.weirlog.coordinator.queue.Receipt;
import io.weirlog.server.grpc.RecordCodec;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.Header;
import io.weirlog.v1.Record;
import java.util.Set;

/// The copy of a dead job: its key, value and headers, and further headers with its origin and reason as text. It gets
/// a new timestamp, so that the dead topic's retention counts from the job's death.
///
/// @param bytes an upper bound of its encoded size in a batch
record DeadLetter(Receipt receipt, Record record, long bytes) {
    private static final String PREFIX = "weirlog.dead.";
    private static final Set<String> ORIGIN =
            Set.of(PREFIX + "topic", PREFIX + "partition", PREFIX + "offset", PREFIX + "timestamp");

    /// @param topic from which the job was read
    static DeadLetter of(QueueReply.DyingRange dying, String topic, ConsumedRecord job) {
        var letter = Record.newBuilder();
        if (job.hasKey()) {
            letter.setKey(job.getKey());
        }
        if (job.hasValue()) {
            letter.setValue(job.getValue());
        }
        // A kicked job keeps its first origin. Other headers with the prefix go, so they neither pile up nor mislead.
        boolean wasKicked = topic.equals(dying.deadTopic());
        job.getHeadersList().stream()
                .filter(header ->
                        !header.getKey().startsWith(PREFIX) || (wasKicked && ORIGIN.contains(header.getKey())))
                .forEach(letter::addHeaders);
        var range = dying.range();
        if (!wasKicked) {
            letter.addHeaders(header("topic", topic))
                    .addHeaders(header("partition", range.partition().partition()))
                    .addHeaders(header("offset", job.getOffset()))
                    .addHeaders(header("timestamp", RecordCodec.millis(job.getTimestamp())));
        }
        var record = letter.addHeaders(header("queue", dying.queue()))
                .addHeaders(header("attempts", range.attempt()))
                .addHeaders(header("cause", name(dying.death().cause())))
                .addHeaders(header("reason", dying.death().reason()))
                .build();
        return new DeadLetter(
                range.receipt(dying.queue(), new Offset(job.getOffset())), record, RecordCodec.encodedBytesMax(record));
    }

    private static Header header(String name, Object value) {
        return Header.newBuilder()
                .setKey(PREFIX + name)
                .setValue(ByteString.copyFromUtf8(value.toString()))
                .build();
    }

    private static String name(Death.Cause cause) {
        return switch (cause) {
            case BURIED -> "buried";
            case ATTEMPTS_EXHAUSTED -> "attempts-exhausted";
            case LEASE_EXPIRED -> "lease-expired";
            case REDRIVEN -> throw new InvariantViolation("Q12: a redriven letter is copied to the dead topic");
        };
    }
}
