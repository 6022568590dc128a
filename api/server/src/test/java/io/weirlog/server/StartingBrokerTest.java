package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A client's first address leads to a broker that refuses everything, and its second to one that serves.
@Tag("slow")
@Timeout(120)
class StartingBrokerTest {
    private static final Duration STEP = Duration.ofMillis(50);

    @AutoClose
    private static TestCluster cluster;

    private final List<Server> refusing = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new TestCluster(folder, 1, 1).withFixedClientPorts().startAll();
    }

    @AfterEach
    void stopRefusing() {
        refusing.forEach(Server::shutdownNow);
    }

    /// The refusals of a starting broker, of one before version 0.4.0, and of one without controllers.
    static List<Problem> refusals() {
        return List.of(
                ServerProblems.starting(),
                ServerProblems.unavailable(ErrorReason.ERROR_REASON_NO_LEADER, "the broker is starting"),
                ServerProblems.unavailable(ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, "no controller answers"));
    }

    private void refuse(Problem problem) throws IOException {
        var any = ClusterServiceGrpc.getDescribeClusterMethod().toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        var server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
                        return ServerMethodDefinition.create(any, (call, _) -> ServiceBuilder.refuse(call, problem));
                    }
                })
                .build()
                .start();
        refusing.add(server);
    }

    /// Gives each step a new client, which has not learned yet whom to avoid.
    private void withNewClient(Consumer<WeirlogClient> step) {
        try (var client =
                WeirlogClient.connect("127.0.0.1:" + refusing.getFirst().getPort(), cluster.clientAddresses()[0])) {
            step.accept(client);
        }
    }

    private static GroupOptions member(String topic) {
        return GroupOptions.builder(topic)
                .topic(topic)
                .start(StartAt.earliest())
                .build();
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void recordsAreWrittenAndRead(Problem refusal) throws IOException {
        refuse(refusal);
        var topic = "records-" + refusal.getReasonValue();
        withNewClient(client -> client.admin().createTopic(NewTopic.named(topic).withPartitions(1)));
        withNewClient(client -> client.producer().send(topic, "a").join());
        withNewClient(client -> {
            var consumer = client.consumer(ConsumerOptions.builder()
                    .topic(topic)
                    .start(StartAt.earliest())
                    .build());
            await(() -> !consumer.poll(STEP).isEmpty());
        });
        withNewClient(client -> {
            var consumer = client.groupConsumer(member(topic));
            var producer = client.transactions(topic);
            await(() -> producer.transform(consumer, STEP, (_, transaction) -> transaction.send(topic, "b")) > 0);
        });
        withNewClient(client -> {
            var ends = client.admin().listOffsets(List.of(new PartitionRef(topic, 0)), StartAt.earliest());
            assertEquals(OptionalLong.of(0), ends.getFirst().offset());
        });
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void jobsAreDone(Problem refusal) throws IOException {
        refuse(refusal);
        var queue = "jobs-" + refusal.getReasonValue();
        withNewClient(client -> client.queues().create(queue));
        withNewClient(client -> client.queues().put(List.of(ProducerRecord.of(queue, "job"))));
        withNewClient(client -> {
            try (var worker = client.worker(queue, _ -> JobResult.done())) {
                await(() -> worker.settled() == 1);
            }
        });
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void batchesAreImported(Problem refusal) throws IOException {
        refuse(refusal);
        var topic = "imported-" + refusal.getReasonValue();
        withNewClient(client -> client.admin()
                .createTopic(NewTopic.named(topic).withPartitions(1).withConfig("importing", "true")));
        withNewClient(client -> {
            var batch = new RecordBatchBuilder(Compression.NONE, 256);
            batch.append(System.currentTimeMillis(), null, "a".getBytes(UTF_8), List.of());
            try (var copy = client.importTo(new PartitionRef(topic, 0), 0)) {
                copy.append(batch.build());
                copy.flush();
            }
            var partition = client.admin().describeTopic(topic).partitions().getFirst();
            assertEquals(OptionalLong.of(1), partition.highWatermark());
        });
    }

    /// A member picks its first broker at random, and later ones in order.
    @ParameterizedTest
    @MethodSource("refusals")
    void aMemberThatLosesItsBrokerJoinsAgain(Problem refusal) throws IOException {
        refuse(refusal);
        var topic = "members-" + refusal.getReasonValue();
        withNewClient(client -> client.admin().createTopic(NewTopic.named(topic).withPartitions(1)));
        withNewClient(client -> {
            var consumer = client.groupConsumer(member(topic));
            await(() -> consumer.poll(STEP).isEmpty() && !consumer.assignment().isEmpty());
            cluster.restart(1);
            withNewClient(writer -> writer.producer().send(topic, "a").join());
            await(() -> !consumer.poll(STEP).isEmpty());
        });
    }

    @Test
    void aWriteThatOnlyAStartingBrokerHeardIsNotDone() throws IOException {
        refuse(ServerProblems.starting());
        try (var client = WeirlogClient.builder()
                .bootstrap("127.0.0.1:" + refusing.getFirst().getPort())
                .requestTimeout(Duration.ofSeconds(3))
                .build()) {
            var jobs = List.of(ProducerRecord.of("jobs", "job"));
            var failure =
                    assertThrows(WeirlogException.class, () -> client.queues().put(jobs));
            assertTrue(failure.getMessage().contains("the broker is starting"), failure.getMessage());
            assertEquals(Optional.of(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED), failure.outcome());
        }
    }
}
