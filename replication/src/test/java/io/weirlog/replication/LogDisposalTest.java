package io.weirlog.replication;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.log.LogConfig;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.replication.partition.PartitionView;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LogDisposalTest {
    private static final Path FOLDER = Path.of("/a");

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

            lone.partitions().assignments().delete(LonePartition.ID);

            await(() -> disk.list(FOLDER).stream().noneMatch(name -> name.startsWith("orders")));
        }
    }
}
