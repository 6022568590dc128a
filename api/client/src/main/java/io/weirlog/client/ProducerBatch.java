package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.weirlog.common.Invariant;
import io.weirlog.record.ArraySource;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordReader;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Payload;
import io.weirlog.wire.Problems;
import io.weirlog.wire.ReceivedPayload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Records of one partition that are sent together, with their callbacks.
///
/// A batch is filled under its lane's lock, encoded by the thread that shut it, and then owned by the sender. Its array
/// is reused once the batch is complete and gRPC has read every attempt.
final class ProducerBatch {
    private static final DeferredLog LOG = new DeferredLog(ProducerBatch.class);

    private final PartitionRef partition;
    private ByteString topicId;
    private final long createdNanos;
    private final Encoding encoding;
    private final RecordBatchBuilder builder;
    private final ArrayList<SendCallback> callbacks;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private long reservedBytes;
    private boolean open = true;
    private volatile @Nullable ReceivedPayload encoded;
    private volatile @Nullable Throwable unencodable;
    private boolean released;

    // Only the sender thread accesses these fields.
    private int attempts;
    private long sentNanos;
    private Optional<TopicMetadata> topicWhenSent = Optional.empty();
    private long answerDueNanos;
    private boolean completed;
    private boolean stamped;
    private Optional<ProducerNumbers> numbers = Optional.empty();

    record Encoding(Compression compression, boolean isTransactional, ArraySource arrays) {}

    /// @param initialBytes the initial capacity in bytes
    /// @param initialRecords the initial capacity for callbacks
    ProducerBatch(
            PartitionRef partition,
            ByteString topicId,
            long createdNanos,
            Encoding encoding,
            int initialBytes,
            int initialRecords) {
        this.partition = partition;
        this.topicId = topicId;
        this.createdNanos = createdNanos;
        this.encoding = encoding;
        this.callbacks = new ArrayList<>(initialRecords);
        this.builder = new RecordBatchBuilder(encoding.compression(), initialBytes, encoding.arrays());
        if (encoding.isTransactional()) {
            builder.transactional();
        }
    }

    PartitionRef partition() {
        return partition;
    }

    /// Returns the id of the target topic, which guards against a topic recreated under the same name.
    ByteString topicId() {
        return topicId;
    }

    /// Addresses a shut batch to its topic's copy, if the client has moved to another site.
    void follow(TopicMetadata topic) {
        if (topic.continues(topicId)) {
            topicId = topic.idBytes();
        }
    }

    long createdNanos() {
        return createdNanos;
    }

    /// Returns whether the batch accepts more records. This method and the next four need the lane's lock.
    boolean isOpen() {
        return open;
    }

    /// Whether another record for this topic fits into this batch.
    boolean takes(ByteString topicId, long recordBytes, int batchBytesMax) {
        return open && builder.estimatedBytes() + recordBytes <= batchBytesMax && this.topicId.equals(topicId);
    }

    void add(ProducerRecord record, long recordBytes, SendCallback callback) {
        // Grow the list first, so that running out of memory cannot leave a record without a callback.
        callbacks.ensureCapacity(callbacks.size() + 1);
        builder.append(record.timestampMillisOrNow(), record.key(), record.value(), record.headers());
        callbacks.add(callback);
        reservedBytes += recordBytes;
    }

    int estimatedBytes() {
        return builder.estimatedBytes();
    }

    void shut() {
        open = false;
    }

    /// Encodes the records; [#stamp] adds the checksum later. Call it once, after [#shut], and outside the lane's
    /// lock, because compression is slow.
    void encode() {
        try {
            var bytes = inFittingArray(builder.buildUnsealed());
            builder.release();
            keep(Payload.of(bytes, () -> encoding.arrays().giveBack(array(bytes))));
        } catch (Throwable e) {
            // Possible causes are too little memory or a codec that cannot load. The sender reports the failure.
            unencodable = e;
        }
    }

    /// Moves the bytes to a smaller array if they fill less than 75% of theirs, as after good compression.
    private ByteBuffer inFittingArray(ByteBuffer bytes) {
        if (bytes.remaining() >= array(bytes).length * 3L / 4) {
            return bytes;
        }
        var smaller = ByteBuffer.wrap(encoding.arrays().take(bytes.remaining()), 0, bytes.remaining());
        smaller.put(0, bytes, 0, bytes.remaining());
        encoding.arrays().giveBack(array(bytes));
        return smaller;
    }

    @SuppressWarnings("ByteBufferBackingArray") // The builder makes each batch in an array of its own.
    private static byte[] array(ByteBuffer bytes) {
        return bytes.array();
    }

    private synchronized void keep(ReceivedPayload bytes) {
        encoded = bytes;
        if (released) {
            // The batch expired while it was being encoded.
            bytes.close();
        }
    }

    /// Releases a completed batch's memory.
    synchronized void release() {
        released = true;
        if (encoded != null) {
            encoded.close();
        }
    }

    /// Returns the error if encoding failed.
    Optional<Problem> unencodable() {
        return Optional.ofNullable(unencodable)
                .map(failure -> Problems.problem(
                        Status.Code.INTERNAL,
                        ErrorReason.ERROR_REASON_UNSPECIFIED,
                        "records of " + partition + " cannot be encoded here with compression "
                                + encoding.compression().name().toLowerCase(Locale.ROOT) + ": " + failure));
    }

    /// Splits this batch into two encoded batches, each with half of the records and their callbacks.
    List<ProducerBatch> halves() {
        var batch = RecordBatch.of(encoded().duplicate());
        var first = part(batch.sizeBytes());
        var second = part(batch.sizeBytes());
        try {
            var records = RecordReader.open(batch, Integer.MAX_VALUE);
            for (var i = 0; records.next(); i++) {
                var part = i < callbacks.size() / 2 ? first : second;
                part.builder.append(
                        records.timestampMillis(), records.keyCopy(), records.valueCopy(), records.headers());
                part.callbacks.add(callbacks.get(i));
            }
        } catch (MalformedBatchException e) {
            throw new IllegalStateException("a batch that was just made cannot be read", e);
        }
        first.reservedBytes = reservedBytes / 2;
        second.reservedBytes = reservedBytes - first.reservedBytes;
        first.encode();
        second.encode();
        completed = true;
        var unused = CompletableFuture.allOf(first.done, second.done).thenRun(() -> done.complete(null));
        return List.of(first, second);
    }

    private ProducerBatch part(int initialBytes) {
        var part = new ProducerBatch(partition, topicId, createdNanos, encoding, initialBytes, recordCount());
        part.shut();
        return part;
    }

    /// Writes the checksum and, if given, the producer id, epoch and base sequence.
    void stamp(Optional<ProducerNumbers> numbers) {
        if (stamped && this.numbers.equals(numbers)) {
            return;
        }
        stamped = true;
        this.numbers = numbers;
        if (numbers.isPresent()) {
            var producer = numbers.get().producer();
            RecordBatch.stampProducer(
                    encoded(),
                    0,
                    producer.producerId(),
                    producer.epoch(),
                    numbers.get().baseSequence());
        } else {
            RecordBatch.stampCrc(encoded(), 0);
        }
    }

    int recordCount() {
        return callbacks.size();
    }

    /// Returns whether encoding has finished or failed; see [#unencodable].
    boolean isEncoded() {
        return encoded != null || unencodable != null;
    }

    /// Returns the bytes to send. They change only while no attempt is in flight.
    ByteBuffer encoded() {
        return payload().buffer();
    }

    int encodedBytes() {
        return payload().length();
    }

    /// Returns the payload for one send attempt. gRPC closes it after reading it.
    Payload attempt() {
        Invariant.check(!released, "the memory of a batch of %s may hold another one by now", partition);
        return payload().share();
    }

    private ReceivedPayload payload() {
        var bytes = encoded;
        if (bytes == null) {
            throw new IllegalStateException("the batch is not encoded yet");
        }
        return bytes;
    }

    long reservedBytes() {
        return reservedBytes;
    }

    int attempts() {
        return attempts;
    }

    /// @param topic the metadata at the time of the attempt
    void attempted(long sentNanos, TopicMetadata topic, long answerDueNanos) {
        this.attempts++;
        this.sentNanos = sentNanos;
        this.topicWhenSent = Optional.of(topic);
        this.answerDueNanos = answerDueNanos;
    }

    /// Returns the time of the last send attempt.
    long sentNanos() {
        return sentNanos;
    }

    /// Returns whether the leader has changed or the topic was recreated since the last attempt.
    boolean isOvertakenBy(TopicMetadata topic) {
        return topicWhenSent.isPresent() && topic.isLedAnew(partition.partition(), topicWhenSent.get());
    }

    /// Returns the response deadline, after which the stream counts as broken.
    long answerDueNanos() {
        return answerDueNanos;
    }

    /// Returns a future that completes when all callbacks have run.
    CompletableFuture<Void> done() {
        return done;
    }

    /// Returns whether the batch was completed or split. A response may still arrive.
    boolean isCompleted() {
        return completed;
    }

    void succeed(BatchReceipt receipt) {
        completed = true;
        for (var i = 0; i < callbacks.size(); i++) {
            try {
                callbacks.get(i).onAcknowledged(new Acknowledgement(receipt, i));
            } catch (Throwable e) {
                LOG.error("a callback for a record of {} failed", partition, e);
            }
        }
        done.complete(null);
    }

    void fail(WeirlogException failure, UnreportedFailures unreported) {
        completed = true;
        for (var callback : callbacks) {
            try {
                callback.onFailed(failure);
            } catch (Throwable e) {
                LOG.error("a callback for a record of {} failed", partition, e);
                unreported.add(failure);
            }
        }
        done.complete(null);
    }
}
