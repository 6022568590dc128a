package io.weirlog.server.explain.text;

import io.weirlog.common.ShellCommand;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.explain.finding.QueueFinding;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.LetterObstacle;
import io.weirlog.v1.QueueSummary;
import java.util.List;
import java.util.Map;

/// The texts of findings about queues.
public final class QueueTexts {
    private final String queue;

    private QueueTexts(String queue) {
        this.queue = queue;
    }

    public static String summary(QueueSummary queue) {
        var jobs = queue.getFigures();
        return "Queue '" + queue.getQueue() + "' has " + FindingTexts.count(jobs.getReady(), "ready job") + ", "
                + jobs.getLeased() + " leased and " + jobs.getWaiting() + " waiting, and "
                + FindingTexts.count(queue.getIdleWorkers(), "idle worker") + ".";
    }

    static FindingText of(QueueFinding finding) {
        var words = new QueueTexts(finding.queue());
        return switch (finding) {
            case QueueFinding.MissingTopic missing -> words.missing(missing);
            case QueueFinding.Unreadable unreadable -> words.unreadable(unreadable);
            case QueueFinding.Full full -> words.full(full);
            case QueueFinding.WithoutWorkers idle -> words.withoutWorkers(idle);
            case QueueFinding.Paused _ -> words.paused();
            case QueueFinding.Behind behind -> words.behind(behind);
            case QueueFinding.Retrying retrying -> words.retrying(retrying);
            case QueueFinding.BlockedKey key -> words.blocked(key);
            case QueueFinding.DeadJobs dead -> words.dead(dead);
            case QueueFinding.LettersStuck stuck -> words.stuck(stuck.obstacle());
            case QueueFinding.DeletedLetters deleted -> words.deleted(deleted);
            case QueueFinding.GoneJobs gone -> words.gone(gone);
            case QueueFinding.Forbidden forbidden -> words.forbidden(forbidden);
            case QueueFinding.RetentionHeld held -> words.held(held);
            case QueueFinding.Holds holds -> words.holds(holds);
            case QueueFinding.NoCoordinator silent -> words.silent(silent);
        };
    }

    private FindingText text(FindingKind kind, String predicate, String cause, String remedy, String... commands) {
        return new FindingText(
                kind,
                "Queue '" + queue + "' " + predicate + ".",
                cause,
                remedy,
                List.of(commands),
                Map.of("queue", queue));
    }

    private String describe() {
        return ShellCommand.format("weirlog queue describe %s", queue);
    }

    private FindingText missing(QueueFinding.MissingTopic missing) {
        return text(
                FindingKind.FINDING_KIND_QUEUE_TOPIC_MISSING,
                "lacks its " + (missing.isDeadTopic() ? "dead topic " : "topic ") + missing.topic(),
                "The topic was deleted, or never created.",
                missing.isDeadTopic()
                        ? "Create it, or give the queue another one. Dead jobs stay open until then."
                        : "Create it, or remove it from the queue.",
                ShellCommand.format("weirlog topic create %s", missing.topic()));
    }

    private FindingText unreadable(QueueFinding.Unreadable finding) {
        var partition = finding.partition();
        return text(
                FindingKind.FINDING_KIND_QUEUE_PARTITION_UNREADABLE,
                "cannot read " + partition,
                finding.message(),
                "Repair the partition, or skip a damaged job with weirlog queue drop. The jobs of other partitions go on.",
                ShellCommand.format("weirlog explain partition %s %s", partition.topic(), partition.partition()));
    }

    private FindingText full(QueueFinding.Full full) {
        return text(
                FindingKind.FINDING_KIND_QUEUE_FULL,
                "is full, and hands out no new jobs",
                full.byMemory()
                        ? "Its partitions and unfinished jobs have used up its"
                                + " creator's share of the coordinator's memory."
                        : "It has reached its limit of "
                                + FindingTexts.count(full.openMax(), "begun and unfinished job") + ".",
                "Let workers finish the jobs that are leased or waiting, or "
                        + (full.byMemory()
                                ? "give the brokers more heap."
                                : "raise --max-open-jobs with weirlog queue alter."),
                describe());
    }

    private FindingText withoutWorkers(QueueFinding.WithoutWorkers idle) {
        return text(
                FindingKind.FINDING_KIND_QUEUE_WITHOUT_WORKERS,
                "has " + FindingTexts.count(idle.ready(), "ready job") + " and no worker",
                "No worker holds a job or waits for one.",
                "Start a worker, for instance with weirlog queue work.",
                describe());
    }

    private FindingText paused() {
        return text(
                FindingKind.FINDING_KIND_QUEUE_PAUSED,
                "is paused, and hands out no jobs",
                "An operator has paused it. If it has no hold, retention still deletes its jobs.",
                "Resume it with weirlog queue resume when the workers are ready.",
                describe());
    }

    private FindingText behind(QueueFinding.Behind behind) {
        return text(
                FindingKind.FINDING_KIND_QUEUE_BEHIND,
                "has old unfinished jobs",
                "Workers" + (behind.workers().isEmpty() ? "" : " (" + FindingTexts.names(behind.workers()) + ")")
                        + " hold " + FindingTexts.count(behind.leased(), "job") + ", with " + behind.ready()
                        + " more ready.",
                behind.ready() > 0
                        ? "Add workers, or raise their concurrency. Their number is not limited by the partitions."
                        : "If no job should take so long, look for a worker that hangs, and restart it.",
                describe());
    }

    private FindingText retrying(QueueFinding.Retrying retrying) {
        return text(
                FindingKind.FINDING_KIND_QUEUE_RETRYING,
                "has " + FindingTexts.count(retrying.waiting(), "job") + " waiting for another attempt",
                "Since its creation, workers reported " + FindingTexts.count(retrying.retried(), "failure") + ", and "
                        + FindingTexts.count(retrying.expired(), "lease") + " ran out.",
                "Look for the reason in the workers' logs. A lease runs out if its worker dies or needs more time.",
                describe());
    }

    private FindingText blocked(QueueFinding.BlockedKey key) {
        var partition = key.partition();
        return text(
                FindingKind.FINDING_KIND_QUEUE_KEY_BLOCKED,
                "has " + FindingTexts.count(key.blocked(), "job") + " waiting for job " + partition + "@"
                        + key.offset(),
                "They have the same key, and the queue is ordered by key.",
                "Look at that job. If it fails, repair or bury it. If its key has most of the jobs, use finer keys.",
                ShellCommand.format(
                        "weirlog consume %s --partition %s --from %s --max-records 1 --print key,value",
                        partition.topic(), partition.partition(), key.offset()));
    }

    private FindingText dead(QueueFinding.DeadJobs dead) {
        var kind = FindingKind.FINDING_KIND_QUEUE_DEAD_JOBS;
        var jobs = FindingTexts.count(dead.jobs(), "dead job");
        var cause = "A job dies when a worker buries it, or when its last attempt fails.";
        return dead.topic()
                .map(topic -> topic.isEmpty()
                        ? text(
                                kind,
                                "has " + jobs,
                                cause,
                                "They are kept in a topic that you may not see. Ask its owner to kick them.",
                                describe())
                        : text(
                                kind,
                                "has " + jobs,
                                cause,
                                "Read the reasons in " + topic + ", remove the cause, and kick the jobs.",
                                ShellCommand.format("weirlog consume %s --last 20 --print value,headers", topic),
                                ShellCommand.format("weirlog queue kick %s", queue)))
                .orElseGet(() -> text(
                        kind,
                        "has dropped " + jobs + " since its creation",
                        cause,
                        "To keep such jobs, set --dead-topic with weirlog queue alter.",
                        describe()));
    }

    private FindingText stuck(LetterObstacle obstacle) {
        var remedy = switch (obstacle.getKind()) {
            case KIND_TOO_LARGE -> "Raise max.message.bytes of that topic, or drop the job.";
            case KIND_FORBIDDEN ->
                "Give the right back, or let a user who has it set --dead-topic again, or repeat the redrive.";
            case KIND_FULL -> "Raise the quota, or free disk space.";
            case KIND_KEY_REQUIRED -> "Set cleanup.policy=delete on that topic, or drop the job.";
            case KIND_UNREADABLE -> "Repair the job's partition, or drop the job.";
            case KIND_NO_ORIGIN -> "Add the letter's topic to the queue, or drop the job.";
            case KIND_NO_RECEIVER -> "Redrive them to their original topics, or let the workers read the dead topic.";
            case KIND_UNAVAILABLE, KIND_UNSPECIFIED, UNRECOGNIZED -> "Create or repair that topic.";
        };
        boolean isKicked = obstacle.getKind() == LetterObstacle.Kind.KIND_NO_RECEIVER;
        var job = obstacle.getTopic().isEmpty()
                ? ""
                : ", such as " + new PartitionName(obstacle.getTopic(), obstacle.getPartition()) + "@"
                        + obstacle.getOffset();
        return text(
                FindingKind.FINDING_KIND_QUEUE_LETTERS_STUCK,
                isKicked ? "has kicked jobs that nobody receives" : "cannot copy dying jobs" + job,
                "The jobs are kept, but " + obstacle.getMessage() + ".",
                remedy,
                isKicked ? ShellCommand.format("weirlog queue kick %s --redrive", queue) : describe());
    }

    private FindingText deleted(QueueFinding.DeletedLetters deleted) {
        return text(
                FindingKind.FINDING_KIND_QUEUE_DEAD_JOBS,
                "has lost " + FindingTexts.count(deleted.letters(), "dead letter") + " since its creation",
                "Retention or a deletion of records removed them from the dead topic before a kick.",
                "To keep such letters, set retention.ms=-1 for the dead topic.",
                describe());
    }

    private FindingText gone(QueueFinding.GoneJobs gone) {
        return text(
                FindingKind.FINDING_KIND_QUEUE_JOBS_GONE,
                "has lost " + FindingTexts.count(gone.jobs(), "unfinished job") + " since its creation",
                "Retention, compaction, truncation or deletion removed records before they were done.",
                "Keep the records of its topics for longer than a job can wait, or add workers.",
                describe());
    }

    private FindingText forbidden(QueueFinding.Forbidden finding) {
        return text(
                FindingKind.FINDING_KIND_QUEUE_TOPIC_FORBIDDEN,
                "has " + FindingTexts.count(finding.ready(), "job") + " in " + finding.topic()
                        + " that no worker can take",
                "None of its latest workers may read that topic.",
                "Grant the right with weirlog acl add, or start a worker that has it. The jobs lose no attempt.",
                describe());
    }

    private FindingText held(QueueFinding.RetentionHeld held) {
        var partition = held.partition();
        return text(
                FindingKind.FINDING_KIND_QUEUE_RETENTION_HELD,
                "deletes nothing in " + partition
                        + (held.others() == 0 ? "" : " and " + FindingTexts.count(held.others(), "other partition")),
                "The topic has retention.queue, but the queue began at offset " + held.began()
                        + ". No worker has seen the records before it.",
                "Give them up with weirlog topic delete-records, or run all records with weirlog queue seek.",
                describe());
    }

    public static String notice(QueueFinding.Holds holds) {
        return "queue " + holds.queue() + " " + predicate(holds) + ": its oldest unfinished job is "
                + FindingTexts.time(holds.age()) + " old. See "
                + ShellCommand.format("weirlog explain queue %s", holds.queue());
    }

    private static String predicate(QueueFinding.Holds holds) {
        return "holds topic " + holds.topic()
                + holds.filled().map(filled -> ", which fills " + filled).orElse(" beyond its retention");
    }

    private FindingText holds(QueueFinding.Holds holds) {
        return text(
                FindingKind.FINDING_KIND_QUEUE_HOLDS_RECORDS,
                predicate(holds),
                "Retention and compaction stop at its oldest unfinished job, which is " + FindingTexts.time(holds.age())
                        + " old.",
                "Let workers finish the jobs. If nobody needs them, delete the queue, or let them expire with weirlog"
                        + " queue alter --no-hold.",
                describe());
    }

    private FindingText silent(QueueFinding.NoCoordinator silent) {
        return text(
                FindingKind.FINDING_KIND_NO_COORDINATOR,
                "has no available coordinator",
                silent.message(),
                "Look at the partitions of __queues: the leader of one of them coordinates the queue.",
                ShellCommand.format("weirlog explain topic %s", InternalTopics.QUEUES));
    }
}
