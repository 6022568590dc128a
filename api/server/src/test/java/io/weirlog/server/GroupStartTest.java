package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.stub.StreamObserver;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.Credit;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.GroupSubscription;
import io.weirlog.v1.StartPosition;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A group that begins at the end of its topic.
@Timeout(60)
class GroupStartTest {
    private static final String GROUP = "watchers";
    private static final String TOPIC = "alarms";

    @TempDir
    private Path folder;

    private static StreamObserver<ConsumeRequest> consume(TestNode node, StreamProbe<ConsumeResponse> responses) {
        var requests = ConsumerServiceGrpc.newStub(node.channel).consume(responses);
        requests.onNext(ConsumeRequest.newBuilder()
                .setInitial(ConsumeInitial.newBuilder()
                        .setGroup(
                                GroupSubscription.newBuilder().setGroupId(GROUP).addTopics(TOPIC))
                        .setStart(StartPosition.newBuilder().setLatest(StartPosition.Latest.getDefaultInstance()))
                        .setCredit(Credit.newBuilder().setRecords(1_000).setBytes(1 << 20)))
                .build());
        return requests;
    }

    @Test
    void itReadsWhatIsWrittenWhileItIsAwayThoughItHadReadNothing() throws Exception {
        try (var node = TestNode.start(folder)) {
            node.createTopic(TOPIC, 1, Map.of());
            node.append(TOPIC, 0, "old");
            var first = new StreamProbe<ConsumeResponse>();
            var requests = consume(node, first);
            assertEquals(
                    1,
                    first.next(ConsumeResponse::hasAssigned)
                            .getAssigned()
                            .getPartitions(0)
                            .getStartOffset());
            requests.onCompleted();
            first.completion();
            node.append(TOPIC, 0, "missed?");
            var group = node.groups()
                    .describeGroup(
                            DescribeGroupRequest.newBuilder().setGroupId(GROUP).build());
            assertEquals(1, group.getOffsetsCount(), "the lag of a group that is away is told");
            assertEquals(1, group.getOffsets(0).getLagRecords());
            var second = new StreamProbe<ConsumeResponse>();
            var _ = consume(node, second);
            var batch = second.next(ConsumeResponse::hasBatch).getBatch();
            assertTrue(batch.toString().contains("missed?"), batch::toString);
        }
    }
}
