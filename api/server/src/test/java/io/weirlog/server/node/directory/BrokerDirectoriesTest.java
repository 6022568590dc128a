package io.weirlog.server.node.directory;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Folders;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.peer.NodeIdentity;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerDirectoriesTest {
    private static final NodeIdentity OWNER = new NodeIdentity("test-cluster", new BrokerId(1));

    @TempDir
    private Path folder;

    /// Another file system stands for the disk, and a link to it for its being mounted.
    @Test
    void aDiskThatIsNotMountedIsOfflineAndComesBackAsWhatItWas() throws Exception {
        var memory = Path.of("/dev/shm");
        assumeTrue(
                Files.isWritable(memory) && !Files.getFileStore(memory).equals(Files.getFileStore(folder)),
                "needs a second file system");
        var disk = Files.createTempDirectory(memory, "weirlog-disk");
        try {
            var home = Files.createDirectory(folder.resolve("home"));
            var mounted = folder.resolve("disk");
            Files.createSymbolicLink(mounted, disk);
            var ids = open(home, mounted, List.of(true, true));
            Files.delete(mounted);
            Files.createDirectory(mounted);
            for (var starts = 0; starts < 2; starts++) {
                assertEquals(1, open(home, mounted, List.of(true, false)).size());
                try (var left = Files.list(mounted)) {
                    assertEquals(0, left.count());
                }
            }
            Files.delete(mounted);
            Files.createSymbolicLink(mounted, disk);
            assertEquals(ids, open(home, mounted, List.of(true, true)));
            assertFalse(Files.exists(home.resolve("partitions").resolve("partitions")));
        } finally {
            Folders.delete(disk);
        }
    }

    @Test
    void othersOnTheMachineCannotReadThem() throws Exception {
        assumeTrue(folder.getFileSystem().supportedFileAttributeViews().contains("posix"));
        var home = folder.resolve("above").resolve("home");
        PrivateDirectory.create(home);
        PrivateDirectory.create(home);
        var rights = PosixFilePermissions.toString(Files.getPosixFilePermissions(home));
        assertTrue(rights.startsWith("rwx") && rights.endsWith("---"), rights);
        var file = Files.createFile(folder.resolve("file"));
        assertThrows(FileAlreadyExistsException.class, () -> PrivateDirectory.create(file));
    }

    /// As a new disk in the place of a failed one.
    @Test
    void anEmptyFolderBelowTheSameMountPointGetsANewId() throws Exception {
        var home = Files.createDirectory(folder.resolve("home"));
        var other = folder.resolve("other");
        var ids = open(home, other, List.of(true, true));
        Folders.delete(other);
        var after = open(home, other, List.of(true, true));
        assertEquals(2, after.size());
        assertTrue(!ids.equals(after));
    }

    @Test
    void aDirectoryIsAbsentUntilItReturnsOrIsGivenUpOrForgotten() throws Exception {
        var home = Files.createDirectory(folder.resolve("home"));
        var other = folder.resolve("other");
        absent(home, other);
        for (var starts = 0; starts < 2; starts++) {
            assertEquals(Set.of(other), absent(home).giveUpCommands().keySet());
        }
        assertEquals(List.of(), KnownDirectories.giveUp(home, other), "it is only left out");
        var moved = Files.move(other, folder.resolve("moved"));
        assertEquals(AbsentDirectories.NONE, absent(home, moved));

        Folders.delete(moved);
        assertEquals(Set.of(moved), absent(home, moved).giveUpCommands().keySet());
        assertEquals(List.of(), KnownDirectories.giveUp(other, moved), "no node is there");
        assertEquals(1, KnownDirectories.giveUp(home, moved).size());
        assertEquals(List.of(), KnownDirectories.giveUp(home, moved), "its successor stays");
        assertEquals(AbsentDirectories.NONE, absent(home, moved));

        absent(home).forget().run();
        assertEquals(AbsentDirectories.NONE, absent(home));
    }

    private static AbsentDirectories absent(Path... roots) throws NodeStartException {
        try (var folders = BrokerDirectories.open(List.of(roots), roots[0], OWNER)) {
            return folders.absent();
        }
    }

    /// A folder in the way of the temporary file stands for a disk without room.
    @Test
    void theNodeStartsThoughItsFoldersCannotBeNoted() throws Exception {
        var home = Files.createDirectory(folder.resolve("home"));
        var ids = open(home, folder.resolve("other"), List.of(true, true));
        var noted = Files.readString(home.resolve("data-directories"));
        Files.delete(home.resolve("data-directories.tmp"));
        Files.createDirectory(home.resolve("data-directories.tmp"));
        assertEquals(ids, open(home, folder.resolve("other"), List.of(true, true)));
        open(home, folder.resolve("third"), List.of(true, true));
        assertEquals(noted, Files.readString(home.resolve("data-directories")));
    }

    @Test
    void aWrongBitInTheFilesOfAFolderIsMended() throws Exception {
        var home = folder.resolve("home");
        NodeDirectory.open(home, List.of(home), OWNER.nodeId(), Optional.of(OWNER.clusterId()), false)
                .close();
        var ids = open(home, folder.resolve("other"), List.of(true, true));
        for (var name : List.of("node.properties", "data.properties", "data-directories")) {
            var sound = Files.readAllBytes(home.resolve(name));
            var damaged = sound.clone();
            damaged[8] ^= 2;
            Files.write(home.resolve(name), damaged);
            NodeDirectory.open(home, List.of(home), OWNER.nodeId(), Optional.of(OWNER.clusterId()), false)
                    .close();
            assertEquals(ids, open(home, folder.resolve("other"), List.of(true, true)));
            assertArrayEquals(sound, Files.readAllBytes(home.resolve(name)), name);
        }
    }

    @Test
    void aDamagedNoteIsNamed() throws Exception {
        var home = Files.createDirectory(folder.resolve("home"));
        for (var line : List.of("x", "no id\t/\t/disk")) {
            Files.writeString(home.resolve("data-directories"), line + "\n");
            var refusal =
                    assertThrows(NodeStartException.class, () -> BrokerDirectories.open(List.of(home), home, OWNER));
            assertTrue(refusal.toString().contains("damaged at '" + line + "'"), refusal.toString());
        }
    }

    private static List<UUID> open(Path home, Path other, List<Boolean> online) throws Exception {
        try (var folders = BrokerDirectories.open(List.of(home, other), home, OWNER)) {
            assertEquals(
                    online,
                    folders.directories().stream()
                            .map(DataDirectory::problem)
                            .map(problem -> problem.isEmpty())
                            .toList());
            return folders.ids();
        }
    }
}
