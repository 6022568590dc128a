package io.weirlog.cli.inspect;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.metadata.ratis.RaftLogFile;
import io.weirlog.server.fixture.NodeSetup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Root types the commands that write into the directory of a node that runs as another user. It types each twice.
@EnabledIfSystemProperty(named = "user.name", matches = "root", disabledReason = "needs root")
@Timeout(180)
class SudoTest {
    private static final int NODE = 10_001;
    private static final int OTHER = 10_002;

    /// The files of a stopped node. They are root's, as after `sudo cp -r`.
    @TempDir
    private static Path backup;

    @TempDir
    private Path folder;

    private Path data;

    @BeforeAll
    static void runANode() throws Exception {
        try (var node = NodeSetup.in(backup).start()) {
            node.create("orders", 1);
            node.write("orders", 0, 0, 3);
        }
    }

    @BeforeEach
    void installIt() throws IOException {
        data = copyOfBackup("data", NODE);
    }

    private Path copyOfBackup(String name, int owner) throws IOException {
        var copy = folder.resolve(name);
        for (var file : tree(backup)) {
            give(Files.copy(file, copy.resolve(backup.relativize(file))), owner);
        }
        return copy;
    }

    private static Path give(Path file, int owner) throws IOException {
        Files.setAttribute(file, "unix:gid", owner, NOFOLLOW_LINKS);
        return Files.setAttribute(file, "unix:uid", owner, NOFOLLOW_LINKS);
    }

    private static List<Path> tree(Path root) throws IOException {
        try (var files = Files.walk(root)) {
            return files.sorted().toList();
        }
    }

    private static void assertAllBelongTo(int owner, Path root) throws IOException {
        var foreign = new TreeMap<Path, Object>();
        for (var file : tree(root)) {
            foreign.put(file, Files.readAttributes(file, "unix:uid,gid", NOFOLLOW_LINKS));
        }
        foreign.values().removeIf(Map.of("uid", owner, "gid", owner)::equals);
        assertEquals(Map.of(), foreign);
    }

    private Console run(String line) {
        return Console.run(line.replace("DATA", data.toString()).split(" "));
    }

    private Console done(String line) {
        return run(line).succeeded();
    }

    private void assertRefused(String remedy, String line) throws IOException {
        var before = tree(folder);
        var result = run(line);
        assertEquals(1, result.code(), line);
        assertTrue(result.err().contains(remedy), result.err());
        assertEquals(before, tree(folder));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/partitions", "/partitions/orders-0", "/metadata"})
    void aCopyBelongsToTheNodeWhoeverOwnedTheBackup(String part) throws IOException {
        for (var source : List.of(backup, copyOfBackup("upload", OTHER))) {
            done("disk set-aside DATA" + part);
            done("disk copy " + source + part + " DATA" + part);
            assertAllBelongTo(NODE, data);
            assertRefused("first run `weirlog disk set-aside", "disk copy " + source + part + " DATA" + part);
        }
        assertAllBelongTo(OTHER, folder.resolve("upload"));
    }

    @Test
    void aNewVolumeGetsItsOwnersFilesOrElseTheOwnerOfTheOriginal() throws IOException {
        var prepared = give(Files.createDirectory(folder.resolve("prepared")), NODE);
        done("disk copy " + backup + " " + prepared);
        assertAllBelongTo(NODE, prepared);
        var mounted = Files.createDirectory(folder.resolve("mounted"));
        done("disk copy DATA " + mounted);
        assertAllBelongTo(NODE, mounted);
    }

    @Test
    void aNodeThatRunsAsRootKeepsItsDirectory() throws IOException {
        data = give(copyOfBackup("of-root", 0), OTHER);
        done("disk set-aside DATA");
        done("disk copy " + backup + " DATA");
        assertAllBelongTo(0, data.resolve("partitions"));
        assertAllBelongTo(0, data.resolve("node.lock"));
    }

    @Test
    void aUsersLinkDoesNotHandOverRootsFile() throws IOException {
        var ofRoot = Files.writeString(folder.resolve("of-root"), "private");
        give(Files.createSymbolicLink(data.resolve("partitions/orders-0/link"), ofRoot), NODE);
        assertRefused("as the user of that link", "disk copy DATA/partitions/orders-0 DATA/partitions/orders-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ends DATA", "start DATA/partitions/orders-0", "journal DATA"})
    void anAcceptedLossLeavesTheNodeItsFiles(String loss) throws IOException {
        var journal = data.resolve("partitions/journal");
        give(Files.exists(journal) ? journal : Files.createFile(journal), NODE);
        done("disk accept-loss " + loss + " --yes");
        done("disk accept-loss " + loss + " --yes");
        assertAllBelongTo(NODE, data);
    }

    @Test
    void theListOfDirectoriesStaysTheNodesWhenOneIsGivenUp() throws IOException {
        var lost = folder.resolve("lost");
        Files.writeString(
                data.resolve("data-directories"), new UUID(1, 1) + "\t/\t" + lost + "\n", StandardOpenOption.APPEND);
        done("disk give-up DATA " + lost);
        assertRefused("is given up already", "disk give-up DATA " + lost);
        assertAllBelongTo(NODE, data);
    }

    @Test
    void aDirectoryThatIsSetAsideAgainIsCalledEmpty() throws IOException {
        assertEquals("", done("disk set-aside DATA").err());
        assertTrue(done("disk set-aside DATA").err().contains("was empty already"));
        assertTrue(Files.exists(data.resolve("all.removed1/node.properties")));
        assertAllBelongTo(NODE, data);
    }

    @Test
    void repairedMetadataStayTheNodes() throws Exception {
        var open = tree(data).stream().filter(file -> file.toString().contains("log_inprogress_"));
        var log = RaftLogFile.read(open.findFirst().orElseThrow());
        try (var file = FileChannel.open(log.file(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {100, 8, 1, 16, 9, 42, 42}), log.end());
        }
        assertTrue(done("metadata repair DATA").out().contains("a copy is in"));
        assertEquals(List.of("nothing is torn"), done("metadata repair DATA").lines());
        done("metadata force-single DATA");
        done("metadata set-aside DATA");
        assertAllBelongTo(NODE, data);
    }

    @Test
    void aRenewedKeyKeepsItsOwner() throws IOException {
        var tls = give(Files.createDirectory(folder.resolve("tls")), OTHER);
        done("tls init " + tls + " --node localhost");
        assertAllBelongTo(OTHER, tls);
        var key = give(tls.resolve("localhost.key"), NODE);
        done("tls init " + tls + " --node localhost --renew");
        assertAllBelongTo(NODE, key);
    }

    @Test
    void aCheckLeavesNothingInTheArchive() throws IOException {
        var archive = give(Files.createDirectory(folder.resolve("archive")), NODE);
        done("archive check --archive " + archive);
        assertEquals(List.of(archive), tree(archive));
        var ofNode = give(Files.createDirectory(archive.resolve(".incoming")), NODE);
        done("archive check --archive " + archive);
        assertEquals(List.of(archive, ofNode), tree(archive));
    }

    @Test
    void aNodeThatRootRunsInTheDirectoryOfAnotherLeavesThatUserItsFiles() throws Exception {
        var ofRoot = Files.createDirectories(folder.resolve("of-root/inner"));
        give(Files.createSymbolicLink(data.resolve("link"), ofRoot.getParent()), NODE);
        for (var topic : List.of("first", "second")) {
            try (var node = NodeSetup.in(data).start()) {
                node.create(topic, 1);
                node.write(topic, 0, 0, 3);
            }
            assertAllBelongTo(NODE, data);
        }
        assertAllBelongTo(0, folder.resolve("of-root"));
    }

    @Test
    void aUsersLinkDoesNotHandOverASharedDirectory() throws IOException {
        done("disk set-aside DATA/metadata");
        var shared = Files.createDirectory(folder.resolve("shared"));
        var ofRoot = Files.writeString(shared.resolve("of-root"), "private");
        give(Files.createFile(shared.resolve("lock")), NODE);
        give(Files.createSymbolicLink(data.resolve("metadata"), shared), NODE);
        run("metadata repair DATA");
        assertAllBelongTo(0, ofRoot);
        assertEquals(0, Files.getAttribute(shared, "unix:uid"));
    }
}
