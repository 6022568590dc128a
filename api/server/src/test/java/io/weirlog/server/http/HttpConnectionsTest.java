package io.weirlog.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HttpConnectionsTest {
    private static final int MAX = HttpConnections.CONNECTIONS_MAX;

    private boolean isNodeFull;
    private final HttpConnections<String> connections = new HttpConnections<>(MAX, () -> isNodeFull);

    private static InetAddress address(int last) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
    }

    private void fill(int address, int from, int to) throws UnknownHostException {
        for (int i = from; i < to; i++) {
            assertEquals(Optional.empty(), connections.enter(address + "-" + i, address(address), i));
        }
    }

    @Test
    void aProbeGetsIntoAFullNodeWithoutAddingAConnection() throws Exception {
        isNodeFull = true;
        fill(1, 0, HttpConnections.CROWDED_MAX);
        assertEquals(Optional.of("1-0"), connections.enter("probe", address(2), 1_000));
    }

    @Test
    void aProbeGetsIntoAFullNodeWhoseConnectionsAreAllServed() throws Exception {
        isNodeFull = true;
        for (int i = 0; i < RequestPermits.REQUESTS_MAX; i++) {
            fill(1, i, i + 1);
            connections.becomes("1-" + i, HttpConnections.State.SERVED, i);
        }
        assertEquals(Optional.empty(), connections.enter("probe", address(2), 1_000));
    }

    @Test
    void whoHoldsMostLosesTheLongestWaitingOne() throws Exception {
        fill(2, 0, 10);
        fill(1, 10, MAX);
        connections.becomes("1-10", HttpConnections.State.SERVED, 500);
        connections.becomes("1-11", HttpConnections.State.RESTING, 600);
        assertEquals(Optional.of("1-12"), connections.enter("probe", address(3), 1_000));
        assertEquals(Optional.of("1-13"), connections.enter("1-more", address(1), 1_001));
        connections.leave("probe");
        assertEquals(Optional.empty(), connections.enter("probe again", address(3), 1_002));
    }

    @Test
    void usersLoseTheirPlacesOnlyToUsers() throws Exception {
        for (int i = 0; i < MAX; i++) {
            fill(1, i, i + 1);
            assertEquals(Optional.empty(), connections.loggedIn("1-" + i, i == 0 ? "ann" : "bob"));
        }
        fill(1, MAX, 2 * MAX);
        assertEquals(Optional.of("1-" + MAX), connections.enter("late", address(1), 1_000));
        assertEquals(Optional.of("1-1"), connections.loggedIn("late", "ann"), "bob holds most");
        assertEquals(Optional.empty(), connections.loggedIn("late", "ann"));
    }

    @Test
    void nobodyIsCutOffWhileServed() throws Exception {
        fill(1, 0, MAX);
        for (int i = 0; i < MAX; i++) {
            connections.becomes("1-" + i, HttpConnections.State.SERVED, i);
        }
        assertEquals(Optional.of("late"), connections.enter("late", address(2), 1_000));
        connections.becomes("1-7", HttpConnections.State.LISTENING, 1_000);
        assertEquals(Optional.of("1-7"), connections.enter("late", address(2), 1_001));
    }

    @Test
    void lingeringIsBoundedInNumberAndTime() {
        for (int i = 0; i < HttpConnections.LINGERING_MAX; i++) {
            assertEquals(Optional.empty(), connections.linger("c" + i, i));
        }
        assertEquals(Optional.of("c0"), connections.linger("late", 5_000));
        connections.leave("c1");
        assertEquals(List.of("c2"), connections.overdue(10_002));
    }

    @Test
    void everyStateHasItsTime() throws Exception {
        List<String> names = new ArrayList<>();
        for (var state : HttpConnections.State.values()) {
            connections.enter(state.name(), address(1), 0);
            connections.becomes(state.name(), state, 1_000);
            names.add(state.name());
        }
        connections.becomes("gone", HttpConnections.State.ASKING, 0);
        assertEquals(List.of(), connections.overdue(10_999));
        assertEquals(List.of("ASKING"), connections.overdue(11_000));
        assertEquals(List.of("ASKING", "LISTENING", "RESTING"), connections.overdue(1_000_000));
        assertEquals(List.of("ASKING", "SERVED", "LISTENING", "RESTING"), names);
    }
}
