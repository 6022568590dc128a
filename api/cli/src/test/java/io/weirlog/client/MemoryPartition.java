package io.weirlog.client;

import io.weirlog.v1.Appended;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// A partition in memory, for one thread. It is in this package because only the client can construct its results.
public final class MemoryPartition implements Producer {
    private final PartitionRef partition;
    private final List<ConsumerRecord> log = new ArrayList<>();
    private int logStartOffset;
    private int recordsPerPoll = Integer.MAX_VALUE;

    public MemoryPartition(PartitionRef partition) {
        this.partition = partition;
    }

    public void limitPolls(int records) {
        recordsPerPoll = records;
    }

    public void deleteRecordsBefore(int offset) {
        logStartOffset = offset;
    }

    public int logEndOffset() {
        return log.size();
    }

    @Override
    public CompletableFuture<Acknowledgement> send(ProducerRecord record) {
        var appended = Appended.newBuilder().setBaseOffset(log.size()).build();
        log.add(new ConsumerRecord(partition, log.size(), 0, record.key(), record.value(), List.of()));
        return CompletableFuture.completedFuture(new Acknowledgement(new BatchReceipt(partition, appended), 0));
    }

    @Override
    public void send(ProducerRecord record, SendCallback callback) {
        callback.onAcknowledged(send(record).join());
    }

    @Override
    public void flush(Duration timeout) {}

    @Override
    public void close(Duration timeout) {}

    @Override
    public void close() {}

    /// Returns a consumer that can only poll.
    public Consumer consumer(ConsumerOptions options) {
        if (options.partitions().get(partition) instanceof StartAt.AtOffset start) {
            return new Reader(Math.toIntExact(start.offset()));
        }
        throw new UnsupportedOperationException();
    }

    private final class Reader implements Consumer {
        private int position;

        Reader(int position) {
            this.position = position;
        }

        @Override
        public List<ConsumerRecord> poll(Duration timeout) {
            if (position < logStartOffset) {
                throw WeirlogException.of(Problem.newBuilder()
                        .setReason(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE)
                        .putMetadata("offset", Integer.toString(position))
                        .putMetadata("log_start_offset", Integer.toString(logStartOffset))
                        .putMetadata("high_watermark", Integer.toString(log.size()))
                        .build());
            }
            int from = position;
            position += Math.min(recordsPerPoll, log.size() - from);
            return List.copyOf(log.subList(from, position));
        }

        @Override
        public Set<PartitionRef> assignment() {
            throw new UnsupportedOperationException();
        }

        @Override
        public OptionalLong position(PartitionRef partition) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void seek(PartitionRef partition, StartAt position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void pause(Collection<PartitionRef> partitions) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void resume(Collection<PartitionRef> partitions) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Set<PartitionRef> paused() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean caughtUp() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean caughtUp(PartitionRef partition) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
