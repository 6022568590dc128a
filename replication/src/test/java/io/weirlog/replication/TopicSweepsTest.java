package io.weirlog.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TopicSweepsTest {
    @Test
    void topicsThatAreDeletedDuringASweepShareTheNext() {
        var disk = new ArrayDeque<Runnable>();
        var swept = new ArrayList<Integer>();
        var sweeps = new TopicSweeps(disk::add, topics -> swept.add(topics.size()));
        for (var topics : List.of(1_000, 1)) {
            for (var i = 0; i < topics; i++) {
                sweeps.add(Set.of(new TopicId(new UUID(1, i))));
            }
            while (!disk.isEmpty()) {
                disk.remove().run();
            }
        }
        assertEquals(List.of(1, 999, 1), swept);
    }
}
