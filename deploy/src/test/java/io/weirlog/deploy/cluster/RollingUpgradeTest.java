package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Controllers.MetadataHash;
import io.weirlog.client.NodeDescription;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Records;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.archive.Checkpoints;
import io.weirlog.metadata.image.FeatureRange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A [FullCluster] of the latest release is upgraded as docs/guides/upgrading.md says: node by node, each on its own
/// data, back to the release, forward again, and then to the new feature level. All workloads run all the time. No
/// request fails, and nothing acknowledged is lost, repeated or out of order.
///
/// Each version restores from the trash what the other one has put there. A [SteppedLoad] works all the
/// time, and a [Holdover] at each step: add one of them for whatever a release changes.
///
/// `-Dweirlog.upgrade.back=10` goes back and forward ten times.
///
/// One node is killed each time, so that each version replays the other's journal. `balance.auto` is on, but has no
/// cause to move replicas.
@Needs(Tool.RELEASED_VERSION)
@Timeout(3_600)
@Tag("long")
@Order(1)
class RollingUpgradeTest {
    private static final Released RELEASE = Released.LATEST;
    private static final int LEVEL = FeatureRange.SUPPORTED.max();
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;
    private static final int RECORDS_MIN = 1_000;
    private static final int NODES = FullCluster.NODES;

    /// This node is killed instead of stopped, so that each version replays the other's journal.
    private static final int KILLED = 2;

    private static final int WAYS_BACK = Integer.getInteger("weirlog.upgrade.back", 1);
    /// The delivery timeout stays two minutes. A controller of the released version may leave another one behind for
    /// ten seconds on a busy machine, and a broker that stops then learns late who leads its partitions.
    private static final ProducerOptions PRODUCER = ProducerOptions.builder()
            .linger(Duration.ZERO)
            .requestTimeout(Duration.ofSeconds(4))
            .maxBlock(Duration.ofSeconds(60))
            .build();
    /// Some records are under way whenever a node stops; more would only keep the processors from starting it again.
    private static final int RECORDS_PER_SECOND = 8;

    private static final Duration KAFKA_PAUSE = Duration.ofMillis(400);

    private final FullCluster cluster;
    private final KafkaGroupsLoad kafka;
    private final List<SteppedLoad> loads = new ArrayList<>();
    private final List<Holdover> holdovers = new ArrayList<>();

    RollingUpgradeTest(@TempDir Path folder) throws IOException, InterruptedException {
        cluster = new FullCluster(folder, RELEASE);
        kafka = new KafkaGroupsLoad(cluster, KAFKA_PAUSE);
    }

    @AfterEach
    void stop() {
        loads.forEach(SteppedLoad::close);
        kafka.close();
        cluster.close();
    }

    @Test
    void goesForwardBackAndForwardAgainUnderLoad() throws Exception {
        cluster.start();
        kafka.create();
        // The final read of this topic comes from objects that both versions have uploaded.
        cluster.createTopic(TOPIC, PARTITIONS, Map.of("remote.storage.enable", "true", "local.retention.bytes", "0"));
        holdovers.addAll(List.of(
                new IdleQueue(cluster),
                new Mistakes(cluster, "first"),
                new WaitingJobs(cluster),
                new OldTopics(cluster)));
        var administration = cluster.administration();
        loads.addAll(List.of(
                new TopicMaker(cluster),
                new TransactionLoad(cluster),
                new CompactionLoad(cluster),
                new QueueLoad(cluster),
                new RegistryLoad(cluster)));
        var writer = new SteadyLoad.Writer(cluster::program, PRODUCER, RECORDS_PER_SECOND, 0);
        try (var workload = new SteadyLoad(TOPIC, PARTITIONS, writer);
                var readers = new CaughtUpReaders(TOPIC, PARTITIONS)) {
            readers.group("earliest", StartAt.earliest(), cluster.program());
            kafka.start();
            loads.forEach(SteppedLoad::start);
            awaitProgress();
            workload.start();
            workload.follow();
            await("the release archives", () -> Checkpoints.archivedRecords(cluster.operator(), TOPIC) > 0);

            replace(1);
            tellsWhoHoldsItUp();
            for (int step = 1; step < NODES * (1 + 2 * WAYS_BACK); step++) {
                var mistakes = new Mistakes(cluster, "step-" + step);
                replace(1 + step % NODES);
                mistakes.finish();
            }
            raiseLevel();

            await("enough records are written", () -> workload.history.acks() >= RECORDS_MIN);
            loads.forEach(SteppedLoad::stop);
            kafka.finish();
            workload.finish();
            check(workload, readers);
            loads.forEach(SteppedLoad::finish);
            holdovers.forEach(Holdover::finish);
            checkArchive(workload.history.acks());
        }
        cluster.awaitHealth();
        haveTheSameMetadata();
        assertEquals(administration, cluster.administration());
        cluster.assertAllDisksWereUsed();
        thereIsNoWayBack();
    }

    /// Gives a node the other version, on the data that it has.
    private void replace(int id) throws InterruptedException {
        long begunNanos = System.nanoTime();
        if (id == KILLED) {
            while (!cluster.usesJournal(id)) {
                awaitProgress();
            }
            cluster.node(id).killWithChildren();
        }
        var node = cluster.restartInOtherVersion(id);
        node.awaitReady();
        if (id == KILLED) {
            node.line(line -> line.contains("replayed the entries of"));
        }
        cluster.awaitHealth();
        awaitProgress();
        holdovers.forEach(Holdover::use);
        haveTheSameMetadata();
        System.out.printf(
                "the nodes run %s after %d ms%n",
                cluster.operator().admin().describeNodes().stream()
                        .map(NodeDescription::version)
                        .toList(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos));
    }

    private void raiseLevel() {
        var said = cluster.command("cluster upgrade --yes");
        assertTrue(
                said.contains("raised the feature level from " + RELEASE.featureLevel() + " to " + LEVEL),
                said::toString);
        System.out.println("the feature level is " + LEVEL);
        holdovers.forEach(Holdover::raised);
        awaitProgress();
        holdovers.forEach(Holdover::use);
    }

    private void awaitProgress() {
        SteppedLoad.awaitRound(loads);
        kafka.awaitProgress();
    }

    private void checkArchive(long acknowledged) {
        var operator = cluster.operator();
        await("the archive has every record", () -> Checkpoints.archivedRecords(operator, TOPIC) >= acknowledged);
        assertFalse(cluster.hasFirstSegment(TOPIC), "the first records are only in the archive");
        System.out.println(Checkpoints.archivedRecords(operator, TOPIC) + " records archived");
    }

    /// Controllers of both versions decide alike. The metadata go on, so the nodes are asked until all of them tell
    /// of the same moment.
    private void haveTheSameMetadata() {
        var clients =
                IntStream.rangeClosed(1, NODES).mapToObj(cluster::operatorAt).toList();
        try {
            await("all nodes have the same metadata", () -> {
                var hashes = clients.stream()
                        .map(client -> client.controllers().hash())
                        .toList();
                if (hashes.stream().mapToLong(MetadataHash::index).distinct().count() > 1) {
                    return false;
                }
                assertEquals(
                        1, hashes.stream().map(MetadataHash::hash).distinct().count(), hashes::toString);
                return true;
            });
        } finally {
            clients.forEach(WeirlogClient::close);
        }
    }

    private void tellsWhoHoldsItUp() {
        var info = String.join("\n", cluster.command("cluster info"));
        assertTrue(info.contains(" " + RELEASE.version()), info);
        var plan = String.join("\n", cluster.command("cluster upgrade --dry-run"));
        assertTrue(plan.contains("Feature level " + LEVEL + " changes:\n- "), plan);
        for (int id = 2; id <= NODES; id++) {
            assertTrue(plan.contains("Node " + id + " blocks the upgrade"), plan);
        }
    }

    /// Nothing but what happens to every record is allowed: acknowledged, there once, in order, and read so.
    private void check(SteadyLoad workload, CaughtUpReaders readers) {
        try (var client = cluster.program().build()) {
            workload.assertStored(Records.committed(client, TOPIC), RECORDS_MIN);
        }
        System.out.printf("%d records acknowledged%n", workload.history.acks());
        assertEquals(List.of(), workload.unknown());
        var acknowledged = workload.history.acknowledged();
        var member = readers.all().getFirst();
        await("the group has every record", () -> member.hasAll(acknowledged));
        System.out.println(member);
        assertEquals(0, member.skipped(), () -> member.anomalies().toString());
    }

    private void thereIsNoWayBack() throws InterruptedException {
        var refused = cluster.restartInOtherVersion(NODES);
        assertNotEquals(0, refused.exitCode(), refused::output);
        assertTrue(refused.output().contains("feature level"), refused::output);
    }
}
