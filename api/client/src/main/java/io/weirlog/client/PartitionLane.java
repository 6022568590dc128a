package io.weirlog.client;

import io.weirlog.record.ArraySource;
import io.weirlog.record.BatchFormat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Holds one partition's batches. This object's lock guards the unsent ones, which application threads share with the
/// sender; nothing slow runs under it. Only the sender accesses the sent ones.
final class PartitionLane {
    /// Records count as small if this many fit in a batch. Larger ones could leave half of a full-size array empty.
    private static final int SMALL_RECORDS_MIN = 8;

    private static final int INITIAL_BYTES_MIN = 1024;

    private final PartitionRef partition;
    private final ProducerOptions options;
    private final ProducerBatch.Encoding encoding;
    private final IntSupplier aheadBytesMax;
    private final Consumer<ProducerBatch> onBegan;
    private final SendWindow<ProducerBatch> window;

    private final Deque<ProducerBatch> waiting = new ArrayDeque<>();
    private int lastBatchBytes = INITIAL_BYTES_MIN;
    private int lastBatchRecords;
    /// The topic's batch size limit, estimated from rejections. It may be below the broker's request limit.
    private int batchBytesMax = Integer.MAX_VALUE;
    private boolean active;
    private boolean ended;

    private volatile boolean isSticky;

    // Only the sender thread accesses these fields.
    private OptionalLong sentNanos = OptionalLong.empty();
    private long retryAtNanos = System.nanoTime();
    private @Nullable ProduceStream stream;

    /// @param arrays supplies the arrays for batches
    /// @param aheadBytesMax the most bytes that a new batch may preallocate
    /// @param onBegan called with each new batch before the sender can see it
    PartitionLane(
            PartitionRef partition,
            ProducerOptions options,
            ArraySource arrays,
            IntSupplier aheadBytesMax,
            Consumer<ProducerBatch> onBegan) {
        this.partition = partition;
        this.options = options;
        this.encoding = new ProducerBatch.Encoding(
                options.compression(), !options.transactionalId().isEmpty(), arrays);
        this.aheadBytesMax = aheadBytesMax;
        this.onBegan = onBegan;
        this.window = options.isIdempotent()
                ? new SequencedWindow<>(options.maxInFlightPerPartition(), ProducerBatch::recordCount)
                : new OrderedWindow<>(options.maxInFlightPerPartition());
    }

    PartitionRef partition() {
        return partition;
    }

    /// Notes that records without a partition come here. They move on, and would find each partition quiet.
    void takesStickyRecords() {
        isSticky = true;
    }

    void sent(long nowNanos) {
        sentNanos = OptionalLong.of(nowNanos);
    }

    /// Returns the time of the last send, if that shows how busy the lane's records keep the producer.
    OptionalLong sentNanos() {
        return isSticky ? OptionalLong.empty() : sentNanos;
    }

    /// The result of offering a record.
    ///
    /// @param taken false if the record needs a new batch that is not allowed, or the lane has ended
    /// @param activated whether the lane was idle, so that the sender must be notified
    /// @param shut a batch that is full now; the caller must encode it
    record Offer(boolean taken, boolean activated, @Nullable ProducerBatch shut) {
        /// The common result: the record joined an open batch, and needs no further action.
        static final Offer JOINED = new Offer(true, false, null);

        /// The record was not accepted, because similar small records have filled the open batch.
        static final Offer FULL = new Offer(false, false, null);

        private static final Offer NOT_TAKEN = new Offer(false, false, null);
    }

    /// Whether a record may start a new batch, and how much memory that batch preallocates.
    enum NewBatch {
        NONE,
        /// The size of the partition's last batch, limited by the lane's share of the memory.
        LIKE_LAST,
        /// The full batch size, for records that have just filled a batch of another partition. A topic has one
        /// such batch at a time.
        FULL_SIZE
    }

    /// @param topic the metadata of the record's topic
    synchronized Offer offer(
            TopicMetadata topic,
            ProducerRecord record,
            long recordBytes,
            SendCallback callback,
            int brokerBytesMax,
            NewBatch newBatch) {
        var bytesMax = Math.min(brokerBytesMax, batchBytesMax);
        var tail = waiting.peekLast();
        if (tail != null && tail.takes(topic.idBytes(), recordBytes, bytesMax)) {
            tail.add(record, recordBytes, callback);
            return tail.estimatedBytes() < bytesMax ? Offer.JOINED : new Offer(true, false, shut(tail));
        }
        if (newBatch == NewBatch.NONE || ended) {
            return tail != null
                            && tail.isOpen()
                            && tail.topicId().equals(topic.idBytes())
                            && tail.recordCount() >= SMALL_RECORDS_MIN
                            && recordBytes <= bytesMax / SMALL_RECORDS_MIN
                    ? Offer.FULL
                    : Offer.NOT_TAKEN;
        }
        return begin(topic, record, recordBytes, callback, bytesMax, newBatch);
    }

    private Offer begin(
            TopicMetadata topic,
            ProducerRecord record,
            long recordBytes,
            SendCallback callback,
            int bytesMax,
            NewBatch newBatch) {
        var tail = waiting.peekLast();
        var full = tail != null && tail.isOpen() ? tail : null;
        if (full != null) {
            learnFrom(full);
        }
        var aheadBytes = newBatch == NewBatch.FULL_SIZE
                ? bytesMax
                : Math.min(Math.min(lastBatchBytes, bytesMax), aheadBytesMax.getAsInt());
        var initialBytes =
                (int) Math.min(Integer.MAX_VALUE - 8, Math.max(aheadBytes, BatchFormat.HEADER_BYTES + recordBytes));
        var initialRecords = newBatch == NewBatch.FULL_SIZE
                ? (int) (bytesMax / recordBytes * 17 / 16)
                : (int) ((long) lastBatchRecords * aheadBytes / lastBatchBytes);
        var batch = new ProducerBatch(
                partition, topic.idBytes(), System.nanoTime(), encoding, initialBytes, initialRecords);
        batch.add(record, recordBytes, callback);
        var offer = new Offer(true, !active, full);
        onBegan.accept(batch);
        waiting.addLast(batch);
        active = true;
        // Shut the full batch last. If an allocation above failed after shutting it, no caller would encode it.
        if (full != null) {
            full.shut();
        }
        return offer;
    }

    /// Lowers the size limit for this partition's batches.
    synchronized void limitBatchBytes(int bytes) {
        batchBytesMax = Math.min(batchBytesMax, bytes);
    }

    /// Returns whether a batch was filled under a much higher size limit than applies now.
    synchronized boolean isOversized(ProducerBatch batch, int producerBytesMax) {
        return batch.recordCount() > 1 && batch.encodedBytes() > Math.min(producerBytesMax, batchBytesMax) * 3L / 2;
    }

    /// Puts already encoded batches at the head of the queue.
    synchronized void putFirst(List<ProducerBatch> batches) {
        for (var i = batches.size() - 1; i >= 0; i--) {
            waiting.addFirst(batches.get(i));
        }
    }

    private ProducerBatch shut(ProducerBatch batch) {
        learnFrom(batch);
        batch.shut();
        return batch;
    }

    /// Sizes the next batch slightly above this one, so that its buffers probably need not grow.
    private void learnFrom(ProducerBatch batch) {
        lastBatchRecords = batch.recordCount() + batch.recordCount() / 16;
        lastBatchBytes = Math.max(INITIAL_BYTES_MIN, batch.estimatedBytes() + batch.estimatedBytes() / 16);
    }

    /// Removes the oldest batch, unless another thread is encoding it. The caller must encode it if necessary.
    synchronized Optional<ProducerBatch> takeSendable() {
        var head = waiting.peekFirst();
        if (head == null || !(head.isOpen() || head.isEncoded())) {
            return Optional.empty();
        }
        if (head.isOpen()) {
            shut(head);
        }
        return Optional.of(waiting.removeFirst());
    }

    /// Returns the time until the oldest batch is due, or empty if another thread must first add or encode one.
    ///
    /// @param lingersNanos how much longer an open batch waits
    synchronized OptionalLong sendableInNanos(ToLongFunction<ProducerBatch> lingersNanos) {
        var head = waiting.peekFirst();
        if (head == null || !(head.isOpen() || head.isEncoded())) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(head.isOpen() ? Math.max(0, lingersNanos.applyAsLong(head)) : 0);
    }

    /// Removes the unsent batches that are past the delivery timeout.
    synchronized List<ProducerBatch> takeExpired(long nowNanos) {
        var expired = new ArrayList<ProducerBatch>();
        for (var head = waiting.peekFirst();
                head != null
                        && nowNanos - head.createdNanos()
                                >= options.deliveryTimeout().toNanos();
                head = waiting.peekFirst()) {
            head.shut();
            expired.add(waiting.removeFirst());
        }
        return expired;
    }

    /// Removes all unsent batches.
    synchronized List<ProducerBatch> takeAll() {
        waiting.forEach(ProducerBatch::shut);
        var all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    /// Removes all unsent batches and rejects further records.
    synchronized List<ProducerBatch> end() {
        ended = true;
        return takeAll();
    }

    /// Marks the lane idle if it is empty, and returns whether it is idle. The next [#offer] then reports `activated`.
    synchronized boolean deactivate() {
        if (waiting.isEmpty() && window.isEmpty()) {
            active = false;
        }
        return !active;
    }

    SendWindow<ProducerBatch> window() {
        return window;
    }

    /// Returns the stream of the last send. While any batch is in flight, new ones must use the same stream.
    Optional<ProduceStream> stream() {
        return Optional.ofNullable(stream);
    }

    void stream(ProduceStream stream) {
        this.stream = stream;
    }

    /// How long until refused batches may be sent again; 0 if they may now.
    long retryInNanos(long nowNanos) {
        return Math.max(0, retryAtNanos - nowNanos);
    }

    void retryAt(long nanos) {
        retryAtNanos = nanos;
    }
}
