package io.weirlog.server.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.ReadHistoryRequest;
import io.weirlog.replication.TopicTraffic.Totals;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.HistoryPoint;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RecentMetricsTest {
    private long slot = 1_000;
    private final RecentMetrics history =
            new RecentMetrics(() -> Instant.ofEpochMilli(slot * RecentMetrics.SLOT_MILLIS));

    private static TopicId topic(int number) {
        return new TopicId(new UUID(7, number));
    }

    private static ReadHistoryRequest.Builder all() {
        return ReadHistoryRequest.newBuilder().setAllTopics(true);
    }

    private static ReadHistoryRequest.Builder only(int topic) {
        return ReadHistoryRequest.newBuilder().addTopicIds(Uuids.bytes(topic(topic)));
    }

    private List<List<Float>> read(ReadHistoryRequest.Builder request) {
        return history.read(request.build()).getPointsList().stream()
                .map(HistoryPoint::getValuesList)
                .toList();
    }

    /// Partitions belong to two topics in turn, and each is one record behind.
    private static DescribeGroupResponse group(String name, int partitions, long ageSeconds) {
        var group = DescribeGroupResponse.newBuilder().setGroupId(name);
        for (int i = 0; i < partitions; i++) {
            group.addOffsetsBuilder()
                    .setTopic("topic-" + i % 2)
                    .setTopicId(Uuids.bytes(topic(i % 2)))
                    .setLagRecords(1)
                    .setLagAge(ProtoTimes.duration((ageSeconds + i) * 1000));
        }
        return group.build();
    }

    @Test
    void trafficCoversLateSamplesAndIdleTimes() {
        slot++;
        history.recordTraffic(Map.of(topic(1), new Totals(1, 150, 30), topic(2), new Totals(1, 15, 0)));
        assertEquals(List.of(), read(all()), "other brokers may not have sampled this slot");
        slot += 2;
        history.recordTraffic(Map.of(topic(1), new Totals(2, 270, 0), topic(2), new Totals(1, 15, 0)));
        slot++;
        assertEquals(List.of(List.of(11f, 2f), List.of(4f, 0f), List.of(4f, 0f)), read(all()));
        assertEquals(List.of(List.of(1f, 0f), List.of(0f, 0f), List.of(0f, 0f)), read(only(2)));
    }

    @Test
    void idleTopicsTakeNoRoomAndTheTotalSurvivesAnOverflow() {
        var counters = new HashMap<TopicId, Totals>();
        for (int i = 0; i < 10_000; i++) {
            counters.put(topic(i), Totals.NONE);
        }
        history.recordTraffic(new HashMap<>(counters));
        assertFalse(history.read(only(1).build()).getOverflowed());
        counters.replaceAll((_, _) -> new Totals(1, 15, 0));
        slot++;
        history.recordTraffic(counters);
        slot++;
        assertTrue(history.read(only(1).build()).getOverflowed());
        assertEquals(List.of(10_000f, 0f), read(all()).getLast());
    }

    @Test
    void tenThousandPartitionsAreOneRowForEachTopic() {
        var rows = new LagRows();
        rows.add(group("billing", 10_000, 0));
        history.recordGroups(rows, true);
        history.recordQueue("billing", 3, 2, 1);
        assertEquals(2, history.groupLags().getRowsCount());
        assertEquals(List.of(List.of(10_000f, 9_999f)), read(all().setGroupId("billing")));
        assertEquals(List.of(List.of(5_000f, 9_998f)), read(only(0).setGroupId("billing")));
        assertEquals(List.of(List.of(3f, 2f, 1f)), read(all().setQueue("billing")));
    }

    @Test
    void aRoundThatIsTooLargeKeepsTheOldestLags() {
        var rows = new LagRows();
        for (int i = 0; i < 2_000; i++) {
            rows.add(group("x".repeat(1_000) + i, 1, i));
        }
        var round = rows.message(true);
        assertFalse(round.getComplete());
        assertTrue(round.getSerializedSize() <= LagRows.BYTES_MAX);
        assertEquals(1_999, round.getRows(0).getLagAge().getSeconds());
    }
}
