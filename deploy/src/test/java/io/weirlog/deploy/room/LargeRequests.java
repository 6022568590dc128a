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

    /// The records of 1,000 bytes in one append. The last size nearly fills the default of `max.request.bytes`.
    private static final List<Integer> SIZES = List.of(1_000, 2_000, 4_000, 8_000);

    private final Clients clients;
    private final long servedRecordsMax;

    private interface Request {
        void send() throws IOException;
    }

    /// Stores a small batch that unpacks to each of the sizes.
    LargeRequests(Clients clients, long heapBytes) throws IOException {
        this.servedRecordsMax = heapBytes / 128 / 1_000;
        this.clients = clients;
        clients.createTopic(BULK, BULK_PARTITIONS, Map.of("durability", "page-cache"));
        for (int records : SIZES) {
            clients.createTopic(PACKED + records, 1, Map.of());
            appendPacked(records);
        }
        produce(clients.socket());
    }

    /// Sends all kinds at once, for each size. Each gets its answer or a retriable refusal. Counts the refusals.
    List<Integer> sendTogether() throws Exception {
        var refused = new ArrayList<Integer>();
        for (int records : SIZES) {
            refused.add(sendTogether(records));
        }
        return refused;
    }

    private int sendTogether(int records) throws Exception {
        var requests = new ArrayList<Request>();
        for (int i = 0; i < OF_EACH_KIND; i++) {
            var writing = clients.sockets().get(i);
            var asking = clients.sockets().get(OF_EACH_KIND + i);
            requests.addAll(List.of(
                    () -> produce(writing),
                    () -> askForAll(asking),
                    () -> appendPacked(records),
                    () -> appendPacked(records, "gzip"),
                    () -> readPacked(records)));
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

    /// Sends one of each kind, one after the other. A full node serves up to a 128th of its heap, as the page on
    /// sizing says, and may refuse more.
    void sendAlone() throws Exception {
        produce(clients.socket());
        askForAll(clients.socket());
        for (int records : SIZES) {
            for (var request : List.<Request>of(
                    () -> appendPacked(records), () -> appendPacked(records, "gzip"), () -> readPacked(records))) {
                if (records <= servedRecordsMax) {
                    request.send();
                } else {
                    var _ = isRefused(request).call();
                }
            }
        }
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

    private void appendPacked(int records) {
        appendPacked(records, "identity");
    }

    /// @param encoding gRPC's compression of the whole request
    private void appendPacked(int records, String encoding) {
        var record = Record.newBuilder().setValue(ByteString.copyFrom(new byte[1_000]));
        var request = AppendRequest.newBuilder()
                .setTopic(PACKED + records)
                .setPartition(0)
                .setCompression(Compression.COMPRESSION_ZSTD)
                .setRecords(RecordList.newBuilder().addAllRecords(Collections.nCopies(records, record.build())))
                .build();
        var _ = orAnswer(() -> {
            var answer = ProducerServiceGrpc.newBlockingStub(clients.channel())
                    .withCompression(encoding)
                    .append(request);
            for (var result : answer.getResultsList()) {
                if (!result.hasAppended()) {
                    throw Problems.toStatus(result.getFailure().getProblem());
                }
            }
            return answer;
        });
    }

    private void readPacked(int records) {
        var request = FetchRequest.newBuilder()
                .setMaxBytes(16 << 20)
                .addPartitions(
                        FetchPartition.newBuilder().setTopic(PACKED + records).setMaxBytes(16 << 20))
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
