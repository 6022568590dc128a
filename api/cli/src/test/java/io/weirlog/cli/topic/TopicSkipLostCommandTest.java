package io.weirlog.cli.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.cli.Console;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.DescribeTopicResponse;
import io.weirlog.v1.SkipLostRecordsResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The broker's answers are canned. A drill runs this command against damaged logs.
@Timeout(60)
class TopicSkipLostCommandTest {
    @Test
    void aLostAnswerIsNotReportedAsNothingToSkip() throws IOException {
        for (var loss : List.of(Status.DEADLINE_EXCEEDED, Status.UNAVAILABLE)) {
            var requests = new AtomicInteger();
            var result = run(response -> {
                if (requests.getAndIncrement() == 0) {
                    response.onError(loss.asRuntimeException());
                } else {
                    answer(response, SkipLostRecordsResponse.getDefaultInstance());
                }
            });
            assertTrue(result.code() == 1 && result.err().contains("may have been skipped"), result::toString);
            assertEquals(1, requests.get());
        }
    }

    @Test
    void anAnswerIsReportedAsItIs() throws IOException {
        assertEquals(
                Console.failure(1, "no replica has lost records within orders-0 from offset 0 to 4"),
                run(response -> answer(response, SkipLostRecordsResponse.getDefaultInstance())));
        var skipped = SkipLostRecordsResponse.newBuilder();
        skipped.addSkippedBuilder().setBrokerId(2).setLastOffset(3);
        assertEquals(
                List.of("broker 2 skips the offsets 0 to 3 of orders-0"),
                run(response -> answer(response, skipped.build())).lines());
    }

    @Test
    void silentBrokersAreNamed() throws IOException {
        var skipped = SkipLostRecordsResponse.newBuilder().addSilentBrokers(3);
        skipped.addSkippedBuilder().setBrokerId(2).setLastOffset(3);
        var result = run(response -> answer(response, skipped.build()));
        assertTrue(result.code() == 0 && result.err().contains("brokers [3] did not answer"), result::toString);
    }

    private static <R> void answer(StreamObserver<R> response, R message) {
        response.onNext(message);
        response.onCompleted();
    }

    private static Console run(Consumer<StreamObserver<SkipLostRecordsResponse>> skip) throws IOException {
        var topic = DescribeTopicResponse.newBuilder();
        topic.getTopicBuilder()
                .setName("orders")
                .setTopicId(ByteString.copyFromUtf8("0123456789abcdef"))
                .addPartitionsBuilder();
        var admin = new ServiceBuilder(AdminServiceGrpc.getServiceDescriptor())
                .unary(AdminServiceGrpc.getDescribeTopicMethod(), _ -> topic.build())
                .add(
                        AdminServiceGrpc.getSkipLostRecordsMethod(),
                        ServerCalls.asyncUnaryCall((_, response) -> skip.accept(response)));
        var cluster = new ServiceBuilder(ClusterServiceGrpc.getServiceDescriptor())
                .unary(
                        ClusterServiceGrpc.getDescribeClusterMethod(),
                        _ -> DescribeClusterResponse.getDefaultInstance());
        // The client repeats a call only if it knows another broker.
        var brokers =
                List.of(Loopback.serve(admin.build(), cluster.build()), Loopback.serve(admin.build(), cluster.build()));
        try {
            var line = "topic skip-lost orders --partition 0 --first 0 --last 4 --yes -b 127.0.0.1:%d,127.0.0.1:%d"
                    .formatted(brokers.getFirst().getPort(), brokers.getLast().getPort());
            return Console.run(line.split(" ", -1));
        } finally {
            for (var broker : brokers) {
                broker.shutdownNow();
            }
        }
    }
}
