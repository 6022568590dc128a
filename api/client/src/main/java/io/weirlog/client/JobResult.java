package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.Settlement;
import java.time.Duration;
import java.util.List;

/// How a job is settled. Immutable.
public final class JobResult {
    /// Reasons are truncated, because exception messages can be long and a dead letter keeps only their beginning.
    private static final int REASON_CHARACTERS_MAX = 256;

    /// The brokers' limit. It is validated here, because one invalid settlement would end a worker's stream.
    private static final Duration WAIT_MAX = Duration.ofDays(7);

    private static final JobResult DONE = of(JobOutcome.JOB_OUTCOME_DONE, "");
    private static final JobResult RELEASE = of(JobOutcome.JOB_OUTCOME_RELEASE, "");
    static final JobResult EXTEND = of(JobOutcome.JOB_OUTCOME_EXTEND, "");

    private final Settlement settlement;
    private final List<ProducerRecord> records;

    private JobResult(Settlement settlement, List<ProducerRecord> records) {
        this.settlement = settlement;
        this.records = records;
    }

    private static JobResult of(JobOutcome outcome, String reason) {
        var beginning = new StringBuilder();
        reason.codePoints().limit(REASON_CHARACTERS_MAX).forEach(beginning::appendCodePoint);
        return new JobResult(
                Settlement.newBuilder()
                        .setOutcome(outcome)
                        .setReason(beginning.toString())
                        .build(),
                List.of());
    }

    /// The job is finished.
    public static JobResult done() {
        return DONE;
    }

    /// The job is finished if and only if these records are written, in one transaction. Readers of committed records
    /// see them exactly once, however often the job was attempted.
    public static JobResult doneWith(List<ProducerRecord> records) {
        return new JobResult(DONE.settlement, List.copyOf(records));
    }

    /// The attempt failed. The job is ready again after the queue's backoff, or dead if this was its last attempt.
    public static JobResult retry(String reason) {
        return of(JobOutcome.JOB_OUTCOME_RETRY, reason);
    }

    /// Like [#retry(String)], with another wait than the queue's backoff.
    ///
    /// @throws IllegalArgumentException if the wait is negative or longer than 7 days
    public static JobResult retry(String reason, Duration wait) {
        if (Checks.notNegative("wait", wait).compareTo(WAIT_MAX) > 0) {
            throw new IllegalArgumentException("wait must be at most 7 days, it is " + wait);
        }
        return retry(reason).withDuration(wait);
    }

    /// The job cannot succeed. It is dead at once.
    public static JobResult bury(String reason) {
        return of(JobOutcome.JOB_OUTCOME_BURY, reason);
    }

    /// The job was not begun. It is ready again at once, and the attempt does not count.
    public static JobResult release() {
        return RELEASE;
    }

    /// Reports a failure that ends the worker. With a plain [#retry(String)], the job could crash hundreds of workers.
    static JobResult crashed(String reason) {
        return new JobResult(
                retry(reason).settlement.toBuilder().setCrashed(true).build(), List.of());
    }

    JobResult withDuration(Duration duration) {
        return new JobResult(
                settlement.toBuilder().setDuration(ToProto.duration(duration)).build(), records);
    }

    boolean isDone() {
        return settlement.getOutcome() == JobOutcome.JOB_OUTCOME_DONE;
    }

    List<ProducerRecord> records() {
        return records;
    }

    Settlement settlement(ByteString receipt) {
        return settlement.toBuilder().setReceipt(receipt).build();
    }
}
