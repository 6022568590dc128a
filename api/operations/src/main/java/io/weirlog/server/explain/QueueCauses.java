package io.weirlog.server.explain;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.PartitionFinding;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.explain.finding.QueueFinding;
import io.weirlog.server.explain.finding.Since;
import io.weirlog.server.explain.text.QueueTexts;
import io.weirlog.server.queue.QueueRetention;
import io.weirlog.server.queue.routing.QueueNotices;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.QueueWorker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Finds the problems of a queue in its coordinator's report. Pure.
public final class QueueCauses {
    /// A backlog that is younger than this is normal work.
    private static final Duration BEHIND_MIN = Duration.ofMinutes(1);

    private QueueCauses() {}

    /// @param blocking the findings that block the queue's partitions
    public static Explanation explain(
            DescribeQueueResponse queue, List<? extends PartitionFinding> blocking, MetadataImage image, Instant now) {
        var findings = new ArrayList<Finding>(blocking);
        if (QueueNotices.isOfStandby(queue.getSummary(), image)) {
            var summary = QueueTexts.summary(queue.getSummary());
            return Explanation.of(summary + " Its topics are closed until weirlog mirror promote.", findings, 0);
        }
        addObstacles(queue, findings);
        addForbidden(queue, findings);
        addHeldRetention(queue, image, findings);
        addBacklog(queue, now, findings);
        addLosses(queue, findings);
        return Explanation.of(QueueTexts.summary(queue.getSummary()), findings, 0);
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

    /// Adds the topics whose ready jobs workers may not read. The coordinator reports the dead topic separately.
    private static void addForbidden(DescribeQueueResponse queue, List<Finding> findings) {
        var ready = new TreeMap<String, Long>();
        queue.getPartitionsList().stream()
                .filter(one -> one.getForbidden()
                        && !one.getOfDeadTopic()
                        && one.getFigures().getReady() > 0
                        && one.getFigures().getLeased() == 0)
                .forEach(one -> ready.merge(one.getTopic(), one.getFigures().getReady(), Long::sum));
        ready.forEach((topic, jobs) ->
                findings.add(new QueueFinding.Forbidden(queue.getSummary().getQueue(), topic, jobs)));
    }

    private static void addHeldRetention(DescribeQueueResponse queue, MetadataImage image, List<Finding> findings) {
        var name = queue.getSummary().getQueue();
        var held = queue.getPartitionsList().stream()
                .filter(one -> QueueRetention.keepsEarlierRecords(name, one, image))
                .toList();
        held.stream()
                .findFirst()
                .ifPresent(first -> findings.add(new QueueFinding.RetentionHeld(
                        name,
                        new PartitionName(first.getTopic(), first.getPartition()),
                        first.getFirstOffset(),
                        held.size() - 1)));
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
        var settings = queue.getSettings();
        var topic = Optional.of(settings.getDeadTopic()).filter(text -> !text.isEmpty() || !settings.hasDeadTopic());
        var dead = topic.isPresent() ? jobs.getDeadLetters() : jobs.getDead();
        if (dead > 0) {
            findings.add(new QueueFinding.DeadJobs(name, dead, topic));
        }
        if (jobs.getDeletedLetters() > 0) {
            findings.add(new QueueFinding.DeletedLetters(name, jobs.getDeletedLetters()));
        }
        long lost =
                jobs.getGone() - jobs.getGoneBy().getSeek() - jobs.getGoneBy().getOperator();
        if (lost > 0) {
            findings.add(new QueueFinding.GoneJobs(name, lost));
        }
    }
}
