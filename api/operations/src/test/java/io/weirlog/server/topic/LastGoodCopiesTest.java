package io.weirlog.server.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.log.OffsetRange;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.partition.ReplicaDamage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A move drops broker 3, which has not answered the repairs of the damaged replicas.
class LastGoodCopiesTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final BrokerId TWO = new BrokerId(2);
    private static final BrokerId THREE = new BrokerId(3);
    private static final OffsetRange OFFSETS = OffsetRange.of(2, 4);

    private static Optional<OffsetRange> endangered(List<BrokerId> inSync, List<BrokerId> damaged) {
        var partition =
                new PartitionImage(0, List.of(ONE, TWO, THREE), inSync, Optional.of(THREE), new LeaderEpoch(1), 1);
        var damage = new ReplicaDamage(List.of(OFFSETS), List.of(OFFSETS), List.of(THREE));
        return LastGoodCopies.endangered(
                partition,
                List.of(THREE),
                broker -> Optional.of(damaged.contains(broker) ? damage : ReplicaDamage.NONE));
    }

    @Test
    void aLaggingReplicaDoesNotMakeUpForADamagedOneInSync() {
        assertEquals(Optional.of(OFFSETS), endangered(List.of(ONE, THREE), List.of(ONE)));
        assertEquals(Optional.empty(), endangered(List.of(ONE, TWO, THREE), List.of(ONE)));
    }

    @Test
    void laggingReplicasCountIfNoOtherStays() {
        assertEquals(Optional.of(OFFSETS), endangered(List.of(THREE), List.of(ONE, TWO)));
        assertEquals(Optional.empty(), endangered(List.of(THREE), List.of(ONE)));
    }
}
