package io.weirlog.server.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConnectedClientsTest {
    private final ConnectedClients clients = new ConnectedClients(InstantSource.system());

    private static ClientIdentity from(String listener, int port) {
        return ClientIdentity.at(listener, Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
    }

    private List<String> seen(int max) {
        return clients.groups("", max).stream()
                .map(one -> one.listener() + " " + one.clientId() + " " + one.host() + " " + one.connections())
                .toList();
    }

    @Test
    void connectionsOfOneClientAreOne() {
        var first = clients.enter(from("kafka", 1), false);
        first.known(from("kafka", 1).named("shop"));
        clients.enter(from("kafka", 2), false).known(from("kafka", 2).named("shop"));
        var other = clients.enter(from("client", 3), false);
        assertEquals(List.of("client  127.0.0.1 1", "kafka shop 127.0.0.1 2"), seen(10));
        assertEquals(List.of("client  127.0.0.1 1"), seen(1));
        assertEquals("shop", clients.groups("SHO", 1).getFirst().clientId());
        first.leave();
        other.leave();
        other.leave();
        assertEquals(List.of("kafka shop 127.0.0.1 1"), seen(10));
    }

    @Test
    void connectionsInPlainTextAreListedApart() {
        clients.enter(from("kafka", 1), true);
        clients.enter(from("kafka", 2), false);
        assertEquals(
                List.of(false, true),
                clients.groups("", 10).stream()
                        .map(ConnectedClients.Group::encrypted)
                        .toList());
    }

    /// The next call has not logged in yet.
    @Test
    void whatAConnectionHasProvedStays() {
        var connection = clients.enter(from("client", 1), false);
        connection.known(from("client", 1).provedToBe("ann"));
        connection.known(from("client", 1).named("shop"));
        var shown = clients.groups("", 10).getFirst();
        assertEquals(List.of("ann", "shop"), List.of(shown.principal(), shown.clientId()));
        connection.known(from("client", 1).provedToBe("bob"));
        assertEquals("bob", clients.groups("", 10).getFirst().principal());
    }
}
