package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.core.PartitionMetadata;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.partition.PartitionView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AddedReplicaTest extends ThreeBrokers {
    private static final TopicPartition MOVING = new TopicPartition(ID.topicId(), 1);

    /// `reassignment.bytes.per.second=unlimited`: nobody gives an allowance that it could wait for.
    @Test
    void itGetsItsRecordsWhereMovesHaveNoLimit() throws Exception {
        start(LogConfig.defaults(), 1);
        assign();
        var written = append(MOVING, ONE, Acks.LEADER, new RecordBatchBuilder(Compression.NONE, 128));
        assertInstanceOf(AppendResult.Appended.class, written.get(20, TimeUnit.SECONDS));
        await(() -> broker(THREE).view(MOVING).orElseThrow() instanceof PartitionView.Following following
                && following.log().logEndOffset().value() == 2);
    }

    /// The third replica is only being added.
    private void assign() throws Exception {
        var first = controller().current();
        var metadata = first.metadata();
        var moving = new PartitionAssignment(
                MOVING,
                first.topic(),
                first.leader(),
                new PartitionMetadata(metadata.leaderEpoch(), 1, ALL, List.of(ONE, TWO), 1, metadata.brokers()),
                Set.of(THREE),
                PartitionAssignment.Elections.IN_SYNC_ONLY,
                first.logConfig(),
                Optional.empty());
        for (var broker : brokers.values()) {
            broker.assignments().assign(moving);
            assertTrue(broker.assignments().awaitOpen(List.of(MOVING), 20_000));
        }
    }
}
