package io.weirlog.server.mover;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.Obstacle;
import io.weirlog.coordinator.queue.message.Obstacle.Kind;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.partition.ArchiveWait;
import io.weirlog.server.partition.StorageQuotas;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.HeldTopics;
import io.weirlog.server.queue.LeasedRecords;
import io.weirlog.server.queue.QueueRetention;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.transaction.WritePlan;
import io.weirlog.v1.Compression;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RecordList;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/// Copies the failed ("dying") jobs of one lease to their queue's dead topic, and redriven dead letters back. Blocks.
///
/// Each batch is written in one transaction with its receipts, so a job is dead if and only if its letter is committed
/// (Q7). A job that cannot be copied stays dying, and is tried again.
final class DeadLetterCopy {
    /// The limit on decompressed records in memory. A single record may exceed it.
    static final int BYTES_MAX = 1 << 20;

    private static final LeaseVerdict LATER = new LeaseVerdict.Retry(OptionalLong.of(5_000), "");
    private static final LeaseVerdict NEXT_TURN = new LeaseVerdict.Retry(OptionalLong.of(0), "");

    private final Dependencies shared;
    private final MetadataImage image;
    private final Map<TopicPartition, List<DeadLetter>> letters = new TreeMap<>();
    private final Set<TopicPartition> unreadable = new HashSet<>();
    private final List<Settlement> rest = new ArrayList<>();
    private final Map<Kind, Obstacle> obstacles = new EnumMap<>(Kind.class);
    private final ArchiveWait wait = ArchiveWait.forLeases();
    private long bytesLeft = BYTES_MAX;

    record Dependencies(
            TopicLookup topics,
            LeasedRecords records,
            StorageQuotas quotas,
            LetterRights rights,
            Targets targets,
            MoverWrites writes) {}

    /// @param rest settles the jobs that were not copied
    /// @param obstacles why some of those jobs have to wait
    record Result(List<Settlement> rest, List<Obstacle> obstacles) {}

    DeadLetterCopy(Dependencies shared) {
        this.shared = shared;
        this.image = shared.topics().image();
    }

    /// @param ranges at least one, all of one queue
    Result run(List<QueueReply.DyingRange> ranges) {
        ranges.forEach(this::collect);
        letters.forEach((id, some) -> writeInBatches(image.topic(id.topicId()).orElseThrow(), id, some));
        return new Result(rest, List.copyOf(obstacles.values()));
    }

    private void collect(QueueReply.DyingRange dying) {
        var range = dying.range();
        var later = range.settle(LATER);
        var source = image.topic(range.partition().topicId());
        if (source.isEmpty() || unreadable.contains(range.partition())) {
            rest.add(later);
        } else if (dying.death().cause() == Death.Cause.REDRIVEN) {
            read(range, letter -> redrive(dying, letter));
        } else if (isAllowed(dying, source.get().name())) {
            var trimmed = source.filter(
                            topic -> QueueRetention.queueOf(topic).equals(dying.queue()) || HeldTopics.isMarked(topic))
                    .map(TopicImage::name);
            var full = shared.quotas().letterProblem(dying.deadTopic(), trimmed);
            target(dying.deadTopic(), range.partition().partition(), full, later)
                    .ifPresent(id -> read(
                            range,
                            job -> add(id, DeadLetter.of(dying, source.get().name(), job))));
        }
    }

    private boolean isAllowed(QueueReply.DyingRange dying, String topic) {
        var refusal = shared.rights().refusal(dying.configurer(topic), topic, dying.deadTopic());
        refusal.ifPresent(why -> postpone(dying.range().settle(LATER), Kind.FORBIDDEN, why));
        return refusal.isEmpty();
    }

    /// Checks each dead letter's target: clients can forge dead letters, and add topics after a redrive was authorized.
    private void redrive(QueueReply.DyingRange dying, ConsumedRecord letter) {
        var job = DeadLetter.redriven(dying, letter);
        var later = job.receipt().settle(LATER);
        var topic = DeadLetter.originTopic(letter);
        bytesLeft -= job.bytes();
        if (!dying.settings().topics().containsKey(topic)) {
            postpone(
                    later,
                    Kind.NO_ORIGIN,
                    "the header weirlog.dead.topic of a redriven letter names no topic of the queue");
            return;
        }
        var refusal = shared.rights().redriveRefusal(dying.redriver().orElseThrow(), dying.deadTopic(), topic);
        if (refusal.isPresent()) {
            postpone(later, Kind.FORBIDDEN, refusal.get());
        } else {
            target(topic, DeadLetter.originPartition(letter), shared.quotas().problem(topic), later)
                    .ifPresent(id ->
                            letters.computeIfAbsent(id, _ -> new ArrayList<>()).add(job));
        }
    }

    /// Returns the target partition, or postpones the jobs. Copies from one partition stay together.
    private Optional<TopicPartition> target(String name, int origin, Optional<Problem> full, Settlement later) {
        var topic = image.topic(name);
        if (topic.isEmpty() || InternalTopics.isReadOnly(name)) {
            postpone(
                    later,
                    Kind.UNAVAILABLE,
                    "topic '%s' %s".formatted(name, topic.isEmpty() ? "does not exist" : "is internal"));
        } else if (full.isPresent()) {
            postpone(later, Kind.FULL, full.get().getMessage());
        } else {
            int partition = Math.floorMod(origin, topic.get().partitions().size());
            if (shared.targets().isAvailable(topic.get(), partition)) {
                return Optional.of(new TopicPartition(topic.get().id(), partition));
            }
            postpone(later, Kind.UNAVAILABLE, "partition %d of topic '%s' takes no records".formatted(partition, name));
        }
        return Optional.empty();
    }

    private void read(LeasedRange range, Consumer<ConsumedRecord> jobs) {
        if (bytesLeft <= 0) {
            rest.add(range.settle(NEXT_TURN));
            return;
        }
        try {
            var read = shared.records().read(range, bytesLeft, wait);
            long next = range.start().value();
            for (var job : read.records()) {
                settle(range, next, job.getOffset(), LeaseVerdict.GONE);
                next = job.getOffset() + 1;
                jobs.accept(job);
            }
            settle(range, next, read.nextOffset(), LeaseVerdict.GONE);
            settle(range, read.nextOffset(), range.end().value(), NEXT_TURN);
        } catch (ProblemException e) {
            unreadable.add(range.partition());
            postpone(range.settle(LATER), Kind.UNREADABLE, e.problem().getMessage());
        }
    }

    private void add(TopicPartition target, DeadLetter letter) {
        letters.computeIfAbsent(target, _ -> new ArrayList<>()).add(letter);
        bytesLeft -= letter.bytes();
    }

    private void settle(LeasedRange range, long from, long to, LeaseVerdict verdict) {
        if (from < to) {
            rest.add(new Settlement(range.lease(), range.partition(), new Offset(from), (int) (to - from), verdict));
        }
    }

    private void writeInBatches(TopicImage topic, TopicPartition id, List<DeadLetter> all) {
        var limits = shared.targets().limits(topic);
        List<DeadLetter> batch = new ArrayList<>();
        long bytes = 0;
        for (var letter : all) {
            if (limits.keysRequired() && !letter.record().hasKey()) {
                postpone(
                        letter.receipt().settle(LATER),
                        Kind.KEY_REQUIRED,
                        "topic '%s' is compacted, and the job has no key".formatted(topic.name()));
            } else if (letter.bytes() > limits.batchBytesMax() && !letter.jobFits(limits.batchBytesMax())) {
                postpone(letter.receipt().settle(LATER), Kind.TOO_LARGE, tooLarge(letter, topic));
            } else if (letter.bytes() > limits.batchBytesMax()) {
                // The job may have fitted its own topic only with compression. Leaders allow for the new headers.
                write(topic, id, List.of(letter), Compression.COMPRESSION_ZSTD);
            } else {
                if (bytes + letter.bytes() > limits.batchBytesMax()) {
                    write(topic, id, batch, shared.targets().compression(topic.id(), bytes));
                    batch.clear();
                    bytes = 0;
                }
                batch.add(letter);
                bytes += letter.bytes();
            }
        }
        if (!batch.isEmpty()) {
            write(topic, id, batch, shared.targets().compression(topic.id(), bytes));
        }
    }

    /// Postponing changes nothing for jobs that the transaction still holds. Their lease ends if it aborts.
    private void write(TopicImage topic, TopicPartition id, List<DeadLetter> batch, Compression compression) {
        // An earlier batch may have waited for this partition until its timeout.
        if (!shared.targets().isAvailable(topic, id.partition())) {
            batch.forEach(letter -> rest.add(letter.receipt().settle(LATER)));
            return;
        }
        var records = RecordList.newBuilder();
        var receipts =
                JobReceipts.newBuilder().setQueue(batch.getFirst().receipt().queue());
        for (var letter : batch) {
            records.addRecords(letter.record());
            receipts.addDone(letter.receipt().toBytes());
        }
        var part = new WritePlan.Part(id, topic.name(), compression, records.build());
        try {
            shared.writes()
                    .write(List.of(part), Optional.of(receipts.build()), (_, _) -> true)
                    .join();
        } catch (CompletionException e) {
            var problem = Relay.problem(shared.topics().self(), e);
            var kind = switch (problem.getReason()) {
                case ERROR_REASON_RECORD_TOO_LARGE, ERROR_REASON_BATCH_TOO_LARGE -> Kind.TOO_LARGE;
                case ERROR_REASON_DISK_FULL -> Kind.FULL;
                default -> Kind.UNAVAILABLE;
            };
            var why = kind == Kind.TOO_LARGE
                    ? tooLarge(batch.getFirst(), topic)
                    : "a write to topic '%s' failed: %s".formatted(topic.name(), problem.getMessage());
            batch.forEach(letter -> postpone(letter.receipt().settle(LATER), kind, why));
        }
    }

    private static String tooLarge(DeadLetter letter, TopicImage topic) {
        return "a copy of %d bytes exceeds max.message.bytes of topic '%s'".formatted(letter.bytes(), topic.name());
    }

    private void postpone(Settlement later, Kind kind, String why) {
        rest.add(later);
        var topic = image.topic(later.partition().topicId()).orElseThrow().name();
        obstacles.putIfAbsent(
                kind, new Obstacle(kind, topic, later.partition(), later.start().value(), why));
    }
}
