package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.TakeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archive's cache has room for one record, and another reader takes that room before each take.
class EvictedJobsTest {
    private static final List<String> TOPICS = List.of("jobs", "shared", "rival");

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder.resolve("node"))
                .with(
                        ArchiveKeys.ARCHIVE_URL,
                        Files.createDirectory(folder.resolve("store")).toString())
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "100")
                .with(ArchiveKeys.ARCHIVE_CACHE_BYTES, "1MiB")
                .start();
        for (var topic : TOPICS) {
            node.create(topic, 1, Map.of("remote.storage.enable", "true", "local.retention.bytes", "0"));
            var put = PutRequest.newBuilder().setTopic(topic);
            put.addRecordsBuilder().setValue(ByteString.copyFrom(new byte[600_000]));
            var _ = QueueServiceGrpc.newBlockingStub(node.channel).put(put.build());
        }
        for (var topic : TOPICS) {
            var log = folder.resolve("node/partitions/" + topic + "-0");
            await(() -> Files.exists(log) && Files.notExists(log.resolve("00000000000000000000.log")));
        }
    }

    @Test
    void aTakeWaitsForTheDownloadOfItsJob() {
        node.client().queues().create("jobs");
        await(EvictedJobsTest::takesAndReleases);

        await(() -> evicts() && takesAndReleases());
    }

    @Test
    void aShareFetchWaitsForTheDownloadOfItsRecord() throws Exception {
        ShareClients.configure(node, "shared", "share.auto.offset.reset=earliest");
        try (var member = ShareWire.joined(node, "shared")) {
            await(() -> acquires(member));
            assertEquals(Errors.NONE, member.acknowledge(ShareWire.batch(0, 0, AcknowledgeType.RELEASE)));

            await(() -> evicts() && acquires(member));
        }
    }

    private static boolean acquires(ShareWire member) throws IOException {
        return !ShareWire.partition(member.ask(member.next(1)))
                .acquiredRecords()
                .isEmpty();
    }

    private static boolean takesAndReleases() {
        var queues = QueueServiceGrpc.newBlockingStub(node.channel);
        var taken = queues.take(TakeRequest.newBuilder()
                .setQueue("jobs")
                .setMaxWait(ProtoTimes.duration(0))
                .build());
        for (var job : taken.getJobsList()) {
            var release = SettleRequest.newBuilder().setQueue("jobs");
            release.addSettlementsBuilder().setReceipt(job.getReceipt()).setOutcome(JobOutcome.JOB_OUTCOME_RELEASE);
            assertEquals(0, queues.settle(release.build()).getRefusedCount());
        }
        return taken.getJobsCount() > 0;
    }

    private static boolean evicts() {
        var fetch = FetchRequest.newBuilder();
        fetch.addPartitionsBuilder().setTopic("rival");
        return node.consumer().fetch(fetch.build()).getPartitions(0).getNextOffset() == 1;
    }
}
