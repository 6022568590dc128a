package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogException;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.QueueCoordinatorServiceGrpc;
import io.weirlog.server.Uuids;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.UpgradeClusterRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The raise to feature level 7 keeps the failing jobs of the queues that version 0.6.0 has created.
@Tag("slow")
@VirtualTime
class LetterUpgradeTest {
    private VirtualCluster start() {
        var cluster = new VirtualCluster(1, 1).withFeatureLevel(6).startAll();
        new TestQueue(cluster.node(1).channel, "declined")
                .create(QueueSettings.newBuilder().setDeadTopic(""));
        return cluster;
    }

    /// Sends the coordinator what a broker of version 0.6.0 sends.
    static TestQueue oldQueue(VirtualNode node, String name, QueueSettings.Builder settings) {
        node.create(name, 1);
        var request = ChangeQueueRequest.newBuilder().setQueue(name).setRequestId(Uuids.bytes(UUID.randomUUID()));
        request.getCreateBuilder().setSettings(settings).addSetTopicsBuilder().setTopic(name);
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("weirlog-caller-bin", Metadata.BINARY_BYTE_MARSHALLER),
                node.peerCaller().toByteArray());
        QueueCoordinatorServiceGrpc.newBlockingStub(node.internalChannel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .changeQueue(request.build());
        return new TestQueue(node.channel, name);
    }

    static TestQueue oldQueue(VirtualNode node, String name) {
        return oldQueue(node, name, QueueSettings.newBuilder());
    }

    private static QueueSettings.Builder withDeadTopic(String topic) {
        return QueueSettings.newBuilder().setDeadTopic(topic);
    }

    private static void raise(VirtualNode node) {
        node.client().admin().upgradeCluster(OptionalInt.empty(), false, Map.of());
        await(() -> node.image().featureLevel() == 7);
    }

    private static Optional<String> retention(VirtualNode node, String topic) {
        return node.image().topic(topic).map(found -> found.configs().get("retention.ms"));
    }

    private static void buryTen(VirtualNode node, TestQueue queue) {
        node.write(queue.name(), 0, 0, 10);
        queue.settle(JobOutcome.JOB_OUTCOME_BURY, queue.take(10));
    }

    @Test
    void aNewQueueKeepsItsJobsAndLettersBeforeTheRaise() {
        var node = start().node(1);
        new TestQueue(node.channel, "mail").create(QueueSettings.newBuilder());
        assertEquals(Optional.of("-1"), retention(node, "mail.dead"));
        assertEquals("mail", node.image().topic("mail").orElseThrow().configs().get("retention.queue"));
    }

    @Test
    void queuesGetDeadTopicsThatKeepTheirLetters() {
        var cluster = start();
        oldQueue(cluster.node(1), "plain");
        cluster.node(1).create("letters", 1);
        cluster.node(1).create("brief", 1, Map.of("retention.ms", "3600000"));
        oldQueue(cluster.node(1), "python", withDeadTopic("letters"));
        oldQueue(cluster.node(1), "tidy", withDeadTopic("brief"));
        cluster.restart(1);
        cluster.awaitServing();
        var node = cluster.node(1);

        var notes = node.client()
                .admin()
                .checkUpgrade(OptionalInt.empty(), Map.of())
                .notes();
        assertLinesMatch(
                List.of("these queues get the dead topic .*: plain", ".* no longer expire: letters"),
                notes.stream().filter(note -> note.contains("dead topic")).toList());
        assertTrue(node.image().topic("plain.dead").isEmpty());

        raise(node);
        var plain = new TestQueue(node.channel, "plain");
        buryTen(node, plain);
        await(() -> plain.figures().getDeadLetters() == 10);
        assertEquals(Optional.of("-1"), retention(node, "plain.dead"));
        assertEquals(Optional.of("-1"), retention(node, "letters"));
        assertEquals(Optional.of("3600000"), retention(node, "brief"));
        assertTrue(node.image().topic("declined.dead").isEmpty());
    }

    @Test
    void aShareGroupGetsMoreDeliveriesUnlessItHasChosen() {
        var node = start().node(1);
        var kafka = TestQueue.settings().setMaxAttempts(5).putShareConfigs(ConfigQueues.MARK, "group");
        var plain = oldQueue(node, "plain", kafka);
        var chosen = oldQueue(node, "chosen", kafka.putShareConfigs(ConfigQueues.DELIVERY_LIMIT, "5"));
        raise(node);
        assertEquals(300, plain.describe().getSettings().getMaxAttempts());
        assertEquals("", plain.describe().getSettings().getDeadTopic());
        assertEquals(5, chosen.describe().getSettings().getMaxAttempts());
    }

    @Test
    void aNameThatOthersMayUseNeedsAChoiceAndNothingChangesUntilThen() {
        var node = start().node(1);
        var admin = node.client().admin();
        var open = List.of(oldQueue(node, "forged"), oldQueue(node, "read"), oldQueue(node, "taken"));
        var safe = oldQueue(node, "safe");
        node.create("taken.dead", 1);
        admin.access()
                .alterRules(
                        List.of(),
                        List.of(
                                AccessRule.allow("bob", AccessOperation.WRITE, ResourceType.TOPIC, "forged.dead"),
                                AccessRule.allow("bob", AccessOperation.READ, ResourceType.TOPIC, "read.dead"),
                                AccessRule.allow("bob", AccessOperation.READ, ResourceType.TOPIC, "safe"),
                                AccessRule.allow("bob", AccessOperation.READ, ResourceType.TOPIC, "safe.dead")),
                        true);

        assertLinesMatch(
                List.of(
                        "queue forged .* may WRITE that topic, but not topic forged.*",
                        "queue read .* may READ that topic, but not topic read.*",
                        "queue taken .* that topic exists.*"),
                admin.checkUpgrade(OptionalInt.empty(), Map.of()).refusals());
        assertThrows(WeirlogException.class, () -> raise(node));
        assertEquals(6, node.image().featureLevel());
        assertEquals("", safe.describe().getSettings().getDeadTopic());

        open.forEach(queue -> queue.alter(AlterQueueRequest.newBuilder().setSettings(withDeadTopic(""))));
        raise(node);
        assertEquals("safe.dead", safe.describe().getSettings().getDeadTopic());
        assertEquals("", open.getFirst().describe().getSettings().getDeadTopic());
    }

    @Test
    void aRaiseThatIsKilledHalfwayCanBeRepeated() {
        var cluster = start();
        var first = cluster.node(1);
        oldQueue(first, "mail");
        var _ = ClusterServiceGrpc.newFutureStub(first.channel)
                .upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
        for (int i = 0; i < 100_000 && first.image().topic("mail.dead").isEmpty(); i++) {
            cluster.runFor(Duration.ofNanos(50_000));
        }
        assertEquals(6, first.image().featureLevel());
        cluster.crash(1);

        var node = cluster.startAll().node(1);
        var queue = new TestQueue(node.channel, "mail");
        assertEquals("mail.dead", queue.describe().getSettings().getDeadTopic());
        raise(node);
        buryTen(node, queue);
        await(() -> queue.figures().getDeadLetters() == 10);
    }

    /// A kill leaves this state if it comes between the change of the queue and the creation of the topic.
    @Test
    void deadJobsWaitUntilTheRepeatedRaiseHasCreatedTheirTopic() {
        var node = start().node(1);
        var queue = oldQueue(node, "mail", withDeadTopic("mail.dead"));
        buryTen(node, queue);
        assertEquals(10, queue.figures().getDying());
        raise(node);
        await(() -> queue.figures().getDeadLetters() == 10);
    }
}
