package io.weirlog.server.grpc.queue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Receipt;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.partition.ArchiveWait;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.LeasedRecords;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.Job;
import io.weirlog.v1.Problem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Turns leased ranges into jobs for a gRPC worker, and checks its rights to their topics. Thread-safe.
final class JobDelivery {
    private static final int DEFAULT_BYTES = 1 << 20;
    /// The bytes that a job adds to its stored record, assuming names of typical length.
    private static final int ENVELOPE_BYTES = 128;

    private final TopicLookup topics;
    private final Queues queues;
    private final LeasedRecords records;
    private final int responseBytesMax;

    JobDelivery(TopicLookup topics, Queues queues, LeasedRecords records, int responseBytesMax) {
        this.topics = topics;
        this.queues = queues;
        this.records = records;
        this.responseBytesMax = responseBytesMax;
    }

    /// @param bytes the serialized size of the jobs
    record Delivered(List<Job> jobs, List<Receipt> receipts, long bytes) {}

    /// Returns the limit that a request's `max_bytes` stands for.
    int bytesMax(int requested) {
        if (requested < 0) {
            throw ProblemException.invalid("`max_bytes` must not be negative: " + requested);
        }
        return Math.min(requested == 0 ? DEFAULT_BYTES : requested, responseBytesMax);
    }

    static String holder(RequestOrigin origin) {
        return Receipts.cut(origin.client().clientId(), QueueLimits.HOLDER_CHARS_MAX);
    }

    /// Returns an id for a take. It needs no secrecy, so it does without the lock of the secure generator.
    static UUID newRequest() {
        var random = ThreadLocalRandom.current();
        return new UUID(random.nextLong(), random.nextLong());
    }

    /// Receipts can be forged, so settling a job needs the same rights as taking it.
    ///
    /// @throws ProblemException if a right is missing
    void authorize(Receipts receipts, CallRights rights) {
        if (!rights.seeAll()) {
            ProblemException.throwIfPresent(
                    refusal(receipts.settlements().stream().map(Settlement::partition), rights));
        }
    }

    private Optional<Problem> refusal(Stream<TopicPartition> partitions, CallRights rights) {
        return partitions
                .map(TopicPartition::topicId)
                .distinct()
                .flatMap(id -> topics.image().topic(id).stream())
                .flatMap(topic -> rights.currentReadRefusal(topic.name()).stream())
                .findFirst();
    }

    /// Reads the leased ranges into jobs. Blocks. Records that are gone, unreadable or beyond `bytesMax` are handed
    /// back to the coordinator before this method returns, so the result may be empty.
    ///
    /// @param call describes the call that has got the ranges, once they are read; empty if no other call can have
    ///     the take's id
    Delivered deliver(
            String queue,
            List<LeasedRange> ranges,
            Supplier<Optional<LeaseVerdict.Call>> call,
            long bytesMax,
            CallRights rights) {
        var reading = new Reading(queue, bytesMax);
        for (var range : ranges) {
            var topic = topics.image().topic(range.partition().topicId()).map(TopicImage::name);
            if (topic.flatMap(rights::currentReadRefusal).isPresent()) {
                // The right was withdrawn a moment ago, and the next take leaves the topic out.
                reading.returned.add(range.settle(LeaseVerdict.GIVE_BACK));
            } else {
                reading.add(range, topic);
            }
        }
        settle(queue, reading.returned, call.get());
        return new Delivered(reading.jobs, reading.receipts, reading.bytes);
    }

    /// Settles jobs and ignores a failure, because their leases then simply expire.
    private void settle(String queue, List<Settlement> settlements, Optional<LeaseVerdict.Call> call) {
        if (!settlements.isEmpty()) {
            var named = settlements.stream().map(one -> by(call, one)).toList();
            queues.settle(queue, named).exceptionally(_ -> List.of()).join();
        }
    }

    private static Settlement by(Optional<LeaseVerdict.Call> call, Settlement one) {
        if (one.verdict() instanceof LeaseVerdict.Gone) {
            return one;
        }
        LeaseVerdict verdict = one.verdict() instanceof LeaseVerdict.Unreadable
                ? new LeaseVerdict.Unreadable(call)
                : new LeaseVerdict.GiveBack(call);
        return new Settlement(one.claim(), one.partition(), one.start(), one.count(), verdict);
    }

    private final class Reading {
        private final String queue;
        private final long bytesMax;
        private final List<Job> jobs = new ArrayList<>();
        private final List<Receipt> receipts = new ArrayList<>();
        private final List<Settlement> returned = new ArrayList<>();
        private final Set<TopicPartition> unreadable = new HashSet<>();
        private final ArchiveWait wait = ArchiveWait.forLeases();
        private long bytes;
        private boolean full;

        Reading(String queue, long bytesMax) {
            this.queue = queue;
            this.bytesMax = bytesMax;
        }

        void add(LeasedRange range, Optional<String> topic) {
            if (full || unreadable.contains(range.partition())) {
                returned.add(range.settle(LeaseVerdict.GIVE_BACK));
                return;
            }
            var read = topic.flatMap(_ -> read(range));
            if (read.isPresent()) {
                addJobs(range, topic.orElseThrow(), read.get());
            } else {
                unreadable.add(range.partition());
                returned.add(range.settle(LeaseVerdict.UNREADABLE));
            }
        }

        private Optional<LeasedRecords.Read> read(LeasedRange range) {
            try {
                return Optional.of(records.read(range, bytesMax - bytes, wait));
            } catch (ProblemException e) {
                // Do not fail the take: the worker cannot fix a read error, and other partitions may have jobs.
                return Optional.empty();
            }
        }

        private void addJobs(LeasedRange range, String topic, LeasedRecords.Read read) {
            long next = range.start().value();
            long end = read.nextOffset();
            for (var record : read.records()) {
                var receipt = range.receipt(queue, new Offset(record.getOffset()));
                var job = Job.newBuilder()
                        .setReceipt(receipt.toBytes())
                        .setTopic(topic)
                        .setPartition(range.partition().partition())
                        .setRecord(record)
                        .setAttempt(range.attempt())
                        .setSuspect(range.suspect())
                        .build();
                if (!jobs.isEmpty() && bytes + job.getSerializedSize() > bytesMax) {
                    full = true;
                    end = record.getOffset();
                    break;
                }
                giveUp(range, next, record.getOffset(), LeaseVerdict.GONE);
                next = record.getOffset() + 1;
                bytes += job.getSerializedSize();
                jobs.add(job);
                receipts.add(receipt);
            }
            giveUp(range, next, end, LeaseVerdict.GONE);
            giveUp(range, end, range.end().value(), LeaseVerdict.GIVE_BACK);
        }

        private void giveUp(LeasedRange range, long from, long to, LeaseVerdict verdict) {
            if (from < to) {
                returned.add(
                        new Settlement(range.lease(), range.partition(), new Offset(from), (int) (to - from), verdict));
            }
        }
    }

    /// Returns a lease request whose jobs usually fit into `bytesMax`. The coordinator counts stored bytes, and a job
    /// also has a receipt; giving a surplus back would cost one more commit.
    static QueueRequest.Wish wish(int jobsMax, long bytesMax, long waitMillis, OptionalLong leaseMillis) {
        int jobs = Math.clamp(bytesMax / 2 / ENVELOPE_BYTES, 1, jobsMax);
        return new QueueRequest.Wish(
                jobs,
                Math.max(1, bytesMax - (long) jobs * ENVELOPE_BYTES),
                waitMillis,
                leaseMillis,
                Optional.empty(),
                false);
    }
}
