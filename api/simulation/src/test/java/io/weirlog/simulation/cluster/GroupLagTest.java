package io.weirlog.simulation.cluster;

import static io.weirlog.server.fixture.SomeRequests.appendRequest;
import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.deletionRequest;
import static io.weirlog.server.fixture.SomeRequests.listOf;
import static io.weirlog.server.fixture.SomeRequests.memberOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.weirlog.fixture.Await;
import io.weirlog.server.StreamProbe;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.Commit;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitPosition;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.Record;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How far a group is behind, in records and in time: in its description, on the streams of its members, in `/metrics`.
@Tag("slow")
@VirtualTime
class GroupLagTest {
    private static final long HOUR_SECONDS = 3600;
    private static final long SLACK_SECONDS = 10;

    private VirtualCluster cluster;
    private VirtualNode node;

    @BeforeEach
    void start() {
        cluster = new VirtualCluster(2, 1).with(TopicKeys.METRICS_GROUP_LAG_INTERVAL, "1s");

        cluster.start(1, 2);
        node = cluster.node(2);
    }

    /// One batch with one record, which was made so many hours ago.
    private void append(String topic, int partition, int hours) {
        var record = Record.newBuilder()
                .setValue(ByteString.copyFromUtf8(hours + " h old"))
                .setTimestamp(Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond() - hours * HOUR_SECONDS));
        node.producer().append(appendRequest(topic, partition, listOf(record)));
    }

    private void commit(String group, String topic, int partition, long offset) {
        var committed = node.groups()
                .commitOffsets(CommitOffsetsRequest.newBuilder()
                        .setGroupId(group)
                        .addOffsets(OffsetCommit.newBuilder()
                                .setTopic(topic)
                                .setPartition(partition)
                                .setNextOffset(offset))
                        .build());
        assertFalse(committed.getResults(0).hasProblem(), committed::toString);
    }

    private GroupOffset described(String group, int partition) {
        return node
                .groups()
                .describeGroup(
                        DescribeGroupRequest.newBuilder().setGroupId(group).build())
                .getOffsetsList()
                .stream()
                .filter(offset -> offset.getPartition() == partition)
                .findFirst()
                .orElseThrow();
    }

    private static void assertBehind(GroupOffset offset, long records, int hours) {
        assertEquals(records, offset.getLagRecords(), offset::toString);
        assertTrue(offset.hasLagAge(), offset::toString);
        var seconds = offset.getLagAge().getSeconds() - hours * HOUR_SECONDS;
        assertTrue(seconds >= 0 && seconds < SLACK_SECONDS, offset::toString);
    }

    @Test
    void theDescriptionTellsForHowLong() {
        node.createTopic("parcels", 2, Map.of());
        for (int partition = 0; partition < 2; partition++) {
            append("parcels", partition, 5);
            append("parcels", partition, 3);
            append("parcels", partition, 1);
            commit("readers", "parcels", partition, 0);
            assertBehind(described("readers", partition), 3, 5);
            commit("readers", "parcels", partition, 1);
            assertBehind(described("readers", partition), 2, 3);
            commit("readers", "parcels", partition, 3);
            assertBehind(described("readers", partition), 0, 0);
            commit("readers", "parcels", partition, 1);
        }
        node.admin().deleteRecords(deletionRequest("parcels", 2));
        // What it would read next is gone: the first record that is left counts.
        assertBehind(described("readers", 0), 1, 1);

        var sum = node.groups()
                .describeGroup(DescribeGroupRequest.newBuilder()
                        .setGroupId("readers")
                        .setOnlyLag(true)
                        .build());
        assertEquals(0, sum.getOffsetsCount());
        assertEquals(3, sum.getLag().getRecords());
        assertEquals(3, sum.getLag().getAge().getSeconds() / HOUR_SECONDS);
    }

    @Test
    void theMetersTellItToo() throws Exception {
        node.createTopic("letters", 2, Map.of());
        append("letters", 0, 2);
        append("letters", 1, 4);
        commit("postmen", "letters", 0, 0);
        commit("postmen", "letters", 1, 0);
        var records = "weirlog_group_lag_records\\{group=\"postmen\",node=\"[12]\",topic=\"letters\"} 2\\.0";
        var seconds = "weirlog_group_lag_seconds\\{group=\"postmen\",node=\"[12]\",topic=\"letters\"} 1440\\d\\..*";
        var members = "weirlog_group_members\\{group=\"postmen\",node=\"[12]\"} 0\\.0";
        Await.await(() -> groupMetrics().toString(), () -> {
            var told = groupMetrics();
            return has(told, records) && has(told, seconds) && has(told, members);
        });
    }

    private static boolean has(List<String> metrics, String line) {
        return metrics.stream().anyMatch(told -> told.matches(line));
    }

    /// Of both brokers: one of them coordinates the group.
    private List<String> groupMetrics() {
        return (cluster.node(1).metrics() + cluster.node(2).metrics())
                .lines()
                .filter(line -> line.contains("weirlog_group"))
                .toList();
    }

    @Test
    void aStreamThatAsksForItIsTold() throws Exception {
        node.createTopic("cards", 1, Map.of());
        append("cards", 0, 5);
        append("cards", 0, 3);
        append("cards", 0, 1);
        var leader =
                cluster.node(node.describe("cards").getPartitions(0).getLeader().getBrokerId());
        var responses = new StreamProbe<ConsumeResponse>();
        var requests = ConsumerServiceGrpc.newStub(leader.channel).consume(responses);
        requests.onNext(openConsume(memberOf("slow", "cards").setWithLag(true).setCredit(creditOf(1, 1 << 20))));
        var batch = responses.next(ConsumeResponse::hasBatch).getBatch();
        assertEquals(1, batch.getRecordCount());
        var lag = responses.next(ConsumeResponse::hasLag).getLag().getPartitions(0);
        assertEquals(batch.getAssignment(), lag.getAssignment());
        assertEquals(2, lag.getRecords());
        var seconds = lag.getAge().getSeconds() - 3 * HOUR_SECONDS;
        assertTrue(seconds >= 0 && seconds < SLACK_SECONDS, lag::toString);
        requests.onCompleted();
    }

    @Test
    void aStreamHearsOfEveryPositionThatWasNotCommitted() throws Exception {
        node.createTopic("forms", 3, Map.of());
        var responses = new StreamProbe<ConsumeResponse>();
        var requests = ConsumerServiceGrpc.newStub(node.channel).consume(responses);
        requests.onNext(openConsume(memberOf("clerks", "forms")));
        var assigned = responses.next(ConsumeResponse::hasAssigned).getAssigned();
        assertEquals(3, assigned.getPartitionsCount());
        var commit = Commit.newBuilder().setCommitId(7);
        for (int i = 0; i < 3; i++) {
            commit.addPositions(CommitPosition.newBuilder()
                    .setAssignment(assigned.getPartitions(i).getAssignment())
                    .setNextOffset(i == 1 ? 0 : -1));
        }
        requests.onNext(ConsumeRequest.newBuilder().setCommit(commit).build());
        var committed = responses.next(ConsumeResponse::hasCommitted).getCommitted();
        assertEquals(7, committed.getCommitId());
        assertEquals(2, committed.getProblemsCount());
        assertEquals(
                assigned.getPartitions(0).getAssignment(),
                committed.getProblems(0).getAssignment());
        assertEquals(
                assigned.getPartitions(2).getAssignment(),
                committed.getProblems(1).getAssignment());
        assertEquals(committed.getProblems(0).getProblem(), committed.getProblem());
        assertTrue(described("clerks", assigned.getPartitions(1).getPartition()).hasCommitted());
        requests.onCompleted();
    }
}
