package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.cluster.Restarts.copy;
import static io.weirlog.deploy.cluster.Restarts.delete;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.HealthProblem;
import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two brokers crash, and return with different logs. Each start has another boot id, as after a power failure.
@Tag("long")
@Timeout(600)
@Needs(Tool.MOUNTS)
class ElectionByLogsTest {
    private static final int CONTROLLER = 3;
    private static final String SYNCED = "fsync";
    private static final String CACHED = "page-cache";
    private static final String WATERMARKS = "high-watermark-checkpoint";

    @TempDir
    private Path folder;

    private ServerProcesses servers;
    private WeirlogClient client;
    private NumberedTopics topics;

    @BeforeEach
    void start() throws Exception {
        var net = "127.91." + Networks.claim() + ".";
        var script = "cat /proc/sys/kernel/random/uuid >\"$0\" && mount --bind \"$0\" /proc/sys/kernel/random/boot_id"
                + " && exec \"$@\"";
        servers = new ServerProcesses(
                folder,
                CONTROLLER,
                id -> net + id,
                id -> List.of(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        script,
                        folder.resolve("boot-" + id).toString()),
                List.of(
                        // The replay of a journal would undo the damage to recent batches.
                        "log.sync.journal.enable=false",
                        "http.port=off",
                        "broker.session.timeout.ms=5000",
                        "reassignment.bytes.per.second=20000"));
        servers.launchController(CONTROLLER);
        start(1, 2);
        client = WeirlogClient.builder()
                .bootstrap(List.of(servers.address(1), servers.address(2)))
                .build();
        topics = new NumberedTopics(client);
    }

    @AfterEach
    void stop() {
        servers.close();
        client.close();
    }

    @Test
    void theLongerLogLeadsEvenIfItComesLate() throws Exception {
        for (var topic : List.of(SYNCED, CACHED)) {
            client.admin()
                    .createTopic(new NewTopic(topic, 1, 2, Map.of("durability", topic, "min.insync.replicas", "2")));
            topics.write(topic, 0, 30);
            copy(log(1, topic), folder.resolve(topic));
            topics.write(topic, 30, 60);
        }
        crashAndShortenTheFirst();
        start(1, 2);
        topics.assertHolds(SYNCED, 60);
        topics.assertHolds(CACHED, 60);
        await(this::health, () -> health().isEmpty());

        crashAndShortenTheFirst();
        start(1);
        await(
                "one synced replica to suffice",
                () -> topics.partition(SYNCED).leader().isPresent());
        assertTrue(health().contains("Bring back the replicas on broker 2."), this::health);
        start(2);
        topics.assertHolds(CACHED, 60);
        topics.assertHolds(SYNCED, 60);
        await(this::health, () -> health().isEmpty());
    }

    @Test
    void twoWrongBitsThatLookLikeATornWriteLoseNothing() throws Exception {
        client.admin()
                .createTopic(new NewTopic(SYNCED, 1, 2, Map.of("durability", SYNCED, "min.insync.replicas", "2")));
        topics.write(SYNCED, 0, 30);
        var note = log(1, SYNCED).resolve("synced-offset");
        var earlier = Files.readAllBytes(note);
        topics.write(SYNCED, 30, 60, " ".repeat(200));
        crash();
        // A power failure takes the latest notes of the synced offset with it.
        Files.write(note, earlier);
        var last = new StoredLog(log(1, SYNCED))
                .batches(StoredLog.Age.ACTIVE)
                .lastEntry()
                .getValue();
        last.flip(StoredLog.Field.VALUE, 0);
        last.flip(StoredLog.Field.VALUE, 17);

        start(1, 2);

        topics.assertHolds(SYNCED, 60);
        await(this::health, () -> health().isEmpty());
    }

    @Test
    void anUncleanElectionPrefersTheCopyOfAMoveToAnEmptyOriginal() throws Exception {
        client.admin().createTopic(new NewTopic(SYNCED, 1, 1, Map.of()));
        var source = topics.partition(SYNCED).leader().orElseThrow().broker().value();
        var target = 3 - source;
        topics.write(SYNCED, 0, 100, " ".repeat(50_000));
        var address = "--bootstrap-server=" + servers.address(target);
        weirlog("topic", "reassign", SYNCED, "--brokers=" + target, "--yes", "--no-wait", address);
        var copy = new StoredLog(log(target, SYNCED));
        await(
                "a part of the copy",
                () -> Files.exists(copy.directory())
                        && !copy.batches(StoredLog.Age.ACTIVE).isEmpty());
        servers.run(source).kill();
        delete(servers.dataDir(source));
        start(source);
        assertTrue(health().contains("broker " + source + " ends at offset 0, without"), this::health);
        var copied = copy.batches(StoredLog.Age.ACTIVE).size();
        assertTrue(copied > 0, "the copy has lost its records");
        weirlog("topic", "elect-leaders", SYNCED, "--unclean", address);
        topics.assertHolds(SYNCED, copied);
    }

    /// The saved watermarks go too, as if the crash had come before their next checkpoint.
    private void crash() throws Exception {
        for (var id : List.of(1, 2)) {
            servers.run(id).kill();
            delete(log(id, SYNCED).resolveSibling(WATERMARKS));
            delete(log(id, SYNCED).resolveSibling(WATERMARKS + ".tmp"));
        }
    }

    private void crashAndShortenTheFirst() throws Exception {
        crash();
        for (var topic : List.of(SYNCED, CACHED)) {
            delete(log(1, topic));
            copy(folder.resolve(topic), log(1, topic));
        }
    }

    private void start(int... brokers) throws InterruptedException {
        servers.startEach(id -> servers.launchBroker(id, CONTROLLER), brokers);
    }

    private Path log(int broker, String topic) {
        return servers.dataDir(broker).resolve("partitions").resolve(topic + "-0");
    }

    private String health() {
        return client.admin().checkHealth().stream().map(HealthProblem::message).collect(Collectors.joining("\n"));
    }

    private static List<String> weirlog(String... arguments) throws InterruptedException {
        try (var run = Run.weirlog(arguments)) {
            return run.success();
        }
    }
}
