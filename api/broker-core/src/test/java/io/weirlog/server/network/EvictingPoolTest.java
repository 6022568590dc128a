package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.request.ClientIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EvictingPoolTest {
    private final EvictingPool pool = new EvictingPool(30);
    private final List<String> evicted = new ArrayList<>();

    private static ClientIdentity at(String address) {
        return ClientIdentity.at("client", Optional.of(new InetSocketAddress(InetAddress.ofLiteral(address), 1)));
    }

    private EvictingPool.Holder hold(String name, String address) {
        var holder = pool.enter(at(address), () -> evicted.add(name));
        assertTrue(holder.add(10));
        return holder;
    }

    @Test
    void theOldestOfTheLargestAddressGivesWay() {
        hold("user", "10.0.0.1");
        var first = hold("first", "2001:db8::1");
        hold("second", "2001:db8::2");
        hold("third", "2001:db8::3");
        hold("other user", "10.0.0.2");
        assertEquals(List.of("first", "second"), evicted);
        assertFalse(first.add(1));
        hold("one of equals", "10.0.0.3");
        assertEquals("user", evicted.getLast());
    }

    @Test
    void aHolderThatIsClosedOrHoldsNothingIsNotEvicted() {
        hold("closed", "10.0.0.1").close();
        assertTrue(hold("empty", "10.0.0.1").add(-10));
        assertFalse(pool.evict());
        hold("elsewhere", "10.0.0.2");
        assertFalse(pool.evictAt(at("10.0.0.1")));
        assertTrue(pool.evictAt(at("10.0.0.2")));
        assertEquals(List.of("elsewhere"), evicted);
    }
}
