package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.config.NodeKeys;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members that start together.
@Tag("slow")
class FirstGenerationTest {
    private static final int VERSION = 3;

    @Test
    void waitsForFurtherMembers(@TempDir Path folder) throws Exception {
        var setup = KafkaSetup.in(folder).with(NodeKeys.GROUP_INITIAL_REBALANCE_DELAY_MS, "3000");
        try (var node = setup.start();
                var one = Wire.to(node);
                var other = Wire.to(node)) {
            node.create(Samples.TOPIC, 1);
            GroupSamples.make(node);
            var first = one.send(ApiKeys.JOIN_GROUP, VERSION, GroupSamples.join("together", ""));
            var second = other.send(ApiKeys.JOIN_GROUP, VERSION, GroupSamples.join("together", ""));
            var leader = ((JoinGroupResponse) one.read(first)).data();
            var follower = ((JoinGroupResponse) other.read(second)).data();
            assertEquals(1, leader.generationId());
            assertEquals(1, follower.generationId());
            assertEquals(2, leader.members().size() + follower.members().size());
        }
    }
}
