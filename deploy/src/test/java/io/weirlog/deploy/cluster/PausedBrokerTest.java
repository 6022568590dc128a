package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import io.weirlog.v1.Routing;
import io.weirlog.v1.StartPosition;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A broker is paused (SIGSTOP), others go on without it, and it wakes with requests waiting that it would judge by
/// its old state. It says nothing final that is not true.
@Tag("long")
class PausedBrokerTest {
    private static final String TOPIC = "paused";
    private static final int NODES = 3;
    private static final int RECORDS = 10;
    /// Where somebody is asked again.
    private static final Set<ErrorReason> PASSING =
            Set.of(ErrorReason.ERROR_REASON_NOT_LEADER, ErrorReason.ERROR_REASON_NO_LEADER);

    @TempDir
    private Path folder;

    @Test
    void aTopicThatWasCreatedMeanwhileIsWaitedFor() throws Exception {
        try (var servers = ServerProcesses.onLoopback(folder, NODES)) {
            servers.startAll();
            var paused = connect(servers.address(NODES));
            try (var client = WeirlogClient.builder()
                    .bootstrap(servers.address(1), servers.address(2))
                    .requestTimeout(Duration.ofSeconds(5))
                    .build()) {
                assertEquals(
                        "ERROR_REASON_UNKNOWN_TOPIC",
                        told(ProducerServiceGrpc.newFutureStub(paused)
                                        .append(request(0).build()))
                                .split(",", -1)[0]);
                servers.pause(NODES);
                await(
                        "the broker is out of service",
                        () -> client.admin().describeCluster().brokers().stream()
                                .anyMatch(broker -> broker.id().value() == NODES && broker.fenced()));
                client.admin().createTopic(new NewTopic(TOPIC, 1, 2, Map.of()));
                var answer = ProducerServiceGrpc.newFutureStub(paused)
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .append(request(0).build());
                var read = ConsumerServiceGrpc.newFutureStub(paused)
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .fetch(FetchRequest.newBuilder()
                                .addPartitions(FetchPartition.newBuilder().setTopic(TOPIC))
                                .build());
                servers.resume(NODES);
                var appended = told(answer);
                var fetched = read.get().getPartitions(0);
                System.out.println("an append: " + appended + "; a fetch: " + fetched.getProblem());
                assertTrue(appended.startsWith("it was appended"), appended);
                assertFalse(fetched.hasProblem(), fetched::toString);
            } finally {
                paused.shutdownNow();
            }
        }
    }

    @Test
    void aFormerLeaderSaysNothingFinalByItsOldState() throws Exception {
        try (var servers = ServerProcesses.onLoopback(folder, NODES)) {
            servers.startAll();
            try (var client = servers.client(Duration.ofSeconds(5))) {
                client.admin().createTopic(new NewTopic(TOPIC, 1, NODES, Map.of("min.insync.replicas", "2")));
            }
            var paused = leader(servers, 1);
            var other = paused % NODES + 1;
            var oldLeader = connect(servers.address(paused));
            var others = connect(servers.address(other));
            try {
                append(others, 0);
                // The connection is open before the pause, and takes what is sent during it.
                assertEquals(RECORDS, latest(oldLeader));
                servers.pause(paused);
                await("another broker leads", () -> leader(servers, other) != paused);
                append(others, RECORDS);

                var stub = ProducerServiceGrpc.newFutureStub(oldLeader).withDeadlineAfter(30, TimeUnit.SECONDS);
                var sequence = stub.append(request(2 * RECORDS)
                        .setRouting(Routing.ROUTING_LEADER_ONLY)
                        .build());
                var expecting = stub.append(request(0)
                        .clearProducer()
                        .setExpectedBaseOffset(2 * RECORDS)
                        .setRouting(Routing.ROUTING_LEADER_ONLY)
                        .build());
                var consumers = ConsumerServiceGrpc.newFutureStub(oldLeader).withDeadlineAfter(30, TimeUnit.SECONDS);
                var listed = consumers.listOffsets(latestRequest());
                var fetched = consumers.fetch(FetchRequest.newBuilder()
                        .setRouting(Routing.ROUTING_LEADER_ONLY)
                        .addPartitions(
                                FetchPartition.newBuilder().setTopic(TOPIC).setOffset(2 * RECORDS))
                        .build());
                servers.resume(paused);

                var answers = new ArrayList<String>();
                answers.add("the next sequence: " + told(sequence));
                answers.add("the expected offset: " + told(expecting));
                var offset = listed.get().getOffsets(0);
                answers.add("the latest offset: "
                        + (offset.hasProblem() ? told(offset.getProblem()) : "it is " + offset.getOffset()));
                var read = fetched.get().getPartitions(0);
                answers.add("a fetch from the end: " + (read.hasProblem() ? told(read.getProblem()) : "nothing yet"));
                answers.forEach(System.out::println);
                answers.forEach(answer -> assertTrue(answer.endsWith("somebody else is to be asked"), answer));
            } finally {
                oldLeader.shutdownNow();
                others.shutdownNow();
            }
        }
    }

    private static String told(Future<AppendResponse> answer) throws InterruptedException {
        try {
            return "it was appended, " + answer.get();
        } catch (ExecutionException e) {
            return told(Problems.fromThrowable(Objects.requireNonNull(e.getCause())));
        }
    }

    private static String told(Problem problem) {
        return PASSING.contains(problem.getReason())
                ? "somebody else is to be asked"
                : problem.getReason() + ", " + problem.getMessage();
    }

    private static ManagedChannel connect(String address) {
        return ManagedChannelBuilder.forTarget(address).usePlaintext().build();
    }

    private static int leader(ServerProcesses servers, int asked) {
        try (var client = WeirlogClient.connect(servers.address(asked))) {
            return client.admin()
                    .describeTopic(TOPIC)
                    .partitions()
                    .getFirst()
                    .leader()
                    .map(leader -> leader.broker().value())
                    .orElse(asked);
        }
    }

    private static AppendRequest.Builder request(int firstSequence) {
        var records = RecordList.newBuilder();
        for (var i = 0; i < RECORDS; i++) {
            records.addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("record " + (firstSequence + i))));
        }
        return AppendRequest.newBuilder()
                .setTopic(TOPIC)
                .setPartition(0)
                .setProducer(ProducerSequence.newBuilder().setClientId("writer").setBaseSequence(firstSequence))
                .setRecords(records);
    }

    private static void append(ManagedChannel channel, int firstSequence) {
        var stub = ProducerServiceGrpc.newBlockingStub(channel);
        await(
                "the records from " + firstSequence + " on are appended",
                () -> stub.withDeadlineAfter(30, TimeUnit.SECONDS)
                        .append(request(firstSequence).build())
                        .getResults(0)
                        .hasAppended());
    }

    private static ListOffsetsRequest latestRequest() {
        return ListOffsetsRequest.newBuilder()
                .setRouting(Routing.ROUTING_LEADER_ONLY)
                .addPartitions(ListOffsetsPartition.newBuilder()
                        .setTopic(TOPIC)
                        .setPosition(StartPosition.newBuilder().setLatest(StartPosition.Latest.getDefaultInstance())))
                .build();
    }

    private static long latest(ManagedChannel channel) {
        return ConsumerServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .listOffsets(latestRequest())
                .getOffsets(0)
                .getOffset();
    }
}
