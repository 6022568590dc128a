package io.weirlog.client;

import io.weirlog.client.PartitionLane.NewBatch;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Holds the pending records: the lanes of all partitions and their shared memory. Thread-safe, because application
/// threads add records while the sender takes them.
final class RecordAccumulator {
    /// New batches may together preallocate the buffer memory divided by this number.
    private static final int AHEAD_PART = 4;

    private final ProducerOptions options;
    private final BufferMemory memory;
    private final BatchArrays arrays;
    private final BatchSize batchSize;
    private final ConcurrentMap<String, TopicLanes> topics = new ConcurrentHashMap<>();
    private final AtomicInteger laneCount = new AtomicInteger();
    /// Lanes that have become active since the sender last looked; each is in here at most once.
    private final Queue<PartitionLane> activated = new ConcurrentLinkedQueue<>();
    private final Set<ProducerBatch> incomplete = ConcurrentHashMap.newKeySet();
    private volatile boolean ended;

    RecordAccumulator(ProducerOptions options) {
        this.options = options;
        this.memory = new BufferMemory(options.bufferBytes());
        this.arrays = new BatchArrays(memory);
        this.batchSize = new BatchSize(options, Runtime.getRuntime().maxMemory(), System.nanoTime());
    }

    BufferMemory memory() {
        return memory;
    }

    BatchArrays arrays() {
        return arrays;
    }

    BatchSize batchSize() {
        return batchSize;
    }

    /// The result of adding a record.
    enum Added {
        /// The record joined an open batch, so the sender need not wake up.
        JOINED,
        /// The record was added, and the caller must wake the sender.
        WAKE,
        /// The record was not accepted, because the producer is closed.
        ENDED
    }

    /// Adds a record whose memory is reserved.
    ///
    /// @param partition empty for any partition
    @SuppressWarnings("ReferenceEquality") // Offer.FULL differs from other refusals only by identity.
    Added add(TopicMetadata topic, OptionalInt partition, ProducerRecord record, long bytes, SendCallback callback) {
        var lanes = topics.get(topic.name());
        if (lanes == null) {
            lanes = begin(topic);
        }
        var batchBytesMax = batchSize.bytes();
        if (partition.isPresent()) {
            var lane = lanes.lane(topic.ref(partition.getAsInt()));
            return taken(
                    lane, lane.offer(topic, record, bytes, callback, batchBytesMax, unlessEnded(NewBatch.LIKE_LAST)));
        }
        var sticky = lanes.sticky();
        var current = sticky.current(topic);
        if (!topic.isEligible(current)) {
            current = sticky.next(topic, current);
        }
        var lane = lanes.lane(topic.ref(current));
        var offer = lane.offer(topic, record, bytes, callback, batchBytesMax, NewBatch.NONE);
        if (!offer.taken()) {
            var isFull = offer == PartitionLane.Offer.FULL;
            if (isFull || !sticky.hasRoom(bytes, batchBytesMax) || sticky.hasLasted(options.stickyTime())) {
                lane = lanes.lane(topic.ref(sticky.next(topic, current)));
            }
            lane.takesStickyRecords();
            var newBatch = isFull ? NewBatch.FULL_SIZE : NewBatch.LIKE_LAST;
            offer = lane.offer(topic, record, bytes, callback, batchBytesMax, unlessEnded(newBatch));
            if (!options.hasFixedLinger()) {
                sticky.began(options.linger());
            }
        }
        sticky.added(bytes);
        return taken(lane, offer);
    }

    private NewBatch unlessEnded(NewBatch wanted) {
        return ended ? NewBatch.NONE : wanted;
    }

    private TopicLanes begin(TopicMetadata topic) {
        return topics.computeIfAbsent(topic.name(), name -> {
            var first = ThreadLocalRandom.current().nextInt(topic.partitionCount());
            return new TopicLanes(new StickyPartition(first), this::begin);
        });
    }

    private PartitionLane begin(PartitionRef partition) {
        laneCount.incrementAndGet();
        return new PartitionLane(partition, options, arrays, this::aheadBytesMax, incomplete::add);
    }

    /// Returns one lane's share of the preallocation limit. Each lane has at most one open batch.
    private int aheadBytesMax() {
        return (int) Math.min(Integer.MAX_VALUE, memory.sizeBytes() / AHEAD_PART / laneCount.get());
    }

    @SuppressWarnings("ReferenceEquality") // An offer that began a batch may equal Offer.JOINED.
    private Added taken(PartitionLane lane, PartitionLane.Offer offer) {
        if (offer == PartitionLane.Offer.JOINED) {
            return Added.JOINED;
        }
        if (offer.shut() != null) {
            offer.shut().encode();
        }
        if (offer.activated()) {
            activated.add(lane);
        }
        return offer.taken() ? Added.WAKE : Added.ENDED;
    }

    @Nullable
    PartitionLane pollActivated() {
        return activated.poll();
    }

    /// The lane of a partition that records were added for.
    PartitionLane lane(PartitionRef partition) {
        return Objects.requireNonNull(topics.get(partition.topic()), "no lane").lane(partition);
    }

    List<PartitionLane> lanes() {
        return topics.values().stream().flatMap(topic -> topic.all().stream()).toList();
    }

    /// Removes a completed batch and frees its memory.
    void completed(ProducerBatch batch) {
        if (incomplete.remove(batch)) {
            // Return the array first, because a thread waiting for the memory will need one.
            batch.release();
            memory.release(batch.reservedBytes());
        }
    }

    /// Replaces a split batch with its parts, which inherit its memory reservation.
    void replaced(ProducerBatch batch, List<ProducerBatch> parts) {
        // Swap atomically, or a concurrent flush could miss both the batch and its parts.
        synchronized (incomplete) {
            incomplete.addAll(parts);
            incomplete.remove(batch);
        }
        batch.release();
    }

    /// Returns a snapshot of the incomplete batches.
    List<ProducerBatch> incomplete() {
        synchronized (incomplete) {
            return List.copyOf(incomplete);
        }
    }

    /// Rejects new batches and empties the array pool. Returns all lanes, whose waiting batches the caller must fail.
    List<PartitionLane> end() {
        ended = true;
        arrays.close();
        return lanes();
    }
}
