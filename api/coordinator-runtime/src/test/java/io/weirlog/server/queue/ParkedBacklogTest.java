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
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.metadata.codec.MalformedRecordException;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The memory and the stored records of large backlogs, in a machine with the codec and without a disk.
@Tag("slow")
class ParkedBacklogTest {
    private static final String QUEUE = "mail";
    private static final Topics TOPICS =
            new Topics(1, Map.of(QUEUE, new Topics.Topic(new TopicId(new UUID(1, 1)), 1)), false);
    private static final LeaderEpoch EPOCH = new LeaderEpoch(1);
    private static final LeaseVerdict IN_AN_HOUR = new LeaseVerdict.Retry(OptionalLong.of(3_600_000), "");
    /// Each batch is followed by the marker of its transaction.
    private static final int BATCH_JOBS = 1000;

    @Test
    void tenMillionJobsBehindAKeyCostAsMuchAsTenThousand() throws MalformedRecordException {
        assertSimilar(blocked(10_000), blocked(10_000_000));
    }

    @Test
    void tenMillionRetriesCostAsMuchAsTenThousand() throws MalformedRecordException {
        assertSimilar(retried(10_000, Optional.empty()), retried(10_000_000, Optional.empty()));
    }

    @Test
    void keysInRandomOrderCostBytesForEachJobAndKeepTheirOrder() throws MalformedRecordException {
        LongUnaryOperator keys = offset -> new SplittableRandom(offset).nextLong(1, 101);
        var queue = new Backlog(200_000, Optional.of(keys));
        var held = queue.take();
        assertEquals(List.of(), queue.take());
        assertEquals(199_900, queue.describe().backlog().blocked());
        assertTrue(queue.describe().memoryBytes() < 6 * 200_000);
        queue.reload();
        var last = new HashMap<Long, Long>();
        for (; !held.isEmpty(); held = queue.take()) {
            for (var range : held) {
                long offset = range.start().value();
                assertEquals(offset, last.merge(keys.applyAsLong(offset), offset, Math::max));
            }
            queue.settle(held, LeaseVerdict.DONE);
        }
        assertEquals(200_000, queue.describe().totals().done());
    }

    @Test
    void theHeapOfManyWaitingKeysIsWithinTheChargedMemory() throws MalformedRecordException {
        var queue = retried(50_000, Optional.of(offset -> offset + 1));
        queue.reload();
        long chargedBytes = queue.describe().memoryBytes();
        long heapBytes = usedHeapBytes();
        queue.restart();
        heapBytes -= usedHeapBytes();

        System.out.printf("heap: %d bytes, charged: %d, stored: %d%n", heapBytes, chargedBytes, queue.storedBytes());
        assertTrue(heapBytes <= chargedBytes);
    }

    private static Backlog blocked(long jobs) {
        long other = jobs + jobs / BATCH_JOBS - 2;
        var queue = new Backlog(jobs, Optional.of(offset -> offset == other ? 8 : 7));
        var taken = Stream.concat(queue.take().stream(), queue.take().stream());
        assertEquals(
                List.of(Offset.ZERO, new Offset(other)),
                taken.map(LeasedRange::start).toList());
        assertEquals(jobs - 2, queue.describe().backlog().blocked());
        return queue;
    }

    private static Backlog retried(int jobs, Optional<LongUnaryOperator> keys) {
        var queue = new Backlog(jobs, keys);
        for (var ranges = queue.take(); !ranges.isEmpty(); ranges = queue.take()) {
            queue.settle(ranges, IN_AN_HOUR);
        }
        assertEquals(jobs, queue.describe().backlog().waiting());
        return queue;
    }

    private static void assertSimilar(Backlog small, Backlog large) throws MalformedRecordException {
        var before = large.describe();
        small.reload();
        large.reload();
        assertEquals(before.partitions(), large.describe().partitions());
        assertTrue(before.memoryBytes() <= 1.2 * small.describe().memoryBytes());
        assertTrue(large.storedBytes() <= 1.2 * small.storedBytes());
        assertEquals(small.compacted.size(), large.compacted.size());
    }

    /// The serial collector removes all garbage only in every fourth full collection.
    private static long usedHeapBytes() {
        long bytes = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            bytes = Math.min(
                    bytes,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return bytes;
    }

    /// A queue whose partition has all its jobs already. Each step takes a millisecond.
    private static final class Backlog {
        private final Map<ByteString, KeyedRecord> compacted = new LinkedHashMap<>();
        private final Deque<Demand> demands = new ArrayDeque<>();
        private final List<LeasedRange> taken = new ArrayList<>();
        private final Optional<LongUnaryOperator> keys;
        private final long end;
        private QueueMachine machine;
        private long steps;

        Backlog(long jobs, Optional<LongUnaryOperator> keys) {
            this.keys = keys;
            this.end = jobs + jobs / BATCH_JOBS;
            restart();
            begin();
            var settings =
                    QueueSettings.DEFAULT.toBuilder().topics(Map.of(QUEUE, 0)).ordered(keys.isPresent());
            ask(new QueueRequest.Create(QUEUE, new UUID(0, 0), 1, "ann", settings.build(), Map.of()));
        }

        private void restart() {
            machine = new QueueMachine(() -> 1L << 30);
        }

        private void begin() {
            step(new QueueEvent.Loaded(now()));
            step(new QueueEvent.TopicsChanged(now(), TOPICS));
            offer();
        }

        void reload() throws MalformedRecordException {
            System.out.printf(
                    "%d offsets: %d bytes charged, %d bytes stored in %d records%n",
                    end, describe().memoryBytes(), storedBytes(), compacted.size());
            restart();
            for (var record : compacted.values()) {
                machine.replay(QueueRecordCodec.decode(record.key(), record.value()));
            }
            begin();
        }

        long storedBytes() {
            return compacted.values().stream()
                    .mapToLong(record -> record.key().size()
                            + record.value().orElse(ByteString.EMPTY).size())
                    .sum();
        }

        List<LeasedRange> take() {
            var request = new UUID(1, steps);
            taken.clear();
            ask(new QueueRequest.Take(
                    QUEUE, request, steps, "", List.of(), QueueRequest.Wish.of(500, 1 << 20, 20_000)));
            offer();
            ask(new QueueRequest.EndWait(QUEUE, request));
            return List.copyOf(taken);
        }

        void settle(List<LeasedRange> ranges, LeaseVerdict verdict) {
            ask(new QueueRequest.Settle(
                    QUEUE, ranges.stream().map(range -> range.settle(verdict)).toList()));
        }

        QueueDescription describe() {
            return ((QueueReply.Described) ask(new QueueRequest.Describe(QUEUE))
                            .replies()
                            .getFirst()
                            .reply())
                    .queue();
        }

        private Moment now() {
            return new Moment(steps, 1_800_000_000_000L + steps);
        }

        private QueueResult ask(QueueRequest request) {
            return step(new QueueEvent.Requested(now(), new RequestNumber(steps), request));
        }

        private QueueResult step(QueueEvent event) {
            steps++;
            var result = machine.step(event);
            result.parts().stream()
                    .flatMap(List::stream)
                    .map(QueueRecordCodec::encode)
                    .forEach(record -> compacted.put(record.key(), record));
            demands.addAll(result.demands());
            for (var reply : result.replies()) {
                if (reply.reply() instanceof QueueReply.Taken leased) {
                    taken.addAll(leased.ranges());
                }
            }
            return result;
        }

        private void offer() {
            for (var demand = demands.poll(); demand != null; demand = demands.poll()) {
                var from = demand.from() instanceof Start.At(var offset) ? offset : Offset.ZERO;
                var runs = new ArrayList<Offer.Run>();
                long next = from.value();
                while (next < Math.min(end, from.value() + demand.recordsMax())) {
                    int count = BATCH_JOBS - Math.floorMod(next, BATCH_JOBS + 1);
                    var offsets = LongStream.range(next, next + count);
                    var hashes = keys.map(key -> offsets.map(key).boxed().toList());
                    runs.add(new Offer.Run(new Offset(next), count, count * 100, EPOCH, 0, hashes.orElse(List.of())));
                    next += count + 1;
                }
                if (!runs.isEmpty() || !demand.waits()) {
                    ask(new QueueRequest.Offered(
                            demand,
                            new Offer.Records(
                                    Offset.ZERO, from, runs, new Offset(next), Optional.of(EPOCH), new Offset(end))));
                }
            }
        }
    }
}
