package io.weirlog.cli.canary;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.cli.Fencing;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.TopicConfig;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Timeout(240)
class CanaryClusterTest {
    private static final String TOPIC = "weirlog-canary";
    private static final Duration PATIENT = Duration.ofSeconds(20);
    private static final Duration IMPATIENT = Duration.ofSeconds(5);

    @TempDir
    private Path folder;

    private static List<PartitionDescription> partitions(TestCluster cluster) {
        return cluster.node(1).client().admin().describeTopic(TOPIC).partitions();
    }

    private static String succeed(TestCluster cluster, String line) {
        return Console.run((line + " -b " + cluster.node(1).clientAddress()).split(" ", -1))
                .succeeded()
                .out();
    }

    @Test
    void passesThroughARollingRestart() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 3).withFixedClientPorts().startAll();
                var canary = RunningCanary.verifying(TOPIC, PATIENT, cluster.clientAddresses())) {
            canary.awaitReads(3);
            for (int id = 1; id <= 3; id++) {
                cluster.stop(id);
                canary.awaitReads(3);
                cluster.start(id);
                await(() -> partitions(cluster).stream()
                        .allMatch(one -> one.inSyncReplicas().size() == 3));
            }
            var report = canary.end();
            assertEquals(Optional.empty(), report.failure());
            assertEquals(3, report.rows().size(), report::text);
        }
    }

    @Test
    void followsBrokersThatComeAndGo() throws Exception {
        // The machine's disk may be nearly full.
        try (var cluster = new TestCluster(folder, 4, 1).with(StorageKeys.BALANCE_DISK_PERCENT, "100")) {
            cluster.start(1);
            try (var canary = RunningCanary.verifying(TOPIC, PATIENT, cluster.clientAddresses())) {
                canary.awaitReads(1);
                cluster.start(2);
                canary.awaitReads(2);
                canary.awaitLine("topic " + TOPIC + " has one replica");
                assertEquals(
                        List.of(new BrokerId(2)), partitions(cluster).get(1).replicas());
                // Internal topics grow to three replicas meanwhile, so only a fourth broker can leave.
                for (int id = 3; id <= 4; id++) {
                    cluster.start(id);
                    canary.awaitReads(id);
                }
                succeed(cluster, "cluster rebalance --remove 4 --yes");
                await(() -> cluster.node(1)
                                .client()
                                .admin()
                                .describeCluster()
                                .brokers()
                                .getLast()
                                .replicas()
                        == 0);
                assertTrue(succeed(cluster, "canary --for 1ms").contains("broker 4 is unchecked"));
                cluster.stop(4);
                Fencing.await(cluster.node(1), 4);
                cluster.node(1).client().admin().unregisterBroker(new BrokerId(4));
                assertEquals(Optional.empty(), canary.end().failure());
            }
            assertFalse(succeed(cluster, "canary --for 1ms").contains("unchecked"));
            assertEquals(4, partitions(cluster).size(), "a cordoned broker gets no partition");
        }
    }

    @Test
    void createsNoTopicBeforeTheBrokersOfItsReplicasHaveJoined() throws Exception {
        try (var cluster = new TestCluster(folder, 2, 1)) {
            cluster.start(1);
            var line = "canary --for 1ms -r 2 --max-outage 3s -b "
                    + cluster.node(1).clientAddress();
            var early = Console.run(line.split(" ", -1));
            assertTrue(early.err().contains("waiting for the cluster"), early::toString);
            cluster.start(2);
            succeed(cluster, "canary --for 1ms -r 2");
            assertEquals(2, partitions(cluster).getFirst().replicas().size());
        }
    }

    @Test
    void tellsAPartitionThatIsDownFromAClusterThatIsGone() throws Exception {
        try (var cluster = startAlone();
                var watching = RunningCanary.watching(TOPIC, IMPATIENT, cluster.clientAddresses());
                var canary = RunningCanary.verifying(TOPIC, IMPATIENT, cluster.clientAddresses())) {
            canary.awaitReads(1);
            watching.awaitReads(1);
            cluster.stop(1);
            canary.assertFails("unreachable: ");
            watching.awaitLine("unreachable: ");
            cluster.start(1);
            watching.awaitLine("available again: partition 0");
            cluster.node(1).client().admin().alterTopic(TOPIC, Map.of("max.message.bytes", "1"), Set.of());
            watching.awaitLine("unavailable: partition 0 (broker 1) did not work for 5s: ");
            assertEquals(Set.of(0L), Set.copyOf(watching.end().anomalies().values()));
        }
    }

    /// A patient run creates the canary's topic and `__offsets`, which may take longer than [#IMPATIENT] allows.
    private TestCluster startAlone() {
        var cluster = new TestCluster(folder, 1, 1).withFixedClientPorts().startAll();
        try {
            succeed(cluster, "canary --for 1ms");
            return cluster;
        } catch (AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void findsTheLossOfAnUncleanElection(boolean takesWrites) throws Exception {
        try (var cluster = new TestCluster(folder, 3, 1).withFixedClientPorts().startAll()) {
            succeed(cluster, "canary --for 1ms");
            assertTrue(cluster.node(1)
                    .client()
                    .admin()
                    .describeTopic(TOPIC)
                    .configs()
                    .contains(new TopicConfig("min.insync.replicas", "2", false)));
            var client = cluster.node(1).client();
            var replicas = List.of(new BrokerId(2), new BrokerId(3));
            client.admin().alterTopic(TOPIC, Map.of("unclean.leader.election.enable", "true"), Set.of());
            assertEquals(Map.of(), client.reassignments().start(Map.of(new PartitionRef(TOPIC, 0), replicas)));
            await(() -> partitions(cluster).getFirst().replicas().equals(replicas));
            cluster.stop(3);
            try (var canary = RunningCanary.verifying(TOPIC, Duration.ofMinutes(1), cluster.clientAddresses())) {
                canary.awaitReads(1);
                if (!takesWrites) {
                    client.admin().alterTopic(TOPIC, Map.of("max.message.bytes", "1"), Set.of());
                }
                cluster.stop(2);
                cluster.start(3);
                canary.assertFails("lost: the record at offset ");
            }
        }
    }
}
