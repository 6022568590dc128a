package io.weirlog.server;

import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.weirlog.fixture.Await;
import io.weirlog.internal.v1.Caller;
import io.weirlog.internal.v1.FollowAck;
import io.weirlog.internal.v1.FollowAcks;
import io.weirlog.internal.v1.FollowCredit;
import io.weirlog.internal.v1.FollowInitial;
import io.weirlog.internal.v1.FollowOpen;
import io.weirlog.internal.v1.FollowRefusal;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.internal.v1.FollowResponse;
import io.weirlog.internal.v1.ReplicationServiceGrpc;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.Topic;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Streams of replication from strangers, and from one that says what cannot be: refused, counted, and the partition
/// goes on.
@Timeout(120)
class BadFollowerTest {
    private static final long BROKER_EPOCH_LATER = 1_000_000;

    @TempDir
    private Path folder;

    private static void assertEnds(StreamProbe<FollowResponse> answers, String part) throws InterruptedException {
        var message = answers.failure().getMessage();
        assertTrue(message.contains(part), message);
    }

    @Test
    @Tag("slow")
    void badStreamsAreRefusedAndCountedAndThePartitionGoesOn() throws Exception {
        try (var cluster = new TestCluster(folder, 2, 1).with(NodeKeys.HTTP_PORT, "0")) {
            cluster.start(1, 2);
            var topic = cluster.node(1)
                    .admin()
                    .createTopic(topicRequestOn("t", 1, 2))
                    .getTopic();
            append(cluster);
            // From now on this test is broker 2.
            cluster.stop(2);
            append(cluster);
            var channel = Loopback.channel(cluster.config(1).network().internalPort());
            try {
                strangers(channel);
                assertEquals(3, refused(cluster, "stream"), "broker 99 may just have registered");
                violations(channel, topic);
                Await.await(() -> refused(cluster, "acknowledgement") == 1);
                assertEquals(0, refused(cluster, "opening"), "any restart may cause one");
                Await.await(() -> refused(cluster, "credit") == 1);
                Await.await(() -> refused(cluster, "message") == 2);
            } finally {
                channel.shutdownNow();
            }
            append(cluster);
            assertEquals(List.of("value", "value", "value"), cluster.node(1).values("t", 0));
            cluster.start(2);
            append(cluster);
        }
    }

    private static void strangers(ManagedChannel channel) throws InterruptedException {
        assertEnds(open(channel, caller("another-cluster", 2, 1)), "another-cluster");
        assertEnds(open(channel, caller("test-cluster", 99, 1)), "99 is not registered");
        assertEnds(open(channel, caller("test-cluster", 2, 7)), "this is node 1");
        assertEnds(
                open(
                        channel,
                        FollowRequest.newBuilder()
                                .setCredit(FollowCredit.newBuilder().setBytes(1))),
                "`initial`");
    }

    private static void violations(ManagedChannel channel, Topic topic) throws InterruptedException {
        int epoch = topic.getPartitions(0).getLeaderEpoch();
        var answers = new StreamProbe<FollowResponse>();
        var requests = ReplicationServiceGrpc.newStub(channel).follow(answers);
        requests.onNext(caller("test-cluster", 2, 1).build());
        requests.onNext(opening(topic, 1, epoch, 0));
        assertEquals(
                FollowRefusal.FOLLOW_REFUSAL_STALE_BROKER_EPOCH,
                answers.next(one -> !one.hasHeartbeat()).getRefused().getReason());
        requests.onNext(opening(topic, 2, epoch, BROKER_EPOCH_LATER));
        assertTrue(answers.next(one -> !one.hasHeartbeat()).hasAccepted());
        requests.onNext(FollowRequest.newBuilder()
                .setAcks(FollowAcks.newBuilder()
                        .addAcks(
                                FollowAck.newBuilder().setAlias(1).setSession(2).setEnd(1_000)))
                .build());
        var refused = answers.next(FollowResponse::hasRefused);
        assertEquals(
                FollowRefusal.FOLLOW_REFUSAL_PROTOCOL_VIOLATION,
                refused.getRefused().getReason());
        requests.onNext(FollowRequest.newBuilder()
                .setCredit(FollowCredit.newBuilder().setBytes(1L << 40))
                .build());
        assertEnds(answers, "credit for " + (1L << 40) + " bytes");
        nonsense(
                channel,
                FollowRequest.newBuilder().setCredit(FollowCredit.newBuilder().setBytes(-1)),
                "-1 bytes");
        nonsense(
                channel,
                FollowRequest.newBuilder()
                        .setAcks(FollowAcks.newBuilder()
                                .addAcks(FollowAck.newBuilder().setAlias(5))),
                "alias 5");
    }

    private static void nonsense(ManagedChannel channel, FollowRequest.Builder request, String answer)
            throws InterruptedException {
        var answers = new StreamProbe<FollowResponse>();
        var requests = ReplicationServiceGrpc.newStub(channel).follow(answers);
        requests.onNext(caller("test-cluster", 2, 1).build());
        requests.onNext(request.build());
        assertEnds(answers, answer);
    }

    private static StreamProbe<FollowResponse> open(ManagedChannel channel, FollowRequest.Builder first) {
        var answers = new StreamProbe<FollowResponse>();
        ReplicationServiceGrpc.newStub(channel).follow(answers).onNext(first.build());
        return answers;
    }

    private static FollowRequest.Builder caller(String cluster, int from, int to) {
        return FollowRequest.newBuilder()
                .setInitial(FollowInitial.newBuilder()
                        .setCaller(Caller.newBuilder()
                                .setClusterId(cluster)
                                .setFromNodeId(from)
                                .setToNodeId(to)));
    }

    private static FollowRequest opening(Topic topic, long session, int epoch, long brokerEpoch) {
        return FollowRequest.newBuilder()
                .setOpen(FollowOpen.newBuilder()
                        .setAlias(1)
                        .setTopicId(ByteString.copyFrom(topic.getTopicId().toByteArray()))
                        .setPartition(0)
                        .setSession(session)
                        .setLeaderEpoch(epoch)
                        .setBrokerEpoch(brokerEpoch)
                        .setLogEnd(0))
                .build();
    }

    private static void append(TestCluster cluster) {
        assertTrue(cluster.node(1).append("t", 0, "value").getFirst().hasAppended());
    }

    private static int refused(TestCluster cluster, String kind) {
        return (int) cluster.node(1)
                .samples("weirlog_replication_refused_total", "\"" + kind + "\"")
                .sum();
    }
}
