package io.weirlog.bench.load;

import io.weirlog.bench.cluster.Polling;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;

/// Clients of the Java library, each with one consumer that has nothing to read.
final class IdleClients implements AutoCloseable {
    private static final Polling OPENING = new Polling(60, 0);
    private static final Duration POLL = Duration.ofMillis(2);

    private final List<WeirlogClient> clients = new ArrayList<>();

    IdleClients(String address, String topic, int partitions, int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            clients.add(WeirlogClient.connect(address));
            var options = ConsumerOptions.builder().partition(topic, i % partitions, StartAt.latest());
            var consumer = clients.getLast().consumer(options.build());
            OPENING.until(
                    "consumer " + i + " is at the end",
                    () -> consumer.poll(POLL).isEmpty() && consumer.caughtUp());
        }
    }

    @Override
    public void close() {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            clients.forEach(client -> threads.execute(client::close));
        }
    }
}
