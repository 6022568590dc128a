package io.weirlog.simulation.cluster;

import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static io.weirlog.server.fixture.SomeRequests.readerOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.weirlog.server.StreamProbe;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.Compression;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Records that compression makes a hundred times smaller, for clients that take messages of 4 MiB, as gRPC does if
/// it is told nothing else: at their leader, and through another broker.
@Tag("slow")
@VirtualTime
class CompressedReadTest {
    private static final String TOPIC = "logs";
    private static final int RECORDS = 12;
    private static final int RECORD_BYTES = 800_000;

    private VirtualCluster cluster;

    @BeforeEach
    void write() {
        cluster = new VirtualCluster(2, 1).with(RequestKeys.MAX_REQUEST_BYTES, "16MiB");
        cluster.start(1, 2);
        cluster.node(1).createOn(TOPIC, 2);
        var records = RecordList.newBuilder();
        for (int i = 0; i < RECORDS; i++) {
            records.addRecords(Record.newBuilder().setValue(ByteString.copyFrom(new byte[RECORD_BYTES])));
        }
        cluster.node(2)
                .producer()
                .append(AppendRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setPartition(0)
                        .setCompression(Compression.COMPRESSION_ZSTD)
                        .setRecords(records)
                        .build());
    }

    /// A simulated channel has no limit of its own.
    private static void assertFits(MessageLite message) {
        assertTrue(message.getSerializedSize() <= 4 << 20, message.getSerializedSize() + " bytes");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void fetched(int node) {
        long offset = 0;
        while (offset < RECORDS) {
            var request = FetchRequest.newBuilder();
            request.addPartitionsBuilder().setTopic(TOPIC).setOffset(offset);
            var response = cluster.node(node).consumer().fetch(request.build());
            assertFits(response);
            var found = response.getPartitions(0);
            assertFalse(found.hasProblem(), found::toString);
            for (var record : found.getRecords().getRecordsList()) {
                assertEquals(offset++, record.getOffset());
            }
            assertEquals(offset, found.getNextOffset());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void consumed(int node) throws Exception {
        var responses = new StreamProbe<ConsumeResponse>();
        ConsumerServiceGrpc.newStub(cluster.node(node).channel)
                .consume(responses)
                .onNext(openConsume(readerOf(TOPIC).setCredit(creditOf(1_000, 1 << 30))));
        long offset = 0;
        while (offset < RECORDS) {
            var response = responses.next(ConsumeResponse::hasBatch);
            assertFits(response);
            var batch = response.getBatch();
            for (var record : batch.getRecords().getRecordsList()) {
                assertEquals(offset++, record.getOffset());
            }
            assertEquals(offset, batch.getNextOffset());
        }
    }
}
