package io.weirlog.server.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.MemoryShares;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.memory.Ledger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CoordinatorMemoryTest {
    private final Ledger heap = new HeapAccount(1_000_000, 100, Runnable::run).heap();
    private final CoordinatorMemory memory = new CoordinatorMemory(320_000, 16, heap, Holder.GROUPS);

    @Test
    void aMachineBorrowsWhatTheOthersLeaveOfThePool() {
        var first = memory.open();
        assertEquals(170_000, first.bytesMax());
        var second = memory.open();
        assertEquals(170_000, first.bytesMax());
        second.holds(25_000);
        assertEquals(155_000, first.bytesMax());
        second.holds(1_000_000);
        assertEquals(10_000, first.bytesMax());
        second.close();
        second.holds(1_000_000);
        assertEquals(170_000, first.bytesMax());
    }

    @Test
    void fewerReplicasOnTheBrokerGiveEachMoreRoom() {
        var lease = memory.open();
        var even = lease.evenPart(1_000);
        memory.open().holds(40_000);
        long before = 0;
        for (int replicas = 16; replicas > 1; replicas--) {
            memory.divideAmong(replicas);
            assertTrue(lease.bytesMax() > before);
            assertEquals(16_000 / replicas, even.bytesMax());
            before = lease.bytesMax();
        }
        assertEquals(240_000, lease.bytesMax());
    }

    @Test
    void allMachinesTogetherStayWithinTheMemoryAndHaveRoomForAnotherUser() {
        var machines =
                Stream.generate(memory::open).limit(16).map(MemoryShares::new).toList();
        for (var machine : machines) {
            machine.add("ann", machine.shareOf("ann"));
        }
        assertTrue(machines.stream().mapToLong(MemoryShares::bytes).sum() <= 320_000);
        machines.forEach(machine -> assertTrue(machine.admits("bob", 1_500)));
    }

    @Test
    void theHeapIsChargedUntilTheLeaseEnds() {
        var lease = memory.open();
        var even = lease.evenPart(1_000);
        lease.holds(900_000);
        even.holds(500);
        assertEquals(900_500, heap.used(Holder.GROUPS));
        assertEquals(0, even.heapFreeBytes());
        assertTrue(lease.heapRefusal().contains("delete unused groups"));
        lease.close();
        even.holds(700);
        assertEquals(0, heap.used());
    }

    @Test
    void theFullestMachineIsReported() {
        assertEquals(new CoordinatorMemory.Use(0, 320_000), memory.fullest());
        memory.open().holds(1_000);
        memory.open().holds(90_000);
        assertEquals(new CoordinatorMemory.Use(90_000, 170_000), memory.fullest());
    }
}
