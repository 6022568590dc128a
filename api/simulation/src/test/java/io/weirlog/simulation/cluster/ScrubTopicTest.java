package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.BrokerScrub;
import io.weirlog.v1.ScrubTopicRequest;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@VirtualTime
class ScrubTopicTest {
    @Test
    void everyReplicaIsReadAndAnyBrokerKnowsTheResult() {
        var topic = "scrubbed";
        var cluster = VirtualCluster.ofThree(topic, 2);
        cluster.node(1).write(topic, 1, 0, 10);
        var request = ScrubTopicRequest.newBuilder()
                .setTopic(topic)
                .addPartitions(1)
                .setRequestId(ByteString.copyFrom(new TopicId(UUID.randomUUID()).toBytes()))
                .build();

        await(() -> cluster.node(1).cluster().scrubTopic(request).getDone());

        var result = cluster.node(2).cluster().scrubTopic(request);
        assertTrue(result.getDone());
        assertEquals(List.of(), result.getSilentBrokersList());
        long bytes = result.getBrokers(0).getReadBytes();
        assertTrue(bytes > 0);
        var sound = BrokerScrub.newBuilder().setReadBytes(bytes);
        assertEquals(
                List.of(
                        sound.setBrokerId(1).build(),
                        sound.setBrokerId(2).build(),
                        sound.setBrokerId(3).build()),
                result.getBrokersList());
    }
}
