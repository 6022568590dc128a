package io.weirlog.client;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// The live values behind [ClientMetrics]. Thread-safe.
final class Counters {
    final Set<BufferMemory> buffers = ConcurrentHashMap.newKeySet();
    final Set<ReadingConsumer> readers = ConcurrentHashMap.newKeySet();
    final LongAdder recordsSent = new LongAdder();
    final LongAdder retries = new LongAdder();
    final LongAdder failures = new LongAdder();
    final LongAdder recordsReceived = new LongAdder();

    ClientMetrics snapshot() {
        return new ClientMetrics(
                buffers.stream()
                        .mapToLong(buffer -> buffer.sizeBytes() - buffer.freeBytes())
                        .sum(),
                recordsSent.sum(),
                retries.sum(),
                failures.sum(),
                recordsReceived.sum(),
                readers.stream().mapToLong(ReadingConsumer::lag).sum());
    }
}
