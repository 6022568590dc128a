package io.weirlog.deploy.cluster;

import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.LoadThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Writes one record to each partition, with `acks=all`, and waits for all of them before the next round. So each batch
/// has one record, whose value follows from its offset. Unlike [SteadyLoad], it leaves a slow machine no backlog.
final class LockstepLoad implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(400);
    private static final int VALUE_CHARS = 1_024;

    private final LoadThreads threads = new LoadThreads();
    private final LoadThreads.Work writing;
    private volatile long rounds;

    LockstepLoad(WeirlogClient client, String topic, int partitions) {
        this(client, topic, partitions, PAUSE);
    }

    LockstepLoad(WeirlogClient client, String topic, int partitions, Duration pause) {
        writing = () -> write(client, topic, partitions, pause);
    }

    static String valueAt(int partition, long offset) {
        var value = "partition " + partition + ", offset " + offset;
        return value + ".".repeat(VALUE_CHARS - value.length());
    }

    void start() {
        threads.start("load", writing);
    }

    private void write(WeirlogClient client, String topic, int partitions, Duration pause) throws Exception {
        try (var producer = client.producer()) {
            do {
                var offset = rounds;
                var sent = IntStream.range(0, partitions)
                        .mapToObj(partition -> ProducerRecord.of(topic, valueAt(partition, offset))
                                .toPartition(partition))
                        .map(producer::send)
                        .toArray(CompletableFuture<?>[]::new);
                CompletableFuture.allOf(sent).get();
                rounds = offset + 1;
            } while (threads.goesOnAfter(pause));
        }
    }

    /// Returns how many records of each partition are acknowledged.
    long acknowledged() {
        threads.assertNoFailure();
        return rounds;
    }

    /// Ends the load after its current round.
    void finish() {
        threads.finish();
    }

    @Override
    public void close() {
        threads.close();
    }
}
