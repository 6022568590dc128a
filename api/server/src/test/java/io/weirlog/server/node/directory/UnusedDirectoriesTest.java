package io.weirlog.server.node.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.peer.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The directories of node 2 of the cluster `shop` are opened with other ids.
class UnusedDirectoriesTest {
    private final Path folder;
    private final List<UUID> ids;

    UnusedDirectoriesTest(@TempDir Path folder) throws NodeStartException {
        this.folder = folder;
        ids = open(2, "shop");
    }

    @Test
    void emptyDirectoriesTakeOtherIds() throws Exception {
        var marker = Files.createFile(folder.resolve("disk/partitions/generation.7"));
        var own = Files.createFile(folder.resolve("home/weirlog.yaml"));

        assertNotEquals(ids, open(3, "shop"));
        assertEquals(open(3, "bank"), open(3, "bank"));
        assertFalse(Files.exists(marker));
        assertTrue(Files.exists(own));
    }

    @ParameterizedTest
    @ValueSource(strings = {"home/partitions/orders-0", "disk/partitions/trash", "home/metadata/raft"})
    void anyDataBindsAllOfThem(String data) throws Exception {
        Files.createDirectory(folder.resolve(data));

        assertBound();
        assertEquals(ids, open(2, "shop"));
    }

    @Test
    void aDiskThatIsNotMountedMayHaveData() throws Exception {
        var away = Files.move(folder.resolve("disk"), folder.resolve("away"));
        Files.createDirectory(folder.resolve("disk"));

        assertBound();
        Files.delete(folder.resolve("disk"));
        Files.move(away, folder.resolve("disk"));
        assertEquals(ids, open(2, "shop"));
    }

    @Test
    void theDiskOfAnotherNodeIsNotTaken() throws IOException {
        var file = folder.resolve("disk/data.properties");
        DirectoryFiles.write(file, Files.readString(file).replace("node.id=2", "node.id=5"));

        assertBound();
    }

    @Test
    void aCopyLeavesTheDirectoriesOfTheOriginalAlone() throws Exception {
        var copy = Files.createDirectory(folder.resolve("copy"));
        for (var name : List.of("node.properties", "data-directories")) {
            Files.copy(folder.resolve("home").resolve(name), copy.resolve(name));
        }

        assertThrows(
                NodeStartException.class,
                () -> NodeDirectory.open(copy, List.of(copy), new BrokerId(3), Optional.empty(), false)
                        .close());
        assertEquals(ids, open(2, "shop"));
    }

    @Test
    void directoriesThatAProcessUsesAreNotTaken() throws Exception {
        var owner = new NodeIdentity("shop", new BrokerId(2));
        try (var _ = BrokerDirectories.open(roots(), folder.resolve("home"), owner)) {
            assertBound();
        }
        assertEquals(ids, open(2, "shop"));
    }

    /// A broker without this file would lose the trust in its logs because of a mistyped id.
    @Test
    void theCleanStopSurvivesAWrongIdWithoutTheListOfDirectories() throws Exception {
        Files.createDirectory(folder.resolve("disk/partitions/orders-0"));
        Files.delete(folder.resolve("home/data-directories"));
        var cleanStop = Files.createFile(folder.resolve("home/clean-stop"));

        assertBound();
        assertTrue(Files.exists(cleanStop));
    }

    private List<Path> roots() {
        return List.of(folder.resolve("home"), folder.resolve("disk"));
    }

    private void assertBound() {
        var node = assertThrows(NodeStartException.class, () -> open(3, "shop"));
        assertTrue(node.toString().contains("belongs to node 2, this is node 3"), node::toString);
        var cluster = assertThrows(NodeStartException.class, () -> open(2, "bank"));
        assertTrue(cluster.toString().contains("belongs to cluster shop, not to bank"), cluster::toString);
    }

    private List<UUID> open(int node, String cluster) throws NodeStartException {
        var home = folder.resolve("home");
        var owner = new NodeIdentity(cluster, new BrokerId(node));
        try (var _ = NodeDirectory.open(home, roots(), owner.nodeId(), Optional.of(cluster), false);
                var directories = BrokerDirectories.open(roots(), home, owner)) {
            return directories.ids();
        }
    }
}
