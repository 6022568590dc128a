package io.weirlog.server.metrics;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.append.AppendProgress;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.server.request.RequestOrigin;
import java.util.function.Consumer;

/// Times each stage of an append on this broker, and passes its result on.
///
/// ```
/// queue       handed to the partition's owner -> the write begins
/// append      -> written
/// replicate   -> as durable as `acks` requires: synced here, held by the replicas
/// respond     -> the response is handed to the transport
/// ```
/// A refused append has no stages. The partition's owner calls the callbacks.
final class AppendTimes implements AppendProgress {
    private final RequestMonitor monitor;
    private final String topic;
    private final TopicPartition id;
    private final Consumer<AppendResult> then;
    private final RequestOrigin origin;
    private final long offeredNanos = System.nanoTime();
    private boolean written;
    private long begunNanos;
    private long writtenNanos;
    private long knownNanos;
    private long answeredNanos;

    AppendTimes(
            RequestMonitor monitor,
            String topic,
            TopicPartition id,
            RequestOrigin origin,
            Consumer<AppendResult> then) {
        this.monitor = monitor;
        this.topic = topic;
        this.id = id;
        this.origin = origin;
        this.then = then;
    }

    @Override
    public void written(long newBegunNanos, long newWrittenNanos) {
        written = true;
        begunNanos = newBegunNanos;
        writtenNanos = newWrittenNanos;
    }

    @Override
    public void accept(AppendResult result) {
        knownNanos = System.nanoTime();
        then.accept(result);
        answeredNanos = System.nanoTime();
        monitor.appended(this, origin);
    }

    boolean wasWritten() {
        return written;
    }

    String topic() {
        return topic;
    }

    int partition() {
        return id.partition();
    }

    TopicPartition id() {
        return id;
    }

    long answeredNanos() {
        return answeredNanos;
    }

    long totalNanos() {
        return answeredNanos - offeredNanos;
    }

    long nanos(AppendStage stage) {
        return switch (stage) {
            case QUEUE -> begunNanos - offeredNanos;
            case APPEND -> writtenNanos - begunNanos;
            case REPLICATE -> knownNanos - writtenNanos;
            case RESPOND -> answeredNanos - knownNanos;
        };
    }

    /// Describes the stages for the log, in milliseconds.
    String stages() {
        if (!written) {
            return "it was not written";
        }
        var text = new StringBuilder();
        for (var stage : AppendStage.values()) {
            text.append(text.isEmpty() ? "" : ", ")
                    .append(stage.tag())
                    .append(' ')
                    .append(SlowRequests.millis(nanos(stage)));
        }
        return text.toString();
    }
}
