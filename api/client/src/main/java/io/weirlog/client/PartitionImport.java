package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.weirlog.record.RecordBatch;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.wire.ImportStream;
import io.weirlog.wire.ImportWindow;
import io.weirlog.wire.Problems;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Copies record batches into a partition at the offsets that they had in another log. The topic must have
/// `importing=true`, so that nobody else writes to it.
///
/// Several batches are in flight at once. After a lost connection or a leader change, unacknowledged batches are
/// resent, and brokers detect the duplicates. Not thread-safe.
public final class PartitionImport implements AutoCloseable {
    private static final int IN_FLIGHT_MAX = 64;
    private static final long IN_FLIGHT_BYTES_MAX = 8 * 1024 * 1024;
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
    private final ImportWindow window;
    /// The topic id from the first lookup, which guards against a topic recreated under the same name.
    private ByteString topicId = ByteString.EMPTY;

    private @Nullable Connected stream;
    private boolean open;
    private int batchBytesMax;
    /// How many streams have failed since a batch was last acknowledged.
    private int attempts;
    /// The time of the last acknowledgement, or of the first send after an idle period.
    private long progressNanos = System.nanoTime();

    private record Connected(Address address, ManagedChannel channel, ImportStream events) {}

    /// @param position where the partition's log ends
    PartitionImport(PartitionRef partition, long position, UnaryCalls calls, MetadataCache metadata) {
        this.partition = partition;
        this.window = new ImportWindow(Checks.atLeast("position", position, 0), IN_FLIGHT_MAX, IN_FLIGHT_BYTES_MAX);
        this.calls = calls;
        this.metadata = metadata;
        this.lookupTimeout = calls.connections().config().requestTimeout();
    }

    /// Returns the base offset that the next batch must have.
    public long position() {
        return window.position();
    }

    /// Sends a batch, blocking while too much data is in flight. Only the next [#flush] guarantees that it is stored.
    ///
    /// @param batch exactly one batch with its original offsets, which may have gaps; do not modify it until it is
    ///     stored
    /// @throws IllegalArgumentException if it does not begin at [#position]
    /// @throws WeirlogException if a broker rejects a batch permanently, or acknowledges none for two minutes
    public void append(ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        if (header.baseOffset() != position()) {
            throw new IllegalArgumentException(
                    "a batch begins at " + header.baseOffset() + " where " + partition + " goes on at " + position());
        }
        while (!window.hasRoom(batch.remaining())) {
            step(LOOK_NANOS);
        }
        if (window.isEmpty()) {
            progressNanos = System.nanoTime();
        }
        var added = window.add(batch);
        if (open) {
            send(added);
        } else {
            step(0);
        }
    }

    /// Waits until all batches are acknowledged with acks=all.
    ///
    /// @throws WeirlogException as [#append]
    public void flush() {
        while (!window.isEmpty()) {
            step(LOOK_NANOS);
        }
    }

    /// Closes the stream. Unacknowledged batches may or may not be in the log.
    @Override
    public void close() {
        leave();
    }

    private void leave() {
        if (stream != null) {
            stream.events().close();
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
            var event = current.events().take(timeoutNanos);
            if (event.isEmpty()) {
                if (System.nanoTime() - current.events().heardNanos() > SILENCE_MAX.toNanos()) {
                    calls.connections().silent(current.address());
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
                var problem =
                        WeirlogException.explain("the connection to " + current.address() + " broke", ended.failure());
                calls.connections().failed(current.address(), current.channel(), problem);
                if (!RetryPolicy.DEFAULT.isRetriable(problem)) {
                    throw WeirlogException.of(problem);
                }
                again(problem);
            }
        } catch (InterruptedException e) {
            throw WeirlogException.interrupted("importing into " + partition, e);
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
        var channel = calls.connections().channel(address);
        var initial = ProduceInitial.newBuilder()
                .setClientId(calls.connections().config().clientId())
                .setTimeout(ToProto.duration(APPEND_TIMEOUT));
        stream = new Connected(address, channel, new ImportStream(channel, initial.build()));
    }

    private void opened(ProduceInitialized initialized) {
        open = true;
        batchBytesMax = initialized.getMaxRequestBytes() - REQUEST_OVERHEAD_BYTES;
        window.restart().forEach(this::send);
    }

    private void send(ImportWindow.InFlightBatch batch) {
        var current = stream;
        if (current == null) {
            return;
        }
        var bytes = batch.bytes().remaining();
        if (bytes > batchBytesMax) {
            throw WeirlogException.of(Problems.problem(
                    Status.Code.INVALID_ARGUMENT,
                    ErrorReason.ERROR_REASON_BATCH_TOO_LARGE,
                    "the batch at offset " + batch.baseOffset() + " of " + partition + " has " + bytes + " bytes, and "
                            + current.address() + " takes at most " + batchBytesMax
                            + " in one request: raise max.request.bytes there",
                    Map.of("size_bytes", Integer.toString(bytes), "max_bytes", Integer.toString(batchBytesMax))));
        }
        current.events()
                .send(
                        batch.request()
                                .setTopic(partition.topic())
                                .setTopicId(topicId)
                                .setPartition(partition.partition())
                                .build(),
                        batch.bytes());
    }

    private void answered(AppendResult result) throws InterruptedException {
        long before = window.acknowledgedEnd();
        var failure = window.answered(result);
        long end = window.acknowledgedEnd();
        if (end != before) {
            attempts = 0;
            progressNanos = System.nanoTime();
        }
        if (failure.isPresent()) {
            var problem = failure.get().problem();
            if (!failure.get().needsResend() && !RetryPolicy.DEFAULT.isRetriable(problem)) {
                throw WeirlogException.of(problem.toBuilder()
                        .setMessage("the batch at offset " + end + " of " + partition + ": " + problem.getMessage())
                        .build());
            }
            again(problem);
        }
    }

    /// Closes the stream and backs off. The next stream resends all unacknowledged batches.
    private void again(Problem problem) throws InterruptedException {
        leave();
        attempts++;
        if (System.nanoTime() - progressNanos >= PATIENCE.toNanos()) {
            throw WeirlogException.of(problem);
        }
        calls.connections()
                .pause(RetryPolicy.DEFAULT.delayMillis(
                        attempts, ThreadLocalRandom.current().nextDouble()));
    }
}
