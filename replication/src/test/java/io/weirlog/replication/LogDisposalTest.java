package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.log.LogConfig;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.replication.core.PartitionMetadata;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.partition.PartitionView;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogDisposalTest {
    private static final Path FOLDER = Path.of("/a");

    /// The replica has records of epoch 4. It last heard of `epoch`, and is out of sync from epoch 5 on.
    @ParameterizedTest
    @CsvSource({"6, 6, true", "4, 6, true", "6, 4, false", "4, 5, false"})
    void aRemovedReplicaIsKeptOnlyAfterAnUncleanElection(
            int epoch, int cleanSince, boolean isKept, @TempDir Path folder) throws Exception {
        try (var lone = new LonePartition(folder)) {
            lone.host(LogConfig.defaults());
            lone.append();
            var since = Optional.of(new LeaderEpoch(cleanSince));
            if (epoch > 4) {
                lone.partitions().assignments().assign(outOfSync(epoch, since));
            }

            lone.partitions().assignments().delete(LonePartition.ID, since);

            await(() -> !Files.exists(folder.resolve("orders-0")));
            assertEquals(isKept, Files.exists(folder.resolve("orders-0.stray/00000000000000000000.log")));
        }
    }

    private static PartitionAssignment outOfSync(int epoch, Optional<LeaderEpoch> cleanSince) {
        var other = new BrokerId(2);
        var metadata = new PartitionMetadata(
                new LeaderEpoch(epoch), epoch, List.of(LonePartition.SELF, other), List.of(other), 1, Map.of());
        var elections = new PartitionAssignment.Elections(Set.of(), false, cleanSince);
        return new PartitionAssignment(
                LonePartition.ID,
                "orders",
                Optional.empty(),
                metadata,
                Set.of(),
                elections,
                LogConfig.defaults(),
                Optional.empty());
    }

    @Test
    void aReplicaThatCouldNotOpenItsLogIsDeleted() throws Exception {
        var disk = new FaultyStorage(1);
        disk.createDirectories(FOLDER);
        try (var lone = new LonePartition(FOLDER, disk)) {
            synchronized (disk) {
                disk.faults().limitGrowth(0);
            }
            lone.host(LogConfig.builder().segmentIndexBytes(1_024).build());
            assertInstanceOf(
                    PartitionView.Failed.class,
                    lone.partitions().view(LonePartition.ID).orElseThrow());
            await(() -> disk.exists(FOLDER.resolve("orders-0")));

            lone.partitions().assignments().delete(LonePartition.ID, Optional.empty());

            await(() -> disk.list(FOLDER).stream().noneMatch(name -> name.startsWith("orders")));
        }
    }
}
