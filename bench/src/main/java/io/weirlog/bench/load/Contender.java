package io.weirlog.bench.load;

import io.weirlog.bench.cluster.Nodes;
import io.weirlog.record.Compression;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// A cluster of real processes and a client of it.
interface Contender extends AutoCloseable {
    /// A producer's settings.
    ///
    /// @param acks `none`, `leader` or `all`
    /// @param batching empty leaves the batches to the client's own settings
    /// @param idempotent whether each record is stored once, however often it is sent
    record Writing(String acks, Compression compression, Optional<Batching> batching, boolean idempotent) {
        /// These are the defaults of both products' clients.
        static final Writing DEFAULTS = new Writing("all", Compression.NONE, Optional.empty(), true);

        Writing(String acks, Compression compression, Duration linger, int batchBytes, boolean idempotent) {
            this(acks, compression, Optional.of(new Batching(linger, batchBytes)), idempotent);
        }
    }

    /// @param linger how long a record may wait for others
    record Batching(Duration linger, int bytes) {}

    /// Writes records of one topic.
    interface Writer extends AutoCloseable {
        /// Sends a record to a partition that the producer chooses.
        void send(byte[] value, Outcome outcome);

        void send(int partition, byte[] value, Outcome outcome);

        void send(byte[] key, byte[] value, Outcome outcome);

        /// Waits until all records are acknowledged or have failed.
        void flush();

        @Override
        void close();
    }

    /// Writes records of one topic in transactions, one after the other. Not thread-safe.
    interface TransactionalWriter extends AutoCloseable {
        /// Runs the block in a transaction, and waits for the commit.
        void write(Consumer<Transaction> block);

        @Override
        void close();
    }

    interface Transaction {
        /// Sends a record to a partition that the producer chooses.
        void send(byte[] value);

        void send(int partition, byte[] value);
    }

    /// Reads all partitions of one topic, from the beginning and then as records come. Not thread-safe.
    interface Reader extends AutoCloseable {
        /// Waits for records and gives their values.
        void poll(Duration waitMax, Consumer<byte[]> values);

        @Override
        void close();
    }

    Nodes nodes();

    /// @param replicas the replication factor; see [#minInSync]
    void createTopic(String topic, int partitions, int replicas) throws Exception;

    /// Deletes a topic. Its files are removed asynchronously.
    void deleteTopic(String topic) throws Exception;

    Writer writer(String topic, Writing writing);

    /// @param writing must have `acks=all` and idempotence
    TransactionalWriter transactionalWriter(String topic, Writing writing);

    /// Returns a connected reader that fetches no records before its first poll.
    Reader reader(String topic);

    /// Creates a queue or share group that begins at the start of the topic.
    JobQueue queue(String topic, int partitions) throws Exception;

    /// The node that leads a partition, if one does.
    OptionalInt leader(String topic, int partition) throws Exception;

    /// Whether all replicas of a topic are in sync.
    boolean isInSync(String topic) throws Exception;

    @Override
    void close();

    static int minInSync(int replicas) {
        return replicas > 2 ? 2 : 1;
    }
}
