package io.weirlog.client;

import io.weirlog.record.Compression;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/// The options of a [Producer]. [#defaults] suits most applications.
public final class ProducerOptions {
    private static final int BATCH_BYTES_MIN = 256;
    /// The number of batches that a broker remembers for each producer to detect duplicates.
    private static final int IDEMPOTENT_IN_FLIGHT_MAX = 5;

    private final Builder settings;

    private ProducerOptions(Builder settings) {
        this.settings = settings;
    }

    public static ProducerOptions defaults() {
        return builder().build();
    }

    public static Builder builder() {
        return new Builder();
    }

    /// Returns the acknowledgement level. The default is [Acks#ALL].
    public Acks acks() {
        return settings.acks;
    }

    /// Returns the compression codec for batches. The default is none.
    public Compression compression() {
        return settings.compression;
    }

    /// How long a record may wait for others to fill its batch; default 5 ms.
    ///
    /// Unless you set it, the wait follows the load. A lone record leaves at once, and so does one that the program
    /// waits for while nothing is in flight. Under heavy load, a batch grows for up to 50 ms behind one in flight.
    public Duration linger() {
        return settings.linger;
    }

    boolean hasFixedLinger() {
        return settings.fixedLinger;
    }

    /// How long records without a partition stay with one, unless they fill [#batchBytes] sooner. After this time they
    /// move on with the next batch. Default 10 ms.
    public Duration stickyTime() {
        return settings.stickyTime;
    }

    /// The size at which a batch is full, before compression; a larger record gets a batch of its own.
    ///
    /// The default is 1,000,000. It goes down to 128 KiB on a slow link, and with a small heap or buffer.
    public int batchBytes() {
        return settings.batchBytes;
    }

    boolean hasFixedBatchBytes() {
        return settings.fixedBatchBytes;
    }

    /// Returns the limit on the bytes of pending records. The default is 32 MiB. Their batches may use 25% more memory.
    public long bufferBytes() {
        return settings.bufferBytes;
    }

    /// Returns how long a send may block while waiting for buffer space or topic metadata. The limit applies to
    /// the whole call. The default is 30 s.
    public Duration maxBlock() {
        return settings.maxBlock;
    }

    /// How long a record may take from its send to its acknowledgement, with all retries; default 2 minutes.
    public Duration deliveryTimeout() {
        return settings.deliveryTimeout;
    }

    /// How long one request may wait for its acknowledgement; default 30 s.
    public Duration requestTimeout() {
        return settings.requestTimeout;
    }

    /// Returns whether batches carry sequence numbers, with which brokers discard duplicates. The default is true. An
    /// idempotent producer retries until the delivery timeout, even after an unknown outcome.
    public boolean isIdempotent() {
        return settings.idempotent;
    }

    /// Returns how many batches of one partition may be in flight. With idempotence, the default and the maximum are 5.
    /// Without it, the default is 1.
    ///
    /// Every value preserves order. Without idempotence, a rejected batch is retried only if no later batch was
    /// appended; otherwise its records fail with `NOT_APPENDED`. That cannot happen with a value of 1.
    public int maxInFlightPerPartition() {
        return settings.maxInFlightPerPartition.orElse(settings.idempotent ? IDEMPOTENT_IN_FLIGHT_MAX : 1);
    }

    /// Returns the partitioner for records without an explicit partition. The default is [Partitioner#keyHash].
    public Partitioner partitioner() {
        return settings.partitioner;
    }

    /// Returns the interceptors in calling order. The default is none.
    public List<ProducerInterceptor> interceptors() {
        return settings.interceptors;
    }

    /// Returns the transactional id, or an empty string if the producer is not transactional.
    String transactionalId() {
        return settings.transactionalId;
    }

    /// Returns a copy for this transactional id, with the delivery timeout capped at the transaction timeout.
    ProducerOptions inTransactions(String transactionalId, Duration timeout) {
        var own = settings.copy();
        own.transactionalId = transactionalId;
        own.deliveryTimeout = timeout.compareTo(own.deliveryTimeout) < 0 ? timeout : own.deliveryTimeout;
        return new ProducerOptions(own);
    }

    /// Collects options.
    public static final class Builder {
        private Acks acks = Acks.ALL;
        private Compression compression = Compression.NONE;
        private Duration linger = Duration.ofMillis(5);
        private boolean fixedLinger;
        private Duration stickyTime = Duration.ofMillis(10);
        private int batchBytes = 1_000_000;
        private boolean fixedBatchBytes;
        private long bufferBytes = 32 * 1024 * 1024;
        private Duration maxBlock = Duration.ofSeconds(30);
        private Duration deliveryTimeout = Duration.ofMinutes(2);
        private Duration requestTimeout = Duration.ofSeconds(30);
        private boolean idempotent = true;
        private OptionalInt maxInFlightPerPartition = OptionalInt.empty();
        private Partitioner partitioner = Partitioner.keyHash();
        private List<ProducerInterceptor> interceptors = List.of();
        private String transactionalId = "";

        private Builder() {}

        private Builder copy() {
            var copy = new Builder();
            copy.acks = acks;
            copy.compression = compression;
            copy.linger = linger;
            copy.fixedLinger = fixedLinger;
            copy.stickyTime = stickyTime;
            copy.batchBytes = batchBytes;
            copy.fixedBatchBytes = fixedBatchBytes;
            copy.bufferBytes = bufferBytes;
            copy.maxBlock = maxBlock;
            copy.deliveryTimeout = deliveryTimeout;
            copy.requestTimeout = requestTimeout;
            copy.idempotent = idempotent;
            copy.maxInFlightPerPartition = maxInFlightPerPartition;
            copy.partitioner = partitioner;
            copy.interceptors = interceptors;
            copy.transactionalId = transactionalId;
            return copy;
        }

        public Builder acks(Acks acks) {
            this.acks = acks;
            return this;
        }

        public Builder compression(Compression compression) {
            this.compression = compression;
            return this;
        }

        public Builder linger(Duration linger) {
            this.linger = Checks.notNegative("linger", linger);
            this.fixedLinger = true;
            return this;
        }

        public Builder stickyTime(Duration time) {
            this.stickyTime = Checks.notNegative("stickyTime", time);
            return this;
        }

        public Builder batchBytes(int bytes) {
            this.batchBytes = (int) Checks.atLeast("batchBytes", bytes, BATCH_BYTES_MIN);
            this.fixedBatchBytes = true;
            return this;
        }

        public Builder bufferBytes(long bytes) {
            this.bufferBytes = Checks.atLeast("bufferBytes", bytes, BATCH_BYTES_MIN);
            return this;
        }

        public Builder maxBlock(Duration maxBlock) {
            this.maxBlock = Checks.notNegative("maxBlock", maxBlock);
            return this;
        }

        public Builder deliveryTimeout(Duration timeout) {
            this.deliveryTimeout = Checks.positive("deliveryTimeout", timeout);
            return this;
        }

        public Builder requestTimeout(Duration timeout) {
            this.requestTimeout = Checks.positive("requestTimeout", timeout);
            return this;
        }

        public Builder idempotent(boolean idempotent) {
            this.idempotent = idempotent;
            return this;
        }

        public Builder maxInFlightPerPartition(int batches) {
            this.maxInFlightPerPartition = OptionalInt.of((int) Checks.atLeast("maxInFlightPerPartition", batches, 1));
            return this;
        }

        public Builder partitioner(Partitioner partitioner) {
            this.partitioner = Checks.given("partitioner", partitioner);
            return this;
        }

        /// Replaces the interceptors. They are called in the given order.
        public Builder interceptors(ProducerInterceptor... interceptors) {
            this.interceptors = List.of(interceptors);
            return this;
        }

        /// @throws IllegalArgumentException if the producer is idempotent and allows more than 5 batches in flight per
        ///     partition
        public ProducerOptions build() {
            if (idempotent && maxInFlightPerPartition.orElse(1) > IDEMPOTENT_IN_FLIGHT_MAX) {
                throw new IllegalArgumentException("maxInFlightPerPartition must be at most " + IDEMPOTENT_IN_FLIGHT_MAX
                        + " for an idempotent producer, it is " + maxInFlightPerPartition.getAsInt()
                        + ": use fewer, or idempotent(false)");
            }
            return new ProducerOptions(copy());
        }
    }
}
