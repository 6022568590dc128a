package io.weirlog.client;

import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.Appended;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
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
    private final Set<Long> skipped = new HashSet<>();
    private int damagedOffset = Integer.MAX_VALUE;
    private boolean writable = true;
    private boolean answering = true;

    public MemoryPartition(PartitionRef partition) {
        this.partition = partition;
    }

    public void limitPolls(int records) {
        recordsPerPoll = records;
    }

    public void deleteRecordsBefore(int offset) {
        logStartOffset = offset;
    }

    public void refuseWrites() {
        writable = false;
    }

    /// Appends further records, but fails their writes with an unknown outcome.
    public void loseAnswers() {
        answering = false;
    }

    public void truncateTo(int offset) {
        log.subList(offset, log.size()).clear();
    }

    /// Leaves an offset without a record, as `topic skip-lost` does.
    public void skip(long offset) {
        skipped.add(offset);
    }

    public void damage(int offset) {
        damagedOffset = offset;
    }

    /// Refuses an offset outside the log.
    public void lookUp(long offset) {
        if (offset < logStartOffset || offset > log.size()) {
            throw WeirlogException.of(problem(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE)
                    .putMetadata("offset", Long.toString(offset))
                    .putMetadata("log_start_offset", Integer.toString(logStartOffset))
                    .putMetadata("high_watermark", Integer.toString(log.size()))
                    .build());
        }
    }

    private static Problem.Builder problem(ErrorReason reason) {
        return Problem.newBuilder().setReason(reason);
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
        if (!answering) {
            var _ = send(record);
            callback.onFailed(WeirlogException.append(
                    problem(ErrorReason.ERROR_REASON_TIMED_OUT).build(), AppendOutcome.APPEND_OUTCOME_UNKNOWN));
        } else if (writable) {
            callback.onAcknowledged(send(record).join());
        } else {
            callback.onFailed(WeirlogException.append(
                    problem(ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS).build(),
                    AppendOutcome.APPEND_OUTCOME_NOT_APPENDED));
        }
    }

    @Override
    public void flush(Duration timeout) {}

    @Override
    public void close(Duration timeout) {}

    @Override
    public void close() {}

    /// Returns a consumer that can only poll and tell its position.
    public Consumer consumer(ConsumerOptions options) {
        if (options.partitions().get(partition) instanceof StartAt.AtOffset start) {
            return new Reader(Math.toIntExact(start.offset()));
        }
        throw new UnsupportedOperationException();
    }

    private final class Reader implements Consumer {
        private int position;
        private boolean hasRead;

        Reader(int position) {
            this.position = position;
        }

        @Override
        public List<ConsumerRecord> poll(Duration timeout) {
            if (hasRead && position > log.size()) {
                throw WeirlogException.of(problem(ErrorReason.ERROR_REASON_TRUNCATED)
                        .putMetadata("end_offset", Integer.toString(log.size()))
                        .build());
            }
            lookUp(position);
            if (position == damagedOffset) {
                throw WeirlogException.of(
                        problem(ErrorReason.ERROR_REASON_LOG_CORRUPT).build());
            }
            int from = position;
            int end = from < damagedOffset ? Math.min(damagedOffset, log.size()) : log.size();
            position += Math.min(recordsPerPoll, end - from);
            hasRead |= position > from;
            return log.subList(from, position).stream()
                    .filter(record -> !skipped.contains(record.offset()))
                    .toList();
        }

        @Override
        public Set<PartitionRef> assignment() {
            throw new UnsupportedOperationException();
        }

        @Override
        public OptionalLong position(PartitionRef partition) {
            return OptionalLong.of(position);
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
