package io.weirlog.server.mover;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.weirlog.common.InvariantViolation;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.Receipt;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.server.partition.RecordCodec;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.Header;
import io.weirlog.v1.Record;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// The copy of a dead job: its key, value and headers, and further headers with its origin and reason as text. It gets
/// a new timestamp, so that the dead topic's retention counts from the job's death.
///
/// @param bytes an upper bound of its encoded size in a batch
record DeadLetter(Receipt receipt, Record record, long bytes) {
    private static final String PREFIX = "weirlog.dead.";
    private static final Set<String> ORIGIN =
            Set.of(PREFIX + "topic", PREFIX + "partition", PREFIX + "offset", PREFIX + "timestamp");

    /// @param topic the topic from which the job was read
    static DeadLetter of(QueueReply.DyingRange dying, String topic, ConsumedRecord job) {
        // A job that was retried from the dead topic keeps its first origin headers. Other headers with the prefix are
        // removed, so they neither pile up nor mislead.
        boolean wasKicked = topic.equals(dying.deadTopic());
        var letter = content(job, wasKicked ? ORIGIN : Set.of());
        var range = dying.range();
        if (!wasKicked) {
            letter.addHeaders(header("topic", topic))
                    .addHeaders(header("partition", range.partition().partition()))
                    .addHeaders(header("offset", job.getOffset()))
                    .addHeaders(header("timestamp", RecordCodec.millis(job.getTimestamp())));
        }
        letter.addHeaders(header("queue", dying.queue()))
                .addHeaders(header("attempts", range.attempt()))
                .addHeaders(header("cause", name(dying.death().cause())))
                .addHeaders(header("reason", dying.death().reason()));
        return of(dying, job, letter);
    }

    private static DeadLetter of(QueueReply.DyingRange dying, ConsumedRecord job, Record.Builder copy) {
        var record = copy.build();
        return new DeadLetter(
                dying.range().receipt(dying.queue(), new Offset(job.getOffset())),
                record,
                RecordCodec.encodedBytesMax(record));
    }

    /// Restores the original job from a dead letter, so that it can return to its topic.
    static DeadLetter redriven(QueueReply.DyingRange dying, ConsumedRecord letter) {
        return of(dying, letter, content(letter, Set.of()));
    }

    /// Returns whether the job fits the limit without the letter's own headers, plain or compressed.
    boolean jobFits(long bytesMax) {
        var job = record.toBuilder().clearHeaders();
        record.getHeadersList().stream()
                .filter(header -> !header.getKey().startsWith(PREFIX))
                .forEach(job::addHeaders);
        return Stream.of(Compression.NONE, Compression.ZSTD).anyMatch(compression -> {
            var batch = new RecordBatchBuilder(compression, Math.toIntExact(BatchFormat.HEADER_BYTES + bytes));
            RecordCodec.append(batch, job.build(), 0);
            return batch.build().remaining() - BatchFormat.HEADER_BYTES <= bytesMax;
        });
    }

    static String originTopic(ConsumedRecord letter) {
        return text(letter, "topic");
    }

    static int originPartition(ConsumedRecord letter) {
        return Objects.requireNonNullElse(Ints.tryParse(text(letter, "partition")), 0);
    }

    private static String text(ConsumedRecord letter, String name) {
        return letter.getHeadersList().stream()
                .filter(header -> header.getKey().equals(PREFIX + name))
                .map(header -> header.getValue().toStringUtf8())
                .findFirst()
                .orElse("");
    }

    /// @param kept the headers with the prefix that stay
    private static Record.Builder content(ConsumedRecord from, Set<String> kept) {
        var copy = Record.newBuilder();
        if (from.hasKey()) {
            copy.setKey(from.getKey());
        }
        if (from.hasValue()) {
            copy.setValue(from.getValue());
        }
        from.getHeadersList().stream()
                .filter(header -> !header.getKey().startsWith(PREFIX) || kept.contains(header.getKey()))
                .forEach(copy::addHeaders);
        return copy;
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
