package io.weirlog.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevFoldersTest {
    @TempDir
    private Path root;

    /// Leaves the files of a start of the cluster `shop`.
    private static void start(Path data, Path archive) throws IOException {
        var folders = DevFolders.beforeStart(data, Optional.of(archive));
        Files.writeString(Files.createDirectories(data).resolve("node.properties"), "cluster.id=shop\n");
        Files.createDirectories(archive.resolve("shop.01"));
        folders.afterStart();
    }

    @Test
    void aNewArchiveLiesBesideTheData() {
        var printed = Console.run("dev", "--archive", "--data-dir", root + "/data", "--print-config");
        assertTrue(printed.out().contains(root + "/weirlog-archive "), printed.out() + printed.err());
        assertFalse(Files.exists(root.resolve("data")));
    }

    @Test
    void anArchiveInTheCurrentDirectoryIsKeptAndFoundFromElsewhere() throws IOException {
        var data = root.resolve("data");
        var archive = Files.createDirectories(root.resolve("first/weirlog-archive"));
        assertEquals(archive, DevFolders.defaultArchive(data, root.resolve("first")));
        start(data, archive);

        var foreign = Files.createDirectories(root.resolve("second/weirlog-archive"));
        Files.createDirectory(foreign.resolve("other.01"));
        DevFolders.beforeStart(data, Optional.of(foreign)).afterStart();
        assertEquals(archive, DevFolders.defaultArchive(data, root.resolve("second")));
    }

    @Test
    void aMovedProjectUsesItsOwnArchive() throws IOException {
        start(root.resolve("old/data"), root.resolve("old/weirlog-archive"));
        Files.move(root.resolve("old"), root.resolve("new"));
        assertEquals(root.resolve("new/weirlog-archive"), DevFolders.defaultArchive(Path.of("new/data"), root));
    }

    @Test
    void gitIgnoresNoDirectoryWithOtherFiles() throws IOException {
        Files.createFile(root.resolve("source.txt"));
        start(root, root.resolve("history"));
        assertFalse(Files.exists(root.resolve(".gitignore")));
        assertEquals("*\n", Files.readString(root.resolve("history/.gitignore")));
    }
}
