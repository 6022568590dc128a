package io.weirlog.mirror.site;

import io.grpc.Channel;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.backup.ServiceCalls;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// The calls to one of the two clusters. Thread-safe.
public final class Site extends ServiceCalls {
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final WeirlogClient client;

    /// @param client should have `sameCluster`, because an address may be redirected to the other site
    public Site(WeirlogClient client) {
        this(client, () -> false);
    }

    /// @param cancelled makes all further calls fail
    public Site(WeirlogClient client, BooleanSupplier cancelled) {
        super(client.channel(), ATTEMPT_MAX, PATIENCE, cancelled);
        this.client = client;
    }

    public WeirlogClient client() {
        return client;
    }

    /// Returns a channel to this broker, or to another one while this one cannot be reached.
    public Channel at(String address) {
        return client.channel(address);
    }
}
