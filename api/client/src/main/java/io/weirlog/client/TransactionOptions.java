package io.weirlog.client;

import java.time.Duration;

/// How a [TransactionalProducer] behaves.
///
/// ```
/// TransactionOptions.builder("billing").timeout(Duration.ofMinutes(5)).build();
/// ```
public final class TransactionOptions {
    private final String transactionalId;
    private final Duration timeout;
    private final ProducerOptions records;

    private TransactionOptions(Builder builder) {
        transactionalId = builder.transactionalId;
        timeout = builder.timeout;
        records = builder.records;
    }

    /// @param transactionalId identifies the producer across processes and restarts
    public static Builder builder(String transactionalId) {
        return new Builder(transactionalId);
    }

    public String transactionalId() {
        return transactionalId;
    }

    /// How long a transaction may be open before the cluster aborts it; default 60 s, at most an hour.
    public Duration timeout() {
        return timeout;
    }

    /// Returns the options for sending records. The default is [ProducerOptions#defaults]. The delivery timeout is
    /// capped at the transaction timeout.
    public ProducerOptions records() {
        return records;
    }

    /// Collects options.
    public static final class Builder {
        private final String transactionalId;
        private Duration timeout = Duration.ofSeconds(60);
        private ProducerOptions records = ProducerOptions.defaults();

        private Builder(String transactionalId) {
            this.transactionalId = transactionalId;
        }

        public Builder timeout(Duration timeout) {
            this.timeout = Checks.positive("timeout", timeout);
            return this;
        }

        /// @throws IllegalArgumentException unless the options use acks=all and idempotence, which prevent lost and
        ///     duplicate records
        public Builder records(ProducerOptions options) {
            if (options.acks() != Acks.ALL || !options.isIdempotent()) {
                throw new IllegalArgumentException(
                        "records of a transaction need acks(ALL) and idempotent(true), not acks(" + options.acks()
                                + ") and idempotent(" + options.isIdempotent() + ")");
            }
            this.records = options;
            return this;
        }

        /// @throws IllegalArgumentException if the transactional id is blank
        public TransactionOptions build() {
            if (transactionalId.isBlank()) {
                throw new IllegalArgumentException(
                        "a transactional producer needs a name, not \"" + transactionalId + "\"");
            }
            return new TransactionOptions(this);
        }
    }
}
