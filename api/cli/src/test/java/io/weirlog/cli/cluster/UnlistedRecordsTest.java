package io.weirlog.cli.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.client.PartitionRef;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of the trash reach deleted records that only the archive has.
@Tag("slow")
class UnlistedRecordsTest {
    @Test
    void theyAreListedAndRestored(@TempDir Path folder) throws Exception {
        var setup = NodeSetup.in(folder.resolve("data"))
                .with(ArchiveKeys.ARCHIVE_URL, folder.resolve("store").toString())
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50")
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "200");
        try (var node = setup.start()) {
            await(() -> run(node, "topic create bills --partitions 1 -c remote.storage.enable=true")
                            .code()
                    == 0);
            node.write("bills", 0, 0, 3);
            await(() -> run(node, "archive flush").code() == 0);
            var admin = node.client().admin();
            admin.alterTopic("bills", Map.of("local.retention.bytes", "0"), Set.of());
            await(() -> node.replicas("bills").getFirst().getLogStartOffset() == 3);
            admin.deleteRecords(Map.of(new PartitionRef("bills", 0), 3L));
            assertEquals(List.of(), node.client().trash().list("bills").getEntriesList());
            var listed = run(node, "trash list");
            assertTrue(listed.out().matches("(?s).*\\nbills +records +3 .*"), listed::toString);

            var emptying = run(node, "trash empty bills");
            assertTrue(emptying.code() != 0 && emptying.err().contains("The archive may have"), emptying::toString);
            var restored = run(node, "trash restore bills --yes");

            assertEquals(0, restored.code(), restored::toString);
            assertEquals(List.of("0", "1", "2"), node.values("bills.restored", 0));
            var again = run(node, "trash restore bills --yes");
            assertTrue(again.err().contains("the trash has nothing of 'bills'"), again::toString);
        }
    }

    private static Console run(TestNode node, String line) {
        return Console.run(Stream.concat(Stream.of(line.split(" ")), Stream.of("-b", node.clientAddress()))
                .toArray(String[]::new));
    }
}
