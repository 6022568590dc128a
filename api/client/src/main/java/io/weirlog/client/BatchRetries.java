package io.weirlog.client;

import io.weirlog.v1.AppendFailure;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Decides whether a batch that was refused, unanswered, too large or late is sent again, split or failed.
/// The [Sender] does the sending. Belongs to the sender's thread.
final class BatchRetries {
    /// Caps the estimated duration of an attempt. A rejection may have been slow only because the broker waited.
    private static final long ATTEMPT_NANOS_MAX = Duration.ofMillis(500).toNanos();

    private final ProducerOptions options;
    private final RecordAccumulator accumulator;
    private final MetadataCache metadata;
    private final MetadataRefresh refresh;
    private final ProduceRoutes routes;
    private final Completions completions;

    BatchRetries(
            ProducerOptions options,
            RecordAccumulator accumulator,
            MetadataCache metadata,
            MetadataRefresh refresh,
            ProduceRoutes routes,
            Completions completions) {
        this.options = options;
        this.accumulator = accumulator;
        this.metadata = metadata;
        this.refresh = refresh;
        this.routes = routes;
        this.completions = completions;
    }

    /// Handles a broker's answer that reports a failure.
    ///
    /// @return the problem if it fences the producer, which must then send nothing more
    Optional<Problem> onFailed(PartitionLane lane, ProducerBatch batch, AppendFailure failure) {
        var problem = failure.getProblem();
        if (failure.getOutcome() != AppendOutcome.APPEND_OUTCOME_NOT_APPENDED) {
            onUnknown(lane, batch, problem);
            return Optional.empty();
        }
        var reason = problem.getReason();
        if (reason == ErrorReason.ERROR_REASON_TOPIC_ID_MISMATCH) {
            metadata.doubt(lane.partition().topic());
        }
        if (reason == ErrorReason.ERROR_REASON_OUT_OF_ORDER_SEQUENCE
                || reason == ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER) {
            completions.end(lane.window().outOfSequence(batch), problem);
        } else if (reason == ErrorReason.ERROR_REASON_PRODUCER_FENCED) {
            completions.end(lane.window().rejected(batch), problem);
            if (lane.window().producer().isPresent()) {
                // If the window has no producer identity, the error concerns an earlier transaction.
                return Optional.of(problem);
            }
        } else if (isOfOneRecord(reason)
                && batch.recordCount() > 1
                && lane.window().maySplit(batch)) {
            if (reason == ErrorReason.ERROR_REASON_BATCH_TOO_LARGE) {
                lane.limitBatchBytes(batch.encodedBytes() / 2);
            }
            lane.window().split(batch, halves(batch));
        } else {
            onRefused(lane, batch, problem);
        }
        return Optional.empty();
    }

    /// Returns whether splitting the batch may help, so that one bad record fails alone (KIP-126, KIP-467).
    private static boolean isOfOneRecord(ErrorReason reason) {
        return reason == ErrorReason.ERROR_REASON_BATCH_TOO_LARGE
                || reason == ErrorReason.ERROR_REASON_RECORD_TOO_LARGE
                || reason == ErrorReason.ERROR_REASON_INVALID_RECORD
                || reason == ErrorReason.ERROR_REASON_INVALID_TIMESTAMP;
    }

    /// Replaces a batch with two, which the caller must send.
    List<ProducerBatch> halves(ProducerBatch batch) {
        var halves = batch.halves();
        accumulator.replaced(batch, halves);
        return halves;
    }

    /// Retries a rejected batch only if there is time for an attempt as long as the last one. An attempt cut off by the
    /// deadline would turn a known outcome into an unknown one.
    private void onRefused(PartitionLane lane, ProducerBatch batch, Problem problem) {
        var nowNanos = System.nanoTime();
        var attemptNanos = Math.min(nowNanos - batch.sentNanos(), ATTEMPT_NANOS_MAX);
        var remainingMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos(batch) - nowNanos - attemptNanos);
        var decision = RetryPolicy.DEFAULT.append(
                problem, AppendOutcome.APPEND_OUTCOME_NOT_APPENDED, batch.attempts(), remainingMillis, random());
        if (decision instanceof RetryPolicy.Retry retry) {
            completions.end(lane.window().refused(batch), problem);
            pause(lane, batch, retry, problem);
        } else {
            completions.end(lane.window().rejected(batch), problem);
        }
    }

    /// Handles an attempt that may or may not have reached the log.
    void onUnknown(PartitionLane lane, ProducerBatch batch, Problem problem) {
        accumulator.batchSize().attemptEnded(0, batch.sentNanos(), System.nanoTime());
        completions.end(lane.window().unknown(batch), problem);
        if (!batch.isCompleted()) {
            pause(lane, batch, RetryPolicy.DEFAULT.unknown(problem, batch.attempts(), random()), problem);
        }
    }

    private void pause(PartitionLane lane, ProducerBatch batch, RetryPolicy.Retry retry, Problem problem) {
        lane.retryAt(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(retry.delayMillis()));
        if (retry.refreshMetadata()) {
            routes.leaderNamed(batch, problem);
            refresh.want(lane.partition().topic());
        }
    }

    /// Splits or fails a batch above the broker's request limit. Sending it would end the stream and lose all its
    /// requests in flight.
    ///
    /// @param inWindow whether the batch was sent before, for example to a broker with a higher limit
    void onTooLarge(PartitionLane lane, ProducerBatch batch, boolean inWindow, Problem problem) {
        var mayGoInParts = batch.recordCount() > 1;
        if (inWindow && mayGoInParts && lane.window().maySplit(batch)) {
            lane.window().split(batch, halves(batch));
        } else if (inWindow) {
            completions.end(lane.window().rejected(batch), problem);
        } else if (mayGoInParts) {
            lane.putFirst(halves(batch));
        } else {
            completions.failNotAppended(batch, problem);
        }
    }

    /// Fails the batches past the delivery timeout. One in flight stays in the window until its attempt ends.
    void failLate(Collection<PartitionLane> lanes, long nowNanos) {
        for (var lane : lanes) {
            for (var batch : lane.takeExpired(nowNanos)) {
                completions.failLate(batch, AppendOutcome.APPEND_OUTCOME_NOT_APPENDED);
            }
            var sent = new ArrayList<>(lane.window().waiting());
            sent.addAll(lane.window().inFlight());
            for (var batch : sent) {
                if (nowNanos - deadlineNanos(batch) >= 0) {
                    completions.endLate(lane.window().expired(batch));
                }
            }
        }
    }

    private long deadlineNanos(ProducerBatch batch) {
        return batch.createdNanos() + options.deliveryTimeout().toNanos();
    }

    private static double random() {
        return ThreadLocalRandom.current().nextDouble();
    }
}
