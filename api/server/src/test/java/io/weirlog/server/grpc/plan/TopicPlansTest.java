package io.weirlog.server.grpc.plan;

import static io.weirlog.server.fixture.Refusals.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.fixture.Refusals;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestPlan;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.EmptyTrashRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTrashRequest;
import io.weirlog.v1.RestoreTrashRequest;
import io.weirlog.v1.TrashServiceGrpc;
import java.util.Map;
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

    @Test
    void aTopicIsNotCreatedOverAnother() {
        var name = SHARED.name("created");
        var request = CreateTopicRequest.newBuilder().setName(name).putConfigs("retention.ms", "30");
        var plan = TestPlan.of(node.channel, request)
                .says("1 partition and 1 replica", "retention.ms | 30ms", "30 means 30 milliseconds");
        node.create(name, 2);
        assertEquals(ErrorReason.ERROR_REASON_TOPIC_EXISTS, refusal(plan::confirm));
        assertEquals(ErrorReason.ERROR_REASON_TOPIC_EXISTS, refusal(() -> TestPlan.of(node.channel, request)));
    }

    @Test
    void aConfigChangesOnlyFromTheValueThatWasShown() {
        var name = SHARED.name("altered");
        node.create(name, 1, Map.of("retention.ms", "3600000"));
        var request = AlterTopicRequest.newBuilder().setName(name).addDeleteConfigs("retention.ms");
        var plan = TestPlan.of(node.channel, request).says("retention.ms | 1h | 7d (default)", "deletes no stored");
        node.admin()
                .alterTopic(AlterTopicRequest.newBuilder()
                        .setName(name)
                        .putSetConfigs("retention.ms", "2h")
                        .build());
        plan.stale().says("retention.ms | 2h | 7d (default)").confirm();
        TestPlan.of(node.channel, request).says("retention.ms | 7d |");
    }

    @Test
    void aDeletionTakesNoMoreThanItHasAnnounced() {
        var name = SHARED.name("busy");
        node.create(name, 1);
        node.write(name, 0, 0, 5);
        var request = DeleteTopicRequest.newBuilder().setName(name);
        var plan = TestPlan.of(node.channel, request).says("This deletes 5 records", "keeps them for up to 1d");
        node.write(name, 0, 5, 8);
        var second = plan.stale().says("This deletes 8 records", "is being written");
        node.write(name, 0, 8, 9);
        assertEquals(name + " is deleted.", second.confirm().getReport());
    }

    @Test
    void aDeletionSparesALaterTopicOfItsName() {
        var name = SHARED.name("replaced");
        node.create(name, 1);
        var plan = TestPlan.of(node.channel, DeleteTopicRequest.newBuilder().setName(name));
        node.deleteTopic(name);
        node.create(name, 2);
        refusal(plan::confirm);
        assertEquals(2, node.describe(name).getPartitionsCount());
    }

    @Test
    void anErasureNamesTheRecordsInTheTrash() {
        var name = trimmed("erased", 100, 100);
        TestPlan.of(node.channel, DeleteTopicRequest.newBuilder().setName(name).setErase(true))
                .says("This deletes 0 records", "erases 100 records from the trash", "cannot be undone")
                .confirm();
    }

    @Test
    void recordsThatArriveAfterThePlanStay() {
        var name = SHARED.name("cut");
        node.create(name, 1);
        node.write(name, 0, 0, 5);
        var request = DeleteRecordsRequest.newBuilder();
        request.addPartitionsBuilder().setTopic(name).getHighWatermarkBuilder();
        var plan = TestPlan.of(node.channel, request).says(name + "-0 | 0 | 5 | 5");
        node.write(name, 0, 5, 305);
        plan.confirm();
        TestPlan.of(node.channel, request).says(name + "-0 | 5 | 305 | 300");
        request.getPartitionsBuilder(0).setOffset(306);
        assertEquals(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE, refusal(() -> TestPlan.of(node.channel, request)));
    }

    @Test
    void theTrashErasesOnlyTheEntriesThatWereShown() {
        var name = trimmed("emptied", 3, 3);
        var request = EmptyTrashRequest.newBuilder().setTopic(name);
        var plan = TestPlan.of(node.channel, request).says(name + " | records | 3", "1 entry is erased");
        node.deleteTopic(name);
        node.create(name, 1);
        node.deleteTopic(name);
        assertEquals(
                "2 entries were erased.",
                plan.stale().says("2 entries are erased").confirm().getReport());
        TestPlan.of(node.channel, request).says("nothing that you may erase");
    }

    @Test
    void aRestoreUsesOnlyTheNameThatWasShown() {
        var name = trimmed("restored", 3, 0);
        node.deleteTopic(name);
        var plan = TestPlan.of(node.channel, RestoreTrashRequest.newBuilder().setTopic(name))
                .says("Topic " + name + " gets up to 3 records");
        node.create(name, 1);
        plan.stale().says("Topic " + name + ".restored gets").confirm();
        assertEquals(3, node.values(name + ".restored", 0).size());
    }

    /// Creates a topic whose first records are in the trash.
    private String trimmed(String suffix, int written, int deleted) {
        var name = SHARED.name(suffix);
        node.create(name, 1);
        node.write(name, 0, 0, written);
        var request = DeleteRecordsRequest.newBuilder();
        request.addPartitionsBuilder().setTopic(name).setOffset(deleted);
        node.admin().deleteRecords(request.build());
        var trash = TrashServiceGrpc.newBlockingStub(node.channel);
        var listed = ListTrashRequest.newBuilder().setTopic(name).build();
        Refusals.awaitAvailable(
                "the trash", () -> deleted == 0 || trash.listTrash(listed).getEntriesCount() > 0);
        return name;
    }
}
