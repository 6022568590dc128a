package io.weirlog.kafka.records;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Decides when consumers must refresh their metadata, because a broker was fenced without a drain. They then leave a
/// frozen broker long before their request there times out. Not thread-safe.
final class MetadataRefreshes {
    /// Each failure causes a second refresh after this time. A client asks any broker, and the first one may not know
    /// of the failure yet.
    static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<MetadataImage> metadata;
    /// The brokers that were neither fenced nor stopping at `index`.
    private List<BrokerId> serving = List.of();

    private long index;
    private long count;
    private OptionalLong againNanos = OptionalLong.empty();

    MetadataRefreshes(Supplier<MetadataImage> metadata) {
        this.metadata = metadata;
    }

    /// Returns a number that rises whenever a refresh is due.
    long count(long nowNanos) {
        var image = metadata.get();
        if (image.index() != index && follow(image)) {
            count++;
            againNanos = OptionalLong.of(nowNanos + AGAIN_NANOS);
        } else if (againNanos.isPresent() && nowNanos - againNanos.getAsLong() >= 0) {
            count++;
            againNanos = OptionalLong.empty();
        }
        return count;
    }

    /// Returns whether a broker has failed since the last image.
    private boolean follow(MetadataImage image) {
        boolean failed = serving.stream()
                .flatMap(id -> image.broker(id).stream())
                .anyMatch(broker -> broker.fenced() && !broker.draining());
        index = image.index();
        serving = image.brokers().stream()
                .filter(broker -> !broker.fenced() && !broker.draining())
                .map(BrokerImage::id)
                .toList();
        return failed;
    }
}
