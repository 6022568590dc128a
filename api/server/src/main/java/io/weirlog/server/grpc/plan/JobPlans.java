package io.weirlog.server.grpc.plan;

import static io.weirlog.server.grpc.plan.Words.count;
import static io.weirlog.server.grpc.plan.Words.number;

import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.ControlQueueResponse;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.JobQuery;
import io.weirlog.v1.JobState;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.KickQueueResponse;
import io.weirlog.v1.ListedJob;
import io.weirlog.v1.QueueFigures;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.QueuePosition;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.SeekQueueResponse;
import java.util.List;
import java.util.Optional;

/// Plans the actions on the jobs of a queue.
final class JobPlans {
    static final List<Planner<?, ?>> ALL = List.of(
            new Planner<>(QueueServiceGrpc.getSeekQueueMethod(), JobPlans::seek),
            new Planner<>(QueueServiceGrpc.getKickQueueMethod(), JobPlans::kick),
            new Planner<>(QueueServiceGrpc.getControlQueueMethod(), JobPlans::control));

    private JobPlans() {}

    static DescribeQueueResponse describe(String queue, Draft<?> plan) {
        return plan.call(
                QueueServiceGrpc.getDescribeQueueMethod(),
                DescribeQueueRequest.newBuilder().setQueue(queue).build());
    }

    static long unfinished(QueueFigures jobs) {
        return jobs.getReady() + jobs.getLeased() + jobs.getWaiting() + jobs.getDying();
    }

    private static void seek(SeekQueueRequest request, Draft<SeekQueueResponse> plan) {
        if (request.getSeeksList().stream().anyMatch(seek -> !seek.getProgress().isEmpty())) {
            throw ProblemException.invalid("an import of `progress` has no plan: call SeekQueue");
        }
        var found = plan.check();
        if (found.getPositionsCount() == 0) {
            plan.nothingToDo("The queue has no partitions.");
            return;
        }
        var pinned = request.toBuilder().clearSeeks();
        found.getPositionsList()
                .forEach(to -> pinned.addSeeksBuilder()
                        .setTopic(to.getTopic())
                        .setPartition(to.getPartition())
                        .getPositionBuilder()
                        .setOffset(to.getOffset()));
        plan.pin(pinned.build());
        long jobs = found.getDroppedJobs();
        var loss = jobs == 0 ? "" : "This seek drops up to " + count(jobs, "unfinished job") + ".";
        plan.loses("jobs", jobs, loss, "Further jobs before the new offsets are dropped too.");
        plan.say("All records from the new offsets on become jobs, also those that are done.");
        plan.table(
                "Plan",
                List.of("Partition", "New offset"),
                found.getPositionsList().stream()
                        .map(to -> List.of(to.getTopic() + "-" + to.getPartition(), number(to.getOffset())))
                        .toList());
        plan.reports(done -> count(done.getPositionsCount(), "partition") + " moved.");
    }

    private static void kick(KickQueueRequest request, Draft<KickQueueResponse> plan) {
        plan.check();
        long jobs = letters(describe(request.getQueue(), plan), request.getMaxJobs(), false, plan);
        plan.pin(request.toBuilder().setMaxJobs(jobs).build());
        plan.reports(done -> count(done.getKicked(), "job") + " kicked.");
    }

    /// Returns how many dead jobs come back. A redrive also takes the kicked ones that have reached no worker.
    private static long letters(DescribeQueueResponse queue, long jobsMax, boolean redrives, Draft<?> plan) {
        if (jobsMax < 0) {
            throw ProblemException.invalid("the number of jobs to kick must be positive, not " + jobsMax);
        }
        long kicked = queue.getPartitionsList().stream()
                .filter(one -> redrives && one.getOfDeadTopic())
                .mapToLong(one -> unfinished(one.getFigures()) - one.getOpenJobs())
                .sum();
        long all = kicked + queue.getSummary().getFigures().getDeadLetters();
        long jobs = jobsMax == 0 ? all : Math.clamp(jobsMax, kicked, all);
        if (jobs == 0) {
            plan.nothingToDo("The queue has no dead letters.");
        } else {
            plan.say((redrives ? "All readers of the original topics" : "Workers") + " get " + count(jobs, "dead job")
                    + " again, with new attempts.");
        }
        return jobs;
    }

    private static void control(ControlQueueRequest request, Draft<ControlQueueResponse> plan) {
        long kicked = plan.check().getJobs();
        var name = request.getQueue();
        switch (request.getActionCase()) {
            case PAUSE, RESUME -> pause(name, request.hasPause(), plan);
            case RETRY_ALL -> retryAll(describe(name, plan).getSummary().getFigures(), plan);
            case RETRY_JOB -> retry(name, request.getRetryJob(), plan);
            case DROP_JOB -> drop(name, request.getDropJob(), plan);
            case KICK_JOB -> kickJob(name(request.getKickJob()), kicked, plan);
            case REDRIVE -> {
                var pinned = request.toBuilder();
                long jobsMax = request.getRedrive().getMaxJobs();
                pinned.getRedriveBuilder().setMaxJobs(letters(describe(name, plan), jobsMax, true, plan));
                plan.pin(pinned.build());
                plan.reports(done -> count(done.getJobs(), "job") + " kicked.");
            }
            case ACTION_NOT_SET -> throw new IllegalStateException("refused by the check");
        }
    }

    private static void pause(String name, boolean pauses, Draft<ControlQueueResponse> plan) {
        var queue = describe(name, plan).getSummary();
        if (queue.getPaused() == pauses) {
            plan.nothingToDo(name + (pauses ? " is paused already." : " is not paused."));
            return;
        }
        plan.say(
                pauses
                        ? "Workers finish their jobs and get no more. New jobs can still be put."
                        : "Workers get jobs again.");
        if (pauses && !queue.getHolds()) {
            plan.warn("The queue has no hold, so retention still deletes its jobs.");
        }
        plan.aside("The queue has " + count(queue.getFigures().getReady(), "ready job") + ".");
        plan.reports(_ -> name + (pauses ? " is paused." : " is resumed."));
    }

    private static void retryAll(QueueFigures figures, Draft<ControlQueueResponse> plan) {
        long jobs = figures.getWaiting() - figures.getBlocked();
        if (jobs == 0) {
            plan.nothingToDo("No job waits for a retry.");
            return;
        }
        var text = "All jobs that wait for a retry use their next attempt now: " + count(jobs, "job") + ".";
        plan.loses("waits", jobs, text, "Jobs keep failing, and those are retried too.");
        plan.reports(done -> count(done.getJobs(), "job") + " made ready.");
    }

    private static void retry(String queue, QueuePosition job, Draft<ControlQueueResponse> plan) {
        var notWaiting = name(job) + " does not wait for a retry.";
        if (state(queue, job, plan).equals(Optional.of(JobState.JOB_STATE_WAITING))) {
            plan.say(name(job) + " becomes ready.");
        } else {
            plan.nothingToDo(notWaiting);
        }
        plan.reports(done -> done.getJobs() > 0 ? name(job) + " is ready." : notWaiting);
    }

    private static void drop(String queue, QueuePosition job, Draft<ControlQueueResponse> plan) {
        var finished = "There is no unfinished job " + name(job) + ".";
        var state = state(queue, job, plan);
        if (state.isEmpty()) {
            plan.nothingToDo(finished);
            return;
        }
        plan.loses(name(job) + " counts as gone, and gets no dead letter. The drop itself deletes no record.");
        if (state.get() == JobState.JOB_STATE_LEASED) {
            plan.warn("A worker is running the job, and the drop does not stop it.");
        }
        plan.reports(done -> done.getJobs() > 0 ? name(job) + " is dropped." : finished);
    }

    /// Returns empty if the job is finished. The state is unspecified if its partition cannot be read.
    private static Optional<JobState> state(String name, QueuePosition job, Draft<?> plan) {
        var query = JobQuery.newBuilder().addTopics(job.getTopic()).setFrom(job).setMaxJobs(1);
        var request = DescribeQueueRequest.newBuilder().setQueue(name).setJobs(query);
        var queue = plan.call(QueueServiceGrpc.getDescribeQueueMethod(), request.build());
        var partition = queue.getPartitionsList().stream()
                .filter(one -> one.getTopic().equals(job.getTopic()) && one.getPartition() == job.getPartition())
                .findFirst()
                .orElse(QueuePartition.getDefaultInstance());
        plan.restsOn(plan.image().topic(job.getTopic()).map(topic -> topic.id()));
        return queue.getJobs().getJobsList().stream()
                .filter(listed -> listed.getPosition().equals(job))
                .map(ListedJob::getState)
                .findFirst()
                .or(() -> Optional.of(JobState.JOB_STATE_UNSPECIFIED).filter(_ -> partition.hasProblem()));
    }

    private static void kickJob(String job, long jobs, Draft<ControlQueueResponse> plan) {
        if (jobs == 0) {
            plan.nothingToDo(job + " is no dead job of this queue, or was kicked already.");
            return;
        }
        plan.say("Workers get " + job + " again, with new attempts.");
        plan.reports(done -> count(done.getJobs(), "job") + " kicked.");
    }

    private static String name(QueuePosition job) {
        return job.getTopic() + "-" + job.getPartition() + "@" + job.getOffset();
    }
}
