package io.weirlog.server.tls;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.tls.TlsKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class CertificateReloaderTest {
    @Test
    void logsOnceThatTheCertificateExpiresSoonAndOnceThatItHasExpired(@TempDir Path folder) throws Exception {
        var keys = TlsKeys.open(TestAuthority.in(folder).node());
        var levels = new CopyOnWriteArrayList<Level>();
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
                    levels.add(event.getLevel());
                }
            }
        };
        var logger = (Logger) LoggerFactory.getLogger(CertificateReloader.class);
        appender.start();
        logger.addAppender(appender);
        var now = new AtomicReference<>(Instant.now().minus(Duration.ofDays(30)));
        var readings = new AtomicInteger();
        try (var _ = new CertificateReloader(
                CertificateReloader.NODE,
                keys,
                Duration.ofMillis(1),
                () -> {
                    readings.incrementAndGet();
                    return now.get();
                },
                new SimpleMeterRegistry())) {
            now.set(Instant.now());
            await(() -> levels.contains(Level.WARN));
            now.set(Instant.now().plus(Duration.ofDays(2)));
            await(() -> levels.contains(Level.ERROR));
            int seen = readings.get();
            await(() -> readings.get() > seen + 3);
            assertEquals(List.of(Level.WARN, Level.ERROR), levels);
        } finally {
            logger.detachAppender(appender);
        }
    }
}
