package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.weirlog.record.RecordBatch;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Payload;
import io.weirlog.wire.Problems;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Copies record batches into a partition at the offsets that they had in another log. The topic must have
/// `importing=true`, so that nobody else writes to it.
///
/// Several batches are in flight at once. After a lost connection or a leader change, unacknowledged batches are
/// resent, and brokers detect the duplicates. Not thread-safe.
public final class PartitionImport implements AutoCloseable {
    private static final int UNDER_WAY_MAX = 64;
    private static final long UNDER_WAY_BYTES_MAX = 8 * 1024 * 1024;
    /// How long to try while no batch is acknowledged. A follower that hangs must have time to leave the in-sync
    /// replicas.
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /// The space reserved in a request for fields other than the batch.
    private static final int REQUEST_OVERHEAD_BYTES = 1024;

    private final PartitionRef partition;
    private final UnaryCalls calls;
    private final MetadataCache metadata;
    private final Duration lookupTimeout;
    private final DataPlane dataPlane = new DataPlane(BufferSource.HEAP);
    private final ArrayDeque<Travelling> underWay = new ArrayDeque<>();
    private long underWayBytes;
    /// The topic id from the first lookup, which guards against a topic recreated under the same name.
    private ByteString topicId = ByteString.EMPTY;

    private long position;
    private long lastNumber;
    private @Nullable ImportStream stream;
    private boolean open;
    private int batchBytesMax;
    /// How many streams have failed since a batch was last acknowledged.
    private int attempts;
    /// The time of the last acknowledgement, or of the first send after an idle period.
    private long progressNanos = System.nanoTime();

    /// A batch that is not known to be in the log.
    private static final class Travelling {
        private final long number;
        private final ByteBuffer bytes;
        private Optional<AppendResult> answer = Optional.empty();

        Travelling(long number, ByteBuffer bytes) {
            this.number = number;
            this.bytes = bytes;
        }
    }

    /// @param position where the partition's log ends
    PartitionImport(PartitionRef partition, long position, UnaryCalls calls, MetadataCache metadata) {
        this.partition = partition;
        this.position = Checks.atLeast("position", position, 0);
        this.calls = calls;
        this.metadata = metadata;
        this.lookupTimeout = calls.connections().config().requestTimeout();
    }

    /// Where the next batch has to begin.
    public long position() {
        return position;
    }

    /// Sends a batch, blocking while too much data is in flight. Only the next [#flush] guarantees that it is stored.
    ///
    /// @param batch exactly one batch with its original offsets, which may have gaps; do not modify it until it is
    ///     stored
    /// @throws IllegalArgumentException if it does not begin at [#position]
    /// @throws WeirlogException if a broker rejects a batch permanently, or acknowledges none for two minutes
    public void append(ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        if (header.baseOffset() != position) {
            throw new IllegalArgumentException(
                    "a batch begins at " + header.baseOffset() + " where " + partition + " goes on at " + position);
        }
        while (underWay.size() >= UNDER_WAY_MAX
                || (!underWay.isEmpty() && underWayBytes + batch.remaining() > UNDER_WAY_BYTES_MAX)) {
            step(LOOK_NANOS);
        }
        if (underWay.isEmpty()) {
            progressNanos = System.nanoTime();
        }
        var travelling = new Travelling(++lastNumber, batch.duplicate());
        underWay.add(travelling);
        underWayBytes += batch.remaining();
        position = header.nextOffset();
        if (open) {
            send(travelling);
        } else {
            step(0);
        }
    }

    /// Waits until all batches are in the log, as safe as acks=all makes them.
    ///
    /// @throws WeirlogException as [#append]
    public void flush() {
        while (!underWay.isEmpty()) {
            step(LOOK_NANOS);
        }
    }

    /// Closes the stream. Unacknowledged batches may or may not be in the log.
    @Override
    public void close() {
        leave("the import is over");
    }

    private void leave(String why) {
        if (stream != null) {
            stream.cancel(why);
            stream = null;
            open = false;
        }
    }

    /// Opens a stream if there is none, or deals with the next event.
    private void step(long timeoutNanos) {
        try {
            var current = stream;
            if (current == null) {
                begin();
                return;
            }
            var event = current.take(timeoutNanos);
            if (event.isEmpty()) {
                if (System.nanoTime() - current.heardNanos() > SILENCE_MAX.toNanos()) {
                    calls.connections().lookElsewhere(current.address());
                    again(Problems.problem(
                            Status.Code.UNAVAILABLE,
                            ErrorReason.ERROR_REASON_UNSPECIFIED,
                            current.address() + " has been silent for " + SILENCE_MAX.toSeconds() + " s"));
                }
            } else if (event.get() instanceof ImportStream.Opened opened) {
                opened(opened.initialized());
            } else if (event.get() instanceof ImportStream.Answered answered) {
                answered(answered.result());
            } else if (event.get() instanceof ImportStream.Draining) {
                // Drop the connection: a new one to the same address may reach another broker.
                calls.connections().unreachable(current.address(), current.channel());
                again(Problems.problem(
                        Status.Code.UNAVAILABLE,
                        ErrorReason.ERROR_REASON_SHUTTING_DOWN,
                        current.address() + " is shutting down"));
            } else if (event.get() instanceof ImportStream.Ended ended) {
                if (RetryPolicy.isConnectionLoss(ended.problem())) {
                    calls.connections().unreachable(current.address(), current.channel());
                }
                if (!RetryPolicy.DEFAULT.isRetriable(ended.problem())) {
                    throw WeirlogException.of(ended.problem());
                }
                again(ended.problem());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw WeirlogException.of(
                    "interrupted while importing into " + partition,
                    Status.CANCELLED.withCause(e).asRuntimeException());
        }
    }

    private void begin() throws InterruptedException {
        var topic = attempts == 0
                ? metadata.topic(partition.topic(), lookupTimeout)
                : metadata.fresh(partition.topic(), lookupTimeout);
        if (topicId.isEmpty()) {
            topicId = topic.idBytes();
        }
        var address = topic.leader(partition.partition())
                .flatMap(leader -> Address.tryParse(leader.address()))
                .filter(calls.connections()::isWorthTrying)
                .orElseGet(calls.connections()::any);
        var opened = new ImportStream(address, calls.connections().channel(address));
        opened.open(
                dataPlane,
                ProduceInitial.newBuilder()
                        .setClientId(calls.connections().config().clientId())
                        .setTimeout(ToProto.duration(APPEND_TIMEOUT))
                        .build());
        stream = opened;
    }

    private void opened(ProduceInitialized initialized) {
        open = true;
        batchBytesMax = initialized.getMaxRequestBytes() - REQUEST_OVERHEAD_BYTES;
        underWay.forEach(this::send);
    }

    private void send(Travelling batch) {
        var current = stream;
        if (current == null) {
            return;
        }
        var bytes = batch.bytes.remaining();
        var offset = RecordBatch.of(batch.bytes).baseOffset();
        if (bytes > batchBytesMax) {
            throw WeirlogException.of(Problems.problem(
                    Status.Code.INVALID_ARGUMENT,
                    ErrorReason.ERROR_REASON_BATCH_TOO_LARGE,
                    "the batch at offset " + offset + " of " + partition + " has " + bytes + " bytes, and "
                            + current.address() + " takes at most " + batchBytesMax
                            + " in one request: raise max.request.bytes there",
                    Map.of("size_bytes", Integer.toString(bytes), "max_bytes", Integer.toString(batchBytesMax))));
        }
        current.send(
                ProduceAppend.newBuilder()
                        .setCorrelationId(batch.number)
                        .setTopic(partition.topic())
                        .setTopicId(topicId)
                        .setPartition(partition.partition())
                        .setImported(true)
                        .setExpectedBaseOffset(offset)
                        .build(),
                Payload.of(batch.bytes.duplicate()));
    }

    /// Removes acknowledged batches from the head of the queue. Only a failure at the head is handled, because one
    /// rejected batch causes all later ones to be rejected.
    private void answered(AppendResult result) throws InterruptedException {
        for (var batch : underWay) {
            if (batch.number == result.getCorrelationId()) {
                batch.answer = Optional.of(result);
            }
        }
        for (var first = underWay.peek(); first != null && first.answer.isPresent(); first = underWay.peek()) {
            var answer = first.answer.get();
            if (answer.hasFailure()) {
                refused(answer, RecordBatch.of(first.bytes).baseOffset());
                return;
            }
            underWay.remove();
            underWayBytes -= first.bytes.remaining();
            attempts = 0;
            progressNanos = System.nanoTime();
        }
    }

    private void refused(AppendResult answer, long offset) throws InterruptedException {
        var problem = answer.getFailure().getProblem();
        // An unknown outcome is safe to retry, because the broker detects duplicates.
        if (answer.getFailure().getOutcome() != AppendOutcome.APPEND_OUTCOME_UNKNOWN
                && !isMissingPredecessor(problem)
                && !RetryPolicy.DEFAULT.isRetriable(problem)) {
            throw WeirlogException.of(problem.toBuilder()
                    .setMessage("the batch at offset " + offset + " of " + partition + ": " + problem.getMessage())
                    .build());
        }
        again(problem);
    }

    /// Returns whether a batch was rejected because an earlier one is missing, so that the log ends before its offset.
    private static boolean isMissingPredecessor(Problem problem) {
        var expected = problem.getMetadataOrDefault("expected", "");
        var logEnd = problem.getMetadataOrDefault("log_end_offset", "");
        return problem.getReason() == ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET
                && !expected.isEmpty()
                && !logEnd.isEmpty()
                && Long.parseLong(logEnd) < Long.parseLong(expected);
    }

    /// Closes the stream and backs off. The next stream resends all unacknowledged batches.
    private void again(Problem problem) throws InterruptedException {
        leave("retrying");
        attempts++;
        underWay.forEach(batch -> batch.answer = Optional.empty());
        if (System.nanoTime() - progressNanos >= PATIENCE.toNanos()) {
            throw WeirlogException.of(problem);
        }
        calls.connections()
                .pause(RetryPolicy.DEFAULT.delayMillis(
                        attempts, ThreadLocalRandom.current().nextDouble()));
    }
}
