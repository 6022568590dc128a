package io.weirlog.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// @param full whether the queue hands out no new jobs, because too many are begun and unfinished
public record QueueDescription(QueueListing summary, Settings settings, List<Partition> partitions, boolean full) {
    public QueueDescription {
        partitions = List.copyOf(partitions);
    }

    public QueueFigures figures() {
        return summary.figures();
    }

    /// The values in force; see [QueueSettings.Builder].
    public record Settings(
            Duration lease,
            int maxAttempts,
            Duration backoff,
            Duration maxBackoff,
            int maxOpenJobs,
            boolean orderByKey,
            Optional<String> deadTopic) {}

    /// @param startOffset all jobs before it are finished; empty until the queue's start is known
    /// @param nextOffset the first offset that was never delivered
    /// @param openJobs the unfinished jobs before `nextOffset`
    /// @param problem why the partition cannot be read; `endOffset` is then the last known value
    public record Partition(
            PartitionRef partition,
            OptionalLong startOffset,
            long nextOffset,
            long endOffset,
            long openJobs,
            Optional<WeirlogException> problem) {}
}
