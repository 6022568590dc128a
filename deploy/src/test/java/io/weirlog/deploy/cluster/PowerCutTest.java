package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.NewTopic;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Tool;
import io.weirlog.log.Journal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real ext4 loses its power under a node that takes small appends. No other replica can make up for a loss.
///
/// The test needs root and loop devices, and is skipped without them even with `WEIRLOG_REQUIRE_TOOLS`. The long run is
/// `-Dweirlog.power.cuts=30`.
@Tag("long")
@Needs(Tool.LOOP_DEVICES)
class PowerCutTest {
    private static final int CUTS = Integer.getInteger("weirlog.power.cuts", 3);
    private static final String TOPIC = "events";
    private static final int PARTITIONS = 40;
    private static final int ROUNDS = 40;

    @TempDir
    private Path folder;

    private ServerProcesses servers;
    private FreezableDisk disk;

    @BeforeEach
    void start() throws Exception {
        var host = "127.91." + Networks.claim() + ".1";
        servers = new ServerProcesses(folder, 1, _ -> host, _ -> disk.prefix(), List.of());
        disk = FreezableDisk.mount(servers.dataDir(1));
        servers.startAll();
    }

    @AfterEach
    void stop() {
        disk.close();
        servers.close();
    }

    @Test
    void acknowledgedRecordsSurvive() throws Exception {
        var missingRecords = 0L;
        try (var client = servers.client();
                var load = new LockstepLoad(client, TOPIC, PARTITIONS, Duration.ZERO)) {
            client.admin().createTopic(new NewTopic(TOPIC, PARTITIONS, 1, Map.of("segment.bytes", "200000")));
            load.start();
            for (var cut = 0; cut < CUTS; cut++) {
                await("a journal", this::hasJournal);
                // Each cut comes later than the one before, so that they meet checkpoints and rolls too.
                for (var step = 0; step <= 2 * (cut % 5); step++) {
                    var wanted = load.acknowledged() + ROUNDS;
                    await("more records", () -> load.acknowledged() >= wanted);
                }
                disk.cutPower();
                servers.run(1).kill();
                disk.close();
                disk = FreezableDisk.mount(servers.dataDir(1));
                missingRecords += missingRecords(load.acknowledged());
                servers.start(1);
            }
            await("a journal", this::hasJournal);
            load.finish();
            new CheckedReads(TOPIC, PARTITIONS, load.acknowledged()).overGrpc(client);
            System.out.printf(
                    "%d power cuts: %d records read as written, %d of them from the journal%n",
                    CUTS, PARTITIONS * load.acknowledged(), missingRecords);
        }
        assertTrue(missingRecords > 0, "no cut took acknowledged records from the segments");
        servers.stopAll();
        assertFalse(hasJournal(), "a clean stop leaves no journal");
    }

    private boolean hasJournal() {
        return Files.exists(disk.root().resolve("partitions").resolve(Journal.FILE));
    }

    /// Returns how many acknowledged records the segments lack. Each batch has one.
    private long missingRecords(long acknowledged) throws IOException {
        var missing = 0L;
        for (var partition = 0; partition < PARTITIONS; partition++) {
            var log = new StoredLog(disk.root().resolve("partitions").resolve(TOPIC + "-" + partition));
            var stored = log.batches(StoredLog.Age.OLD).size()
                    + log.batches(StoredLog.Age.ACTIVE).size();
            missing += Math.max(0, acknowledged - stored);
        }
        return missing;
    }
}
