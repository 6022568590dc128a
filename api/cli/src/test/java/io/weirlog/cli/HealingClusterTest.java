package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.StartRebalanceRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `balance.auto` replaces offline replicas, with nodes in this process. Node 1 is the only controller.
@Tag("slow")
@Timeout(120)
class HealingClusterTest extends CommandsBase {
    @TempDir
    private Path folder;

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void prepare() {
        // The tests must not depend on how full this machine's disk is.
        cluster = new TestCluster(folder, 3, 1).with(StorageKeys.BALANCE_DISK_PERCENT, "100");
    }

    @Test
    void replicasWithoutAPlaceAreNamedAndStopNoOthers() {
        cluster.with(ControllerKeys.BROKER_RACK, "a").with(1, ControllerKeys.BROKER_RACK, "b");
        cluster.with(2, ControllerKeys.BROKER_RACK, "c").startAll();
        create("wide", 1, 2, 3);
        create("t", 1, 2);
        cluster.stop(2);
        awaitHealed("t");
        await(() -> run("cluster health").err().contains("balance.auto cannot replace 1 replica on broker 2: wide-0"));
        for (var subject : List.of("cluster", "topic wide", "partition wide 0", "broker 2")) {
            var explained = run("explain " + subject).out();
            assertTrue(explained.contains("Add a broker"), explained);
        }

        done("config set balance.auto=false");
        cluster.start(2);
        create("racked", 1, 2);
        cluster.with(3, ControllerKeys.BROKER_RACK, "b").restart(3);
        cluster.stop(2);
        done("config set balance.auto=true");
        await(() -> run("explain topic racked").out().contains("fewer racks"));
    }

    @Test
    void aReplicaOnAFullDiskIsReplaced() {
        assumeTrue(folder.toFile().getUsableSpace() >> 30 < 512, "the disk is too large to be called full");
        cluster.startAll();
        create("t", 1, 2);
        cluster.stop(2);
        append("t");
        cluster.with(2, StorageKeys.DISK_RESERVE, "1TiB").start(2);
        awaitHealed("t");
    }

    @Test
    void aReplicaOnAFailedDiskIsReplaced() throws IOException {
        var lost = folder.resolve("lost");
        cluster.with(2, NodeKeys.DATA_DIRS, folder.resolve("node-2") + "," + lost)
                .startAll();
        create("t", 1, 2);
        create("u", 1, 2);
        cluster.stop(2);
        var topic = Files.exists(lost.resolve("partitions/t-0")) ? "t" : "u";
        Files.move(lost, folder.resolve("unmounted"));
        Files.createFile(lost);
        cluster.start(2);
        awaitHealed(topic);
    }

    @Test
    void aDeadBrokerIsReplacedBesideAPausedRebalance() {
        cluster.startAll();
        create("t", 1, 2);
        cluster.stop(2);
        try (var client = WeirlogClient.connect(cluster.node(1).clientAddress())) {
            // The rebalance waits for the stopped broker.
            client.calls()
                    .call(BalanceServiceGrpc.getStartRebalanceMethod(), StartRebalanceRequest.getDefaultInstance());
        }
        done("cluster rebalance --pause");
        awaitHealed("t");
        assertTrue(done("cluster rebalance --status").startsWith("paused"));
    }

    private void create(String topic, Integer... brokers) {
        var _ = cluster.node(1).admin().createTopic(topicRequestOn(topic, brokers));
        append(topic);
    }

    private void append(String topic) {
        assertTrue(cluster.node(1).append(topic, 0, "kept").getFirst().hasAppended());
    }

    private void awaitHealed(String topic) {
        done("config set balance.dead.broker.timeout=2s balance.auto=true");
        var healed = Set.of(new BrokerId(1), new BrokerId(3));
        try (var client = WeirlogClient.connect(cluster.node(1).clientAddress())) {
            await(() -> healed.equals(Set.copyOf(
                    client.admin().describeTopic(topic).partitions().getFirst().replicas())));
        }
        assertEquals("kept", done("consume " + topic + " --max-records 1"));
    }

    @Override
    protected String bootstrapServer() {
        return cluster.node(1).clientAddress();
    }
}
