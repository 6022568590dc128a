package io.weirlog.server.network;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.weirlog.server.request.ClientIdentity;
import java.util.Optional;
import java.util.function.Predicate;

/// Tracks whether a gRPC connection has logged in, at a port that requires it. Until then the connection can be
/// evicted, and its calls are charged to the memory of unauthenticated clients, as methods without a login always are.
final class ConnectionLogin {
    private static final AttributeKey<ConnectionLogin> KEY = AttributeKey.valueOf("weirlog-connection-login");

    private final ClientIdentity client;
    private final EvictingPool memory;
    private final Predicate<String> isOpen;
    private final Runnable keepPlace;
    private volatile boolean loggedIn;

    private ConnectionLogin(ClientIdentity client, EvictingPool memory, Predicate<String> isOpen, Runnable keepPlace) {
        this.client = client;
        this.memory = memory;
        this.isOpen = isOpen;
        this.keepPlace = keepPlace;
    }

    /// @param hasPlace false for a refused connection that stays open only to receive the error
    static void begin(Channel channel, ClientIdentity client, InboundRequestLimiter.Logins logins, boolean hasPlace) {
        var connections = logins.connections();
        Runnable keepPlace = hasPlace ? connections.awaitLogin(client, channel) : () -> {};
        channel.attr(KEY).set(new ConnectionLogin(client, connections.loginMemory(), logins.isOpen(), keepPlace));
    }

    /// Returns the connection's login state; empty at a port that requires no login.
    static Optional<ConnectionLogin> of(Channel channel) {
        return Optional.ofNullable(channel.attr(KEY).get());
    }

    boolean isOpen(String method) {
        return isOpen.test(method);
    }

    /// Returns the call's share of the memory for unauthenticated clients; empty if the call is charged to a user.
    Optional<EvictingPool.Holder> enter(String method, Runnable onEviction) {
        return loggedIn && !isOpen(method) ? Optional.empty() : Optional.of(memory.enter(client, onEviction));
    }

    void loggedIn() {
        if (!loggedIn) {
            loggedIn = true;
            keepPlace.run();
        }
    }
}
