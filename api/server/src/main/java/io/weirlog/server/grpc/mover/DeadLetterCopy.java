package io.weirlog.server.grpc.mover;

import com.google.protobuf.ByteString;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.LeasedRange;
import io.weirlog.coordinator.queue.QueueReply;
import io.weirlog.coordinator.queue.Settlement;
import io.weirlog.coordinator.queue.Verdict;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.transaction.WritePlan;
import io.weirlog.server.partition.StorageQuotas;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.LeasedRecords;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.Compression;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.RecordList;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/// Copies the dying jobs of one lease to their queue's dead topic. Blocks.
///
/// Each batch is written in one transaction with its receipts, so a job is dead if and only if its letter is committed
/// (Q7). A job that cannot be copied stays dying, and is tried again.
final class DeadLetterCopy {
    /// The limit on decompressed records in memory. A single record may exceed it.
    static final int BYTES_MAX = 1 << 20;

    private static final Verdict LATER = new Verdict.Retry(OptionalLong.of(5_000), "");
    private static final Verdict NEXT_TURN = new Verdict.Retry(OptionalLong.of(0), "");

    private final Dependencies shared;
    private final Map<TopicPartition, List<DeadLetter>> letters = new TreeMap<>();
    private final Set<TopicPartition> unreadable = new HashSet<>();
    private final List<Settlement> rest = new ArrayList<>();
    private Optional<String> obstacle = Optional.empty();
    private long bytesLeft = BYTES_MAX;

    record Dependencies(
            TopicLookup topics, LeasedRecords records, StorageQuotas quotas, Targets targets, MoverWrites writes) {}

    /// @param rest settles the jobs that were not copied
    /// @param obstacle why some of them have to wait
    record Result(List<Settlement> rest, Optional<String> obstacle) {}

    DeadLetterCopy(Dependencies shared) {
        this.shared = shared;
    }

    /// @param ranges at least one, all of one queue
    Result run(List<QueueReply.DyingRange> ranges) {
        var name = ranges.getFirst().deadTopic();
        try {
            var topic = shared.topics().require(name, ByteString.EMPTY, OptionalInt.empty());
            if (InternalTopics.isReserved(name)) {
                throw new ProblemException(ServerProblems.internalTopic(name));
            }
            ProblemException.throwIfPresent(shared.quotas().problem(name));
            ranges.forEach(dying -> collect(dying, topic));
            letters.forEach((id, some) -> writeInBatches(topic, id, some));
        } catch (ProblemException e) {
            note(e);
            ranges.forEach(dying -> rest.add(dying.range().settle(LATER)));
        }
        return new Result(rest, obstacle);
    }

    private void collect(QueueReply.DyingRange dying, TopicImage deadTopic) {
        var range = dying.range();
        // Jobs with one key share a partition, so their letters do too.
        int partition = range.partition().partition() % deadTopic.partitions().size();
        if (!shared.targets().isAvailable(deadTopic, partition)) {
            obstacle = Optional.of("its partition " + partition + " takes no records");
            rest.add(range.settle(LATER));
        } else if (unreadable.contains(range.partition())) {
            rest.add(range.settle(LATER));
        } else if (bytesLeft <= 0) {
            rest.add(range.settle(NEXT_TURN));
        } else {
            try {
                read(dying, new TopicPartition(deadTopic.id(), partition));
            } catch (ProblemException e) {
                note(e);
                unreadable.add(range.partition());
                rest.add(range.settle(LATER));
            }
        }
    }

    private void read(QueueReply.DyingRange dying, TopicPartition target) {
        var range = dying.range();
        var topic = shared.topics()
                .image()
                .topic(range.partition().topicId())
                .map(TopicImage::name)
                .orElse("");
        var read = shared.records().read(range, bytesLeft);
        long next = range.start().value();
        for (var job : read.records()) {
            settle(range, next, job.getOffset(), Verdict.GONE);
            next = job.getOffset() + 1;
            var letter = DeadLetter.of(dying, topic, job);
            letters.computeIfAbsent(target, _ -> new ArrayList<>()).add(letter);
            bytesLeft -= letter.bytes();
        }
        settle(range, next, read.nextOffset(), Verdict.GONE);
        settle(range, read.nextOffset(), range.end().value(), NEXT_TURN);
    }

    private void settle(LeasedRange range, long from, long to, Verdict verdict) {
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
                obstacle = Optional.of("it is compacted, and a job has no key");
                rest.add(letter.receipt().settle(LATER));
            } else if (letter.bytes() > limits.batchBytesMax()) {
                // The job may have fitted its own topic only with compression, or without the new headers.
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

    private void write(TopicImage topic, TopicPartition id, List<DeadLetter> batch, Compression compression) {
        var records = RecordList.newBuilder();
        var receipts =
                JobReceipts.newBuilder().setQueue(batch.getFirst().receipt().queue());
        for (var letter : batch) {
            records.addRecords(letter.record());
            receipts.addDone(letter.receipt().toBytes());
        }
        var part = new WritePlan.Part(id, topic.name(), compression, records.build());
        try {
            // An earlier batch may have waited for this partition until its timeout.
            if (shared.targets().isAvailable(topic, id.partition())) {
                shared.writes()
                        .write(List.of(part), Optional.of(receipts.build()), (_, _) -> true)
                        .join();
                return;
            }
        } catch (CompletionException e) {
            note(e);
        }
        // This changes nothing for jobs that the transaction still holds. If it aborts, their lease ends by itself.
        batch.forEach(letter -> rest.add(letter.receipt().settle(LATER)));
    }

    private void note(Throwable failure) {
        obstacle = Optional.of(Relay.problem(shared.topics().self(), failure).getMessage());
    }
}
