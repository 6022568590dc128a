package io.weirlog.server.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.internal.v1.KeptTail;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.PartitionReview;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 1 keeps the offsets 10 and 11 of `orders-0`, and there is one more copy.
class CutRecordsTest {
    private static final UUID TOPIC = new UUID(1, 2);

    private static CutRecords.Copy copy(int broker, String risk, String offsets, String partition) {
        var directory = "/data/cut.stray/" + risk + "_" + TOPIC + "_3_" + offsets + "/" + partition;
        return CutRecords.Copy.of(
                new BrokerId(broker),
                KeptTail.newBuilder().setDirectory(directory).build());
    }

    /// The partition has three replicas. With none in sync its topic is deleted.
    private static Optional<PartitionImage> partition(int inSync) {
        var replicas = List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3));
        return Optional.of(new PartitionImage(
                        0,
                        replicas,
                        replicas.subList(0, inSync),
                        Optional.empty(),
                        new LeaderEpoch(5),
                        5,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        PartitionReview.NONE))
                .filter(_ -> inSync > 0);
    }

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, textBlock = """
            own risk, broker, offsets, partition, in sync, lost
            suspect,  2,      10_11,   orders-0,  3,       true
            suspect,  2,      0_20,    orders-0,  3,       true
            suspect,  2,      10_11,   orders-0,  0,       false
            suspect,  2,      10_11,   orders-1,  3,       false
            suspect,  2,      10_11,   orders-1,  2,       true
            suspect,  2,      12_13,   orders-0,  3,       false
            suspect,  2,      9_10,    orders-0,  3,       false
            suspect,  1,      10_11,   orders-0,  3,       false
            unsure,   2,      10_11,   orders-0,  2,       false
            """)
    void suspectRecordsAreLostUnlessAllOtherReplicasFollowWithoutThem(
            String risk, int broker, String offsets, String partition, int inSync, boolean lost) {
        var own = copy(1, risk, "10_12", "orders-0");
        var all = List.of(own, copy(broker, "unsure", offsets, partition));
        assertEquals(lost, own.isLost(all, _ -> partition(inSync)));
    }
}
