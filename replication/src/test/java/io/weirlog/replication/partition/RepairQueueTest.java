package io.weirlog.replication.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepairQueueTest {
    private static final int PARTITIONS = 10_000;

    private static Path directory(int partition) {
        return Path.of("/data/orders-" + partition);
    }

    @Test
    void repairsOfOneDiskTakeTurnsInOrder() {
        var queue = new RepairQueue();
        var begun = new ArrayList<Integer>();
        IntStream.range(0, PARTITIONS).forEach(partition -> {
            if (queue.enter(directory(partition), () -> begun.add(partition))) {
                begun.add(partition);
            }
        });
        assertTrue(queue.enter(Path.of("/other/lines-0"), () -> {}));
        for (var ended = 0; ended < PARTITIONS; ended++) {
            assertEquals(Math.min(PARTITIONS, ended + RepairQueue.RUNNING_MAX), begun.size());
            queue.leave(directory(ended));
        }
        assertEquals(IntStream.range(0, PARTITIONS).boxed().toList(), begun);
        assertTrue(queue.enter(directory(0), () -> {}));
    }
}
