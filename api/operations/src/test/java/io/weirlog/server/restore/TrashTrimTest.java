package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.internal.v1.Holding;
import io.weirlog.server.group.OffsetHistory.Trim;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrashTrimTest {
    /// A group that was reset at 2 s would skip the restored records if the follower's time counted.
    @Test
    void theTimeOfADeletionIsUnknownWithoutAReplica() {
        var leader = entered(1_000);
        var lateFollower = entered(60_000);
        assertEquals(new Trim(1_000, 10, 10), TrashReaders.trim(List.of(leader, lateFollower), false, 0, 10));
        assertEquals(new Trim(0, 10, 10), TrashReaders.trim(List.of(lateFollower), true, 0, 10));
    }

    @Test
    void aFormerLeaderThatHasEvictedTheRecordsStillDatesTheirDeletion() {
        var former = Holding.newBuilder();
        former.addEvictedBuilder().setEndOffset(4).setEnteredMillis(1_000);
        assertEquals(new Trim(1_000, 4, 10), TrashReaders.trim(List.of(former.build(), entered(60_000)), false, 0, 10));
    }

    private static Holding entered(long millis) {
        var holding = Holding.newBuilder();
        holding.addRangesBuilder().setEndOffset(10).setEnteredMillis(millis);
        return holding.build();
    }
}
