package io.weirlog.bench.load;

import io.weirlog.client.Acknowledgement;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.SendCallback;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// A process that writes as fast as the brokers let it, until it is killed. Prints each second how many bytes were
/// acknowledged so far, once there are any.
final class GreedyClient implements SendCallback {
    static final String CLIENT_ID = "greedy";
    /// The prefix of a progress line. The time in nanoseconds and the byte count follow.
    static final String WRITTEN = "written ";

    /// Records are large, so that protocol overhead is negligible.
    private static final int RECORD_BYTES = 10_000;

    private final LongAdder bytes = new LongAdder();

    private GreedyClient() {}

    /// @param arguments the address of a broker, and a topic
    public static void main(String[] arguments) {
        var value = new byte[RECORD_BYTES];
        new Random(1).nextBytes(value);
        var options = ProducerOptions.builder()
                .linger(Duration.ofMillis(5))
                .batchBytes(512 * 1024)
                .maxBlock(Duration.ofHours(1))
                .deliveryTimeout(Duration.ofHours(1))
                .build();
        var greedy = new GreedyClient();
        try (var client = WeirlogClient.builder()
                        .bootstrap(arguments[0])
                        .clientId(CLIENT_ID)
                        .build();
                var producer = client.producer(options);
                var printer = Executors.newSingleThreadScheduledExecutor()) {
            var _ = printer.scheduleAtFixedRate(greedy::print, 0, 1, TimeUnit.SECONDS);
            while (!Thread.interrupted()) {
                producer.send(ProducerRecord.of(arguments[1], value), greedy);
            }
        }
    }

    private void print() {
        var written = bytes.sum();
        if (written > 0) {
            System.out.println(WRITTEN + System.nanoTime() + " " + written);
        }
    }

    @Override
    public void onAcknowledged(Acknowledgement acknowledgement) {
        bytes.add(RECORD_BYTES);
    }

    @Override
    public void onFailed(WeirlogException failure) {
        System.err.println(failure.getMessage());
    }
}
