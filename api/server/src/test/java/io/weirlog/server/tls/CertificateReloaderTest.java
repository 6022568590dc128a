package io.weirlog.server.tls;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.tls.TlsKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateReloaderTest {
    @Test
    void logsOnceThatTheCertificateExpiresSoonAndOnceThatItHasExpired(@TempDir Path folder) throws Exception {
        var keys = TlsKeys.open(TestAuthority.in(folder).node());
        var now = new AtomicReference<>(Instant.now().minus(Duration.ofDays(30)));
        var readings = new AtomicInteger();
        try (var logged = LogLines.collect(CertificateReloader.class.getName(), Level.WARN);
                var _ = new CertificateReloader(
                        CertificateReloader.NODE,
                        keys,
                        Duration.ofMillis(1),
                        () -> {
                            readings.incrementAndGet();
                            return now.get();
                        },
                        new SimpleMeterRegistry())) {
            now.set(Instant.now().plus(Duration.ofHours(20)));
            await(() -> levels(logged).contains(Level.WARN));
            now.set(Instant.now().plus(Duration.ofDays(2)));
            await(() -> levels(logged).contains(Level.ERROR));
            int seen = readings.get();
            await(() -> readings.get() > seen + 3);
            assertEquals(List.of(Level.WARN, Level.ERROR), levels(logged));
        }
    }

    private static List<Level> levels(LogLines logged) {
        return logged.events().stream().map(ILoggingEvent::getLevel).toList();
    }
}
