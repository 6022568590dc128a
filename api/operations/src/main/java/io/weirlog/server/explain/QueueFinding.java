package io.weirlog.server.explain;

import io.weirlog.v1.LetterObstacle;
import java.util.List;
import java.util.Optional;

/// A problem of a work queue.
public sealed interface QueueFinding extends Finding {
    String queue();

    @Override
    default Optional<Since> since() {
        return Optional.empty();
    }

    record MissingTopic(String queue, String topic, boolean isDeadTopic) implements QueueFinding {}

    record Unreadable(String queue, PartitionName partition, String message) implements QueueFinding {}

    /// @param byMemory true if the queue is out of memory, false if it has reached `openMax`
    record Full(String queue, int openMax, boolean byMemory) implements QueueFinding {}

    record Paused(String queue) implements QueueFinding {}

    /// Jobs are ready, and no worker holds one or waits for one.
    record WithoutWorkers(String queue, long ready) implements QueueFinding {}

    /// @param since the timestamp of the oldest unfinished job
    /// @param workers the workers that hold jobs
    record Behind(String queue, long ready, long leased, List<String> workers, Optional<Since> since)
            implements QueueFinding {}

    /// @param waiting the number of jobs that wait for their next attempt
    /// @param retried attempts that workers reported as failed, since the queue was created
    /// @param expired attempts whose lease ran out, since the queue was created
    record Retrying(String queue, long waiting, long retried, long expired) implements QueueFinding {}

    record BlockedKey(String queue, PartitionName partition, long offset, long blocked) implements QueueFinding {}

    /// @param topic the dead topic, or empty if the jobs were only counted
    record DeadJobs(String queue, long jobs, Optional<String> topic) implements QueueFinding {}

    record LettersStuck(String queue, LetterObstacle obstacle) implements QueueFinding {}

    /// Dead letters were deleted before a kick, by retention or on purpose.
    record DeletedLetters(String queue, long letters) implements QueueFinding {}

    record GoneJobs(String queue, long jobs) implements QueueFinding {}

    record Forbidden(String queue, String topic, long ready) implements QueueFinding {}

    /// @param began the offset at which the queue began in the partition
    /// @param others the number of further partitions with earlier records
    record RetentionHeld(String queue, PartitionName partition, long began, int others) implements QueueFinding {}

    record NoCoordinator(String queue, String message) implements QueueFinding {}
}
