package io.weirlog.server;

import static io.weirlog.server.fixture.SomeRequests.listOf;
import static io.weirlog.server.fixture.SomeRequests.openProduce;
import static io.weirlog.server.fixture.SomeRequests.produceRequest;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.weirlog.fixture.Await;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.Header;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// What is told of requests, where a broker passes them on to the leader.
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class RequestWatchTest {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    private static final String CLIENT = "127.0.0.9";
    private static final Header HEADER = Header.newBuilder()
            .setKey("traceparent")
            .setValue(ByteString.copyFromUtf8("the producer's own"))
            .build();

    @AutoClose
    private final LogLines logged = LogLines.collect("io.weirlog.server.metrics.SlowRequests", Level.INFO);

    @Test
    @Tag("slow")
    void aSlowAppendIsToldOfByItsLeaderWithTheTraceOfItsProducer(@TempDir Path folder) throws Exception {
        try (var cluster =
                new TestCluster(folder, 2, 1).with(NodeKeys.HTTP_PORT, "0").with(RequestKeys.SLOW_REQUEST_MS, "1")) {
            cluster.start(1, 2);
            cluster.node(1).admin().createTopic(topicRequestOn("orders", 2));
            var sent = appendUntil(cluster.node(1), this::isTold);
            var told = logged.events().stream()
                    .filter(RequestWatchTest::isOfTheAppend)
                    .findFirst()
                    .orElseThrow();
            System.out.println(sent + " appends: " + told.getFormattedMessage() + " " + told.getKeyValuePairs());
            var facts = told.getKeyValuePairs().toString();
            assertTrue(
                    facts.contains("node=\"2\"")
                            && facts.contains("peer=\"" + CLIENT + ":")
                            && facts.contains("topic=\"orders\"")
                            && facts.contains("partition=\"0\""),
                    facts);
            for (var stage : new String[] {" ('shop') took ", "queue ", "append ", "replicate ", "respond "}) {
                assertTrue(told.getFormattedMessage().contains(stage), told.getFormattedMessage());
            }
            await(sent, cluster, 1, "weirlog_request_seconds_count", "ProducerService/Produce");
            await(sent, cluster, 2, "weirlog_append_stage_seconds_count", "replicate");
            await(0, cluster, 1, "weirlog_streams_open", "ProducerService/Produce");
            assertTrue(value(cluster, 1, "weirlog_request_seconds_count", "AdminService/CreateTopic") > 0);
            // The leader has the records as they were sent, whatever their headers are called.
            var read =
                    cluster.node(2).fetchAvailable("orders", 0, 0).getRecords().getRecords(0);
            assertEquals(List.of(HEADER), read.getHeadersList());
        }
    }

    private boolean isTold() {
        return logged.events().stream().anyMatch(RequestWatchTest::isOfTheAppend);
    }

    private static boolean isOfTheAppend(ILoggingEvent event) {
        var message = event.getFormattedMessage();
        return message.contains("append to partition 0 of topic 'orders'") && message.contains("trace " + TRACE);
    }

    /// A megabyte takes longer than a millisecond, sooner or later.
    private static int appendUntil(TestNode node, BooleanSupplier told) throws InterruptedException {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), TRACE);
        var connection = Loopback.channel(node.clientPort(), InetAddress.ofLiteral(CLIENT));
        try {
            var channel = ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(headers));
            return appendUntil(channel, told);
        } finally {
            connection.shutdownNow();
        }
    }

    private static int appendUntil(Channel channel, BooleanSupplier told) throws InterruptedException {
        var responses = new StreamProbe<ProduceResponse>();
        var requests = ProducerServiceGrpc.newStub(channel).produce(responses);
        requests.onNext(openProduce("shop"));
        var record = Record.newBuilder()
                .setValue(ByteString.copyFrom(new byte[900_000]))
                .addHeaders(HEADER);
        var sent = new AtomicInteger();
        Await.await("a slow append", () -> {
            requests.onNext(produceRequest(sent.incrementAndGet(), "orders", 0, listOf(record)));
            var result = responses.next(ProduceResponse::hasResult).getResult();
            assertTrue(result.hasAppended(), result::toString);
            return told.getAsBoolean();
        });
        requests.onCompleted();
        responses.completion();
        return sent.get();
    }

    /// It is counted a moment after it was answered.
    private static void await(double wanted, TestCluster cluster, int node, String name, String label) {
        Await.await(name + " of " + label + " is " + wanted, () -> value(cluster, node, name, label) == wanted);
    }

    private static double value(TestCluster cluster, int node, String name, String label) {
        return cluster.node(node).samples(name + "{", "\"" + label + "\"").sum();
    }
}
