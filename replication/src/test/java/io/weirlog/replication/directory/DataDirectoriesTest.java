package io.weirlog.replication.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.storage.FileStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoriesTest {
    private static final String DELETED = "x-1.0f8fad5b-d9cb-469f-a165-70867728950e-delete";

    @TempDir
    private Path folder;

    private DataDirectories scan(String... names) throws IOException {
        return DataDirectories.scan(
                new FileStorage(),
                List.of(names).stream()
                        .map(name -> DataDirectory.of(folder.resolve(name)))
                        .toList(),
                AbsentDirectories.NONE);
    }

    private void make(String directory) throws IOException {
        Files.createDirectories(folder.resolve(directory));
    }

    private String place(DataDirectories directories, String name) {
        var in = assertInstanceOf(Placement.In.class, directories.place(name, false, Optional.empty()));
        return folder.relativize(in.directory()).toString();
    }

    @Test
    void aNewPartitionGoesWhereTheFewestAre() throws IOException {
        make("a/orders-0");
        make("a/orders-1");
        make("b/orders-2");
        var directories = scan("a", "b", "c");
        assertEquals("a/orders-0", place(directories, "orders-0"), "what is there stays");
        assertEquals("c/orders-3", place(directories, "orders-3"));
        assertEquals("b/orders-4", place(directories, "orders-4"), "of two with as few the first");
        assertEquals("c/orders-5", place(directories, "orders-5"));
        assertEquals("a/orders-6", place(directories, "orders-6"));
        directories.left(folder.resolve("b/orders-4"));
        assertEquals("b/orders-7", place(directories, "orders-7"));
    }

    /// A topic was deleted and made again while the old directory was on its way out.
    @Test
    void aDirectoryStaysKnownAsLongAsSomebodyIsInIt() throws IOException {
        var directories = scan("a", "b");
        assertEquals("a/orders-0", place(directories, "orders-0"));
        assertEquals("a/orders-0", place(directories, "orders-0"));
        directories.left(folder.resolve("a/orders-0"));
        assertEquals("b/orders-1", place(directories, "orders-1"));
        assertEquals("a/orders-0", place(directories, "orders-0"));
    }

    @Test
    void aPartitionInTwoDirectoriesIsUncertainAndBothCopiesAreKept() throws IOException {
        for (var name : List.of("orders-0", "unknown-0", "recreated-0")) {
            make("a/" + name);
            make("b/" + name);
        }
        var directories = scan("a", "b");
        directories.left(folder.resolve("a/recreated-0"));
        assertEquals("b/recreated-0", place(directories, "recreated-0"));
        assertEquals(
                List.of(folder.resolve("a/unknown-0.stray"), folder.resolve("b/unknown-0.stray")),
                directories.quarantineUnexpected(Set.of("orders-0", "recreated-0")));
        assertTrue(directories.uncertain().problems().getFirst().cause().endsWith("a log of orders-0"));

        var chosen = folder.resolve(place(directories, "orders-0"));
        assertTrue(directories.uncertain().doubtAbout(chosen).isPresent());
        directories.quarantineCopiesOf(chosen);
        assertTrue(Files.exists(chosen) && Files.exists(folder.resolve("b/orders-0.stray")));
        assertEquals(List.of(), directories.uncertain().problems());
    }

    /// The absent directory may have the copy of an interrupted move, with later records.
    @Test
    void anAbsentDirectoryIsForgottenOnlyOnceNoLogWaitsForIt() throws IOException {
        make("a/moved/orders-0");
        var forgotten = new AtomicInteger();
        var directories = DataDirectories.scan(
                new FileStorage(),
                List.of(DataDirectory.of(folder.resolve("a"))),
                new AbsentDirectories(Map.of(folder.resolve("b"), "give-up"), forgotten::incrementAndGet));
        var uncertain = directories.uncertain();
        uncertain.forgetUnneeded();
        directories.expect(Set.of("orders-0"));
        uncertain.forgetUnneeded();
        assertEquals(0, forgotten.get());
        assertTrue(uncertain.doubtAbout(folder.resolve("a/orders-0")).isPresent());
        assertEquals(Optional.empty(), uncertain.doubtAbout(folder.resolve("a/new-0")));

        directories.opened(folder.resolve("a/orders-0"));
        uncertain.forgetUnneeded();
        uncertain.forgetUnneeded();
        assertEquals(1, forgotten.get());
    }

    @Test
    void whatIsNotOfAPartitionIsLeftAlone() throws IOException {
        for (var name : List.of(
                "lost+found", "notes", "orders-0", "orders-0.stray3", "x-1.0a-delete", DELETED, "write-probe")) {
            make("a/" + name);
        }
        var found = DirectoryListing.look(new FileStorage(), folder.resolve("a"));
        assertEquals(
                new DirectoryListing(List.of("orders-0"), List.of(DELETED), List.of("lost+found", "notes"), List.of()),
                found);
        var strays = scan("a").quarantineUnexpected(Set.of());
        assertEquals(List.of(folder.resolve("a/orders-0.stray")), strays);
        assertTrue(Files.exists(folder.resolve("a/notes")));
    }

    /// Its records may be where nobody can look.
    @Test
    void whileADirectoryIsOfflineOnlyNewPartitionsAreMade() throws IOException {
        Files.createFile(folder.resolve("b"));
        make("a/orders-0");
        var directories = scan("a", "b");
        assertTrue(directories
                .states()
                .getOrDefault(folder.resolve("b"), Optional.empty())
                .isPresent());
        assertEquals("a/orders-0", place(directories, "orders-0"));
        var offline = assertInstanceOf(Placement.Offline.class, directories.place("orders-1", false, Optional.empty()));
        assertTrue(offline.reason().contains(folder.resolve("b").toString()), offline::reason);
        assertEquals(
                new Placement.In(folder.resolve("a/orders-2")), directories.place("orders-2", true, Optional.empty()));
    }

    @Test
    void aDirectoryFailsOnce() throws IOException {
        make("a/orders-0");
        var directories = scan("a", "b");
        assertTrue(directories.fail(folder.resolve("a"), "Input/output error"));
        assertFalse(directories.fail(folder.resolve("a"), "and again"));
        assertEquals(List.of(folder.resolve("b")), directories.online());
        var offline = assertInstanceOf(Placement.Offline.class, directories.place("orders-0", false, Optional.empty()));
        assertTrue(offline.reason().contains("Input/output error"), offline::reason);
        assertTrue(directories.fail(folder.resolve("b"), "Input/output error"));
        assertInstanceOf(Placement.Offline.class, directories.place("orders-9", true, Optional.empty()));
    }

    /// A topic's name may have 249 characters, that of a directory 255.
    @Test
    void longNamesArePutAsideAndAnOddDirectoryStopsNothing() throws IOException {
        var longName = "n".repeat(249);
        for (var name : List.of(longName + "-9999", longName + "-0", "orders-1")) {
            make("a/" + name);
        }
        for (var i = 0; i < 1000; i++) {
            make("a/odd-0.stray" + (i == 0 ? "" : i));
        }
        make("a/odd-0");
        var strays = scan("a").quarantineUnexpected(Set.of());
        assertEquals(
                List.of("n".repeat(246) + "~-0.stray", "n".repeat(243) + "~-9999.stray", "orders-1.stray"),
                strays.stream().map(stray -> stray.getFileName().toString()).toList());
        assertTrue(Files.exists(folder.resolve("a/odd-0")), "it cannot be put aside");
        assertEquals(
                List.of("odd-0"),
                DirectoryListing.look(new FileStorage(), folder.resolve("a")).inUse());
    }
}
