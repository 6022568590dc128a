package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerRecord;
import io.weirlog.mirror.copy.Comparisons;
import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.core.LaneEvent;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.request.ProblemException;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ElectionKind;
import io.weirlog.v1.PartitionRef;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.*;

/// When a copy counts as equal to its source. Most tests write both logs themselves, so their epochs are equal.
@Tag("slow")
@VirtualTime
@SuppressWarnings("NullAway.Init") // The clusters exist only in virtual time.
class MirrorComparisonsTest {
    private static final String TOPIC = "t";
    private static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy", "compact",
            "segment.ms", "60000",
            "delete.retention.ms", "1000",
            "min.cleanable.dirty.ratio", "0.0");

    private TwoSites sites;
    private long timeMillis;

    @AfterEach
    void stop() {
        sites.close();
    }

    private void start(Map<String, String> configs) {
        start(new VirtualCluster(1, 1));
        sites.a.node(1).create(TOPIC, 1, configs);
        sites.b.node(1).create(TOPIC, 1, configs);
    }

    private void start(VirtualCluster source) {
        sites = new TwoSites(source, new VirtualCluster(1, 1));
        timeMillis = Instant.now().toEpochMilli();
    }

    @Test
    void aSourceFromASnapshotDiffersAlthoughItsEpochIsEqual() {
        start(Map.of());
        assertEqual(0, compare(checked(0)));
        both("a", "b", "c");
        assertEqual(3, compare(checked(3)));

        write(sites.b, "only copied");
        assertDiverged("partition 0 ends at offset 3 in the source, and at 4 in the copy", compare(checked(4)));
        write(sites.a, "another", "and more");
        var other = "partition 0 has another record at offset 3 in the source, and the copy ends at offset 4";
        assertDiverged(other, compare(checked(4)));
        assertDiverged(other, compare(checked(0)));
        assertDiverged(other, compare(checked(9)));
    }

    @Test
    void abortedRecordsDoNotCountAndDoNotHideEarlierOnes() {
        start(Map.of());
        both("a");
        abort(sites.a, "x", 100);
        abort(sites.b, "y", 100);
        assertEqual(102, compare(checked(102)));

        write(sites.a, "b");
        write(sites.b, "c");
        abort(sites.a, "x", 100);
        abort(sites.b, "y", 100);
        assertDiverged("another record at offset 102", compare(checked(204)));
    }

    @Test
    void aRecordOnOneSideDiffersUnlessItIsDeletedOrUndecided() {
        start(Map.of());
        both("a");
        write(sites.b, "b", "c");
        var transaction = begin(sites.a, "b", 2);
        var doubt = assertThrows(ProblemException.class, () -> compare(checked(3)));
        assertTrue(RestoreProblems.isTransient(doubt.problem()), doubt::getMessage);
        assertTrue(doubt.getMessage().contains("a transaction is open"), doubt::getMessage);

        transaction.run();
        assertDiverged("a record at offset 1 only in the copy", compare(checked(3)));
        write(sites.b, "d");
        var reversed = new Comparisons(sites.site(sites.b), sites.site(sites.a));
        var lane = new Lane(1, 0, view(sites.b), view(sites.a));
        assertDiverged("a record at offset 1 only in the source", reversed.records(lane, checked(4)));

        var _ = sites.a.node(1).admin().deleteRecords(SomeRequests.deletionRequest(TOPIC, 4));
        both("e");
        assertEqual(5, compare(checked(1)));
    }

    @Test
    void aComparisonReadsAllPagesSinceTheCheckedOffset() {
        start(Map.of());
        var large = "x".repeat(400_000);
        both(large, large, large, large, large, large);
        assertEqual(6, compare(checked(0)));
        write(sites.a, "a");
        write(sites.b, "b");
        both(Collections.nCopies(20, "equal").toArray(String[]::new));
        assertDiverged("another record at offset 6", compare(checked(0)));
    }

    @Test
    void compactionMayRemoveRecordsAndAnOldViewOfItDecidesNothing() {
        start(Map.of());
        var old = lane();
        sites.a.node(1).deleteTopic(TOPIC);
        sites.a.node(1).create(TOPIC, 1, COMPACTED);
        both("k=1", "k=2", "other=3");
        compact(sites.a, 0);

        assertEqual(3, compare(checked(3)));
        var now = view(sites.a);
        var uncompacted = new TopicView(TOPIC, now.id(), Map.of(), Set.of(), now.leaders());
        var lane = new Lane(7, 0, uncompacted, old.target());
        var result = comparisons().records(lane, checked(3));
        assertEqual(3, result);
        assertEquals(lane, result.lane());
        assertThrows(ProblemException.class, () -> comparisons().records(old, checked(3)));
        assertInstanceOf(LaneEvent.KeysEqual.class, comparisons().keys(lane(), 1));
        assertInstanceOf(LaneEvent.KeysEqual.class, comparisons().keys(lane(), 3));
    }

    @Test
    void aTombstoneThatTheCopyHasGotMeanwhileExcusesItsKey() {
        start(new VirtualCluster(1, 1));
        sites.a.node(1).create(TOPIC, 1, COMPACTED);
        sites.b.node(1).create(TOPIC, 1);
        both("k=1");
        write(sites.a, "k=", "other=2");
        compact(sites.a, 1);
        assertDiverged(
                "a key at offset 0 that the source has deleted", comparisons().keys(lane(), 1));
        write(sites.b, "k=");
        assertInstanceOf(LaneEvent.KeysEqual.class, comparisons().keys(lane(), 1));
    }

    @Test
    void aLagAboveTheRetentionOfTombstonesStopsTheTopic() throws Exception {
        start(new VirtualCluster(1, 1));
        sites.a.node(1).create(TOPIC, 1, COMPACTED);
        write(sites.a, "k=1");
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
        }
        write(sites.a, "k=", "other=2");
        compact(sites.a, 1);

        sites.run(sites.a, sites.b);
        awaitStopped("a key at offset 0 that the source has deleted");
    }

    @Test
    void nothingIsAppendedBehindRecordsThatAnUncleanElectionHasLost() throws Exception {
        start(new VirtualCluster(3, 1));
        sites.a.node(1).createOn(TOPIC, 2, 3);
        write(sites.a, "a");
        sites.a.stop(3);
        write(sites.a, "b", "c");
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
        }
        electTheShorterLog();
        write(sites.a, "x", "y", "z");

        sites.run(sites.a, sites.b);
        awaitStopped("another record at offset 1");
        assertEquals(List.of("a", "b", "c"), sites.b.node(1).values(TOPIC, 0));
    }

    @Test
    void aLostEpochCountsOnlyBelowTheEndOfTheCopy() {
        start(new VirtualCluster(3, 1));
        sites.a.node(1).createOn(TOPIC, 2, 3);
        sites.b.node(1).create(TOPIC, 1, COMPACTED);
        both("k=a");
        sites.a.stop(3);
        write(sites.a, "k=b");
        var checked = checked(2);
        electTheShorterLog();
        abort(sites.a, "x", 1);
        assertEquals(checked.getLeaderEpoch(), assertEqual(1, compare(checked)).getLeaderEpoch());

        // Only the epoch shows that the source has lost this record, and not compacted it.
        write(sites.b, "k=b");
        assertEqual(2, compare(checked(2)));
        assertDiverged("a record at offset 1 only in the copy", compare(checked));
    }

    @Test
    void aReplacedLeaderMakesNoCopyLookLonger() {
        start(new VirtualCluster(3, 3));
        sites.a.node(1).createOn(TOPIC, 3, 2, 1);
        sites.b.node(1).create(TOPIC, 1);
        both("a");
        var stale = lane();
        var comparisons = comparisons();
        for (int other : List.of(1, 2)) {
            sites.a.cut(3, other);
            sites.a.cut(other, 3);
        }
        await(() -> sites.a.node(1).describe(TOPIC).getPartitions(0).getLeader().getBrokerId() == 2);
        sites.a.runFor(Duration.ofSeconds(1));
        assertTrue(sites.a.node(2).append(TOPIC, 0, "b").getFirst().hasAppended());
        write(sites.b, "b");

        var doubt = assertThrows(ProblemException.class, () -> comparisons.records(stale, checked(0)));
        assertTrue(RestoreProblems.isTransient(doubt.problem()), doubt::getMessage);
    }

    private void electTheShorterLog() {
        sites.a.stop(2);
        sites.a.start(3);
        var request = ElectLeadersRequest.newBuilder()
                .setKind(ElectionKind.ELECTION_KIND_UNCLEAN)
                .addPartitions(PartitionRef.newBuilder().setTopic(TOPIC));
        var _ = sites.a.node(1).admin().electLeaders(request.build());
        sites.a.awaitServing();
    }

    private void awaitStopped(String reason) {
        await(
                () -> sites.status(sites.b).toString(),
                () -> sites.status(sites.b).topics().stream()
                        .anyMatch(one ->
                                one.state().equals("stopped") && one.reason().contains(reason)));
    }

    /// Adds records until compaction has removed all up to this offset.
    private void compact(VirtualCluster cluster, long last) {
        var node = cluster.node(1);
        await(() -> "no compaction", Duration.ofMinutes(20), () -> {
            cluster.runFor(Duration.ofSeconds(61));
            try (var producer = node.client().producer()) {
                producer.send(ProducerRecord.of(TOPIC, "filler", "")).join();
            }
            return node.fetchAvailable(TOPIC, 0, 0).getRecords().getRecords(0).getOffset() > last;
        });
    }

    private void both(String... records) {
        write(sites.a, records);
        write(sites.b, records);
    }

    /// Writes `VALUE`, `KEY=VALUE`, or `KEY=` for a tombstone, all with one timestamp.
    private void write(VirtualCluster cluster, String... records) {
        try (var producer = cluster.node(1).client().producer()) {
            for (var text : records) {
                int equals = text.indexOf('=');
                var key = equals < 0 ? null : text.substring(0, equals).getBytes(StandardCharsets.UTF_8);
                var value =
                        text.endsWith("=") ? null : text.substring(equals + 1).getBytes(StandardCharsets.UTF_8);
                producer.send(ProducerRecord.of(TOPIC, key, value)
                                .toPartition(0)
                                .at(timeMillis))
                        .join();
            }
        }
    }

    private static void abort(VirtualCluster cluster, String value, int count) {
        begin(cluster, value, count).run();
    }

    /// Leaves a transaction open, and returns its abort.
    private static Runnable begin(VirtualCluster cluster, String value, int count) {
        var node = cluster.node(1);
        var producer = node.transactions().initTransactions(SomeRequests.initRequest("writer"));
        var records = NodeCalls.records(Collections.nCopies(count, value).toArray(String[]::new));
        var result = node.producer().append(SomeRequests.transactionalAppend(TOPIC, records, "writer", producer));
        assertTrue(result.getResults(0).hasAppended(), result::toString);
        long end = node.fetch(TOPIC, 0, 0).getHighWatermark();
        return () -> {
            var _ = node.transactions().initTransactions(SomeRequests.initRequest("writer"));
            await(() -> node.fetch(TOPIC, 0, 0).getLastStableOffset() > end);
        };
    }

    /// Returns the offset with the epoch that the source's leader has now.
    private MirroredPartition checked(long offset) {
        int epoch = sites.a.node(1).describe(TOPIC).getPartitions(0).getLeaderEpoch();
        return MirroredPartition.newBuilder()
                .setCheckedOffset(offset)
                .setLeaderEpoch(epoch)
                .build();
    }

    private LaneEvent compare(MirroredPartition checked) {
        return comparisons().records(lane(), checked);
    }

    private Comparisons comparisons() {
        return new Comparisons(sites.site(sites.a), sites.site(sites.b));
    }

    private Lane lane() {
        return new Lane(1, 0, view(sites.a), view(sites.b));
    }

    private TopicView view(VirtualCluster cluster) {
        return Objects.requireNonNull(
                new Catalog(sites.site(cluster), TOPIC::equals).topics().get(TOPIC));
    }

    private static MirroredPartition assertEqual(long end, LaneEvent result) {
        var equal = assertInstanceOf(LaneEvent.Equal.class, result, result::toString)
                .end();
        assertEquals(end, equal.getCheckedOffset());
        assertEquals(end > 0, equal.hasLeaderEpoch());
        return equal;
    }

    private static void assertDiverged(String reason, LaneEvent result) {
        var found = assertInstanceOf(LaneEvent.Diverged.class, result, result::toString)
                .reason();
        assertTrue(found.contains(reason), found);
    }
}
