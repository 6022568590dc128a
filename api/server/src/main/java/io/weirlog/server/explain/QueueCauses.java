package io.weirlog.server.explain;

import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.QueueWorker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds the problems of a queue in its coordinator's report. Pure.
public final class QueueCauses {
    /// A backlog that is younger than this is normal work.
    private static final Duration BEHIND_MIN = Duration.ofMinutes(1);

    private QueueCauses() {}

    /// @param blocking the findings that block the queue's partitions
    public static Explanation explain(
            DescribeQueueResponse queue, List<? extends PartitionFinding> blocking, Instant now) {
        var findings = new ArrayList<Finding>(blocking);
        addObstacles(queue, findings);
        addBacklog(queue, now, findings);
        addLosses(queue, findings);
        return Explanation.of(QueueWords.summary(queue.getSummary()), findings, 0);
    }

    private static void addObstacles(DescribeQueueResponse queue, List<Finding> findings) {
        var name = queue.getSummary().getQueue();
        for (var topic : queue.getMissingTopicsList()) {
            findings.add(new QueueFinding.MissingTopic(
                    name, topic, topic.equals(queue.getSettings().getDeadTopic())));
        }
        for (var partition : queue.getPartitionsList()) {
            if (partition.hasProblem()) {
                findings.add(new QueueFinding.Unreadable(
                        name,
                        new PartitionName(partition.getTopic(), partition.getPartition()),
                        partition.getProblem().getMessage()));
            }
        }
        queue.getLetterObstaclesList().forEach(one -> findings.add(new QueueFinding.LettersStuck(name, one)));
        if (queue.getFull()) {
            findings.add(new QueueFinding.Full(name, queue.getSettings().getMaxOpenJobs(), queue.getMemoryFull()));
        }
    }

    private static void addBacklog(DescribeQueueResponse queue, Instant now, List<Finding> findings) {
        var name = queue.getSummary().getQueue();
        var jobs = queue.getSummary().getFigures();
        var age = Duration.ofMillis(ProtoTimes.millis(jobs.getOldestAge()));
        var isOld = age.compareTo(BEHIND_MIN) >= 0;
        if (queue.hasBlockingJob() && (isOld || queue.getFull())) {
            var job = queue.getBlockingJob();
            findings.add(new QueueFinding.BlockedKey(
                    name,
                    new PartitionName(job.getTopic(), job.getPartition()),
                    job.getOffset(),
                    job.getWaitingJobs()));
        }
        if (queue.getSummary().getPaused()) {
            findings.add(new QueueFinding.Paused(name));
        } else if (jobs.getReady() > 0
                && jobs.getLeased() == 0
                && queue.getSummary().getIdleWorkers() == 0) {
            findings.add(new QueueFinding.WithoutWorkers(name, jobs.getReady()));
        } else if (isOld && jobs.getLeased() > 0) {
            var workers = queue.getWorkersList().stream()
                    .map(QueueWorker::getName)
                    .filter(worker -> !worker.isEmpty())
                    .toList();
            findings.add(new QueueFinding.Behind(
                    name, jobs.getReady(), jobs.getLeased(), workers, Optional.of(Since.exactly(now.minus(age)))));
        }
        if (jobs.getWaiting() > jobs.getBlocked()) {
            findings.add(new QueueFinding.Retrying(
                    name, jobs.getWaiting() - jobs.getBlocked(), jobs.getRetried(), jobs.getExpired()));
        }
    }

    private static void addLosses(DescribeQueueResponse queue, List<Finding> findings) {
        var name = queue.getSummary().getQueue();
        var jobs = queue.getSummary().getFigures();
        var topic = Optional.of(queue.getSettings().getDeadTopic()).filter(text -> !text.isEmpty());
        var dead = topic.isPresent() ? jobs.getDeadLetters() : jobs.getDead();
        if (dead > 0) {
            findings.add(new QueueFinding.DeadJobs(name, dead, topic));
        }
        long lost =
                jobs.getGone() - jobs.getGoneBy().getSeek() - jobs.getGoneBy().getOperator();
        if (lost > 0) {
            findings.add(new QueueFinding.GoneJobs(name, lost));
        }
    }
}
