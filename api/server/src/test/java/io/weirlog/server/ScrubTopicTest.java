package io.weirlog.server;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.BrokerScrub;
import io.weirlog.v1.ScrubTopicRequest;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
class ScrubTopicTest {
    @RegisterExtension
    static final Shared<TestCluster> SHARED = Shared.cluster();

    @Test
    void everyReplicaIsReadAndAnyBrokerKnowsTheResult() {
        var cluster = SHARED.get();
        var topic = SHARED.name("scrubbed");
        cluster.createTopic(topic, 2);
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
