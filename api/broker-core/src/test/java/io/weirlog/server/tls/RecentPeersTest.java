package io.weirlog.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentPeersTest {
    @Test
    void aLargeFleetCannotFloodTheLog() {
        var peers = new RecentPeers(Duration.ofNanos(10));
        assertEquals(
                RecentPeers.PEERS_MAX,
                IntStream.range(0, 10_000)
                        .filter(i -> peers.isNew("peer " + i % 2_000, 0))
                        .count());
        assertTrue(peers.isNew("another", 10));
    }
}
