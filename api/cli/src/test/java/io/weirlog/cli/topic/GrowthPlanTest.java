package io.weirlog.cli.topic;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.weirlog.client.ReplicaMove;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.DescribeTopicResponse;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.ListTopicsResponse;
import io.weirlog.v1.PlanReassignmentRequest;
import io.weirlog.v1.PlanReassignmentResponse;
import io.weirlog.v1.Replicas;
import io.weirlog.v1.Topic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/// `topic alter --all -r 2` is planned against a broker that proposes broker 2 for every topic.
class GrowthPlanTest {
    private static final ByteString ID = ByteString.copyFromUtf8("0123456789abcdef");

    private final Map<String, Topic> topics = new ConcurrentHashMap<>();
    private final Queue<String> planned = new ConcurrentLinkedQueue<>();

    private final class Admin extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> responses) {
            var list = ListTopicsResponse.newBuilder();
            for (var topic : topics.values()) {
                list.addTopicsBuilder()
                        .setName(topic.getName())
                        .setTopicId(ID)
                        .setPartitions(topic.getPartitionsCount())
                        .setReplicationFactor(topic.getPartitions(0).getReplicasCount());
            }
            answer(responses, list.build());
        }

        @Override
        public void describeTopic(DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> responses) {
            var topic = topics.getOrDefault(request.getName(), Topic.getDefaultInstance());
            answer(responses, DescribeTopicResponse.newBuilder().setTopic(topic).build());
        }

        @Override
        public void planReassignment(
                PlanReassignmentRequest request, StreamObserver<PlanReassignmentResponse> responses) {
            var name = request.getResizedTopic().getName();
            planned.add(name);
            var plan = PlanReassignmentResponse.newBuilder();
            plan.addMovesBuilder()
                    .setTopic(name)
                    .setCurrent(Replicas.newBuilder().addBrokerIds(1))
                    .setTarget(Replicas.newBuilder().addAllBrokerIds(List.of(1, 2)));
            answer(responses, plan.build());
        }
    }

    /// Broker 5 shares the rack of broker 1, and broker 6 is cordoned.
    private static final class Cluster extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void describeCluster(DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> responses) {
            var cluster = DescribeClusterResponse.newBuilder();
            for (int id = 1; id <= 6; id++) {
                cluster.addBrokersBuilder()
                        .setBrokerId(id)
                        .setRack("rack-" + (id == 5 ? 1 : id))
                        .setCordoned(id == 6);
            }
            answer(responses, cluster.build());
        }
    }

    private static <T> void answer(StreamObserver<T> responses, T response) {
        responses.onNext(response);
        responses.onCompleted();
    }

    @Test
    void smallTopicsDoNotAllChooseTheSameBroker() throws IOException {
        for (int i = 0; i < 6; i++) {
            add("small-" + i, List.of(1), List.of());
        }
        assertEquals(
                Map.of(2, 2L, 3, 2L, 4, 2L),
                plan().stream()
                        .flatMap(move -> move.adding().stream())
                        .collect(groupingBy(BrokerId::value, counting())));
    }

    /// A real broker refuses the plan of a moving topic, and names the move.
    @Test
    void aTopicIsJudgedByTheReplicasThatWillStay() throws IOException {
        add("shrinking", List.of(1, 2, 3), List.of(2, 3));
        add("large", List.of(1, 2, 3), List.of());
        var uneven = add("uneven", List.of(1, 2, 3), List.of()).toBuilder();
        uneven.addPartitionsBuilder().setPartition(1).addReplicas(1);
        topics.put("uneven", uneven.build());

        assertEquals(2, plan().size());
        assertEquals(List.of("shrinking", "uneven"), planned.stream().sorted().toList());
    }

    private Topic add(String name, List<Integer> replicas, List<Integer> removing) {
        var builder = Topic.newBuilder().setName(name).setTopicId(ID);
        builder.addPartitionsBuilder().addAllReplicas(replicas).addAllRemovingReplicas(removing);
        var topic = builder.build();
        topics.put(name, topic);
        return topic;
    }

    private List<ReplicaMove> plan() throws IOException {
        var server = Loopback.serve(new Admin().bindService(), new Cluster().bindService());
        try (var client = WeirlogClient.builder()
                .bootstrap("127.0.0.1:" + server.getPort())
                .build()) {
            return TopicAlterCommand.planGrowth(client, 2);
        } finally {
            server.shutdownNow();
        }
    }
}
