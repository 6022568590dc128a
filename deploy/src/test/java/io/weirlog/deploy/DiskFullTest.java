package io.weirlog.deploy;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.PageCommand;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A disk that fills up, or takes nothing any more, costs nothing but the appends that do not fit: a node on a small
/// file system of its own.
@Tag("long")
@Timeout(300)
@Needs(Tool.MOUNTS)
@Tag("side-by-side")
class DiskFullTest {
    @TempDir
    private Path folder;

    private interface Work {
        void on(BigRecords records, Run node) throws Exception;
    }

    private ProcessBuilder node(List<String> config) {
        var arguments = new ArrayList<>(
                List.of("dev", "--data-dir", folder.resolve("data").toString(), "--port", "0"));
        config.forEach(pair -> arguments.addAll(List.of("-c", pair)));
        return Run.weirlogBuilder(arguments.toArray(String[]::new));
    }

    /// Runs a node, and kills it afterwards.
    private void withNode(SmallDisk disk, List<String> config, Work work) throws Exception {
        try (var node = disk.start(node(config))) {
            var address = node.awaitReady();
            try (var records = new BigRecords(address)) {
                work.on(records, node);
            }
            node.kill();
        }
    }

    @Test
    void appendsAreRefusedByNameAndTakenAgainWhenThereIsRoom() throws Exception {
        try (var disk = SmallDisk.mount(folder.resolve("data"))) {
            withNode(disk, List.of("disk.reserve=48MiB"), (records, node) -> {
                records.create("large");
                records.create("small");
                assertEquals(Optional.empty(), records.append("small"));
                var taken = records.fill(0);
                System.out.println(
                        taken + " records of 512 KiB fit above a reserve of 48 MiB on a disk of " + SmallDisk.MIB);
                assertTrue(taken > 20 && taken < BigRecords.RECORDS_MAX - 48, taken + " records fit");
                records.assertReadable("large", 0, taken);
                // Everything but producing works.
                BigRecords.assertRefused(records.append("small").orElseThrow(), "small");
                var why = records.explain("small");
                assertEquals(FindingKind.FINDING_KIND_DIRECTORY_FULL, why.getKind(), why::toString);
                assertTrue(why.hasSince(), why::toString);
                records.create("new");
                records.deleteRecords(taken - 1);
                records.awaitTaken("small");
                records.assertReadable("large", taken - 1, 1);
                records.assertReadable("small", 0, 2);
                records.fill(taken);
                records.deleteTopic("large");
                records.awaitTaken("new");
                assertTrue(node.output().contains("has free space again"), node::output);
            });
        }
    }

    /// Runs the runbook's blocks for a full disk in the page's order.
    @Test
    void theRunbookMakesRoom() throws Exception {
        var sections = List.of(
                "a-disk-is-full", "add-space", "delete-old-records", "lower-the-retention", "delete-a-topic", "verify");
        var blocks = PageCommand.allOf(Repository.ROOT.resolve("docs/runbooks/disk.md")).stream()
                .filter(block -> sections.contains(block.section()))
                .toList();
        try (var disk = SmallDisk.mount(folder.resolve("data"));
                var node = disk.start(node(List.of("disk.reserve=32MiB")))) {
            var address = node.awaitReady();
            try (var records = new BigRecords(address)) {
                records.create("clicks");
                records.create("orders");
                assertEquals(Optional.empty(), records.append("clicks"));
                var refusal = Optional.<Problem>empty();
                while (refusal.isEmpty()) {
                    refusal = records.append("orders");
                }
                BigRecords.assertRefused(refusal.get(), "orders");
                // The number of records that fit depends on the moment of the broker's check.
                var counts = "\\d+ of the \\d+ records";
                for (var block : blocks) {
                    var printed = new AtomicReference<>("");
                    // Commands that only look are repeated, because a report may lag behind the disk.
                    var looks = !block.text().startsWith("weirlog topic ");
                    await(() -> block.difference(printed.get()), () -> {
                        printed.set(type(block, address));
                        return !looks || PageCommand.IS_REWRITING || block.hasPrinted(printed.get(), counts);
                    });
                    block.assertPrinted(printed.get(), counts);
                }
                records.awaitTaken("orders");
                assertTrue(node.output().contains("has free space again: appends resume"), node::output);
            }
            node.kill();
        }
    }

    /// Returns the command's output with the names that the page uses.
    private String type(PageCommand block, String address) throws InterruptedException {
        var words = (block.text().substring("weirlog ".length()) + " --bootstrap-server " + address).split(" ", -1);
        try (var run = Run.weirlog(words)) {
            run.exitCode();
            return run.output()
                    .replace(folder.resolve("data").toString(), "/var/lib/weirlog")
                    .replaceAll(" (-b|--bootstrap-server)[ =]" + Pattern.quote(address), "");
        }
    }

    /// The disk takes three times its size, and then as many live records as it would without a trash.
    @Test
    void aTrashThatFillsTheDiskRefusesNoWrite() throws Exception {
        try (var disk = SmallDisk.mount(folder.resolve("data"))) {
            withNode(disk, List.of("disk.reserve=8MiB"), (records, node) -> {
                var trash = disk.root().resolve("partitions/trash").toFile();
                records.create("large");
                var freeMib = disk.root().toFile().getUsableSpace() >> 20;
                var end = 0;
                for (var round = 0; round < 36; round++) {
                    var topic = round % 2 == 0 ? "large" : "gone";
                    if (topic.equals("gone")) {
                        records.create(topic);
                    }
                    for (var record = 0; record < 16; record++) {
                        assertEquals(Optional.empty(), records.append(topic));
                    }
                    if (topic.equals("gone")) {
                        records.deleteTopic(topic);
                    } else {
                        end += 16;
                        records.deleteRecords(end);
                    }
                    if (round == 0) {
                        var segments = trash.list((_, name) -> name.endsWith(".segment"));
                        assertTrue(segments != null && segments.length > 0, "the trash has the first records");
                    }
                }
                assertTrue(node.output().contains("have left the trash before their time"), node::output);
                assertFalse(node.output().contains("appends to its partitions are refused"), node::output);

                var liveMib = (freeMib - 8) * 9 / 10;
                for (var record = 0; record < 2 * liveMib; record++) {
                    assertEquals(Optional.empty(), records.append("large"));
                }
                records.assertReadable("large", end, 1);
            });
        }
    }

    /// Beyond the reserve a write fails in the middle. The partition is out of service until there is room, and the
    /// node is not.
    @Test
    void whatWasAcknowledgedIsThereAfterTheLastByteWasTaken() throws Exception {
        try (var disk = SmallDisk.mount(folder.resolve("disk"))) {
            withNode(disk, logsOnDisk(), (records, node) -> {
                var taken = fillToTheLastByte(records);
                records.create("new");
                assertFalse(node.output().contains("offline until the node starts again"), node::output);
                records.deleteTopic("ballast");
                records.awaitTaken("large");
                // What nobody knew the outcome of may be there too.
                records.assertReadable("large", 0, taken + 1);
            });
        }
    }

    private List<String> logsOnDisk() {
        return List.of("disk.reserve=0", "data.dirs=" + folder.resolve("disk"));
    }

    /// @return how many records of the topic 'large' were acknowledged
    private static int fillToTheLastByte(BigRecords records) throws Exception {
        records.create("large");
        records.create("ballast");
        for (var record = 0; record < 80; record++) {
            assertEquals(Optional.empty(), records.append("ballast"));
        }
        for (var taken = 0; taken < BigRecords.RECORDS_MAX; taken++) {
            var problem = records.append("large");
            if (problem.isPresent()) {
                System.out.println(taken + " records, then: " + problem.get().getMessage());
                return taken;
            }
        }
        throw new AssertionError("more was taken than fits");
    }

    /// Recovery has no byte to write to, and must lose none.
    @Test
    void aNodeStartsOnADiskThatIsFull() throws Exception {
        try (var disk = SmallDisk.mount(folder.resolve("disk"))) {
            var taken = new int[1];
            withNode(disk, logsOnDisk(), (records, _) -> taken[0] = fillToTheLastByte(records));
            withNode(disk, logsOnDisk(), (records, node) -> {
                records.awaitReadable("large", taken[0]);
                assertFalse(node.output().contains("offline until the node starts again"), node::output);
                records.deleteTopic("ballast");
                records.awaitTaken("large");
                records.assertReadable("large", 0, taken[0] + 1);
            });
        }
    }

    @Test
    void theOnlyNodeStartsAfterAnotherProgramHasTakenTheLastByte() throws Exception {
        try (var disk = SmallDisk.mount(folder.resolve("data"))) {
            var config = List.of("disk.reserve=32MiB");
            var ballast = disk.root().resolve("disk-ballast").toFile();
            var taken = new int[1];
            withNode(disk, config, (records, _) -> {
                records.create("small");
                assertEquals(Optional.empty(), records.append("small"));
                records.create("large");
                await("the ballast is whole", () -> ballast.length() == 8 << 20);
                taken[0] = records.fill(0);
                assertTrue(disk.root().toFile().getUsableSpace() <= 24 << 20, "producers lose no space to it");
            });
            disk.fillUp();
            withNode(disk, config, (records, node) -> {
                assertTrue(node.output().contains("has released its ballast"), node::output);
                records.awaitReadable("large", taken[0]);
                records.deleteTopic("large");
                records.awaitTaken("small");
                records.assertReadable("small", 0, 2);
                await("the ballast is whole again", () -> ballast.length() == 8 << 20);

                disk.delete(folder.resolve("data/of-somebody-else"));
                disk.fillUp();
                await("the running node releases it", () -> !ballast.exists());
                records.create("new");
            });
        }
    }

    @Test
    void aDiskThatIsReadOnlyIsLeftOutAndSaysSo() throws Exception {
        try (var disk = SmallDisk.mount(folder.resolve("disk"))) {
            var both = List.of("data.dirs=" + folder.resolve("disk") + "," + folder.resolve("other"), "disk.reserve=0");
            withNode(disk, both, (records, _) -> {
                records.create("first");
                records.create("second");
                assertEquals(Optional.empty(), records.append("first"));
                assertEquals(Optional.empty(), records.append("second"));
            });
            disk.makeReadOnly();
            withNode(disk, both, (records, node) -> {
                assertTrue(node.output().contains(folder.resolve("disk") + " cannot be used"), node::output);
                records.create("new");
                records.awaitTaken("new");
                // One of the two lies where nothing can be written.
                var refused = records.append("first").isPresent() ? "first" : "second";
                assertTrue(
                        records.append(refused).orElseThrow().getMessage().contains("offline"),
                        () -> records.append(refused).toString());
                assertEquals(Optional.empty(), records.append(refused.equals("first") ? "second" : "first"));
            });
            try (var node = disk.start(node(List.of("data.dirs=" + folder.resolve("disk"))))) {
                assertNotEquals(0, node.exitCode());
                assertTrue(node.output().contains("Read-only file system"), node::output);
            }
        }
    }
}
