package io.weirlog.deploy.room;

import static io.weirlog.deploy.room.Refusal.orAnswer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.Compression;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;

/// Valid requests that each need megabytes for a moment.
final class LargeRequests {
    private static final String PACKED = "packed";
    private static final String BULK = "bulk";
    private static final int BULK_PARTITIONS = 7;
    private static final int OF_EACH_KIND = 8;

    private final Clients clients;
    private final int records;

    private interface Request {
        void send() throws IOException;
    }

    /// Stores a small batch that unpacks to a 128th of the heap, as the page on sizing allows, but at most to 4 MB.
    /// With twice as much, an overdrawn heap of 128 MiB runs out, because G1 gives each large array whole regions.
    LargeRequests(Clients clients, long heapBytes) throws IOException {
        this.records = (int) Math.min(4_000, heapBytes / 128 / 1_000);
        this.clients = clients;
        clients.createTopic(PACKED, 1, Map.of());
        clients.createTopic(BULK, BULK_PARTITIONS, Map.of("durability", "page-cache"));
        appendPacked();
        produce(clients.socket());
    }

    /// Sends them all at once. Each gets its answer or a retriable refusal. Returns the number of refusals.
    int sendTogether() throws Exception {
        var requests = new ArrayList<Request>();
        for (int i = 0; i < OF_EACH_KIND; i++) {
            var writing = clients.sockets().get(i);
            var asking = clients.sockets().get(OF_EACH_KIND + i);
            requests.addAll(
                    List.of(() -> produce(writing), () -> askForAll(asking), this::appendPacked, this::readPacked));
        }
        int refused = 0;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var outcome : threads.invokeAll(
                    requests.stream().map(LargeRequests::isRefused).toList())) {
                refused += outcome.get() ? 1 : 0;
            }
        }
        return refused;
    }

    /// Sends one of each kind, one after the other. None may be refused.
    void sendAlone() throws IOException {
        produce(clients.socket());
        askForAll(clients.socket());
        appendPacked();
        readPacked();
    }

    private static Callable<Boolean> isRefused(Request request) {
        return () -> {
            try {
                request.send();
                return false;
            } catch (Refusal e) {
                return true;
            }
        };
    }

    private void produce(KafkaSocket socket) throws IOException {
        clients.written.append(socket, BULK, BULK_PARTITIONS, Written.NO_PRODUCER, 0, 1_000_000);
    }

    private static void askForAll(KafkaSocket socket) throws IOException {
        var answer = socket.ask(new MetadataRequestData().setTopics(null), 12, MetadataResponseData.class);
        assertFalse(answer.topics().isEmpty());
    }

    private void appendPacked() {
        var record = Record.newBuilder().setValue(ByteString.copyFrom(new byte[1_000]));
        var request = AppendRequest.newBuilder()
                .setTopic(PACKED)
                .setPartition(0)
                .setCompression(Compression.COMPRESSION_ZSTD)
                .setRecords(RecordList.newBuilder().addAllRecords(Collections.nCopies(records, record.build())))
                .build();
        var _ = orAnswer(() -> {
            var answer = ProducerServiceGrpc.newBlockingStub(clients.channel()).append(request);
            for (var result : answer.getResultsList()) {
                if (!result.hasAppended()) {
                    throw Problems.toStatus(result.getFailure().getProblem());
                }
            }
            return answer;
        });
    }

    private void readPacked() {
        var request = FetchRequest.newBuilder()
                .setMaxBytes(16 << 20)
                .addPartitions(FetchPartition.newBuilder().setTopic(PACKED).setMaxBytes(16 << 20))
                .build();
        var fetched = orAnswer(() -> {
            var answer = ConsumerServiceGrpc.newBlockingStub(clients.channel())
                    .fetch(request)
                    .getPartitions(0);
            if (answer.hasProblem()) {
                throw Problems.toStatus(answer.getProblem());
            }
            return answer;
        });
        assertEquals(1_000, fetched.getRecords().getRecords(0).getValue().size());
    }
}
