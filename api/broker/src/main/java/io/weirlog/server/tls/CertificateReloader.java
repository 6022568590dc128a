package io.weirlog.server.tls;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.tls.TlsKeys;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls the certificate files, loads new certificates, and reports when they expire. It compares contents, not
/// modification times, because Kubernetes replaces a secret by changing a symbolic link.
final class CertificateReloader implements AutoCloseable {
    static final String NODE = "node";

    private static final Logger LOG = LoggerFactory.getLogger(CertificateReloader.class);
    private static final Duration RENEWAL_DUE = Duration.ofDays(7);

    private final String title;
    private final TlsKeys keys;
    private final InstantSource clock;
    private final MeterRegistry meters;
    private final List<Meter> own = new ArrayList<>();
    private final Counter changed;
    private final Counter failed;
    private final ScheduledExecutorService timer = Timers.named("weirlog-tls-watch");

    /// The state of the node's certificate that was logged last. Only the timer's thread uses it after the start.
    private Lifetime logged;

    private enum Lifetime {
        VALID,
        RENEWAL_DUE,
        EXPIRED
    }

    /// @param owner [#NODE], or a listener's name
    CertificateReloader(String owner, TlsKeys keys, Duration interval, InstantSource clock, MeterRegistry meters) {
        this.title = owner.equals(NODE) ? "the node's TLS certificate" : "the TLS certificate of " + owner;
        this.keys = keys;
        this.clock = clock;
        this.meters = meters;
        this.changed = reloads("ok");
        this.failed = reloads("failed");
        expiry(owner, () -> keys.current().own().stream().map(mine -> mine.certificate()));
        expiry(owner.equals(NODE) ? "authority" : owner + "-authority", () -> keys.current().authorities().stream());
        logged = logLifetime();
        var _ = Scheduler.every(interval, timer, "tls-reload", this::look);
    }

    private Counter reloads(String result) {
        var counter = Counter.builder("weirlog.tls.reloads")
                .description("Reloads of the certificate files, successful or failed")
                .tag("result", result)
                .register(meters);
        own.add(counter);
        return counter;
    }

    private void expiry(String certificate, Supplier<Stream<X509Certificate>> certificates) {
        own.add(Gauge.builder("weirlog.tls.certificate.expiry", () -> secondsLeft(certificates.get()))
                .description("How long the certificate is still valid; of several, the first to expire")
                .baseUnit("seconds")
                .tag("certificate", certificate)
                .register(meters));
    }

    private double secondsLeft(Stream<X509Certificate> certificates) {
        return certificates
                .map(one -> one.getNotAfter().toInstant())
                .min(Instant::compareTo)
                .map(end -> Duration.between(clock.instant(), end).toMillis() / 1_000.0)
                .orElse(Double.NaN);
    }

    private void look() {
        switch (keys.reload()) {
            case TlsKeys.Reload.Unchanged() -> {
                // There is nothing to reload.
            }
            case TlsKeys.Reload.Changed() -> {
                changed.increment();
                LOG.info("new TLS certificates are in use for new connections");
                logged = logLifetime();
            }
            case TlsKeys.Reload.Failed(var message) -> {
                failed.increment();
                LOG.error("the TLS files have changed but cannot be used; keeping the old ones: {}", message);
            }
        }
        if (lifetime() != logged) {
            logged = logLifetime();
        }
    }

    private Instant end() {
        return keys.current().own().orElseThrow().certificate().getNotAfter().toInstant();
    }

    private Lifetime lifetime() {
        var left = Duration.between(clock.instant(), end());
        if (left.isNegative()) {
            return Lifetime.EXPIRED;
        }
        return left.compareTo(RENEWAL_DUE) < 0 ? Lifetime.RENEWAL_DUE : Lifetime.VALID;
    }

    private Lifetime logLifetime() {
        var lifetime = lifetime();
        switch (lifetime) {
            case VALID -> LOG.info("{} expires at {}", title, end());
            case RENEWAL_DUE -> LOG.warn("{} expires at {}: replace the file; no restart is needed", title, end());
            case EXPIRED ->
                LOG.error(
                        "{} expired at {}, so clients and nodes refuse new connections:"
                                + " replace the file; no restart is needed",
                        title,
                        end());
        }
        return lifetime;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        own.forEach(meters::remove);
    }
}
