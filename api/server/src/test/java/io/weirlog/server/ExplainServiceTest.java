package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.batchAppend;
import static io.weirlog.server.fixture.SomeRequests.commitRequest;
import static io.weirlog.server.fixture.SomeRequests.transactionalAppend;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.weirlog.record.Compression;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.ClusterSubject;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainResponse;
import io.weirlog.v1.Finding;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.MemberSubscription;
import io.weirlog.v1.PartitionSubject;
import io.weirlog.v1.UserSubject;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// One call names the cause of what a running node is in trouble with.
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExplainServiceTest {
    @AutoClose
    private TestNode node;

    @BeforeAll
    void start(@TempDir Path folder) throws NodeStartException {
        node = TestNode.start(folder);
    }

    private static Finding first(ExplainResponse explained, FindingKind kind) {
        assertTrue(explained.getFindingsCount() > 0, explained::toString);
        assertEquals(kind, explained.getFindings(0).getKind(), explained::toString);
        return explained.getFindings(0);
    }

    private static PartitionSubject partition(String topic) {
        return PartitionSubject.newBuilder().setTopic(topic).build();
    }

    @Test
    void aTransactionHangs() {
        node.createTopic("bills", 1, Map.of());
        var producer = node.transactions()
                .initTransactions(InitTransactionsRequest.newBuilder()
                        .setTransactionalId("billing")
                        .setTimeout(Duration.newBuilder().setSeconds(600))
                        .build());
        var appended = node.producer().append(transactionalAppend("bills", TestNode.records("a"), "billing", producer));
        assertTrue(appended.getResults(0).hasAppended(), appended::toString);

        var open = first(
                node.explain(ExplainRequest.newBuilder().setTransactionalId("billing")),
                FindingKind.FINDING_KIND_TRANSACTION_OPEN);
        assertTrue(open.hasSince(), open::toString);
        assertTrue(open.getWhat().contains("bills-0"), open::toString);
        assertEquals(
                List.of("weirlog transaction describe billing", "weirlog transaction abort billing"),
                open.getCommandsList());
        assertEquals(
                Set.of("weirlog transaction abort billing"),
                open.getCommandWarningsMap().keySet());
        var held = first(
                node.explain(ExplainRequest.newBuilder().setPartition(partition("bills"))),
                FindingKind.FINDING_KIND_READERS_HELD_BACK);
        assertEquals("billing", held.getAboutOrThrow("transactional_id"));
    }

    private HeartbeatResponse heartbeat(HeartbeatResponse last) {
        var request = HeartbeatRequest.newBuilder()
                .setGroupId("workers")
                .setMemberId(last.getMemberId())
                .setMemberEpoch(last.getMemberEpoch())
                .addAllOwned(last.getAssignedList());
        if (last.getMemberEpoch() == 0) {
            request.setSubscription(MemberSubscription.newBuilder().addTopics("orders"));
        }
        return node.groups().heartbeat(request.build());
    }

    /// The second member gets half of the partitions once the first says that it has stopped reading them.
    @Test
    void aMemberDoesNotLetGo() {
        node.createTopic("orders", 2, Map.of());
        var slow = new AtomicReference<>(HeartbeatResponse.getDefaultInstance());
        // Its coordinator may hear of the topic a little later.
        await(() -> slow.updateAndGet(this::heartbeat).getAssignedCount() == 1);
        var waiting = heartbeat(HeartbeatResponse.getDefaultInstance());
        assertEquals(0, waiting.getAssignedCount(), waiting::toString);

        var finding = first(
                node.explain(ExplainRequest.newBuilder().setGroupId("workers")),
                FindingKind.FINDING_KIND_REVOCATION_PENDING);
        assertEquals(slow.get().getMemberId(), finding.getAboutOrThrow("member_id"));
        assertTrue(finding.getWhat().contains(waiting.getMemberId() + " is waiting"), finding::toString);
        assertTrue(finding.hasSince(), finding::toString);
    }

    @Test
    void nobodyReadsForAGroup() {
        node.createTopic("mails", 1, Map.of());
        node.append("mails", 0, "a", "b", "c");
        node.groups().commitOffsets(commitRequest("postmen", "mails", 1));
        var finding = first(
                node.explain(ExplainRequest.newBuilder().setGroupId("postmen")),
                FindingKind.FINDING_KIND_GROUP_WITHOUT_MEMBERS);
        assertTrue(finding.getWhat().contains("a lag of 2 records"), finding::toString);
    }

    @Test
    void anAppendWasRefused() {
        node.createTopic("small", 1, Map.of("max.message.bytes", "100"));
        var batch = ByteString.copyFrom(TestNode.batch(Compression.NONE, "a".repeat(200)));
        var request = batchAppend("small", 0, batch);
        var problem = problemOf(() -> node.producer().append(request));
        node.append("small", 0, "a");

        var explained = node.explain(ExplainRequest.newBuilder().setAppend(partition("small")));
        var finding = first(explained, FindingKind.FINDING_KIND_APPENDS_REFUSED);
        assertEquals(problem.getMessage(), finding.getCause());
        assertEquals(problem.getReason().name(), "ERROR_REASON_" + finding.getAboutOrThrow("reason"));
        var times = explained.getFindings(explained.getFindingsCount() - 1);
        assertEquals(FindingKind.FINDING_KIND_APPEND_TIMES, times.getKind(), explained::toString);
        assertTrue(times.getCause().contains("replicate"), times::toString);
    }

    @Test
    void aUserHasNoRight() {
        var explained = node.explain(ExplainRequest.newBuilder()
                .setUser(UserSubject.newBuilder()
                        .setPrincipal("ann o'neill")
                        .setOperation(AclOperation.ACL_OPERATION_WRITE)
                        .setResourceType(AclResourceType.ACL_RESOURCE_TYPE_TOPIC)
                        .setResource("orders")));
        var finding = first(explained, FindingKind.FINDING_KIND_ACCESS_RULE_MISSING);
        assertEquals("weirlog acl add 'ann o'\\''neill' --write orders", finding.getCommands(0));
        assertEquals(
                FindingKind.FINDING_KIND_NO_CREDENTIALS,
                explained.getFindings(1).getKind());
    }

    @Test
    void aBrokerAndTheClusterAreWell() {
        var broker = node.cluster()
                .describeCluster(DescribeClusterRequest.getDefaultInstance())
                .getNodeId();
        var explained = node.explain(ExplainRequest.newBuilder().setBrokerId(broker));
        assertTrue(explained.getSummary().startsWith("Broker " + broker + " is online"), explained::toString);
        var cluster = node.explain(ExplainRequest.newBuilder().setCluster(ClusterSubject.getDefaultInstance()));
        // The machine that runs the test may be short of something.
        var ofTheMachine = EnumSet.of(
                FindingKind.FINDING_KIND_DIRECTORY_FILLS,
                FindingKind.FINDING_KIND_HEAP_NEARLY_FULL,
                FindingKind.FINDING_KIND_OPEN_FILES_NEAR_LIMIT);
        assertTrue(
                cluster.getFindingsList().stream().map(Finding::getKind).allMatch(ofTheMachine::contains),
                cluster::toString);
    }

    @Test
    void whatIsNotThereHasNoCause() {
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                reason(ExplainRequest.newBuilder().setTopic("nowhere")));
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                reason(ExplainRequest.newBuilder().setAppend(partition("nowhere"))));
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_GROUP,
                reason(ExplainRequest.newBuilder().setGroupId("nobody")));
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_BROKER,
                reason(ExplainRequest.newBuilder().setBrokerId(-1)));
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID,
                reason(ExplainRequest.newBuilder().setTransactionalId("never made")));
        assertEquals(ErrorReason.ERROR_REASON_INVALID_REQUEST, reason(ExplainRequest.newBuilder()));
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                reason(ExplainRequest.newBuilder()
                        .setUser(UserSubject.newBuilder().setOperation(AclOperation.ACL_OPERATION_READ))));
    }

    @Test
    void aRoleWithoutAnOperationIsRefused() {
        var user = UserSubject.newBuilder().setPrincipal("ann").addClaimedRoles("mistyped");
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                reason(ExplainRequest.newBuilder().setUser(user)));
    }

    private ErrorReason reason(ExplainRequest.Builder request) {
        return refusal(() -> node.explain(request));
    }
}
