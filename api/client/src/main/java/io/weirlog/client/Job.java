package io.weirlog.client;

import com.google.protobuf.ByteString;

/// A record that a queue has leased to this program.
public final class Job {
    private final String queue;
    private final JobReceipt receipt;
    private final int attempt;
    private final boolean suspect;
    private final ConsumerRecord record;
    private final int sizeBytes;

    Job(String queue, io.weirlog.v1.Job job) {
        this(
                queue,
                new JobReceipt(job.getReceipt(), 0),
                job.getAttempt(),
                job.getSuspect(),
                QueueProtos.record(job),
                job.getSerializedSize());
    }

    Job(String queue, JobReceipt receipt, int attempt, boolean suspect, ConsumerRecord record, int sizeBytes) {
        this.queue = queue;
        this.receipt = receipt;
        this.attempt = attempt;
        this.suspect = suspect;
        this.record = record;
        this.sizeBytes = sizeBytes;
    }

    public String queue() {
        return queue;
    }

    /// Returns the job's record, with its key, value, headers and position.
    public ConsumerRecord record() {
        return record;
    }

    /// Returns the value as UTF-8; empty for a null value.
    public String text() {
        return record.valueText().orElse("");
    }

    /// Returns the number of this delivery attempt, starting at 1.
    public int attempt() {
        return attempt;
    }

    /// Returns whether the job may have crashed a worker. A caller of [Queues#take] should then run it alone.
    public boolean suspect() {
        return suspect;
    }

    ByteString receipt() {
        return receipt.bytes();
    }

    JobReceipt sharedReceipt() {
        return receipt;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public String toString() {
        return record.toString();
    }
}
