package io.weirlog.simulation;

import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.server.grpc.consume.ReadPort;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Reads logs for the oracle.
final class LogContent {
    private static final int BYTES_MAX = 1 << 20;

    private LogContent() {}

    /// A record: in which epoch, and which.
    ///
    /// @param key of a compacted topic, else 0
    /// @param deletes whether it is a tombstone
    record Entry(int epoch, long value, int key, boolean deletes) {
        /// Takes the place of a record that nobody can vouch for.
        static final Entry UNKNOWN = new Entry(-1, -1, 0, false);

        /// The end of a producer's transaction.
        static Entry marker(RecordBatch batch) {
            return new Entry(batch.leaderEpoch(), -2 - batch.producerId(), 0, false);
        }

        boolean isMarker() {
            return value < -1;
        }

        boolean agreesWith(Entry other) {
            return equals(other) || equals(UNKNOWN) || other.equals(UNKNOWN);
        }
    }

    interface Visitor {
        void visit(long offset, Entry entry);
    }

    /// Visits the batches of a read up to a damaged one, as a client does. Brokers send them unchecked.
    static void forEachSound(SimLife life, ReadPort.Answer.Batches read, Consumer<RecordBatch> visitor) {
        var batches = new CheckedBatches(read.bytes(), read.baseOffset(), read.nextOffset());
        try {
            while (batches.hasNext()) {
                visitor.accept(batches.next());
            }
        } catch (MalformedBatchException e) {
            refused(life, e);
        }
    }

    static void refused(SimLife life, MalformedBatchException damage) {
        ClusterOracle.check(life.maySendDamage(), "consumer: a batch cannot be read: %s", damage);
        life.world().count("reader refuses a damaged batch");
    }

    /// Values consist of zeros, so each one of five bytes or more begins with a schema id.
    static boolean namesSchema(RecordBatch batch) {
        try {
            return RecordReader.readAll(batch, BYTES_MAX).stream()
                    .map(record -> record.value())
                    .anyMatch(value -> value != null && value.length > Integer.BYTES && value[0] == 0);
        } catch (MalformedBatchException e) {
            throw new ClusterOracle.Violation("a log has a batch that cannot be read: " + e.getMessage());
        }
    }

    /// The records of a batch from one offset up to another. Their times are their numbers.
    static void visit(RecordBatch batch, long from, long upTo, Visitor visitor) {
        try {
            var records = RecordReader.open(batch, BYTES_MAX);
            while (records.next()) {
                if (records.offset() >= from && records.offset() < upTo) {
                    if (batch.isControl()) {
                        visitor.visit(records.offset(), Entry.marker(batch));
                        continue;
                    }
                    var key = records.key();
                    visitor.visit(
                            records.offset(),
                            new Entry(
                                    batch.leaderEpoch(),
                                    records.timestampMillis(),
                                    key == null ? 0 : number(key),
                                    !records.hasValue()));
                }
            }
        } catch (MalformedBatchException e) {
            throw new ClusterOracle.Violation("a log has a batch that cannot be read: " + e.getMessage());
        }
    }

    /// A log that is kept aside may belong to another topic, whose keys are shorter.
    private static int number(ByteBuffer key) {
        return key.remaining() < Integer.BYTES ? -1 : key.getInt(key.position());
    }
}
