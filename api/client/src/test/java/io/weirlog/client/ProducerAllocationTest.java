package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/// Holds what a record costs in garbage. The network's threads are not counted: they serve the test's broker too.
@Timeout(120)
@Isolated("measures the allocations of threads")
class ProducerAllocationTest {
    private static final int VALUE_BYTES = 1024;
    private static final int RECORDS = 20_000;
    private static final int WARM_UP_ROUNDS = 2;
    /// The best one counts: where the machine is busy, a round may need more arrays at once than any before it.
    private static final int ROUNDS = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /// Twice of what it is. Arrays of their own for all batches would take more than twice of this.
    private static final long BYTES_PER_RECORD_MAX = 500;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void aRecordLeavesLittleGarbage() {
        try (var broker = InMemoryBroker.start();
                var client = WeirlogClient.connect(broker.address());
                var producer = client.producer()) {
            broker.createTopic("t", 6);
            for (var round = 0; round < WARM_UP_ROUNDS; round++) {
                send(producer);
            }
            var perRecord = LongStream.generate(() -> allocatedBytesOfOneRound(producer))
                            .limit(ROUNDS)
                            .min()
                            .orElseThrow()
                    / RECORDS;
            assertTrue(perRecord <= BYTES_PER_RECORD_MAX, () -> perRecord + " bytes for each record");
        }
    }

    private long allocatedBytesOfOneRound(Producer producer) {
        var before = allocatedBytes();
        send(producer);
        return allocatedBytes() - before;
    }

    private static void send(Producer producer) {
        var value = new byte[VALUE_BYTES];
        var acknowledged = new AtomicInteger();
        var counting = new SendCallback() {
            @Override
            public void onAcknowledged(Acknowledgement acknowledgement) {
                acknowledged.incrementAndGet();
            }

            @Override
            public void onFailed(WeirlogException failure) {
                throw failure;
            }
        };
        for (var i = 0; i < RECORDS; i++) {
            producer.send(ProducerRecord.of("t", value), counting);
        }
        producer.flush(PATIENCE);
        assertTrue(acknowledged.get() == RECORDS, () -> acknowledged + " records were acknowledged");
    }

    /// By this thread and the producer's.
    private long allocatedBytes() {
        var producers = Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(thread -> thread != null && thread.getThreadName().equals("weirlog-producer"))
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.getThreadId()))
                .sum();
        return producers + threads.getCurrentThreadAllocatedBytes();
    }
}
