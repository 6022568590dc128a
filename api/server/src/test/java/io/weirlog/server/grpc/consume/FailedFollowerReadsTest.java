package io.weirlog.server.grpc.consume;

import static io.weirlog.server.fixture.LedPartition.ID;
import static io.weirlog.server.fixture.LedPartition.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.log.LogConfig;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.replication.core.PartitionMetadata;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.OffsetQuery;
import io.weirlog.server.partition.OffsetResult;
import io.weirlog.server.partition.PartitionRead;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.ReadRefusal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica that cannot serve sends readers to the leader, if that is another broker.
class FailedFollowerReadsTest {
    private static final BrokerId OTHER = new BrokerId(2);
    private static final ReadRefusal NOT_LEADER = new ReadRefusal.NotLeader();

    @TempDir
    private Path folder;

    private static void follow(LedPartition led) throws Exception {
        var replicas = List.of(SELF, OTHER);
        var standing = new PartitionMetadata.Standing(new BrokerEpoch(1), true);
        var metadata = new PartitionMetadata(
                new LeaderEpoch(2), 2, replicas, replicas, 1, Map.of(SELF, standing, OTHER, standing));
        led.partitions
                .assignments()
                .assign(new PartitionAssignment(
                        ID, LedPartition.TOPIC, Optional.of(OTHER), metadata, LogConfig.defaults()));
        assertTrue(led.partitions.assignments().awaitOpen(List.of(ID), 20_000));
    }

    private static ReadRefusal refusal(LedPartition led) {
        var read = new PartitionRead(ID, 0, Optional.empty(), 1, IsolationLevel.READ_UNCOMMITTED, true);
        return assertInstanceOf(
                        PartitionReadResult.Refused.class,
                        new PartitionReads(led.partitions).read(read).join())
                .refusal();
    }

    @Test
    void aReplicaThatIsOutOfService() throws Exception {
        new LedPartition(folder, List.of(SELF)).close();
        // A file of an unknown version keeps the log from being opened.
        SmallFiles.replace(new FileStorage(), folder.resolve("orders-0/dropped-deletes"), "9\n0\n");
        try (var led = new LedPartition(folder, List.of(SELF))) {
            assertInstanceOf(ReadRefusal.StorageFailed.class, refusal(led));
            follow(led);
            assertInstanceOf(PartitionView.Failed.class, led.partitions.view(ID).orElseThrow());
            assertEquals(NOT_LEADER, refusal(led));
            assertEquals(
                    new OffsetResult.Refused(NOT_LEADER),
                    new PartitionReads(led.partitions)
                            .list(ID, new OffsetQuery.Earliest(), IsolationLevel.READ_UNCOMMITTED)
                            .join());
        }
    }

    @Test
    void aFollowerWhoseSegmentCannotBeRead() throws Exception {
        try (var led = new LedPartition(folder, List.of(SELF))) {
            led.append();
            Files.write(folder.resolve("orders-0/00000000000000000000.log"), new byte[0]);
            assertInstanceOf(ReadRefusal.StorageFailed.class, refusal(led));
            follow(led);
            assertEquals(NOT_LEADER, refusal(led));
        }
    }
}
