package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertProblem;
import static io.weirlog.server.restore.RestoreScene.records;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.RestoreReport;
import io.weirlog.client.TrashRestore;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.MissingCause;
import io.weirlog.v1.MissingRange;
import io.weirlog.v1.TrashEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Restores from the trash of three nodes whose disks are nearly full.
@Tag("slow")
@VirtualTime
class RestoreRoomTest extends TrashCalls {
    private static final int RECORD_BYTES = 200_000;
    /// Takes five records.
    private static final int SEGMENT_BYTES = 1_100_000;

    private SmallDisks disks;

    @BeforeEach
    void start() {
        var stopped = new VirtualCluster(3, 1);
        disks = new SmallDisks(stopped, 1, 2, 3);
        start(stopped);
    }

    @Test
    void aFifthOfACopyIsEnoughAndNoOtherEntryLosesARecord() {
        var older = deleted("older", SEGMENT_BYTES, 10, 1, 2, 3);
        var expected = deleted("fifth", SEGMENT_BYTES, 40, 2, 3, 1);
        disks.leaveRoom(8 * RECORD_BYTES, 1, 2, 3);

        var report = restored(TrashRestore.of("fifth"));

        assertSame(expected, "fifth");
        assertEquals(0, evictedBytes());
        assertTrue(report.notes().toString().contains("frees the entry's segments"), report::toString);
        assertEquals(List.of(2, 3, 1), node.describe("fifth").getPartitions(0).getReplicasList());
        disks.enlarge();
        restored(TrashRestore.of("older"));
        assertSame(older, "older");
    }

    @Test
    void aSegmentThatIsLargerThanTheRoomIsRefusedAndStaysWhole() {
        var expected = deleted("whole", 100 * SEGMENT_BYTES, 40, 1, 2, 3);
        disks.leaveRoom(8 * RECORD_BYTES, 2);

        assertProblem("one segment of partition 0 has", restore(TrashRestore.of("whole")));

        assertEquals("", entry("whole").getRestoringAs());
        disks.enlarge();
        restored(TrashRestore.of("whole"));
        assertSame(expected, "whole");
    }

    @Test
    void aCopyAvoidsABrokerWithoutRoomIfAnotherHasIt() {
        var expected = deleted("moved", 100 * SEGMENT_BYTES, 10, 2);
        disks.leaveRoom(RECORD_BYTES, 1, 2);

        restored(TrashRestore.of("moved"));

        assertSame(expected, "moved");
        assertEquals(List.of(3), node.describe("moved").getPartitions(0).getReplicasList());
    }

    @Test
    void partitionsOfOneSegmentEachNeedTheRoomOfOne() {
        fill("many", 6, 100 * SEGMENT_BYTES, 5, 1, 2, 3);
        var expected = records(client, "many");
        client.admin().deleteTopic("many");
        await(() -> entry("many").getRecords() == 30);
        disks.leaveRoom(8 * RECORD_BYTES, 1, 2, 3);

        restored(TrashRestore.of("many"));

        assertSame(expected, "many");
        assertEquals(0, evictedBytes());
    }

    @Test
    void anInterruptedRestoreContinuesAndSoDoesOneWhoseCopyWasDeleted() {
        var expected = deleted("twice", SEGMENT_BYTES, 60, 1, 2, 3);
        var id = entry("twice").getId();
        // The deleted copy and the source both have a part of one segment.
        disks.leaveRoom(10 * RECORD_BYTES, 1, 2, 3);

        interruptAt(id, 18);
        assertTrue(entry(id).getComplete(), "the copy has what the entry lacks");
        interruptAt(id, 37);
        client.admin().deleteTopic("twice");
        disks.fillUpWhen("", Long.MAX_VALUE);
        assertTrue(entry(id).getComplete(), "the deleted copy has what the entry lacks");
        assertEquals(60, entry(id).getRecords());
        restored(TrashRestore.of(id));

        assertSame(expected, "twice");
        assertEquals(0, evictedBytes());
    }

    /// Lets the restore run out of room once it has copied this many records, and then ends its call.
    private void interruptAt(String id, int records) {
        long before = entry(id).getRecords();
        disks.fillUpWhen("twice-0", (long) records * RECORD_BYTES);
        assertThrows(
                IllegalStateException.class,
                () -> client.trash().restore(TrashRestore.of(id), TIMEOUT, _ -> {
                    if (entry(id).getRecords() <= 60 - records + 5) {
                        throw new IllegalStateException("interrupted");
                    }
                }));
        assertTrue(entry(id).getRecords() < before, "the restore has freed segments");
    }

    @Test
    void deletedRecordsOfALiveTopicComeBackInLittleRoomAndLeaveNoEntry() {
        fill("live", 1, SEGMENT_BYTES, 45, 1, 2, 3);
        var expected = records(client, "live");
        deleteBefore("live", 40);
        disks.leaveRoom(8 * RECORD_BYTES, 1, 2, 3);

        restored(TrashRestore.of("live"));

        expected.removeAll(records(client, "live"));
        assertSame(expected, "live.restored");
        assertEquals(0, evictedBytes());
        assertEquals(List.of(), client.trash().list("live").getEntriesList());
    }

    @Test
    void evictedRecordsMakeAnEntryIncompleteAndTheRestoreNamesThem() {
        fill("short", 1, SEGMENT_BYTES, 45, 1, 2, 3);
        deleteBefore("short", 40);
        disks.leaveRoom(-19 * RECORD_BYTES, 1, 2, 3);
        await(() -> entry("short").getRecords() == 20);

        assertFalse(entry("short").getComplete());
        assertProblem("--accept-loss", restore(TrashRestore.of("short")));
        assertProblem(
                "the entry stays in the trash", restore(TrashRestore.of("short").acceptingLoss()));
        disks.enlarge();
        var report = restored(TrashRestore.of("short").acceptingLoss());

        var lost = MissingRange.newBuilder().setEndOffset(20).setCause(MissingCause.MISSING_CAUSE_LOST);
        assertEquals(
                List.of(lost.build()),
                report.topics().getFirst().getPartitions(0).getMissingList());
        assertEquals(20, records(client, "short.restored").size());
        assertEquals(20, entry("short").getRecords());
    }

    private void fill(String topic, int partitions, int segmentBytes, int count, Integer... brokers) {
        var request = CreateTopicRequest.newBuilder()
                .setName(topic)
                .putConfigs("segment.bytes", Integer.toString(segmentBytes));
        IntStream.range(0, partitions).forEach(_ -> request.addReplicasBuilder().addAllBrokerIds(List.of(brokers)));
        node.admin().createTopic(request.build());
        for (int i = 0; i < partitions * count; i++) {
            node.append(topic, i % partitions, i + "x".repeat(RECORD_BYTES));
        }
    }

    private Set<String> deleted(String topic, int segmentBytes, int count, Integer... brokers) {
        fill(topic, 1, segmentBytes, count, brokers);
        var records = records(client, topic);
        client.admin().deleteTopic(topic);
        await(() -> entry(topic).getRecords() == count);
        return records;
    }

    private void deleteBefore(String topic, long offset) {
        client.admin().deleteRecords(Map.of(new PartitionRef(topic, 0), offset));
        await(() -> entry(topic).getDiskBytes() > 3 * offset * RECORD_BYTES);
    }

    /// Compares hashes, so that a failure does not print the large values.
    private void assertSame(Set<String> expected, String topic) {
        assertEquals(hashes(expected), hashes(records(client, topic)));
    }

    private static Set<Integer> hashes(Set<String> records) {
        return records.stream().map(String::hashCode).collect(Collectors.toSet());
    }

    private double evictedBytes() {
        return IntStream.rangeClosed(1, 3)
                .mapToDouble(id -> cluster.node(id)
                        .samples("weirlog_data_directory_trash_evicted_bytes_total", "")
                        .sum())
                .sum();
    }

    private TrashEntry entry(String topic) {
        return client.trash().list(topic).getEntries(0);
    }

    private RestoreReport restore(TrashRestore restore) {
        return client.trash().restore(restore, TIMEOUT, _ -> {});
    }

    private RestoreReport restored(TrashRestore restore) {
        var report = restore(restore);
        assertEquals(List.of(), report.problems());
        return report;
    }
}
