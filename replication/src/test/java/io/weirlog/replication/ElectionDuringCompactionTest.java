package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.replication.LonePartition.ID;
import static io.weirlog.replication.LonePartition.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.log.LogConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionDuringCompactionTest {
    @Test
    void theCleanerTriesAgainInItsNextRound(@TempDir Path folder) throws Exception {
        var disk = new FailingStorage();
        var config = LogConfig.builder().segmentBytes(1_000).deleting(false);
        try (var broker = new LonePartition(folder, disk.storage())) {
            var partitions = broker.partitions();
            broker.host(config.build());
            for (var i = 0; i < 5; i++) {
                broker.append();
            }
            disk.hold("leader-epoch-checkpoint");
            try {
                partitions
                        .assignments()
                        .assign(LonePartition.assignment(
                                ID,
                                List.of(SELF),
                                Optional.of(SELF),
                                5,
                                config.compacted(true).build()));
                disk.awaitHeld();
                await(() -> {
                    var stats = partitions.cleanerStats();
                    return stats.failures() > 0 || (stats.dirtyRatioMax() > 0 && stats.running() == 0);
                });
            } finally {
                disk.letGo();
            }
            assertEquals(0, partitions.cleanerStats().failures());
            await(() -> partitions.cleanerStats().cleanings() == 1);
        }
    }
}
