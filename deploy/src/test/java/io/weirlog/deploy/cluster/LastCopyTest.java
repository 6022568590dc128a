package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.common.BrokerId;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.fixture.PageCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A partition's only replica keeps its records through a move and through a mistake in `data.dirs`.
@Tag("long")
@Tag("side-by-side")
class LastCopyTest {
    private static final int RECORDS = 100;

    @TempDir
    private Path folder;

    private final Map<Integer, List<String>> prefixes = new HashMap<>();

    @AutoClose
    private ServerProcesses servers;

    @BeforeEach
    void prepare() throws Exception {
        var network = "127.91." + Networks.claim() + ".";
        servers = new ServerProcesses(
                folder, 1, id -> network + id, id -> prefixes.getOrDefault(id, List.of()), List.of());
    }

    @Test
    @Needs(Tool.LOOP_DEVICES)
    void aMovedLogSurvivesAPowerCut() throws Exception {
        servers.start(1);
        fill(1);
        restart();
        try (var client = servers.client();
                var disk = FreezableDisk.mount(servers.dataDir(2))) {
            startSecondOn(disk);
            var move = Map.of(new PartitionRef("t", 0), List.of(new BrokerId(2)));
            assertEquals(Map.of(), client.reassignments().start(move));
            await("the original's end", () -> !Files.exists(servers.dataDir(1).resolve("partitions/t-0")));
            disk.cutPower();
            servers.run(2).kill();
        }
        try (var disk = FreezableDisk.mount(servers.dataDir(2))) {
            startSecondOn(disk);
            assertEquals(RECORDS, append(0));
            readAll(1);
        }
    }

    @Test
    void aDirectoryThatIsLeftOutIsOfflineUntilItReturnsOrIsGivenUp() throws Exception {
        var second = folder.resolve("second");
        var one = "data.dirs=" + folder.resolve("first");
        var both = one + "," + second;
        servers.start(1, both);
        fill(2);

        restart(one);
        assertHealth(1, "weirlog disk give-up " + servers.dataDir(1) + " " + second);
        assertEquals(RECORDS, append(0));
        restart(both);
        readAll(2);

        servers.stopAll();
        Files.move(second, folder.resolve("broken"));
        servers.start(1, both);
        assertHealth(1, "t-1");
        var giveUp = PageCommand.allOf(Repository.ROOT.resolve("docs/runbooks/disk.md")).stream()
                .filter(block -> block.section().equals("give-up-a-lost-directory"))
                .findFirst()
                .orElseThrow();
        var command = giveUp.text()
                .replace("sudo ", "")
                .replace("/var/lib/weirlog", servers.dataDir(1).toString())
                .replace("/disk2/weirlog", second.toString());
        try (var run = Run.shell("./" + command, Repository.ROOT)) {
            run.success();
        }
        restart(both);
        assertEquals(0, append(1));
        readAll(1);
        assertHealth(0, "healthy");
    }

    private void assertHealth(int exitCode, String part) throws InterruptedException {
        try (var health = Run.weirlog("cluster", "health", "--bootstrap-server", servers.address(1))) {
            assertEquals(exitCode, health.exitCode(), health::output);
            assertTrue(health.output().contains(part), health::output);
        }
    }

    private void startSecondOn(FreezableDisk disk) throws InterruptedException {
        prefixes.put(2, disk.prefix());
        servers.launchBroker(2, 1);
        servers.awaitReady(2);
    }

    private void restart(String... settings) throws InterruptedException {
        servers.stopAll();
        servers.start(1, settings);
    }

    private void fill(int partitions) throws Exception {
        try (var client = servers.client();
                var producer = client.producer()) {
            client.admin().createTopic(new NewTopic("t", partitions, 1, Map.of("durability", "page-cache")));
            for (var number = 0; number < partitions * RECORDS; number++) {
                producer.send(record(number / RECORDS, number % RECORDS)).get();
            }
        }
    }

    /// Returns the offset of one more record.
    private long append(int partition) throws Exception {
        try (var client = servers.client();
                var producer = client.producer()) {
            return producer.send(record(partition, RECORDS)).get().offset().orElseThrow();
        }
    }

    private static ProducerRecord record(int partition, long offset) {
        return ProducerRecord.of("t", LockstepLoad.valueAt(partition, offset)).toPartition(partition);
    }

    private void readAll(int partitions) {
        try (var client = servers.client()) {
            new CheckedReads("t", partitions, RECORDS).overGrpc(client);
        }
    }
}
