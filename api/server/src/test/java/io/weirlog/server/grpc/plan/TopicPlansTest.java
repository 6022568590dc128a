package io.weirlog.server.grpc.plan;

import static io.weirlog.server.fixture.Refusals.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestPlan;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.ErrorReason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Each test changes the cluster between a plan and its confirmation.
@Timeout(60)
class TopicPlansTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private final TestNode node = SHARED.get();

    @Test
    void partitionsAreAddedToTheTopicThatWasShown() {
        var name = SHARED.name("grown");
        var request = CreatePartitionsRequest.newBuilder().setName(name).setPartitions(4);
        assertEquals(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC, refusal(() -> TestPlan.of(node.channel, request)));
        node.create(name, 1);
        var plan = TestPlan.of(node.channel, request).says("4 partitions instead of 1");
        node.admin().createPartitions(request.setPartitions(2).build());

        var second = plan.stale().says("4 partitions instead of 2");
        assertEquals(2, node.describe(name).getPartitionsCount());
        assertEquals(name + " has 4 partitions.", second.confirm().getReport());
        // A client repeats a confirmation whose answer was lost.
        second.confirm();
        assertEquals(4, node.describe(name).getPartitionsCount());
    }
}
