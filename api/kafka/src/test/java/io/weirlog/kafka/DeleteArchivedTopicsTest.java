package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Lists;
import io.weirlog.server.config.ArchiveKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.DeleteTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(240)
class DeleteArchivedTopicsTest {
    @Test
    void manyTopicsAreDeletedInTimeWhileTheStoreIsDown(@TempDir Path folder) throws Exception {
        var store = Files.createDirectory(folder.resolve("store"));
        var names = IntStream.range(0, 600).mapToObj(n -> "t" + n).toList();
        var configs = Map.of("remote.storage.enable", "true", "segment.index.bytes", "1024");
        try (var cluster = KafkaSetup.cluster(folder, 1)
                        .with(ArchiveKeys.ARCHIVE_URL, store.toString())
                        .startAll();
                var admin = Admins.of(cluster.node(1))) {
            for (var some : Lists.partition(names, 100)) {
                admin.createTopics(some.stream()
                                .map(name -> new NewTopic(name, 1, (short) 1).configs(configs))
                                .toList())
                        .all()
                        .get();
            }
            Files.move(store, folder.resolve("unmounted"));
            try (var producer = KafkaClients.producer(cluster.node(1), Map.of());
                    var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                // Simultaneous sends share their requests for metadata.
                names.forEach(name -> threads.execute(() -> {
                    var _ = producer.send(new ProducerRecord<>(name, "last"));
                }));
            }

            admin.deleteTopics(names, new DeleteTopicsOptions().timeoutMs(15_000))
                    .all()
                    .get();

            assertEquals(Set.of(), admin.listTopics().names().get());
        }
    }
}
