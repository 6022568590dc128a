package io.weirlog.server.grpc;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.server.metrics.UserMeters;
import io.weirlog.server.quota.Quotas;
import io.weirlog.server.request.RequestMemory;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/// A quota for each user, on a timer whose time the test lets pass.
final class ManualQuotas implements AutoCloseable {
    static final long MEMORY_BYTES = 8 << 20;

    private static final QuotaEntity EACH =
            new QuotaEntity(Optional.of(new QuotaEntity.Name.Default()), Optional.empty());

    private volatile MetadataImage image = MetadataImage.of(MetadataState.EMPTY);

    final ManualTimer timer = new ManualTimer();
    final OpenStreams streams = new OpenStreams(timer);
    final Quotas quotas = new Quotas(
            () -> image.access(),
            timer::nanoTime,
            new SimpleMeterRegistry(),
            new UserMeters(new SimpleMeterRegistry()),
            new Quotas.Waiting(timer, Runnable::run, new RequestMemory(MEMORY_BYTES, MEMORY_BYTES)),
            InstantSource.system());

    void limit(QuotaKey key, double value) {
        change(new AccessEvent.QuotaChanged(new Quota(EACH, Map.of(key, value))));
    }

    void limit(QuotaKey key, double value, QuotaKey otherKey, double otherValue) {
        change(new AccessEvent.QuotaChanged(new Quota(EACH, Map.of(key, value, otherKey, otherValue))));
    }

    void removeLimits() {
        change(new AccessEvent.QuotaDeleted(EACH));
    }

    private void change(AccessEvent event) {
        image = MetadataImage.of(MetadataState.EMPTY.evolve(new MetadataEvent.AccessChanged(event)));
        quotas.onSnapshot(image);
    }

    @Override
    public void close() {
        quotas.close();
        streams.close();
    }
}
