package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static io.weirlog.coordinator.group.GroupBench.fromKafka;
import static io.weirlog.coordinator.group.GroupBench.member;
import static io.weirlog.coordinator.group.GroupBench.orders;
import static io.weirlog.coordinator.group.GroupBench.partitions;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Network threads run the requests that the machine calls short, so these must never lead to an assignment.
class ShortRequestsTest {
    private static final int OFFSETS_MAX = GroupConfig.SHORT_COMMIT_OFFSETS_MAX;

    private final GroupBench bench = new GroupBench(GroupConfig.DEFAULT, 3);

    private static List<GroupRequest.OffsetCommit> offsets(int count, String note) {
        return IntStream.range(0, count)
                .mapToObj(number -> new GroupRequest.OffsetCommit(orders(number), 1, OptionalInt.empty(), note))
                .toList();
    }

    private static GroupRequest commit(int count, String note) {
        return new GroupRequest.CommitOffsets(GROUP, Optional.empty(), offsets(count, note), Optional.empty());
    }

    private boolean isShort(GroupRequest request) {
        return bench.machine().isShort(request);
    }

    @Test
    void smallCommitsOfBothProtocolsAreShort() {
        assertTrue(isShort(commit(OFFSETS_MAX, "")));
        assertTrue(isShort(fromKafka(new GroupRequest.Classic(
                new ClassicRequest.Commit(GROUP, Optional.empty(), offsets(1, ""), Optional.empty())))));
    }

    @Test
    void largeCommitsAreNotShort() {
        assertFalse(isShort(commit(OFFSETS_MAX + 1, "")));
        assertFalse(isShort(commit(10, "n".repeat(GroupConfig.NOTE_BYTES_MAX))));
    }

    @Test
    void aCommitThatMeetsManyOpenTransactionsIsNotShort() {
        for (int producer = 0; producer <= GroupConfig.SHORT_COMMIT_LOOKUPS_MAX / OFFSETS_MAX; producer++) {
            var transaction = Optional.of(new GroupRequest.Transaction(producer, 1));
            bench.ask(new GroupRequest.CommitOffsets(
                    GROUP, Optional.empty(), offsets(1, ""), Optional.empty(), transaction));
        }
        assertTrue(isShort(commit(1, "")));
        assertFalse(isShort(commit(OFFSETS_MAX, "")));
    }

    @Test
    void requestsThatMayAssignAreNotShort() {
        int epoch = bench.join("a").epoch();
        var metadata = bench.describe().members().getFirst().metadata();
        assertFalse(isShort(new GroupRequest.Join(GROUP, member("b"), metadata)));
        assertFalse(isShort(GroupBench.heartbeat("a", epoch, partitions(), 0)));
        assertFalse(isShort(new GroupRequest.Leave(GROUP, member("a"), epoch)));
    }
}
