package io.weirlog.server;

import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static io.weirlog.server.fixture.SomeRequests.readerOf;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.Compression;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Records that compression makes a hundred times smaller, for clients that take messages of 4 MiB, as gRPC does if
/// it is told nothing else: at their leader, and through another broker.
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class CompressedReadTest {
    private static final String TOPIC = "logs";
    private static final int RECORDS = 12;
    private static final int RECORD_BYTES = 800_000;

    @AutoClose
    private TestCluster cluster;

    @BeforeAll
    void write(@TempDir Path folder) {
        cluster = new TestCluster(folder, 2, 1).with(RequestKeys.MAX_REQUEST_BYTES, "16MiB");
        cluster.start(1, 2);
        cluster.node(1).admin().createTopic(topicRequestOn(TOPIC, 2));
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

    private ManagedChannel channel(int node) {
        return Loopback.channel(cluster.node(node).node.clientPort());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void fetched(int node) {
        var channel = channel(node);
        try {
            var client = ConsumerServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
            long offset = 0;
            while (offset < RECORDS) {
                var found = client.fetch(FetchRequest.newBuilder()
                                .addPartitions(FetchPartition.newBuilder()
                                        .setTopic(TOPIC)
                                        .setOffset(offset))
                                // A forwarded fetch without a wait gives its leader only a second.
                                .setMinBytes(1)
                                .setMaxWait(ProtoTimes.duration(20_000))
                                .build())
                        .getPartitions(0);
                assertFalse(found.hasProblem(), found::toString);
                for (var record : found.getRecords().getRecordsList()) {
                    assertEquals(offset++, record.getOffset());
                }
                assertEquals(offset, found.getNextOffset());
            }
        } finally {
            channel.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void consumed(int node) throws Exception {
        var channel = channel(node);
        try {
            var responses = new StreamProbe<ConsumeResponse>();
            ConsumerServiceGrpc.newStub(channel)
                    .consume(responses)
                    .onNext(openConsume(readerOf(TOPIC).setCredit(creditOf(1_000, 1 << 30))));
            long offset = 0;
            while (offset < RECORDS) {
                var batch = responses.next(ConsumeResponse::hasBatch).getBatch();
                for (var record : batch.getRecords().getRecordsList()) {
                    assertEquals(offset++, record.getOffset());
                }
                assertEquals(offset, batch.getNextOffset());
            }
        } finally {
            channel.shutdownNow();
        }
    }
}
