package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The producer that sends encoded batches over streams: chooses partitions, waits for room, and leaves the
/// rest to the [Sender].
final class StreamProducer implements Producer {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    /// How long to wait for the sender to run a task. Only blocking callbacks can delay it that long.
    private static final Duration TASK_TIMEOUT = Duration.ofSeconds(30);
    /// Error messages mention callbacks only if they have blocked the sender for at least this long.
    private static final Duration HELD_UP_MIN = Duration.ofMillis(500);

    private final ProducerOptions options;
    private final MetadataCache metadata;
    private final RecordAccumulator accumulator;
    private final Sender sender;
    private final Interceptors interceptors;
    private final Tracing tracing;
    private final Counters counters;
    private final PartitionChoice choice;
    private final Consumer<Producer> onClosed;
    private final AtomicInteger flushes = new AtomicInteger();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    StreamProducer(
            ProducerOptions options, MetadataCache metadata, Connections connections, Consumer<Producer> onClosed) {
        this.options = options;
        this.metadata = metadata;
        this.accumulator = new RecordAccumulator(options);
        this.sender = new Sender(options, accumulator, metadata, connections);
        this.interceptors = new Interceptors(options.interceptors());
        this.choice = new PartitionChoice(options.partitioner());
        this.onClosed = onClosed;
        this.tracing = connections.config().tracing();
        this.counters = connections.counters();
        counters.buffers.add(accumulator.memory());
        sender.start();
    }

    @Override
    public CompletableFuture<Acknowledgement> send(ProducerRecord record) {
        var future = new SendFuture(sender.thread(), sender.unreported());
        send(record, future);
        return future;
    }

    @Override
    public void send(ProducerRecord record, SendCallback callback) {
        if (closing.get()) {
            throw closed();
        }
        ProducerRecord sent;
        try {
            sent = interceptors.onSend(record);
        } catch (WeirlogException e) {
            interceptors.before(callback, record).onFailed(notAppended(e.problem(), e.getCause()));
            return;
        }
        var span = tracing.send(sent.topic());
        var told = span.endedBy(interceptors.before(callback, sent));
        try {
            if (!hand(span.inject(sent), told)) {
                var failure = notAppended(Completions.closed(), null);
                span.end(failure);
                interceptors.failed(sent, failure);
                throw closed();
            }
        } catch (WeirlogException e) {
            told.onFailed(notAppended(e.problem(), e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            var problem = Problems.problem(
                    Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED, "interrupted while waiting to send");
            told.onFailed(notAppended(problem, null));
        }
    }

    /// Counts a record that never entered the buffer, and returns its error.
    private WeirlogException notAppended(Problem problem, @Nullable Throwable cause) {
        counters.failures.increment();
        return WeirlogException.append(problem, AppendOutcome.APPEND_OUTCOME_NOT_APPENDED, cause);
    }

    /// Adds the record to the accumulator. Returns false if the producer was closed meanwhile.
    private boolean hand(ProducerRecord record, SendCallback callback) throws InterruptedException {
        var topic = metadata.current(record.topic());
        var waitedNanos = 0L;
        if (topic == null || record.partition().orElse(0) >= topic.partitionCount()) {
            var startNanos = System.nanoTime();
            topic = lookUp(record.topic(), topic);
            waitedNanos = System.nanoTime() - startNanos;
        }
        var partition = choice.of(record, topic);
        var bytes = bytes(record);
        if (!accumulator.memory().tryReserve(bytes)) {
            awaitMemory(bytes, waitedNanos);
        }
        var added = RecordAccumulator.Added.ENDED;
        try {
            added = accumulator.add(topic, partition, record, bytes, callback);
        } finally {
            if (added == RecordAccumulator.Added.ENDED) {
                accumulator.memory().release(bytes);
            }
        }
        if (added == RecordAccumulator.Added.WAKE) {
            sender.wake();
        }
        return added != RecordAccumulator.Added.ENDED;
    }

    private void awaitMemory(long bytes, long waitedNanos) throws InterruptedException {
        // A callback must not wait for memory, because it runs on the sender thread, which frees the memory.
        var maxBlockNanos = sender.isSenderThread() ? 0 : options.maxBlock().toNanos() - waitedNanos;
        if (!accumulator.memory().reserve(bytes, maxBlockNanos)) {
            throw bufferIsFull();
        }
    }

    /// @param cached the topic if it is known but lacks the record's partition, which may have been added since
    private TopicMetadata lookUp(String topic, @Nullable TopicMetadata cached) throws InterruptedException {
        var maxBlock = maxBlock();
        if (cached != null && maxBlock.isZero()) {
            metadata.ask(topic);
            return cached;
        }
        return metadata.fresh(topic, maxBlock);
    }

    /// Returns how long to wait for metadata. The callbacks of one batch share this limit; otherwise each of thousands
    /// could stall the sender for the full time while brokers are unreachable.
    private Duration maxBlock() {
        if (!sender.isSenderThread()) {
            return options.maxBlock();
        }
        var left = options.maxBlock().minus(sender.heldUp());
        return left.isNegative() ? Duration.ZERO : left;
    }

    private long bytes(ProducerRecord record) {
        var key = record.key();
        var value = record.value();
        var bytes = RecordBatchBuilder.recordBytesMax(
                key == null ? 0 : key.length,
                value == null ? 0 : value.length,
                RecordBatchBuilder.headerBytesMax(record.headers()));
        if (bytes > options.bufferBytes()) {
            throw WeirlogException.of(Problems.problem(
                    Status.Code.INVALID_ARGUMENT,
                    ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                    "a record of " + bytes + " bytes does not fit into the producer's buffer of "
                            + options.bufferBytes() + ": make it smaller or bufferBytes larger",
                    Map.of(
                            "size_bytes", Long.toString(bytes),
                            "max_bytes", Long.toString(options.bufferBytes()))));
        }
        return bytes;
    }

    private WeirlogException bufferIsFull() {
        return WeirlogException.of(Problems.problem(
                Status.Code.RESOURCE_EXHAUSTED,
                ErrorReason.ERROR_REASON_OVERLOADED,
                "the producer's buffer of " + options.bufferBytes() + " bytes was full for "
                        + options.maxBlock().toMillis()
                        + " ms: "
                        + heldUp().orElse("the brokers cannot keep up; send slower or make bufferBytes larger"),
                Map.of("limit", "bufferBytes")));
    }

    /// Returns an explanation if a callback is blocking the sender thread.
    private Optional<String> heldUp() {
        var heldUp = sender.heldUp();
        return heldUp.compareTo(HELD_UP_MIN) < 0
                ? Optional.empty()
                : Optional.of("a callback, or a stage of a record's future, has blocked the producer's thread for "
                        + heldUp.toMillis() + " ms: let it run on a thread of its own");
    }

    /// Starts a new transaction with an identity from this site.
    void begin(ProducerIdentity identity, int site) {
        onSender(() -> sender.begin(identity, site));
    }

    /// Fails the unsent batches and stops retries.
    void halt() {
        onSender(sender::halt);
    }

    /// Sends without lingering until the next [#flush] has ended.
    void hurry() {
        sender.hurry(true);
    }

    private void onSender(Runnable task) {
        if (closing.get()) {
            throw WeirlogException.of(Completions.closed()); // A stopped sender would never run the task.
        }
        var done = new CompletableFuture<Void>();
        sender.post(() -> {
            task.run();
            done.complete(null);
        });
        try {
            done.get(TASK_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw WeirlogException.of(notFlushed(TASK_TIMEOUT));
        } catch (InterruptedException e) {
            throw GroupCommitter.interrupted();
        } catch (ExecutionException e) {
            throw new IllegalStateException("it never fails", e);
        }
    }

    @Override
    public void flush(Duration timeout) {
        awaitRecords(timeout);
        sender.unreported().throwAny();
    }

    private void awaitRecords(Duration timeout) {
        if (sender.isSenderThread()) {
            throw new IllegalStateException("flush() from a callback would deadlock");
        }
        flushes.incrementAndGet();
        sender.hurry(true);
        try {
            var pending =
                    accumulator.incomplete().stream().map(ProducerBatch::done).toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(pending).get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw WeirlogException.of(notFlushed(timeout));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw WeirlogException.of(notFlushed(timeout));
        } catch (ExecutionException e) {
            throw new IllegalStateException("a batch's end never fails", e);
        } finally {
            if (flushes.decrementAndGet() == 0) {
                sender.hurry(false);
            }
        }
    }

    private Problem notFlushed(Duration timeout) {
        return Problems.problem(
                Status.Code.DEADLINE_EXCEEDED,
                ErrorReason.ERROR_REASON_TIMED_OUT,
                "some records were not done after " + timeout.toMillis() + " ms; "
                        + heldUp().orElse("they are still being sent"),
                Map.of("timeout_millis", Long.toString(timeout.toMillis())));
    }

    @Override
    public void close(Duration timeout) {
        Closing.within(timeout, this::flushAndStop);
        if (!sender.isSenderThread()) {
            sender.unreported().throwAny();
        }
    }

    private void flushAndStop(Duration timeout) {
        if (!closing.compareAndSet(false, true)) {
            awaitClosed(timeout);
            return;
        }
        try {
            if (!sender.isSenderThread()) {
                awaitRecords(timeout);
            }
        } catch (WeirlogException e) {
            // Stopping the sender fails the remaining records through their callbacks.
            sender.hurry(true);
        }
        try {
            sender.stop(STOP_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        counters.buffers.remove(accumulator.memory());
        onClosed.accept(this);
        closed.countDown();
    }

    /// Waits for another thread's close, such as a shutdown hook's. Otherwise the caller could close the client during
    /// that thread's flush.
    private void awaitClosed(Duration timeout) {
        try {
            if (!sender.isSenderThread()) {
                var unused = closed.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        close(options.deliveryTimeout());
    }

    private static IllegalStateException closed() {
        return new IllegalStateException("the producer is closed");
    }
}
