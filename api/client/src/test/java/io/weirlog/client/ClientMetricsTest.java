package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ClientMetricsTest {
    @AutoClose
    private final InMemoryBroker broker = InMemoryBroker.start();

    @Test
    void countersFollowTheRecordsAndReachMicrometer() {
        broker.createTopic("t", 1);
        broker.react(new Reaction.Hold(new Reaction.Break()));
        try (var client = WeirlogClient.connect(broker.address());
                var producer = client.producer()) {
            var registry = new SimpleMeterRegistry();
            new WeirlogMeters(client).bindTo(registry);
            var first = producer.send(ProducerRecord.of("t", new byte[1000]));
            Await.until("the append is held", () -> broker.heldCount() == 1);
            assertTrue(registry.get("weirlog.client.buffered").gauge().value() >= 1000);
            broker.release();
            first.join();
            IntStream.range(0, 4).forEach(i -> producer.send("t", "v").join());
            assertTrue(producer.send("missing", "v").isCompletedExceptionally());
            try (var consumer = client.consumer(ConsumerOptions.builder()
                    .topic("t")
                    .start(StartAt.earliest())
                    .maxPollRecords(1)
                    .build())) {
                consumer.poll(Duration.ofSeconds(20));
                // The retries are one stream and one batch.
                assertEquals(new ClientMetrics(0, 5, 2, 1, 1, 4), client.metrics());
                assertEquals(4, registry.get("weirlog.client.lag").gauge().value());
            }
            assertEquals(0, client.metrics().lag());
            assertEquals(
                    5,
                    registry.get("weirlog.client.records.sent")
                            .tag("client.id", "weirlog-java")
                            .functionCounter()
                            .count());
        }
    }

    @Test
    void aProgramNeedsNeitherMicrometerNorOpenTelemetry() throws Exception {
        broker.createTopic("t", 1);
        var asked = new CopyOnWriteArrayList<String>();
        var libraries = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("io.micrometer.") || name.startsWith("io.opentelemetry.")) {
                    asked.add(name);
                }
                if (name.startsWith("io.weirlog.client.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        var code = Stream.of(WeirlogClient.class, Program.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (var loader = new URLClassLoader(code, libraries)) {
            loader.loadClass(Program.class.getName())
                    .getMethod("run", String.class)
                    .invoke(null, broker.address());
        }
        assertEquals(List.of(), asked);
    }

    public static final class Program {
        private Program() {}

        public static void run(String address) {
            try (var client = WeirlogClient.connect(address)) {
                client.producer().send("t", "v").join();
                var consumer = client.consumer(ConsumerOptions.builder()
                        .topic("t")
                        .start(StartAt.earliest())
                        .build());
                consumer.poll(Duration.ofSeconds(20)).forEach(record -> assertEquals(List.of(), record.headers()));
                assertEquals(1, client.metrics().recordsReceived());
                // Frameworks reflect on their beans.
                Stream.of(WeirlogClient.class, WeirlogClient.Builder.class, Tracing.class)
                        .forEach(type -> assertTrue(type.getDeclaredMethods().length > 0));
            }
        }
    }
}
