package io.weirlog.server.node.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.server.node.repair.NodeCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files are real, and the disk's size is the test's.
class BallastTest {
    private static final long SIZE = 1 << 20;

    @TempDir
    private Path folder;

    private List<Path> roots = List.of();

    /// The free space if there were no ballast.
    private long roomBytes = 100 * SIZE;

    @BeforeEach
    void identify() throws IOException {
        roots = List.of(folder.resolve("unmounted"), folder.resolve("home"), folder.resolve("data"));
        for (var root : roots) {
            Files.createDirectory(root);
        }
        Files.createFile(folder.resolve("home/node.properties"));
        Files.createFile(folder.resolve("data/data.properties"));
    }

    private Ballast start() {
        return new Ballast(
                roots,
                _ -> roomBytes - sizes().stream().mapToLong(Long::longValue).sum());
    }

    private List<Long> sizes() {
        return roots.stream()
                .map(root -> root.resolve(Ballast.NAME).toFile().length())
                .toList();
    }

    private long held() {
        return sizes().get(1);
    }

    @Test
    void oneFileServesAFileSystemAndCountsAsFree() {
        try (var ballast = start()) {
            assertEquals(0, held(), "a start writes nothing");
            ballast.look(SIZE);
            assertEquals(List.of(0L, SIZE, 0L), sizes());
            assertEquals(roomBytes, ballast.usableBytes(folder.resolve("data/partitions")));
        }
        try (var ballast = start()) {
            assertEquals(SIZE, held());
            assertEquals(roomBytes, ballast.usableBytes(folder.resolve("home/partitions")));
        }
    }

    @Test
    void aRunningNodeReleasesItOnceTheDiskStaysFullAndMakesItAgainWithRoom() {
        try (var ballast = start()) {
            ballast.look(SIZE);
            roomBytes = SIZE;
            ballast.look(SIZE);
            assertEquals(SIZE, held(), "the program that fills the disk may not have failed yet");
            ballast.look(SIZE);
            assertEquals(0, held());
            assertEquals(SIZE, ballast.usableBytes(folder.resolve("home")));

            roomBytes = 3 * SIZE - 1;
            ballast.look(SIZE);
            assertEquals(0, held());
            roomBytes++;
            ballast.look(SIZE);
            assertEquals(SIZE, held());
        }
    }

    @Test
    void aStartWithLittleRoomReleasesIt() {
        try (var ballast = start()) {
            ballast.look(SIZE);
        }
        roomBytes = 3 * SIZE - 1;
        start().close();
        assertEquals(0, held());
    }

    @Test
    void itFollowsTheSettings() {
        try (var ballast = start()) {
            ballast.look(SIZE);
            ballast.look(SIZE / 2);
            ballast.look(SIZE / 2);
            assertEquals(SIZE / 2, held());
            ballast.keep(0, () -> 100 * SIZE);
            assertEquals(0, held());
        }
    }

    @Test
    void itStaysWithItsVolume() throws IOException {
        try (var ballast = start()) {
            ballast.look(SIZE);
        }
        NodeCopy.copy(folder.resolve("home"), folder.resolve("copy"));
        assertFalse(Files.exists(folder.resolve("copy").resolve(Ballast.NAME)));

        Files.delete(folder.resolve("home/node.properties"));
        NodeCopy.copy(folder.resolve("copy"), folder.resolve("home"));
        assertEquals(0, Files.size(folder.resolve("home/node.properties")), "the volume counted as empty");
        assertEquals(SIZE, held());
    }
}
