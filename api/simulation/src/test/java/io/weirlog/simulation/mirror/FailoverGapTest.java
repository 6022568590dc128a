package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.TrashRestore;
import io.weirlog.common.OffsetGaps;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.JobOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The offsets that a failover skips.
@Tag("slow")
@VirtualTime
@SuppressWarnings("NullAway.Init")
class FailoverGapTest {
    private TwoSites sites;
    private VirtualNode a;
    private VirtualNode b;

    @BeforeEach
    void start() {
        sites = new TwoSites();
        a = sites.a.node(1);
        b = sites.b.node(1);
        a.create("orders", 1);
        a.append("orders", 0, values(10));
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void anOffsetThatWasStoredInTheLostSiteSkipsNoNewRecord() throws Exception {
        copy();
        a.append("orders", 0, values(50));

        sites.promote(sites.b, true);
        b.append("orders", 0, values(80));

        assertEquals(List.of(values(80)), NodeCalls.values(b.fetch("orders", 0, 60)));
        assertEquals(
                10L + OffsetGaps.UNIT + 80,
                b.describe("orders").getPartitions(0).getHighWatermark());
        assertTrue(
                sites.notes.contains("topic 'orders' lacks the source's records from these offsets on: 0:10"),
                sites.notes::toString);
    }

    @Test
    void noLagAndNoCountOfJobsIncludesTheGapInEitherSite() throws Exception {
        a.groups().commitOffsets(SomeRequests.commitRequest("billing", "orders", 4));
        new TestQueue(a.channel, "orders").create(TestQueue.settings());
        copy();

        sites.promote(sites.b, true);
        assertWaiting(b, 0);
        // So many that the group's lag is estimated.
        b.append("orders", 0, values(2_000));
        assertWaiting(b, 2_000);

        sites.demote(sites.a);
        var back = sites.run(sites.b, sites.a);
        sites.awaitCheckpoint(back);
        assertEquals(2_010, back.progress().offsets().total());
        sites.demote(sites.b);
        sites.promote(sites.a, false);
        assertWaiting(a, 2_000);

        var queue = new TestQueue(a.channel, "orders");
        for (int done = 0; done < 2_010; ) {
            var jobs = queue.take(201);
            queue.settle(JobOutcome.JOB_OUTCOME_DONE, jobs);
            done += jobs.size();
        }
        var figures = queue.figures();
        assertEquals(
                List.of(0L, 0L, 2_010L, 2_010L),
                List.of(figures.getReady(), figures.getGone(), figures.getDone(), figures.getPut()));
    }

    @Test
    void aReaderAndARestoreCountOnlyTheRecords() throws Exception {
        copy();
        sites.promote(sites.b, true);
        b.append("orders", 0, values(80));
        b.deleteTopic("orders");
        var trash = b.client().trash();
        await(() -> trash.list("orders").getEntriesList().stream().anyMatch(entry -> entry.getRecords() == 90));

        var report = trash.restore(TrashRestore.of("orders"), Duration.ofMinutes(1), _ -> {});

        assertEquals(
                OffsetGaps.UNIT, report.topics().getFirst().getPartitions(0).getGapOffsets());
        var options = ConsumerOptions.builder()
                .partition("orders", 0, StartAt.earliest())
                .maxPollRecords(4);
        try (var consumer = b.client().consumer(options.build())) {
            for (int left = 90; left > 0; ) {
                left -= consumer.poll(Duration.ofSeconds(5)).size();
                assertEquals(left, b.client().metrics().lag());
            }
        }
    }

    private static void assertWaiting(VirtualNode node, long added) {
        var group = node.groups()
                .describeGroup(
                        DescribeGroupRequest.newBuilder().setGroupId("billing").build());
        assertEquals(6 + added, group.getLag().getRecords());
        var queue = new TestQueue(node.channel, "orders");
        await(() -> queue.figures().getReady() > 0);
        assertEquals(10 + added, queue.figures().getReady());
    }

    @Test
    void aFailoverBackSkipsTheOffsetsAfterAGapThatWasNotCopied() throws Exception {
        a.append("orders", 0, "copied");
        copy();
        a.append("orders", 0, values(5));
        sites.promote(sites.b, true);
        b.append("orders", 0, values(20));
        sites.demote(sites.a);
        try (var _ = sites.run(sites.b, sites.a)) {
            await(() -> sites.status(sites.a).topics().stream()
                    .anyMatch(topic -> topic.state().equals("stopped")));
        }

        sites.promote(sites.a, true);

        long end = a.describe("orders").getPartitions(0).getHighWatermark();
        assertEquals(16 + 2L * OffsetGaps.UNIT, end);
    }

    @Test
    void compactionTheArchiveAndARestartKeepTheRecordsAroundTwoGaps() throws Exception {
        sites.close();
        sites = new TwoSites(archived(), archived());
        a = sites.a.node(1);
        await(() -> a.image().archivePrefix().isPresent()
                && sites.b.node(1).image().archivePrefix().isPresent());
        a.create("orders", 1, Map.of("local.retention.bytes", "1", "segment.ms", "500"));
        a.create(
                "table", 1, Map.of("cleanup.policy", "compact", "segment.ms", "500", "min.cleanable.dirty.ratio", "0"));
        writeKeys(a, "kept", "changed");
        copy();
        sites.promote(sites.b, true);
        writeKeys(sites.b.node(1), "changed", "between");
        sites.demote(sites.a);
        try (var back = sites.run(sites.b, sites.a)) {
            sites.awaitCheckpoint(back);
        }
        sites.promote(sites.a, true);
        long secondMillis = Instant.now().toEpochMilli();
        long afterGaps = a.describe("orders").getPartitions(0).getHighWatermark();
        assertTrue(afterGaps >= 2L * OffsetGaps.UNIT, () -> "offset " + afterGaps);
        for (var key : List.of("changed", "late", "last")) {
            writeKeys(a, key);
            sites.a.runFor(Duration.ofSeconds(1));
        }
        sites.a.runFor(Duration.ofSeconds(3));

        sites.a.crash(1);
        sites.a.start(1);

        a = sites.a.node(1);
        assertEquals(List.of("kept", "between", "changed", "late", "last"), TwoSites.allValues(a, "table"));
        assertEquals(
                List.of("kept", "changed", "changed", "between", "changed", "late", "last"),
                TwoSites.allValues(a, "orders"));
        for (var topic : List.of("orders", "table")) {
            var found = a.client()
                    .admin()
                    .listOffsets(
                            List.of(new PartitionRef(topic, 0)), StartAt.timestamp(Instant.ofEpochMilli(secondMillis)));
            assertEquals(OptionalLong.of(afterGaps), found.getFirst().offset());
        }
    }

    private static VirtualCluster archived() {
        return new VirtualCluster(1, 1)
                .withArchive(new FaultyStore())
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "1000")
                .with(StorageKeys.LOG_CLEANER_BACKOFF_MS, "200");
    }

    private static void writeKeys(VirtualNode node, String... keys) {
        for (var key : keys) {
            var bytes = ByteString.copyFromUtf8(key);
            var record = SomeRequests.listOf(
                    io.weirlog.v1.Record.newBuilder().setKey(bytes).setValue(bytes));
            List.of("orders", "table")
                    .forEach(topic -> node.producer().append(SomeRequests.appendRequest(topic, 0, record)));
        }
    }

    private void copy() throws Exception {
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
        }
    }

    private static String[] values(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).toArray(String[]::new);
    }
}
