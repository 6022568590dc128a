package io.weirlog.client;

import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DeleteQueueRequest;
import io.weirlog.v1.DeleteQueueResponse;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueSeek;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/// Manages work queues, and puts, takes and settles their jobs. [WeirlogClient#worker] takes and settles by itself.
///
/// Every call blocks for at most the client's request timeout, and throws a [WeirlogException] if it fails.
/// Thread-safe.
public final class Queues {
    private static final String DEAD_SUFFIX = ".dead";

    /// Shorter than the time after which [UnaryCalls] asks another broker.
    private static final long TAKE_WAIT_NANOS_MAX = UnaryCalls.attempt(0).toNanos() / 2;

    private final UnaryCalls calls;
    private final Admin admin;
    private final Duration timeout;

    Queues(UnaryCalls calls, Admin admin) {
        this.calls = calls;
        this.admin = admin;
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// Creates a queue with default settings for the topic of the same name. That topic and the dead topic are created
    /// if they are missing.
    ///
    /// @throws WeirlogException `QUEUE_EXISTS`
    public void create(String queue) {
        create(queue, Map.of(), QueueSettings.builder().build());
    }

    /// Creates a queue, and its dead topic if that is missing.
    ///
    /// @param topics existing topics with their priorities, of which the highest goes first. Empty: the topic with
    ///     the
    ///     queue's name, which is created if it is missing
    /// @throws WeirlogException `QUEUE_EXISTS`, `UNKNOWN_TOPIC`
    public void create(String queue, Map<String, Integer> topics, QueueSettings settings) {
        var dead = settings.proto().hasDeadTopic() ? settings.proto().getDeadTopic() : queue + DEAD_SUFFIX;
        var request = CreateQueueRequest.newBuilder()
                .setQueue(queue)
                .addAllTopics(QueueProtos.topics(topics))
                .setSettings(settings.proto().toBuilder().setDeadTopic(dead))
                .setRequestId(ToProto.newRequestId())
                .build();
        creatingTopics(
                topics.isEmpty() ? List.of(queue, dead) : List.of(dead),
                () -> calls.call(QueueServiceGrpc.getCreateQueueMethod(), request, timeout));
    }

    /// Changes a queue. A new dead topic is created if it is missing.
    ///
    /// @param topics to add, or to give another priority
    /// @param removedTopics the queue forgets its positions and unfinished jobs in these
    public void alter(String queue, Map<String, Integer> topics, Set<String> removedTopics, QueueSettings settings) {
        var request = AlterQueueRequest.newBuilder()
                .setQueue(queue)
                .addAllSetTopics(QueueProtos.topics(topics))
                .addAllRemoveTopics(removedTopics)
                .setSettings(settings.proto())
                .build();
        creatingTopics(
                List.of(settings.proto().getDeadTopic()),
                () -> calls.call(QueueServiceGrpc.getAlterQueueMethod(), request, timeout));
    }

    /// Creates a topic only if the broker reports it missing, so that users of existing topics need no right to create
    /// one.
    private void creatingTopics(List<String> topics, Runnable call) {
        var creatable = new HashSet<>(topics);
        while (true) {
            try {
                call.run();
                return;
            } catch (WeirlogException e) {
                var topic = e.metadata().get("topic");
                if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_TOPIC || topic == null || !creatable.remove(topic)) {
                    throw e;
                }
                createTopic(topic);
            }
        }
    }

    private void createTopic(String topic) {
        try {
            admin.createTopic(NewTopic.named(topic));
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_TOPIC_EXISTS) {
                throw e;
            }
        }
    }

    /// Lists all queues whose coordinators are reachable.
    public QueueList list() {
        var queues = new ArrayList<QueueListing>();
        var missing = new LinkedHashMap<String, WeirlogException>();
        var pageToken = "";
        do {
            var request = ListQueuesRequest.newBuilder().setPageToken(pageToken).build();
            var page = calls.call(QueueServiceGrpc.getListQueuesMethod(), request, timeout);
            page.getQueuesList().forEach(queue -> queues.add(QueueProtos.listing(queue)));
            page.getProblemsList()
                    .forEach(problem -> missing.putIfAbsent(problem.getMessage(), WeirlogException.of(problem)));
            pageToken = page.getNextPageToken();
        } while (!pageToken.isEmpty());
        return new QueueList(queues, List.copyOf(missing.values()));
    }

    /// @throws WeirlogException `UNKNOWN_QUEUE`
    public QueueDescription describe(String queue) {
        var request = DescribeQueueRequest.newBuilder().setQueue(queue).build();
        return QueueProtos.description(calls.call(QueueServiceGrpc.getDescribeQueueMethod(), request, timeout));
    }

    /// Looks up a position in the queue's partitions, for [#seek]. Changes nothing.
    ///
    /// @param topic empty: all topics of the queue
    /// @param partition empty: all partitions
    public Map<PartitionRef, Long> planSeek(String queue, Optional<String> topic, OptionalInt partition, StartAt to) {
        var seek = QueueSeek.newBuilder().setTopic(topic.orElse("")).setPosition(ToProto.start(to));
        partition.ifPresent(seek::setPartition);
        var request = SeekQueueRequest.newBuilder()
                .setQueue(queue)
                .addSeeks(seek)
                .setValidateOnly(true)
                .build();
        var offsets = new TreeMap<PartitionRef, Long>();
        for (var position : calls.call(QueueServiceGrpc.getSeekQueueMethod(), request, timeout)
                .getPositionsList()) {
            offsets.put(new PartitionRef(position.getTopic(), position.getPartition()), position.getOffset());
        }
        return offsets;
    }

    /// Makes all records from these offsets on ready, and drops the jobs before them. Workers can no longer settle the
    /// jobs that they hold in these partitions.
    public void seek(String queue, Map<PartitionRef, Long> offsets) {
        var request = SeekQueueRequest.newBuilder().setQueue(queue);
        offsets.forEach((partition, offset) -> request.addSeeks(QueueSeek.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setPosition(ToProto.start(StartAt.offset(offset)))));
        calls.call(QueueServiceGrpc.getSeekQueueMethod(), request.build(), timeout);
    }

    /// Hands out up to `maxJobs` dead jobs again, the oldest first, and returns their number.
    public long kick(String queue, long maxJobs) {
        var request = KickQueueRequest.newBuilder()
                .setQueue(queue)
                .setMaxJobs(Checks.atLeast("maxJobs", maxJobs, 1))
                .setRequestId(ToProto.newRequestId())
                .build();
        return calls.call(QueueServiceGrpc.getKickQueueMethod(), request, timeout)
                .getKicked();
    }

    /// Deletes a queue. Its topics stay.
    ///
    /// @throws WeirlogException `UNKNOWN_QUEUE`
    public void delete(String queue) {
        calls.call(
                QueueServiceGrpc.getDeleteQueueMethod(),
                DeleteQueueRequest.newBuilder().setQueue(queue).build(),
                timeout,
                problem -> problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_QUEUE
                        ? Optional.of(DeleteQueueResponse.getDefaultInstance())
                        : Optional.empty());
    }

    /// Writes jobs in one transaction: all or none, and once. A [Producer] writes jobs faster.
    ///
    /// @throws IllegalArgumentException unless the records have one topic, and name the same partition or none
    public void put(List<ProducerRecord> jobs) {
        send(jobs, PutRequest.newBuilder());
    }

    /// Like [#put(List)], but the jobs enter their topic only after a delay, by the brokers' clocks.
    public void put(List<ProducerRecord> jobs, Duration delay) {
        send(jobs, PutRequest.newBuilder().setDelay(ToProto.duration(Checks.notNegative("delay", delay))));
    }

    /// Like [#put(List)], but the jobs enter their topic no earlier than `due`.
    public void put(List<ProducerRecord> jobs, Instant due) {
        send(jobs, PutRequest.newBuilder().setDueTime(QueueProtos.timestamp(due)));
    }

    private void send(List<ProducerRecord> jobs, PutRequest.Builder request) {
        var groups = QueueProtos.grouped(jobs);
        if (groups.size() > 1) {
            throw new IllegalArgumentException(
                    "the jobs of one put must have the same topic, and the same partition or none");
        }
        for (var group : groups) {
            request.setTopic(group.getTopic())
                    .addAllRecords(group.getRecordsList())
                    .setRequestId(ToProto.newRequestId());
            if (group.hasPartition()) {
                request.setPartition(group.getPartition());
            }
            calls.call(QueueServiceGrpc.getPutMethod(), request.build(), timeout);
        }
    }

    /// Leases up to `maxJobs` jobs. Returns as soon as there is one, or an empty list after `wait`. Settle or extend
    /// each job within the queue's lease.
    public List<Job> take(String queue, int maxJobs, Duration wait) {
        var request = TakeRequest.newBuilder().setQueue(queue).setMaxJobs((int) Checks.atLeast("maxJobs", maxJobs, 1));
        var deadlineNanos = System.nanoTime() + Checks.notNegative("wait", wait).toNanos();
        while (true) {
            var waitNanos = Math.max(0, Math.min(TAKE_WAIT_NANOS_MAX, deadlineNanos - System.nanoTime()));
            request.setMaxWait(ToProto.nanos(waitNanos)).setRequestId(ToProto.newRequestId());
            var jobs = calls.call(QueueServiceGrpc.getTakeMethod(), request.build(), timeout.plusNanos(waitNanos))
                    .getJobsList();
            if (!jobs.isEmpty() || System.nanoTime() - deadlineNanos >= 0) {
                return jobs.stream().map(job -> new Job(queue, job)).toList();
            }
        }
    }

    /// Returns once the result is replicated.
    ///
    /// @throws WeirlogException `STALE_RECEIPT` if the job is no longer leased to this program
    public void settle(Job job, JobResult result) {
        settle(List.of(job), result);
    }

    /// Settles several jobs of one queue alike. With [JobResult#doneWith] all of them are settled or none; otherwise a
    /// refused job does not affect the others.
    ///
    /// @throws WeirlogException for the first job that was refused
    public void settle(List<Job> jobs, JobResult result) {
        if (jobs.isEmpty() && result.records().isEmpty()) {
            return;
        }
        if (jobs.stream().map(Job::queue).distinct().count() != 1) {
            throw new IllegalArgumentException("name the jobs of exactly one queue");
        }
        var queue = jobs.get(0).queue();
        var receipts = jobs.stream().map(Job::receipt).toList();
        if (!result.records().isEmpty()) {
            var write = WriteRequest.newBuilder()
                    .setRequestId(ToProto.newRequestId())
                    .addAllRecords(QueueProtos.grouped(result.records()))
                    .setReceipts(JobReceipts.newBuilder().setQueue(queue).addAllDone(receipts));
            calls.call(TransactionServiceGrpc.getWriteMethod(), write.build(), timeout);
            return;
        }
        var request = SettleRequest.newBuilder().setQueue(queue);
        receipts.forEach(receipt -> request.addSettlements(result.settlement(receipt)));
        var answer = calls.call(QueueServiceGrpc.getSettleMethod(), request.build(), timeout);
        if (answer.getRefusedCount() > 0) {
            throw WeirlogException.of(answer.getRefused(0).getProblem());
        }
    }

    /// Extends a job's lease to `lease` from now.
    ///
    /// @throws WeirlogException `STALE_RECEIPT` if the job is no longer leased to this program
    public void extend(Job job, Duration lease) {
        settle(job, JobResult.EXTEND.withDuration(lease));
    }
}
