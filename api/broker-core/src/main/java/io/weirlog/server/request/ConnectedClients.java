package io.weirlog.server.request;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tracks this broker's client connections, for all protocols. Thread-safe.
public final class ConnectedClients {
    /// The most users that one connection tracks. A gateway may call for any number of users.
    private static final int USERS_PER_CONNECTION_MAX = 1_000;

    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final InstantSource clock;

    public ConnectedClients(InstantSource clock) {
        this.clock = clock;
    }

    /// One connection, and what is known of the client at its other end.
    public final class Connection {
        private final Instant since = clock.instant();
        private final AtomicReference<ClientIdentity> client;
        private final boolean encrypted;
        /// The actions that release this connection's slot in each user's connection quota, by user.
        private final Map<String, Runnable> places = new ConcurrentHashMap<>(2);

        private volatile Optional<String> passwordUser = Optional.empty();
        private boolean left;

        private Connection(ClientIdentity client, boolean encrypted) {
            this.encrypted = encrypted;
            this.client = new AtomicReference<>(client);
        }

        /// Updates the connection's identity without downgrading its principal. Each call starts with only the
        /// connection's own authentication, which must not replace the login of an earlier call.
        public void known(ClientIdentity better) {
            client.updateAndGet(known -> proof(better) < proof(known) ? known.named(better.clientId()) : better);
        }

        /// Notes the user whose password was last proved on this connection.
        public void provedPassword(String user) {
            passwordUser = Optional.of(user);
        }

        public boolean hasProvedPassword(String user) {
            return passwordUser.equals(Optional.of(user));
        }

        public boolean countsFor(String user) {
            return places.containsKey(user);
        }

        /// Holds a slot of the user's connection quota until the connection ends.
        ///
        /// @return false if the caller still has to run `giveBack`
        public synchronized boolean keep(String user, Runnable giveBack) {
            return !left && places.size() < USERS_PER_CONNECTION_MAX && places.putIfAbsent(user, giveBack) == null;
        }

        public synchronized void leave() {
            connections.remove(this);
            left = true;
            places.values().forEach(Runnable::run);
            places.clear();
        }
    }

    /// Connections with the same listener, host, client id, principal and encryption.
    ///
    /// @param since when the oldest of them was opened
    public record Group(
            String listener,
            String host,
            String clientId,
            String principal,
            boolean encrypted,
            int connections,
            Instant since) {}

    public Connection enter(ClientIdentity client, boolean encrypted) {
        var connection = new Connection(client, encrypted);
        connections.add(connection);
        return connection;
    }

    /// Returns the groups of connections, sorted by listener, client id and host.
    ///
    /// @param part is in the client id, host or principal of each, ignoring case
    /// @param max the maximum number of groups to return
    public List<Group> groups(String part, int max) {
        var wanted = part.toLowerCase(Locale.ROOT);
        return connections.stream()
                .map(ConnectedClients::single)
                .filter(one -> Stream.of(one.clientId, one.host, one.principal)
                        .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(wanted)))
                .collect(Collectors.toMap(
                        one -> List.of(one.listener, one.clientId, one.host, one.principal, one.encrypted),
                        one -> one,
                        ConnectedClients::merged))
                .values()
                .stream()
                .sorted(Comparator.comparing(Group::listener)
                        .thenComparing(Group::clientId)
                        .thenComparing(Group::host)
                        .thenComparing(Group::principal)
                        .thenComparing(Group::encrypted))
                .limit(max)
                .toList();
    }

    private static Group single(Connection connection) {
        var client = connection.client.get();
        return new Group(
                client.listener(),
                client.address().map(ConnectedClients::host).orElse(""),
                client.clientId(),
                principal(client),
                connection.encrypted,
                1,
                connection.since);
    }

    private static Group merged(Group one, Group other) {
        return new Group(
                one.listener,
                one.host,
                one.clientId,
                one.principal,
                one.encrypted,
                one.connections + other.connections,
                one.since.isBefore(other.since) ? one.since : other.since);
    }

    private static String host(SocketAddress address) {
        return address instanceof InetSocketAddress socket ? socket.getAddress().getHostAddress() : "";
    }

    private static int proof(ClientIdentity client) {
        return switch (client.principal()) {
            case ClientIdentity.Principal.Anonymous _ -> 0;
            case ClientIdentity.Principal.Certificate _ -> 1;
            case ClientIdentity.Principal.User _ -> 2;
        };
    }

    private static String principal(ClientIdentity client) {
        return switch (client.principal()) {
            case ClientIdentity.Principal.Anonymous() -> "";
            case ClientIdentity.Principal.Certificate(var subject) -> subject;
            case ClientIdentity.Principal.User user -> user.name();
        };
    }
}
