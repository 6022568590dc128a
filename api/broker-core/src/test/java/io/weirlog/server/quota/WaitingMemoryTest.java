package io.weirlog.server.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.CommonMemory;
import io.weirlog.server.request.RequestMemory;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitingMemoryTest {
    private static ClientIdentity client(String id, String host) {
        return ClientIdentity.at("client", Optional.of(new InetSocketAddress(host, 1)))
                .named(id);
    }

    @Test
    void anAddressThatHoldsLittleMayWaitInTheLastQuarterOfTheCommonMemory() {
        var common = new CommonMemory(128);
        new RequestMemory(128, 96, 32, common).take(Optional.empty(), 104);
        var memory = new WaitingMemory(new RequestMemory(64, 64, 16, common));
        var large = memory.new Place(client("large", "127.0.0.1"));
        var small = memory.new Place(client("small", "127.0.0.2"));
        assertTrue(large.add(40));
        assertFalse(large.add(1));
        assertFalse(memory.new Place(client("renamed", "127.0.0.1")).add(1));
        assertTrue(small.add(8));
        large.close();
        small.close();
        assertEquals(104 - 32, common.bytesInUse());
    }
}
