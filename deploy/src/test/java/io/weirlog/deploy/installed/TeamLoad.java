package io.weirlog.deploy.installed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.ProducerRecord;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.LoadThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// A team's program writes rising numbers with the library's defaults, a login of its own, and its own copy of
/// `ca.crt`. No write may fail.
final class TeamLoad implements AutoCloseable {
    static final String USER = "shop";
    static final String PASSWORD = "correct-horse";
    static final String TOPIC = "orders";

    private final Path authorities;
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private LoadThreads threads = new LoadThreads();

    /// @param authorities the place for the program's copy of `ca.crt`
    TeamLoad(Path authorities) {
        this.authorities = authorities;
    }

    /// Gives the program the file, and starts it anew, unless it has this file already.
    void trust(Path file) throws IOException {
        if (Files.exists(authorities) && Files.mismatch(file, authorities) < 0) {
            return;
        }
        threads.finish();
        Files.write(authorities, Files.readAllBytes(file));
        var own = new LoadThreads();
        own.start("load", () -> write(own));
        threads = own;
    }

    private void write(LoadThreads own) {
        var builder = WeirlogClient.builder()
                .bootstrap(List.of("node-1:7171", "node-2:7171", "node-3:7171"))
                .tls(TlsOptions.trusting(authorities))
                .login(USER, PASSWORD.toCharArray());
        try (var client = builder.build();
                var producer = client.producer()) {
            while (own.goesOnAfter(Duration.ofMillis(100))) {
                var record = ProducerRecord.of(TOPIC, Integer.toString(sent.incrementAndGet()));
                var _ = producer.send(record).whenComplete((_, failure) -> {
                    if (failure == null) {
                        acknowledged.incrementAndGet();
                    } else {
                        own.fail(failure);
                    }
                });
            }
        }
    }

    /// Waits until the acknowledgements have overtaken the records that were sent so far.
    void awaitProgress() {
        int wanted = sent.get() + 5;
        threads.await("records are acknowledged", () -> acknowledged.get() >= wanted);
    }

    void finish() {
        threads.finish();
    }

    /// Asserts that each record of the finished load was acknowledged, and is among the lines once.
    void assertStored(List<String> lines) {
        assertEquals(sent.get(), acknowledged.get());
        assertEquals(
                IntStream.rangeClosed(1, sent.get()).boxed().toList(),
                lines.stream().map(Integer::valueOf).sorted().toList());
        System.out.println(sent + " records were acknowledged, and each is stored once");
    }

    @Override
    public void close() {
        threads.close();
    }
}
