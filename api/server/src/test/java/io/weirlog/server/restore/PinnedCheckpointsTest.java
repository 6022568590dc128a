package io.weirlog.server.restore;

import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.write;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.PartitionRef;
import io.weirlog.server.backup.CheckpointKey;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A checkpoint that is moved out of the store for a while stands for that of a second, slow writer.
@Tag("slow")
@Timeout(120)
class PinnedCheckpointsTest {
    @TempDir
    Path folder;

    @Test
    void aCheckpointThatArrivesAfterItsSuccessorIsPinnedAndKeepsItsOwnPins() throws Exception {
        try (var node = NodeSetup.in(folder.resolve("node"))
                .with(ArchiveKeys.ARCHIVE_URL, folder.resolve("store").toString())
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "600000")
                .start()) {
            node.create("orders", 1, TIERED);
            flush(node);
            write(node.client(), "orders", 0, 4);
            var first = flush(node);
            var hidden = hide(first);
            deleteBefore(node, 1);
            flush(node);
            Files.move(hidden, file(first));
            var second = flush(node);
            assertEquals(List.of(first), pinned(node));

            deleteBefore(node, 2);
            var pinning = flush(node);
            var both = List.of(hide(second), hide(pinning));
            flush(node);
            Files.move(both.getFirst(), file(second));
            Files.move(both.getLast(), file(pinning));
            flush(node);
            assertEquals(
                    List.of(first, second),
                    List.of(pinned(node).getFirst(), pinned(node).getLast()));
        }
    }

    private static void deleteBefore(TestNode node, long offset) {
        node.client().admin().deleteRecords(Map.of(new PartitionRef("orders", 0), offset));
    }

    private static CheckpointKey flush(TestNode node) throws Exception {
        assertEquals(
                0, new Backups(node.client()).flush(Optional.empty(), TIMEOUT).getUnflushedCount());
        return RestoreFaultsTest.contextOf(node).own().checkpoints().getLast();
    }

    private static List<CheckpointKey> pinned(TestNode node) throws Exception {
        var backup = RestoreFaultsTest.contextOf(node).own();
        var keys = backup.checkpoints();
        var newest = backup.newest(keys, _ -> {}).orElseThrow();
        return keys.stream().filter(key -> newest.landmark(key).isPresent()).toList();
    }

    private Path file(CheckpointKey key) {
        return folder.resolve("store").resolve(key.text());
    }

    private Path hide(CheckpointKey key) throws IOException {
        return Files.move(file(key), folder.resolve(file(key).getFileName()));
    }
}
