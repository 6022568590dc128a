package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static io.weirlog.coordinator.group.GroupBench.member;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.InvariantViolation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// G5: a replica that was away has an uncompacted beginning, and after it what the leader's compaction has left.
class GroupReplayTest {
    private final GroupBench bench = new GroupBench(GroupConfig.DEFAULT, 3);

    /// The log without the records in `[from, to)` that a later one before `to` replaces.
    private static List<GroupRecord> compacted(List<GroupRecord> log, int from, int to) {
        var kept = new ArrayList<>(log.subList(to, log.size()));
        var keys = new HashSet<Object>();
        for (int i = to - 1; i >= 0; i--) {
            if (keys.add(GroupOracle.key(log.get(i))) || i < from) {
                kept.addFirst(log.get(i));
            }
        }
        return kept;
    }

    private GroupMachine load(List<GroupRecord> log) {
        var machine = new GroupMachine(GroupConfig.DEFAULT, GroupConfig.DEFAULT::memoryBytes);
        log.forEach(machine::replay);
        machine.step(new GroupEvent.Loaded(bench.now()));
        return machine;
    }

    @Test
    void everyMixOfUncompactedAndCompactedRecordsLoads() {
        var a = bench.settle(bench.join("a"));
        var b = bench.join("b", Optional.of("host"));
        a = bench.settle(a);
        b = bench.settle(b);
        var c = bench.join("c");
        bench.settle(a);
        bench.settle(b);
        bench.settle(c);
        bench.settle(bench.join("next-b", Optional.of("host")));
        for (int to = 0; to <= bench.log.size(); to++) {
            for (int from = 0; from <= to; from++) {
                assertEquals(
                        bench.machine().records(),
                        load(compacted(bench.log, from, to)).records(),
                        "compacted from " + from + " to " + to);
            }
        }
    }

    @Test
    void aLogThatEndsWithTwoOwnersOfAPartitionDoesNotLoad() {
        bench.settle(bench.join("a"));
        var all = bench.describe().members().getFirst().current();
        bench.join("b");
        var log = new ArrayList<>(bench.log);
        log.add(new GroupRecord.CurrentChanged(GROUP, member("b"), all));
        var violation = assertThrows(InvariantViolation.class, () -> load(log));
        assertTrue(String.valueOf(violation.getMessage()).startsWith("G1"), violation::toString);
    }
}
