package io.weirlog.server.tls;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.internal.v1.DueCertificate;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.tls.TlsKeys;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

    private final String listener;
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
        this.listener = owner.equals(NODE) ? "" : owner;
        this.keys = keys;
        this.clock = clock;
        this.meters = meters;
        this.changed = reloads("ok");
        this.failed = reloads("failed");
        expiry(owner, this::chain);
        expiry(owner.equals(NODE) ? "authority" : owner + "-authority", this::authorities);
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
        own.add(Gauge.builder(
                        "weirlog.tls.certificate.renewal.due",
                        () -> dueEnd(certificates.get()).isPresent() ? 1 : 0)
                .description("1 while the certificate is near its end, or past it")
                .tag("certificate", certificate)
                .register(meters));
    }

    private Stream<X509Certificate> chain() {
        return keys.current().own().stream().flatMap(mine -> mine.chain().stream());
    }

    private Stream<X509Certificate> authorities() {
        return keys.current().authorities().stream();
    }

    /// Returns the first end of the certificates that are due for renewal.
    private Optional<Instant> dueEnd(Stream<X509Certificate> certificates) {
        return certificates
                .filter(one -> Renewals.isDue(one, clock.instant()))
                .map(one -> one.getNotAfter().toInstant())
                .min(Instant::compareTo);
    }

    Stream<DueCertificate> due() {
        return Stream.of(false, true)
                .flatMap(isAuthority -> dueEnd(isAuthority ? authorities() : chain()).stream()
                        .map(end -> DueCertificate.newBuilder()
                                .setListener(listener)
                                .setAuthority(isAuthority)
                                .setEndMillis(end.toEpochMilli())
                                .build()));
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

    private X509Certificate certificate() {
        return keys.current().own().orElseThrow().certificate();
    }

    private Instant end() {
        return certificate().getNotAfter().toInstant();
    }

    private Lifetime lifetime() {
        var now = clock.instant();
        if (now.isAfter(end())) {
            return Lifetime.EXPIRED;
        }
        return Renewals.isDue(certificate(), now) ? Lifetime.RENEWAL_DUE : Lifetime.VALID;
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
