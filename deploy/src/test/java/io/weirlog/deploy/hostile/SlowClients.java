package io.weirlog.deploy.hostile;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.internal.v1.Caller;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import io.weirlog.wire.Problems;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;

/// Large, valid requests from several addresses, which hold back their ends until [#finish]. The outcome of each says
/// whether it was served, and fails unless a refusal is retriable.
final class SlowClients implements AutoCloseable {
    static final String TOPIC = "slow";
    static final String CLUSTER = "overload";
    private static final int VALUE_BYTES = 4_000_000;

    /// The values of the acknowledged records, by offset.
    final Map<Long, ByteString> acknowledged = new ConcurrentHashMap<>();

    private final CompletableFuture<Boolean> finishing = new CompletableFuture<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();

    /// Begins one more request of a kind, on a new connection.
    interface Sender {
        Future<Boolean> send() throws IOException;
    }

    private interface Answer {
        boolean isServed(DataInputStream input) throws IOException;
    }

    Sender appends(int port, String letter) {
        var value = ByteString.copyFromUtf8(letter.repeat(VALUE_BYTES));
        var request = AppendRequest.newBuilder()
                .setTopic(TOPIC)
                .setPartition(0)
                .setRecords(
                        RecordList.newBuilder().addRecords(Record.newBuilder().setValue(value)))
                .build();
        return () -> call(port, ProducerServiceGrpc.getAppendMethod(), request, answer -> {
            var result = answer.getResults(0);
            return result.hasFailure()
                    ? refused(result.getFailure().getProblem())
                    : appended(result.getAppended().getBaseOffset(), value);
        });
    }

    /// These requests are complete, but their answers stay unread.
    Sender fetches(int port, long offset) {
        var partition =
                FetchPartition.newBuilder().setTopic(TOPIC).setOffset(offset).setMaxRecords(1);
        var request = FetchRequest.newBuilder().addPartitions(partition).build();
        return () -> call(port, ConsumerServiceGrpc.getFetchMethod(), request, answer -> {
            var read = answer.getPartitions(0);
            if (read.hasProblem()) {
                return refused(read.getProblem());
            }
            assertEquals(
                    acknowledged.get(offset), read.getRecords().getRecords(0).getValue());
            return true;
        });
    }

    Sender produces(int port) {
        var value = ByteString.copyFromUtf8("k".repeat(VALUE_BYTES));
        var partition = new ProduceRequestData.PartitionProduceData()
                .setRecords(MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(System.currentTimeMillis(), value.toByteArray())));
        var data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData().setName(TOPIC).setPartitionData(List.of(partition)));
        var header = new RequestHeader(ApiKeys.PRODUCE, (short) 9, "slow", 1);
        var body = new ProduceRequest(data, header.apiVersion()).serializeWithHeader(header);
        var frame = ByteBuffer.allocate(4 + body.remaining())
                .putInt(body.remaining())
                .put(body);
        return () -> send(port, frame.array(), input -> {
            var answer = (ProduceResponse)
                    AbstractResponse.parseResponse(ByteBuffer.wrap(input.readNBytes(input.readInt())), header);
            var result = answer.data()
                    .responses()
                    .iterator()
                    .next()
                    .partitionResponses()
                    .getFirst();
            if (result.errorCode() == 0) {
                return appended(result.baseOffset(), value);
            }
            assertInstanceOf(
                    RetriableException.class, Errors.forCode(result.errorCode()).exception());
            return false;
        });
    }

    Sender posts(int port, String path, String body) {
        var request = httpRequest(path, body);
        return () -> send(port, request, input -> {
            var status = new String(input.readNBytes("HTTP/1.1 200".length()), US_ASCII);
            assertTrue(status.matches("HTTP/1.1 (200|429)"), path + ": " + status);
            return status.endsWith("200");
        });
    }

    /// @param body empty for a GET
    static byte[] httpRequest(String path, String body) {
        return ((body.isEmpty() ? "GET " : "POST ") + path + " HTTP/1.1\r\nHost: localhost\r\n"
                        + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(US_ASCII);
    }

    private boolean appended(long offset, ByteString value) {
        assertNull(acknowledged.put(offset, value), "two records at one offset");
        return true;
    }

    private static boolean refused(Problem problem) {
        assertEquals(ErrorReason.ERROR_REASON_OVERLOADED, problem.getReason(), problem::toString);
        assertTrue(problem.hasRetryDelay(), problem::toString);
        return false;
    }

    private String nextAddress() {
        return "127.0.0." + (2 + (channels.size() + sockets.size()) % 8);
    }

    private Future<Boolean> send(int port, byte[] request, Answer answer) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByName(nextAddress()), 0);
        sockets.add(socket);
        // The reader reports a broken connection, unless a refusal has come first.
        var _ = threads.submit(() -> {
            socket.getOutputStream().write(request, 0, request.length - 1);
            finishing.get();
            socket.getOutputStream().write(request[request.length - 1]);
            return true;
        });
        return threads.submit(() -> answer.isServed(new DataInputStream(socket.getInputStream())));
    }

    private <Q, R> Future<Boolean> call(
            int port, MethodDescriptor<Q, R> method, Q request, Function<R, Boolean> isServed) {
        channels.add(HeavyCalls.channel(nextAddress(), new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        // A unary call would send nothing before its end.
        var streaming = method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING);
        var call = channels.getLast().newCall(streaming.build(), CallOptions.DEFAULT);
        var answer = new CompletableFuture<R>();
        var headers = new Metadata();
        // The port for nodes takes the call as one that another broker forwards.
        var caller = Caller.newBuilder().setClusterId(CLUSTER).setFromNodeId(2).setToNodeId(1);
        headers.put(
                Metadata.Key.of("weirlog-caller-bin", Metadata.BINARY_BYTE_MARSHALLER),
                caller.build().toByteArray());
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R message) {
                        answer.complete(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.completeExceptionally(status.asRuntimeException(trailers));
                    }
                },
                headers);
        call.sendMessage(request);
        if (request instanceof FetchRequest) {
            call.halfClose();
        } else {
            await("the append is sent", () -> call.isReady() || answer.isDone());
            var _ = finishing.thenRun(call::halfClose);
        }
        var _ = finishing.thenRun(() -> call.request(1));
        return answer.handle((message, failure) ->
                failure == null ? isServed.apply(message) : refused(Problems.fromThrowable(failure)));
    }

    /// Ends all requests at once. Later ones hold nothing back.
    void finish() {
        finishing.complete(true);
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        channels.forEach(ManagedChannel::shutdownNow);
        for (var socket : sockets) {
            socket.close();
        }
    }
}
