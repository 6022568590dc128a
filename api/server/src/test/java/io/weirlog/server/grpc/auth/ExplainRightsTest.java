package io.weirlog.server.grpc.auth;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static io.weirlog.server.fixture.SomeRequests.transactionalAppend;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainResponse;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.Finding;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.MemberSubscription;
import io.weirlog.v1.PartitionSubject;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Who may ask about a thing is told of that thing, and not of others that have to do with it.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExplainRightsTest {
    @AutoClose
    private Callers node;

    private Channel admin;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        node = new Callers(Callers.setup(folder, "on").start());
        admin = node.admin();
    }

    private void create(String topic, int partitions) {
        var _ = AdminServiceGrpc.newBlockingStub(admin).createTopic(topicRequest(topic, partitions));
    }

    private static ExplainResponse explain(Channel asker, ExplainRequest.Builder request) {
        return ExplainServiceGrpc.newBlockingStub(asker)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .explain(request.build());
    }

    private static Finding find(ExplainResponse explained, FindingKind kind) {
        return explained.getFindingsList().stream()
                .filter(finding -> finding.getKind() == kind)
                .findFirst()
                .orElseThrow(() -> new AssertionError(explained));
    }

    private void writeInTransaction(String topic) {
        var producer = TransactionServiceGrpc.newBlockingStub(admin).initTransactions(initRequest("billing"));
        var appended = ProducerServiceGrpc.newBlockingStub(admin)
                .append(transactionalAppend(topic, TestNode.records("a"), "billing", producer));
        assertTrue(appended.getResults(0).hasAppended(), appended::toString);
    }

    @Test
    void othersTransactionsAndClientsAreNotNamed() {
        create("orders", 1);
        writeInTransaction("orders");
        node.allow(Callers.rule(
                "ann", AclOperation.ACL_OPERATION_DESCRIBE, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "orders"));
        var ann = node.as("ann");
        var partition = PartitionSubject.newBuilder().setTopic("orders");
        var held = find(
                explain(ann, ExplainRequest.newBuilder().setPartition(partition)),
                FindingKind.FINDING_KIND_READERS_HELD_BACK);
        assertFalse(held.toString().contains("billing"), held::toString);
        assertTrue(held.hasSince(), held::toString);
        var times = find(
                explain(ann, ExplainRequest.newBuilder().setAppend(partition)), FindingKind.FINDING_KIND_APPEND_TIMES);
        assertFalse(times.getWhat().contains("127.0.0.1"), times::toString);

        assertEquals(
                "billing",
                find(
                                explain(admin, ExplainRequest.newBuilder().setPartition(partition)),
                                FindingKind.FINDING_KIND_READERS_HELD_BACK)
                        .getAboutOrThrow("transactional_id"));
        assertTrue(find(
                        explain(admin, ExplainRequest.newBuilder().setAppend(partition)),
                        FindingKind.FINDING_KIND_APPEND_TIMES)
                .getWhat()
                .contains("127.0.0.1"));
    }

    private HeartbeatResponse heartbeat(HeartbeatResponse last) {
        var request = HeartbeatRequest.newBuilder()
                .setGroupId("workers")
                .setMemberId(last.getMemberId())
                .setMemberEpoch(last.getMemberEpoch())
                .addAllOwned(last.getAssignedList());
        if (last.getMemberEpoch() == 0) {
            request.setSubscription(MemberSubscription.newBuilder().addTopics("secret"));
        }
        return GroupsServiceGrpc.newBlockingStub(admin).heartbeat(request.build());
    }

    @Test
    void theTopicsOfAGroupAreNotNamedToThoseWhoMayNotSeeThem() {
        create("secret", 2);
        var slow = new AtomicReference<>(HeartbeatResponse.getDefaultInstance());
        await(() -> slow.updateAndGet(this::heartbeat).getAssignedCount() == 1);
        var _ = heartbeat(HeartbeatResponse.getDefaultInstance());
        node.allow(Callers.rule(
                "bob", AclOperation.ACL_OPERATION_DESCRIBE, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "workers"));
        var pending = find(
                explain(node.as("bob"), ExplainRequest.newBuilder().setGroupId("workers")),
                FindingKind.FINDING_KIND_REVOCATION_PENDING);
        assertFalse(pending.toString().contains("secret"), pending::toString);
        assertTrue(pending.getWhat().contains("has not released its partitions"), pending::toString);
    }
}
