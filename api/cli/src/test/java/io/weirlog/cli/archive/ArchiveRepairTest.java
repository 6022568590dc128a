package io.weirlog.cli.archive;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.TestCluster;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class ArchiveRepairTest {
    private static final String LOCAL_COPY = "00000000000000000000.log";

    @TempDir
    private Path folder;

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(folder, 2, 1)
                .with(ArchiveKeys.ARCHIVE_URL, folder.resolve("store").toString())
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50");
        cluster.start(1);
    }

    private Console run(String command, String input) {
        return Console.runWithInput(input, (command + " -b " + cluster.node(1).clientAddress()).split(" "));
    }

    private String ok(String command) {
        return run(command, "").succeeded().out();
    }

    private void assertFails(String command, String part) {
        var result = run(command, "");
        assertTrue(result.code() != 0 && (result.out() + result.err()).contains(part), result::toString);
    }

    private void awaitOutput(String command, String part) {
        await(
                () -> part + " in " + run(command, ""),
                () -> run(command, "").out().contains(part));
    }

    /// Returns the three objects of the records a, b and c.
    private List<Path> archive(int replicas) throws Exception {
        ok("topic create t -c remote.storage.enable=true -c retention.ms=-1 --replication-factor " + replicas);
        var objects = new LinkedHashSet<Path>();
        for (var record : List.of("a", "b", "c")) {
            assertEquals(0, run("produce t", record + "\n").code());
            assertEquals(0, run("archive flush t", "").code());
            objects.addAll(files(".records"));
        }
        return List.copyOf(objects);
    }

    /// `Files.walk` would fail at a file that a broker has just deleted.
    private static Stream<File> below(File file) {
        var children = file.listFiles();
        return children == null ? Stream.of(file) : Stream.of(children).flatMap(ArchiveRepairTest::below);
    }

    private List<Path> files(String ending) {
        return below(folder.toFile())
                .filter(file -> file.getName().endsWith(ending))
                .map(File::toPath)
                .toList();
    }

    private void dropLocalCopy() {
        int copies = files(LOCAL_COPY).size();
        ok("topic alter t -c local.retention.bytes=0");
        await(() -> files(LOCAL_COPY).size() < copies);
    }

    private void assertRecords(String... expected) {
        assertEquals(List.of(expected), ok("consume t --from earliest").lines().toList());
    }

    @Test
    void aDecayedBackupIsRepairedBeforeTheLocalCopyGoes() throws Exception {
        var objects = archive(1);
        var bytes = Files.readAllBytes(objects.getFirst());
        bytes[30] ^= 1;
        Files.write(objects.getFirst(), bytes);
        ok("archive repair t --partition 0 --offset 0");

        Files.delete(objects.get(1));
        dropLocalCopy();
        assertRecords("a", "b", "c");
    }

    @Test
    void aFailedReadHasTheManifestRebuilt() throws Exception {
        archive(1);
        dropLocalCopy();
        for (var manifest : files(".manifest")) {
            Files.delete(manifest);
        }
        assertRecords("a", "b", "c");
    }

    @Test
    void aFollowerRepairsWhatOnlyItStillHas() throws Exception {
        cluster.start(2);
        var objects = archive(2);
        cluster.stop(2);
        dropLocalCopy();
        Files.delete(objects.get(1));
        assertFails("archive repair t", "broker 2: it does not answer");

        cluster.start(2);
        assertRecords("a", "b", "c");
        ok("archive repair t");
    }

    @Test
    void aLossIsReportedUntilItIsGivenUp() throws Exception {
        var objects = archive(1);
        dropLocalCopy();
        cluster.stop(1);
        Files.delete(objects.get(1));
        cluster.start(1);
        awaitOutput("archive status", "lost offsets 1 to 1 of partition 0");
        awaitOutput("explain topic t", "has lost offsets 1 to 1");
        assertFails("archive repair t", objects.get(1).getFileName().toString());
        assertFails("archive repair t --give-up 1-1 --yes", "need a partition");
        assertFails("archive repair t --partition 0 --give-up 2-2 --yes", "must enclose a loss");
        assertFails("archive repair t --partition 0 --give-up 1-1", "nothing was given up");

        ok("archive repair t --partition 0 --give-up 1-1 --yes");
        awaitOutput("archive status", "ok; 1 given up");
        assertRecords("a", "c");
    }

    @Test
    void aReaderReachesTheEndBehindAFinalGap() throws Exception {
        var objects = archive(1);
        dropLocalCopy();
        Files.delete(objects.getLast());
        ok("archive repair t --partition 0 --give-up 0-9 --yes");
        assertRecords("a", "b");
    }
}
