package io.weirlog.client;

import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.DeleteQueueRequest;
import io.weirlog.v1.DeleteQueueResponse;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages work queues, and puts, takes and settles their jobs. [WeirlogClient#worker] takes and settles by itself.
///
/// Every call blocks for at most the client's request timeout, and throws a [WeirlogException] if it fails.
/// Thread-safe.
public final class Queues {
    private static final Logger LOG = LoggerFactory.getLogger(Queues.class);

    /// The long poll of one take must end before [UnaryCalls] times out and tries another broker.
    private static final long TAKE_WAIT_NANOS_MAX = UnaryCalls.attempt(0).toNanos() / 2;

    private final UnaryCalls calls;
    private final QueueAdmin admin;
    private final PutTickets tickets;
    private final Duration timeout;

    Queues(UnaryCalls calls) {
        this.calls = calls;
        this.admin = new QueueAdmin(calls);
        this.tickets = new PutTickets(calls);
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// Creates a queue with default settings for the topic of the same name. That topic and the dead topic are created
    /// if they are missing.
    ///
    /// @throws WeirlogException `QUEUE_EXISTS`
    public void create(String queue) {
        create(queue, Map.of(), QueueSettings.builder().build());
    }

    /// Creates a queue, and its dead topic if that is missing. Logs the broker's warnings at INFO.
    ///
    /// @param topics existing topics with their priorities, of which the highest goes first. Empty: the topic with
    ///     the queue's name, which is created if it is missing
    /// @throws WeirlogException `QUEUE_EXISTS`, `UNKNOWN_TOPIC`
    public void create(String queue, Map<String, Integer> topics, QueueSettings settings) {
        create(queue, topics, settings, LOG::info);
    }

    /// @param warnings gets a sentence about each setting that can lose jobs
    public void create(String queue, Map<String, Integer> topics, QueueSettings settings, Consumer<String> warnings) {
        admin.create(queue, topics, settings).forEach(warnings);
    }

    /// Changes a queue. A new dead topic is created if it is missing.
    ///
    /// @param topics the topics to add or reprioritize, with their priorities
    /// @param removedTopics the topics to remove; the queue forgets its positions and unfinished jobs in them
    public void alter(String queue, Map<String, Integer> topics, Set<String> removedTopics, QueueSettings settings) {
        alter(queue, topics, removedTopics, settings, LOG::info);
    }

    /// @param warnings gets a sentence about each setting that can lose jobs
    public void alter(
            String queue,
            Map<String, Integer> topics,
            Set<String> removedTopics,
            QueueSettings settings,
            Consumer<String> warnings) {
        admin.alter(queue, topics, removedTopics, settings).forEach(warnings);
    }

    /// Lists all queues whose coordinators are reachable.
    public QueueList list() {
        var queues = new ArrayList<QueueListing>();
        var missing = admin.list(queue -> queues.add(QueueProtos.listing(queue)));
        return new QueueList(queues, missing);
    }

    /// Returns the names of the paused queues whose coordinators are reachable.
    public Set<String> listPaused() {
        var names = new TreeSet<String>();
        admin.list(queue -> {
            if (queue.getPaused()) {
                names.add(queue.getQueue());
            }
        });
        return names;
    }

    /// @throws WeirlogException `UNKNOWN_QUEUE`
    public QueueDescription describe(String queue) {
        return status(queue).description();
    }

    /// Like [#describe], but also says whether the queue is paused, and accounts for all its jobs.
    public QueueStatus status(String queue) {
        var request = DescribeQueueRequest.newBuilder().setQueue(queue).build();
        return new QueueStatus(calls.call(QueueServiceGrpc.getDescribeQueueMethod(), request, timeout));
    }

    /// Looks up a position in the queue's partitions, for [#seek]. Changes nothing.
    ///
    /// @param topic empty: all topics of the queue
    /// @param partition empty: all partitions
    public Map<PartitionRef, Long> planSeek(String queue, Optional<String> topic, OptionalInt partition, StartAt to) {
        return admin.planSeek(queue, topic, partition, to);
    }

    /// Returns how many unfinished jobs [#seek] would drop at most, or empty if the broker does not know.
    public OptionalLong droppedBySeek(String queue, Map<PartitionRef, Long> offsets) {
        var answer = admin.seek(queue, offsets, true);
        return answer.hasDroppedJobs() ? OptionalLong.of(answer.getDroppedJobs()) : OptionalLong.empty();
    }

    /// Makes all records from these offsets on ready, and drops the jobs before them. Workers can no longer settle the
    /// jobs that they hold in these partitions.
    public void seek(String queue, Map<PartitionRef, Long> offsets) {
        admin.seek(queue, offsets, false);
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

    /// Like [#kick], but appends the jobs to their original topics, where all readers get them.
    public long redrive(String queue, long maxJobs) {
        return admin.control(
                queue, request -> request.getRedriveBuilder().setMaxJobs(Checks.atLeast("maxJobs", maxJobs, 1)));
    }

    /// Stops handing out jobs until [#resume]. Puts and settlements go on.
    public void pause(String queue) {
        admin.control(queue, request -> request.setPause(ControlQueueRequest.Pause.getDefaultInstance()));
    }

    public void resume(String queue) {
        admin.control(queue, request -> request.setResume(ControlQueueRequest.Resume.getDefaultInstance()));
    }

    /// Removes a job, which then counts as gone. Returns false if it was finished.
    public boolean drop(String queue, PartitionRef partition, long offset) {
        return admin.control(queue, request -> request.setDropJob(QueueAdmin.position(partition, offset))) > 0;
    }

    /// Ends a job's wait for its retry. Returns false if it was not waiting for one.
    public boolean retry(String queue, PartitionRef partition, long offset) {
        return admin.control(queue, request -> request.setRetryJob(QueueAdmin.position(partition, offset))) > 0;
    }

    /// Ends the waits of all jobs for their retries, and returns their number.
    public long retryAll(String queue) {
        return admin.control(queue, request -> request.setRetryAll(ControlQueueRequest.RetryAll.getDefaultInstance()));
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

    /// Writes jobs atomically and exactly once. A [Producer] writes many jobs faster.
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
        send(jobs, PutRequest.newBuilder().setDueTime(ToProto.timestamp(due)));
    }

    private void send(List<ProducerRecord> jobs, PutRequest.Builder request) {
        AtomicWrites.observe(calls.connections(), jobs, traced -> callPut(traced, request));
    }

    private void callPut(List<ProducerRecord> jobs, PutRequest.Builder request) {
        var groups = QueueProtos.grouped(jobs);
        if (groups.size() > 1) {
            var targets = groups.stream()
                    .map(group -> group.getTopic() + (group.hasPartition() ? "-" + group.getPartition() : ""))
                    .toList();
            throw new IllegalArgumentException(
                    "the jobs of one put must have the same topic, and the same partition or none, they have "
                            + targets);
        }
        for (var group : groups) {
            request.setTopic(group.getTopic())
                    .addAllRecords(group.getRecordsList())
                    .setRequestId(ToProto.newRequestId());
            if (group.hasPartition()) {
                request.setPartition(group.getPartition());
            }
            if (request.hasDelay() || request.hasDueTime()) {
                calls.call(QueueServiceGrpc.getPutMethod(), request.build(), timeout);
            } else {
                tickets.put(request, timeout);
            }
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
                calls.connections().counters().recordsReceived.add(jobs.size());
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
        var queues = jobs.stream().map(Job::queue).distinct().toList();
        if (queues.size() != 1) {
            throw new IllegalArgumentException("name the jobs of exactly one queue, not of " + queues);
        }
        var queue = jobs.get(0).queue();
        var receipts = jobs.stream().map(Job::receipt).toList();
        if (!result.records().isEmpty()) {
            var write = WriteRequest.newBuilder()
                    .setRequestId(ToProto.newRequestId())
                    .setReceipts(JobReceipts.newBuilder().setQueue(queue).addAllDone(receipts));
            AtomicWrites.observe(calls.connections(), result.records(), traced -> {
                write.addAllRecords(QueueProtos.grouped(traced));
                calls.call(TransactionServiceGrpc.getWriteMethod(), write.build(), timeout);
            });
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
