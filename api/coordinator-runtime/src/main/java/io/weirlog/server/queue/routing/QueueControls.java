package io.weirlog.server.queue.routing;

import com.google.protobuf.ByteString;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.JobOffset;
import io.weirlog.internal.v1.JobPartition;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.mover.LetterRights;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.LeaseMessages;
import io.weirlog.server.queue.LetterCodec;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.ControlQueueResponse;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.QueuePosition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Routes an operator's actions to the coordinator of their queue.
public final class QueueControls {
    private final QueueCalls calls;
    private final Queues queues;
    private final TopicLookup topics;

    QueueControls(QueueCalls calls, Queues queues, TopicLookup topics) {
        this.topics = topics;
        this.calls = calls;
        this.queues = queues;
    }

    public CompletableFuture<ControlQueueResponse> control(ControlQueueRequest request) {
        var rights = CallRights.current();
        var caller = LetterCodec.value(
                LetterRights.configurer(RequestOrigin.current().client()));
        return change(request, rights)
                .thenCompose(change -> request.getValidateOnly() && !change.hasCheckKickJob()
                        ? RoutedQueues.CHECKED
                        : calls.call(
                                QueueRpcs.CHANGE, change.setConfigurer(caller).build()))
                .thenApply(done -> ControlQueueResponse.newBuilder()
                        .setJobs(done.getJobs())
                        .setCoordinator(done.getCoordinator())
                        .build());
    }

    /// Whether the queue has made the change with this id. It is false too if the queue is missing or does not tell.
    public boolean wasMade(String queue, ByteString requestId) {
        var request = RoutedQueues.change(queue).setRequestId(requestId).setCountApplied(true);
        return calls.call(QueueRpcs.CHANGE, request.build())
                .handle((reply, failure) -> failure == null && reply.getJobs() > 0)
                .join();
    }

    private CompletableFuture<ChangeQueueRequest.Builder> change(ControlQueueRequest request, CallRights rights) {
        var change = RoutedQueues.change(request.getQueue());
        if (request.hasRequestId()) {
            change.setRequestId(Uuids.bytes(LeaseMessages.requestId(request.getRequestId())));
        }
        return switch (request.getActionCase()) {
            case PAUSE, RESUME ->
                requireAllTopics(request.getQueue(), rights).thenApply(_ -> change.setSetPaused(request.hasPause()));
            case RETRY_ALL -> requireAllTopics(request.getQueue(), rights).thenApply(_ -> change.setRetryAll(true));
            case DROP_JOB -> find(request.getQueue(), request.getDropJob()).thenApply(change::setDropJob);
            case RETRY_JOB -> find(request.getQueue(), request.getRetryJob()).thenApply(change::setRetryJob);
            case KICK_JOB -> {
                if (!Feature.SINGLE_KICKS.isIn(topics.image().featureLevel())) {
                    throw ProblemException.invalid("to kick one job, first run `weirlog cluster upgrade`");
                }
                yield find(request.getQueue(), request.getKickJob())
                        .thenApply(request.getValidateOnly() ? change::setCheckKickJob : change::setKickJob);
            }
            case REDRIVE ->
                queues.describe(request.getQueue()).thenApply(queue -> {
                    var settings = SettingsMessages.decode(queue);
                    ProblemException.throwIfPresent(settings.deadTopic().flatMap(rights::readRefusal));
                    settings.topics()
                            .keySet()
                            .forEach(topic -> ProblemException.throwIfPresent(rights.writeRefusal(topic, "")));
                    long jobsMax = request.getRedrive().getMaxJobs();
                    return change.setRedrive(jobsMax == 0 ? Long.MAX_VALUE : jobsMax);
                });
            case ACTION_NOT_SET -> throw ProblemException.invalid("the request needs an `action`");
        };
    }

    /// An action on the whole queue concerns the jobs of each topic, so it needs the rights of a seek in all of them.
    private CompletableFuture<Void> requireAllTopics(String name, CallRights rights) {
        return queues.describe(name)
                .thenAccept(queue -> queue.getSummary()
                        .getTopicsList()
                        .forEach(one -> ProblemException.throwIfPresent(rights.readRefusal(one.getTopic()))));
    }

    /// Resolves a job's position. An offset beyond the log end is refused, because dropping it would drop a future job.
    private CompletableFuture<JobOffset> find(String name, QueuePosition job) {
        var where =
                "partition %d of topic '%s'".formatted(job.getPartition(), ServerProblems.shortened(job.getTopic()));
        return queues.measure(name).thenApply(queue -> {
            var partition = queue.getPartitionsList().stream()
                    .filter(one -> one.getTopic().equals(job.getTopic()) && one.getPartition() == job.getPartition())
                    .findFirst()
                    .orElseThrow(() -> ProblemException.invalid("the queue does not read " + where));
            if (job.getOffset() >= partition.getEndOffset() && partition.hasProblem()) {
                throw new ProblemException(partition.getProblem()); // The log may be longer than its known end.
            }
            if (job.getOffset() < 0 || job.getOffset() >= partition.getEndOffset()) {
                throw ProblemException.invalid("%s has no offset %d: its known end is %d"
                        .formatted(where, job.getOffset(), partition.getEndOffset()));
            }
            return JobOffset.newBuilder()
                    .setPartition(JobPartition.newBuilder()
                            .setTopicId(partition.getTopicId())
                            .setPartition(job.getPartition()))
                    .setOffset(job.getOffset())
                    .build();
        });
    }

    /// Returns an upper bound of the unfinished jobs before the targets of a seek.
    static long skippedJobs(DescribeQueueResponse queue, List<QueuePosition> targets) {
        var offsets = targets.stream()
                .collect(Collectors.toMap(
                        one -> Map.entry(one.getTopic(), one.getPartition()), QueuePosition::getOffset));
        long jobs = 0;
        for (var partition : queue.getPartitionsList()) {
            var target = offsets.get(Map.entry(partition.getTopic(), partition.getPartition()));
            jobs += target == null ? 0 : jobsBefore(partition, target);
        }
        return jobs;
    }

    private static long jobsBefore(QueuePartition partition, long target) {
        var jobs = partition.getFigures();
        long unfinished = jobs.getReady() + jobs.getLeased() + jobs.getWaiting() + jobs.getDying();
        if (partition.getOfDeadTopic()) {
            return unfinished;
        }
        long unread = unfinished - partition.getOpenJobs() + Math.max(0, target - partition.getEndOffset());
        return Math.clamp(target - partition.getStartOffset(), 0, partition.getOpenJobs())
                + Math.clamp(target - partition.getNextOffset(), 0, unread);
    }
}
