package io.weirlog.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.server.backup.ServiceCalls;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.restore.ReaderRestore;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import java.time.Duration;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A restore sets the positions of a reader whose coordinator learns of the new topic late.
@VirtualTime
@Tag("slow")
class LaggingCoordinatorTest {
    private static final Duration LAG = Duration.ofSeconds(1);

    private record Restored(String name, TopicId id) implements ReaderRestore.Target {
        @Override
        public boolean isPending() {
            return true;
        }

        @Override
        public boolean hasPartition(int partition) {
            return true;
        }

        @Override
        public long clamp(int partition, long offset) {
            return offset;
        }

        @Override
        public void fail(String why) {
            throw new AssertionError(why);
        }
    }

    @Test
    void aGroupGetsItsOffset() {
        var cluster = new VirtualCluster(2, 1).startAll();
        var groups = cluster.node(1).groups();
        cluster.createTopic("old", 1);
        var group = nameAtSecondBroker(name -> groups.commitOffsets(SomeRequests.commitRequest(name, "old", 0))
                .getCoordinator()
                .getBrokerId());

        restoreDuringLag(cluster, group).commit();

        var offsets = groups.fetchOffsets(
                FetchOffsetsRequest.newBuilder().setGroupId(group).build());
        assertEquals(
                1,
                offsets.getOffsetsList().stream()
                        .mapToLong(one -> one.getNextOffset())
                        .sum());
    }

    @Test
    void aQueueGetsItsPosition() {
        var cluster = new VirtualCluster(2, 1).startAll();
        var queues = QueueServiceGrpc.newBlockingStub(cluster.node(1).client().channel());
        cluster.createTopic("new", 1);
        var queue = nameAtSecondBroker(name -> queues.createQueue(CreateQueueRequest.newBuilder()
                        .setQueue(name)
                        .addTopics(QueueTopic.newBuilder().setTopic("new"))
                        .build())
                .getCoordinator()
                .getBrokerId());
        cluster.node(1).deleteTopic("new");

        restoreDuringLag(cluster, queue).seekQueue();

        var described = queues.describeQueue(
                DescribeQueueRequest.newBuilder().setQueue(queue).build());
        assertEquals(1, described.getPartitions(0).getStartOffset());
    }

    private static String nameAtSecondBroker(ToIntFunction<String> coordinator) {
        return IntStream.range(0, 100)
                .mapToObj(number -> "reader" + number)
                .filter(name -> coordinator.applyAsInt(name) == 2)
                .findFirst()
                .orElseThrow();
    }

    /// The second broker catches up while the calls are repeated.
    private static ReaderRestore restoreDuringLag(VirtualCluster cluster, String name) {
        var node = cluster.node(1);
        cluster.awaitServing();
        cluster.cut(2, 1);
        node.admin().createTopic(SomeRequests.topicRequestOn("new", 1));
        node.append("new", 0, "done", "open");
        var topic = new Restored("new", node.image().topic("new").orElseThrow().id());
        assertEquals(Optional.empty(), cluster.node(2).image().topic(topic.id()));
        assertEquals(
                2,
                node.image().state().brokers().values().stream()
                        .filter(one -> !one.fenced())
                        .count());
        long beganNanos = System.nanoTime();
        var calls = new ServiceCalls(node.client().channel(), Duration.ofSeconds(30), Duration.ofMinutes(1), () -> {
            if (System.nanoTime() - beganNanos > LAG.toNanos()) {
                cluster.healAll();
            }
            return false;
        });
        var reader = CheckpointReader.newBuilder()
                .setName(name)
                .addPositions(CheckpointPosition.newBuilder()
                        .setTopicId(Uuids.bytes(topic.id()))
                        .setOffset(1));
        return new ReaderRestore(calls, PackedReader.of(reader.build()), _ -> Optional.of(topic));
    }
}
