package io.weirlog.server;

import static io.weirlog.server.SomeBrokers.partitionsIn;
import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.group.GroupPort;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.grpc.consume.ConsumerApi;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.AssignedPartition;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.FetchOffsetsResponse;
import io.weirlog.v1.GroupSubscription;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.LeaveRequest;
import io.weirlog.v1.LeaveResponse;
import io.weirlog.v1.TopicPartitions;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A group's coordinator gives a member a partition of a topic that the member's broker has not heard of yet.
@Timeout(60)
class LateTopicTest {
    private static final BrokerId SELF = new BrokerId(1);
    private static final TopicId KNOWN = new TopicId(new UUID(1, 1));
    private static final TopicId LATE = new TopicId(new UUID(1, 2));

    @AutoClose
    private final LocalFeed feed = new LocalFeed();

    private MetadataState metadata = MetadataState.EMPTY;

    @TempDir
    private Path folder;

    /// Assigns both topics to whoever asks, and has nothing new afterwards.
    private static final class Coordinator implements GroupPort {
        @Override
        public CompletableFuture<HeartbeatResponse> heartbeat(HeartbeatRequest request, long waitMillisMax) {
            if (request.getMemberEpoch() > 0) {
                return new CompletableFuture<>();
            }
            var response = HeartbeatResponse.newBuilder().setMemberEpoch(1);
            for (var topic : List.of(KNOWN, LATE)) {
                response.addAssigned(TopicPartitions.newBuilder()
                        .setTopicId(Uuids.bytes(topic))
                        .addPartitions(0));
            }
            return CompletableFuture.completedFuture(response.build());
        }

        @Override
        public CompletableFuture<LeaveResponse> leave(LeaveRequest request, long waitMillisMax) {
            return CompletableFuture.completedFuture(LeaveResponse.getDefaultInstance());
        }

        @Override
        public CompletableFuture<CommitOffsetsResponse> commit(CommitOffsetsRequest request, long waitMillisMax) {
            return CompletableFuture.failedFuture(new AssertionError("nothing was read"));
        }

        @Override
        public void reached(io.weirlog.common.TopicPartition partition, long end) {}

        @Override
        public CompletableFuture<FetchOffsetsResponse> offsets(FetchOffsetsRequest request, long waitMillisMax) {
            return CompletableFuture.completedFuture(FetchOffsetsResponse.getDefaultInstance());
        }
    }

    private void learn(String name, TopicId id) {
        var partition = new PartitionImage(0, List.of(SELF), List.of(SELF), Optional.of(SELF), new LeaderEpoch(0), 0);
        var created = new MetadataEvent.TopicCreated(new TopicImage(name, id, List.of(partition), Map.of()));
        metadata = metadata.evolve(created);
        feed.publish(metadata, List.of(created));
    }

    private static List<String> topics(ConsumeResponse response) {
        return response.getAssigned().getPartitionsList().stream()
                .map(AssignedPartition::getTopic)
                .toList();
    }

    @Test
    void itIsAssignedOnceTheBrokerKnowsItAndKeepsNoOtherWaiting() throws Exception {
        learn("known", KNOWN);
        var facts = new NodeFacts("c", SELF, "0", NodeConfig.embedded(folder).limits());
        try (var executor = Executors.newVirtualThreadPerTaskExecutor();
                var partitions = partitionsIn(folder);
                var streams = new OpenStreams();
                var consumer = new ConsumerApi(
                        facts,
                        streams,
                        new TopicLookup(feed, SELF, CompletableFuture::new, executor),
                        partitions,
                        executor,
                        Optional.empty(),
                        new MemoryPlan(NodeConfig.embedded(folder)),
                        new DataPlane(BufferSource.HEAP))) {
            var server = Loopback.serve(consumer.definition(Optional.of(new Coordinator())));
            var channel = Loopback.channel(server.getPort());
            try {
                var responses = new StreamProbe<ConsumeResponse>();
                var requests = ConsumerServiceGrpc.newStub(channel).consume(responses);
                requests.onNext(openConsume(ConsumeInitial.newBuilder()
                        .setGroup(GroupSubscription.newBuilder()
                                .setGroupId("readers")
                                .setTopicPattern(".*"))
                        .setCredit(creditOf(1, 1))));
                assertEquals(List.of("known"), topics(responses.next(ConsumeResponse::hasAssigned)));
                learn("late", LATE);
                assertEquals(List.of("late"), topics(responses.next(ConsumeResponse::hasAssigned)));
            } finally {
                channel.shutdownNow();
                server.shutdownNow().awaitTermination();
            }
        }
    }
}
