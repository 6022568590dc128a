package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static io.weirlog.coordinator.group.GroupBench.ORDERS;
import static io.weirlog.coordinator.group.GroupBench.orders;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AddedPartitionsTest {
    private static final Topics GROWN = grown(Map.of(5L, 2));

    private final GroupBench bench = new GroupBench(GroupConfig.DEFAULT, 2);

    private static Topics grown(Map<Long, Integer> growths) {
        return GroupBench.topics(5, Map.of("orders", new Topics.Topic(ORDERS, 4, false, growths)));
    }

    private void commit(int partition, long offset) {
        bench.ask(
                GroupReply.PartitionResults.class, GroupBench.commit(Optional.empty(), orders(partition), offset, ""));
    }

    private Map<Integer, Long> offsets() {
        var offsets = new TreeMap<Integer, Long>();
        bench.ask(
                        GroupReply.Offsets.class,
                        new GroupRequest.FetchOffsets(GROUP, Optional.empty(), Optional.empty(), false))
                .offsets()
                .forEach((partition, offset) -> offsets.put(partition.partition(), offset.nextOffset()));
        return offsets;
    }

    @Test
    void aGroupGetsTheStartOfAddedPartitionsOnce() {
        commit(0, 7);
        bench.topicsBecome(GROWN);
        assertEquals(Map.of(0, 7L, 2, 0L, 3, 0L), offsets());

        commit(2, 9);
        bench.ask(GroupReply.PartitionResults.class, new GroupRequest.DeleteOffsets(GROUP, List.of(orders(3)), false));
        bench.failOver();
        assertEquals(Map.of(0, 7L, 2, 9L), offsets());
    }

    @Test
    void theNextCoordinatorCompletesWhateverItsPredecessorHasLeft() {
        for (int kept = 0; kept < 3; kept++) {
            var other = new AddedPartitionsTest();
            other.commit(0, 7);
            var log = other.bench.log;
            int before = log.size();
            other.bench.topicsBecome(GROWN);
            log.subList(before + kept, log.size()).clear();
            other.bench.failOver();
            assertEquals(Map.of(0, 7L, 2, 0L, 3, 0L), other.offsets());
        }
    }

    @Test
    void aGroupThatBeginsAfterTheGrowthKeepsItsOwnStart() {
        bench.topicsBecome(GROWN);
        commit(0, 7);
        bench.failOver();
        assertEquals(Map.of(0, 7L), offsets());
    }

    @Test
    void aGrowthWithoutSafeDefaultsCommitsNothing() {
        commit(0, 7);
        bench.topicsBecome(grown(Map.of()));
        assertEquals(Map.of(0, 7L), offsets());
    }
}
