package io.weirlog.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardPlacementTest {
    private static final List<Integer> SHARDS = IntStream.range(0, 8).boxed().toList();
    private static final BrokerId LEADER = new BrokerId(1);

    private final ShardPlacement<Integer> placement = new ShardPlacement<>();

    private static TopicPartition id(int topic, int partition) {
        return new TopicPartition(new TopicId(new UUID(1, topic)), partition);
    }

    /// Four brokers lead 64 partitions in turn.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void leadersAndFollowersUseEveryShardEqually(int replicas) {
        var led = new ArrayList<Integer>();
        var followed = new ArrayList<Integer>();
        for (var i = 0; i < 64; i++) {
            if (i % 4 < replicas) {
                (i % 4 == 0 ? led : followed).add(placement.place(id(1, i), new BrokerId(1 + i % 4), SHARDS));
            }
        }
        for (var shard : SHARDS) {
            assertEquals(2, Collections.frequency(led, shard));
            assertEquals(2 * (replicas - 1), Collections.frequency(followed, shard));
        }
    }

    @Test
    void smallTopicsFillTheEmptiestShard() {
        assertEquals(
                SHARDS,
                SHARDS.stream()
                        .map(topic -> placement.place(id(topic, 0), LEADER, SHARDS))
                        .toList());
        placement.remove(id(5, 0));
        assertEquals(8, placement.move(id(3, 0), List.of(8)));
        assertEquals(3, placement.place(id(10, 0), LEADER, SHARDS));
        assertEquals(5, placement.place(id(11, 0), LEADER, SHARDS));
        assertEquals(List.of(id(3, 0)), placement.partitionsOf(id(3, 0).topicId()));
        placement.move(id(5, 0), SHARDS);
        assertEquals(List.of(), placement.partitionsOf(id(5, 0).topicId()));
    }
}
