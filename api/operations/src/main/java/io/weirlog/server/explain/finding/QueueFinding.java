package io.weirlog.server.explain.finding;

import io.weirlog.v1.LetterObstacle;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A problem of a work queue.
public sealed interface QueueFinding extends Finding {
    String queue();

    @Override
    default Optional<Since> since() {
        return Optional.empty();
    }

    public record MissingTopic(String queue, String topic, boolean isDeadTopic) implements QueueFinding {}

    public record Unreadable(String queue, PartitionName partition, String message) implements QueueFinding {}

    /// @param byMemory true if the queue is out of memory, false if it has reached `openMax`
    public record Full(String queue, int openMax, boolean byMemory) implements QueueFinding {}

    public record Paused(String queue) implements QueueFinding {}

    /// Jobs are ready, and no worker holds one or waits for one.
    public record WithoutWorkers(String queue, long ready) implements QueueFinding {}

    /// @param since the timestamp of the oldest unfinished job
    /// @param workers the workers that hold jobs
    public record Behind(String queue, long ready, long leased, List<String> workers, Optional<Since> since)
            implements QueueFinding {}

    /// @param waiting the number of jobs that wait for their next attempt
    /// @param retried attempts that workers reported as failed, since the queue was created
    /// @param expired attempts whose lease ran out, since the queue was created
    public record Retrying(String queue, long waiting, long retried, long expired) implements QueueFinding {}

    public record BlockedKey(String queue, PartitionName partition, long offset, long blocked)
            implements QueueFinding {}

    /// @param topic the dead topic, or empty if the jobs were only counted; nameless if the caller may not see it
    public record DeadJobs(String queue, long jobs, Optional<String> topic) implements QueueFinding {}

    public record LettersStuck(String queue, LetterObstacle obstacle) implements QueueFinding {}

    /// Dead letters were deleted before a kick, by retention or on purpose.
    public record DeletedLetters(String queue, long letters) implements QueueFinding {}

    public record GoneJobs(String queue, long jobs) implements QueueFinding {}

    public record Forbidden(String queue, String topic, long ready) implements QueueFinding {}

    /// @param began the offset at which the queue began in the partition
    /// @param others the number of further partitions with earlier records
    public record RetentionHeld(String queue, PartitionName partition, long began, int others)
            implements QueueFinding {}

    /// The queue's hold keeps records that would otherwise be deleted.
    ///
    /// @param age that of the oldest unfinished job
    /// @param filled names the disk or the quota that has no room, if there is one
    public record Holds(String queue, String topic, Duration age, Optional<String> filled) implements QueueFinding {}

    record NoCoordinator(String queue, String message) implements QueueFinding {}
}
