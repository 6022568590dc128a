package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.QueueMachine;
import io.weirlog.coordinator.queue.QueueResult;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueEvent;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.metadata.codec.MalformedRecordException;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A full queue after `-Dweirlog.queues.settlements=N` settlements: its log has few keys, and its heap is within the
/// charged memory. The test prints the processor time of steps and of the load, with the codec and without a disk.
@Tag("slow")
class QueueLoadTest {
    private static final long SETTLEMENTS = Long.getLong("weirlog.queues.settlements", 1_000_000);
    private static final int OPEN = 100_000;
    private static final int SINGLES = (int) Math.min(300_000, SETTLEMENTS / 50);
    private static final String QUEUE = "mail";
    private static final Topics TOPICS =
            new Topics(1, Map.of(QUEUE, new Topics.Topic(new TopicId(new UUID(1, 1)), 1)), false);
    private static final Moment NOW = new Moment(0, 1_800_000_000_000L);
    private static final LeaderEpoch EPOCH = new LeaderEpoch(1);

    private final Map<ByteString, KeyedRecord> compacted = new LinkedHashMap<>();
    private final List<KeyedRecord> tail = new ArrayList<>();
    private QueueMachine machine = new QueueMachine(() -> 1L << 30);
    private boolean compacts = true;
    private long numbers;

    @Test
    void aFullQueueLoadsFromFewKeys() throws MalformedRecordException {
        begin();
        ask(new QueueRequest.Create(
                QUEUE,
                new UUID(0, 0),
                1,
                "ann",
                QueueSettings.DEFAULT.toBuilder().topics(Map.of(QUEUE, 0)).build(),
                Map.of()));
        for (int i = 0; i < OPEN - 500; i++) {
            take(1, List.of());
        }
        work(1, 500, SETTLEMENTS / 500);
        compacts = false;
        work(64, 1, SINGLES);
        take(500, List.of());
        var before = describe();
        assertEquals(OPEN, before.backlog().leased());
        assertEquals(SETTLEMENTS + SINGLES, before.totals().done());
        tail.addAll(0, compacted.values());
        assertTrue(tail.stream().map(KeyedRecord::key).distinct().count() <= OPEN + 2);

        machine = new QueueMachine(() -> 1L << 30);
        long heapBefore = usedHeapBytes();
        load();
        long heapBytes = usedHeapBytes() - heapBefore;
        System.out.printf("heap: %d bytes, charged: %d%n", heapBytes, describe().memoryBytes());
        assertEquals(before.partitions(), describe().partitions());
        assertTrue(heapBytes <= describe().memoryBytes());
    }

    private void load() throws MalformedRecordException {
        long bytes = tail.stream()
                .mapToLong(record -> record.key().size()
                        + record.value().orElse(ByteString.EMPTY).size())
                .sum();
        long beginNanos = System.nanoTime();
        long beginCpuNanos = cpuNanos();
        for (var record : tail) {
            machine.replay(QueueRecordCodec.decode(record.key(), record.value()));
        }
        begin();
        System.out.printf(
                "load of %d records, %d MiB: %d ms, of which processor time %d ms%n",
                tail.size(),
                bytes >> 20,
                (System.nanoTime() - beginNanos) / 1_000_000,
                (cpuNanos() - beginCpuNanos) / 1_000_000);
    }

    /// Each take settles its worker's earlier jobs, with one receipt for each.
    private void work(int workers, int jobs, long takes) {
        long beginNanos = cpuNanos();
        var held = new ArrayDeque<>(Collections.nCopies(workers, List.<Settlement>of()));
        for (long i = 0; i < takes; i++) {
            var range = take(jobs, held.removeFirst());
            held.addLast(IntStream.range(0, jobs)
                    .mapToObj(
                            job -> range.receipt(QUEUE, range.start().plus(job)).settle(LeaseVerdict.DONE))
                    .toList());
        }
        held.forEach(done -> ask(new QueueRequest.Settle(QUEUE, done)));
        System.out.printf("%d takes of %d jobs: %d ns each%n", takes, jobs, (cpuNanos() - beginNanos) / takes);
    }

    private LeasedRange take(int jobs, List<Settlement> done) {
        var take = new QueueRequest.Take(
                QUEUE,
                new UUID(1, numbers),
                numbers,
                "worker-" + numbers % 64,
                done,
                QueueRequest.Wish.of(jobs, 1 << 20, 0));
        return ((QueueReply.Taken) ask(take)).ranges().getFirst();
    }

    private QueueDescription describe() {
        return ((QueueReply.Described) ask(new QueueRequest.Describe(QUEUE))).queue();
    }

    private void begin() {
        step(new QueueEvent.Loaded(NOW));
        step(new QueueEvent.TopicsChanged(NOW, TOPICS));
    }

    private QueueReply ask(QueueRequest request) {
        return step(new QueueEvent.Requested(NOW, new RequestNumber(numbers++), request))
                .replies()
                .getFirst()
                .reply();
    }

    private QueueResult step(QueueEvent event) {
        var result = machine.step(event);
        for (var part : result.parts()) {
            for (var record : part) {
                var encoded = QueueRecordCodec.encode(record);
                if (compacts) {
                    compacted.put(encoded.key(), encoded);
                } else {
                    tail.add(encoded);
                }
            }
        }
        result.demands().forEach(this::offer);
        return result;
    }

    /// Answers from an endless log with batches of 16 records.
    private void offer(Demand demand) {
        var from = demand.from() instanceof Start.At(var offset) ? offset : Offset.ZERO;
        var runs = LongStream.rangeClosed(0, demand.recordsMax() / 16)
                .mapToObj(
                        batch -> new Offer.Run(from.plus(batch * 16), 16, 16 << 10, EPOCH, NOW.wallMillis(), List.of()))
                .toList();
        ask(new QueueRequest.Offered(
                demand,
                new Offer.Records(
                        Offset.ZERO, from, runs, runs.getLast().end(), Optional.of(EPOCH), new Offset(1L << 50))));
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static long usedHeapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
