package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.log.store.StoreLocation;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.v1.RestoreRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopicPlanTest {
    @Test
    void anOlderTopicBeginsToCompressOnlyIfTheRestoreSetsItsType(@TempDir Path folder) throws IOException {
        var self = List.of(LedPartition.SELF);
        var partition = new PartitionImage(0, self, self, Optional.empty(), new LeaderEpoch(1), 1);
        var source = new TopicImage(
                "t", LedPartition.ID.topicId(), List.of(partition), Map.of(TopicConfigs.COMPRESSION_TYPE, "zstd"));
        try (var store = new StoreLocation.Folder(folder).open()) {
            Map.of(Map.of(TopicConfigs.RETENTION_MS, "-1"), false, source.configs(), true)
                    .forEach((given, marked) -> {
                        var from = new RestoreSource(
                                RestoreRequest.newBuilder().putAllConfigs(given).build(),
                                new BackupFolder(store, "old"),
                                false,
                                List.of(),
                                Optional.empty(),
                                MetadataImage.EMPTY,
                                Map.of());
                        var configs =
                                TopicPlan.of(from, MetadataImage.EMPTY, source).configs();
                        assertEquals(marked, configs.containsKey(TopicConfigs.LEADERS_COMPRESS), given::toString);
                    });
        }
    }
}
