package io.weirlog.kafka;

import static io.weirlog.server.fixture.SomeRequests.appendOf;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Clients of each protocol that send their next request as soon as they have an answer, whatever throttle time it has.
final class GreedyClients implements AutoCloseable {
    static final String WRITTEN = "written";
    /// Has batches of [#RECORD_BYTES].
    static final String READ = "read";

    static final int RECORD_BYTES = 20_000;

    private final TestNode node;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Queue<Wire> wires = new ConcurrentLinkedQueue<>();

    interface Client {
        /// Makes one request. Returns the bytes of the values that it has written or read, and 0 if it was refused.
        long next() throws Exception;
    }

    GreedyClients(TestNode node) {
        this.node = node;
    }

    static RecordList records(int bytes) {
        return RecordList.newBuilder()
                .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("v".repeat(bytes))))
                .build();
    }

    private Channel channel(String token) {
        return Logged.withToken(node.channel, token);
    }

    Client append(String token, String topic, int bytes) {
        var stub = ProducerServiceGrpc.newBlockingStub(channel(token));
        var request = appendOf(topic, records(bytes)).build();
        return () -> stub.append(request).getResults(0).hasAppended() ? bytes : 0;
    }

    Client write(String token) {
        var stub = TransactionServiceGrpc.newBlockingStub(channel(token));
        return () -> {
            var request = WriteRequest.newBuilder()
                    .setRequestId(
                            ByteString.copyFromUtf8(UUID.randomUUID().toString().substring(20)));
            request.addRecordsBuilder()
                    .setTopic(WRITTEN)
                    .addAllRecords(records(RECORD_BYTES).getRecordsList());
            stub.write(request.build());
            return RECORD_BYTES;
        };
    }

    Client fetch(String token) {
        var stub = ConsumerServiceGrpc.newBlockingStub(channel(token));
        var request = FetchRequest.newBuilder().setMaxBytes(RECORD_BYTES);
        request.addPartitionsBuilder().setTopic(READ);
        var built = request.build();
        return () -> (long) RECORD_BYTES
                * stub.fetch(built).getPartitions(0).getRecords().getRecordsCount();
    }

    Client listTopics(String token) {
        var stub = AdminServiceGrpc.newBlockingStub(channel(token));
        return () -> stub.listTopics(ListTopicsRequest.getDefaultInstance()).getTopicsCount();
    }

    Client produceStream(String token, int bytes) throws Exception {
        var stream = ProducerServiceGrpc.newBlockingV2Stub(channel(token)).produce();
        var request = ProduceRequest.newBuilder();
        request.getInitialBuilder();
        stream.write(request.build());
        stream.read();
        request.getAppendBuilder().setTopic(WRITTEN).setRecords(records(bytes));
        return () -> {
            stream.write(request.build());
            while (true) {
                var response = Objects.requireNonNull(stream.read());
                if (response.hasResult()) {
                    return response.getResult().hasAppended() ? bytes : 0;
                }
            }
        };
    }

    Client consumeStream(String token) throws Exception {
        var stream = ConsumerServiceGrpc.newBlockingV2Stub(channel(token)).consume();
        var initial = ConsumeRequest.newBuilder();
        initial.getInitialBuilder()
                .setMaxBatchBytes(RECORD_BYTES)
                .getPartitionsBuilder()
                .addPartitionsBuilder()
                .setTopic(READ);
        stream.write(initial.build());
        var credit = ConsumeRequest.newBuilder();
        credit.getCreditBuilder().setRecords(1).setBytes(2 * RECORD_BYTES);
        return () -> {
            stream.write(credit.build());
            while (true) {
                var response = Objects.requireNonNull(stream.read());
                if (response.hasBatch()) {
                    return (long) RECORD_BYTES
                            * response.getBatch().getRecords().getRecordsCount();
                }
            }
        };
    }

    Client httpAppend(String token) {
        var body = "{\"records\":[{\"value\":\"" + "v".repeat(RECORD_BYTES) + "\"}]}";
        return http(request(token, "/v1/topics/" + WRITTEN + "/records")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    Client httpFetch(String token) {
        return http(request(token, "/v1/topics/" + READ + "/records?partition=0&offset=0&max_bytes=" + RECORD_BYTES));
    }

    Client httpListTopics(String token) {
        return http(request(token, "/v1/topics"));
    }

    private HttpRequest.Builder request(String token, String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.node.httpPort().orElseThrow() + path))
                .header("Authorization", "Bearer " + token);
    }

    private Client http(HttpRequest.Builder request) {
        return () -> {
            var answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return switch (answer.statusCode()) {
                case 200 -> RECORD_BYTES;
                case 429, 503 -> 0;
                default -> throw new IllegalStateException(answer.body());
            };
        };
    }

    private Wire wire(String token) throws Exception {
        var wire = Wire.to(node);
        wires.add(wire);
        wire.waitsWithoutLimit();
        Logged.in(wire, token);
        return wire;
    }

    Client kafkaProduce(String token) throws Exception {
        var wire = wire(token);
        return () -> {
            var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000);
            var records = MemoryRecords.withRecords(
                    Compression.NONE, new SimpleRecord(System.currentTimeMillis(), new byte[RECORD_BYTES]));
            request.topicData()
                    .add(new ProduceRequestData.TopicProduceData()
                            .setName(WRITTEN)
                            .setPartitionData(
                                    List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
            return wire.ask(ApiKeys.PRODUCE, 9, request).errorCounts().containsKey(Errors.NONE) ? RECORD_BYTES : 0;
        };
    }

    Client kafkaFetch(String token) throws Exception {
        var wire = wire(token);
        var request = new FetchRequestData().setMaxBytes(RECORD_BYTES);
        request.topics()
                .add(new FetchRequestData.FetchTopic()
                        .setTopic(READ)
                        .setPartitions(
                                List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(RECORD_BYTES))));
        return () -> {
            var answer =
                    (FetchResponseData) wire.ask(ApiKeys.FETCH, 12, request).data();
            return answer.responses()
                    .getFirst()
                    .partitions()
                    .getFirst()
                    .records()
                    .sizeInBytes();
        };
    }

    Client kafkaMetadata(String token) throws Exception {
        var wire = wire(token);
        return () -> {
            wire.ask(ApiKeys.METADATA, 12, new MetadataRequestData());
            return 1;
        };
    }

    @Override
    public void close() throws IOException {
        http.shutdownNow();
        for (var wire : wires) {
            wire.reset();
        }
    }
}
