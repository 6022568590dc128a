package io.weirlog.server.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.memory.HeapAccount;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.request.ClientIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemoryPlanTest {
    private static final long MIB = 1 << 20;
    private static final Set<Pool> OF_CLIENTS = EnumSet.range(Pool.APPEND, Pool.SCHEMAS_WAITING);
    /// The defaults for a heap of 512 MiB.
    private static final ConfigSources DEFAULTS = ConfigSources.NONE
            .withFlag(NodeKeys.DATA_DIR, "unused")
            .withFlag(RequestKeys.REQUEST_MEMORY_BYTES, "64MiB")
            .withFlag(RequestKeys.COORDINATOR_MEMORY_BYTES, "128MiB")
            .withFlag(RequestKeys.SCHEMAS_MAX_BYTES, "64MiB");

    private final MemoryPlan plan = new MemoryPlan(
            ((ConfigResult.Valid) NodeConfigLoader.load(DEFAULTS)).config(), HeapAccount.unlimited(), 512 * MIB);

    private static Optional<ClientIdentity> client(int host) {
        return Optional.of(ClientIdentity.at("client", Optional.of(new InetSocketAddress("127.0.0." + host, 1))));
    }

    /// Takes all that the address gets, and returns how much that is.
    private long fill(Pool pool, int host) {
        long bytes = 0;
        while (plan.of(pool).of(client(host)).add(MIB)) {
            bytes += MIB;
        }
        return bytes;
    }

    @Test
    void eachPoolAloneReachesItsLimitsAndReturnsWhatItBorrowed() {
        for (var pool : OF_CLIENTS) {
            var memory = plan.of(pool);
            long first = fill(pool, 1);
            long second = fill(pool, 2);
            assertEquals(memory.bytesPerAddressMax(), first, pool::name);
            assertEquals(memory.bytesMax(), first + second, pool::name);
            memory.release(client(1), first);
            memory.release(client(2), second);
        }
    }

    @Test
    void fullPortsLeaveEachPoolItsReserveAndStayUnderTheCeiling() {
        fill(Pool.ARRIVING, 1);
        fill(Pool.ARRIVING, 2);
        fill(Pool.UNREAD, 1);
        fill(Pool.UNREAD, 2);
        assertTrue(plan.of(Pool.UNREAD).isFull(client(3)));
        assertEquals(48 * MIB, fill(Pool.KAFKA, 1), "the largest Produce request");
        assertFalse(plan.of(Pool.APPEND).isFull(client(1)), "Kafka's requests would wait for their own memory");
        assertEquals(64 * MIB, fill(Pool.APPEND, 1) + fill(Pool.APPEND, 2));
        assertEquals(128 * MIB, fill(Pool.INTERNAL, 1) + fill(Pool.INTERNAL, 2));
        for (var pool : EnumSet.range(Pool.RELAYED, Pool.SCHEMAS_WAITING)) {
            assertEquals(16 * MIB, fill(pool, 1), pool::name);
        }
        assertEquals(
                400 * MIB,
                OF_CLIENTS.stream()
                        .mapToLong(pool -> plan.of(pool).bytesInUse())
                        .sum());
    }

    @Test
    void oneAddressThatFillsAllPoolsLeavesRoomForOthers() {
        OF_CLIENTS.forEach(pool -> fill(pool, 1));
        assertFalse(plan.of(Pool.UNREAD).isFull(client(2)));
        assertEquals(32 * MIB, fill(Pool.ARRIVING, 2));
    }

    @Test
    void theManualListsThePlan() throws IOException {
        var page = Files.readString(Path.of("../../docs/reference/limits.md"));
        var listed = page.substring(page.indexOf("## Memory"), page.indexOf("## Windows"))
                .lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("[|` ]+", -1))
                .map(cells ->
                        new MemoryPlan.Row(cells[1], Long.parseLong(cells[2]) * MIB, Long.parseLong(cells[3]) * MIB));
        assertEquals(plan.rows(), listed.toList());
        var ceiling = "ceiling of " + plan.ceilingBytes() / MIB + " MiB";
        assertTrue(page.contains(ceiling), ceiling);
    }
}
