package io.weirlog.server.grpc.auth;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.commitRequest;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static io.weirlog.server.fixture.SomeRequests.transactionalAppend;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Duration;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.GroupSummary;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.PartitionSubject;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.TopicSummary;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.TransactionSummary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Whoever has no right to a thing does not learn its name beside what was asked for.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
class HiddenNamesTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");

    @AutoClose
    private Callers node;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        node = new Callers(Callers.setup(folder, "on").start());
        for (var name : NAMES) {
            AdminServiceGrpc.newBlockingStub(node.admin()).createTopic(topicRequest(name, 1));
        }
    }

    private void allow(String user, AclResourceType type) {
        for (var name : List.of("b", "d")) {
            node.allow(Callers.rule(user, AclOperation.ACL_OPERATION_DESCRIBE, type, name));
        }
    }

    /// All that the pages of a list tell: names, and tokens.
    ///
    /// @param ask for the page behind a token: what is on it, and its token
    private static List<String> told(Function<String, Stream<String>> ask) {
        var told = new ArrayList<String>();
        var token = "";
        do {
            var page = ask.apply(token).toList();
            told.addAll(page);
            token = page.getLast();
        } while (!token.isEmpty() && told.size() < 100);
        return told.stream().filter(name -> !name.isEmpty()).distinct().toList();
    }

    @Test
    void tokensOfTopicsNameNoOther() {
        allow("ann", AclResourceType.ACL_RESOURCE_TYPE_TOPIC);
        var topics = AdminServiceGrpc.newBlockingStub(node.as("ann"));
        assertEquals(List.of("b", "d"), told(token -> {
            var page = topics.listTopics(ListTopicsRequest.newBuilder()
                    .setPageSize(1)
                    .setPageToken(token)
                    .build());
            return Stream.concat(
                    page.getTopicsList().stream().map(TopicSummary::getName), Stream.of(page.getNextPageToken()));
        }));
    }

    @Test
    void tokensOfGroupsNameNoOther() {
        var all = GroupsServiceGrpc.newBlockingStub(node.admin());
        for (var name : NAMES) {
            all.commitOffsets(commitRequest(name, "a"));
        }
        assertEquals(
                NAMES.size(),
                all.listGroups(ListGroupsRequest.getDefaultInstance()).getGroupsCount());
        allow("eva", AclResourceType.ACL_RESOURCE_TYPE_GROUP);
        var groups = GroupsServiceGrpc.newBlockingStub(node.as("eva"));
        assertEquals(List.of("b", "d"), told(token -> {
            var page = groups.listGroups(ListGroupsRequest.newBuilder()
                    .setPageSize(1)
                    .setPageToken(token)
                    .build());
            return Stream.concat(
                    page.getGroupsList().stream().map(GroupSummary::getGroupId), Stream.of(page.getNextPageToken()));
        }));
    }

    private InitTransactionsRequest init(String id) {
        return InitTransactionsRequest.newBuilder()
                .setTransactionalId(id)
                .setTimeout(Duration.newBuilder().setSeconds(600))
                .build();
    }

    @Test
    void tokensOfTransactionalIdsNameNoOther() {
        var all = TransactionServiceGrpc.newBlockingStub(node.admin());
        NAMES.forEach(name -> all.initTransactions(init(name)));
        allow("otto", AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID);
        var ids = TransactionServiceGrpc.newBlockingStub(node.as("otto"));
        assertEquals(List.of("b", "d"), told(token -> {
            var page = ids.listTransactions(ListTransactionsRequest.newBuilder()
                    .setPageSize(1)
                    .setPageToken(token)
                    .build());
            return Stream.concat(
                    page.getTransactionsList().stream().map(TransactionSummary::getTransactionalId),
                    Stream.of(page.getNextPageToken()));
        }));
    }

    /// The ids are asked for on another thread than the call's.
    @Test
    void whyReadersWaitNamesNoTransactionOfOthers() {
        var producer = TransactionServiceGrpc.newBlockingStub(node.admin()).initTransactions(init("payroll"));
        var appended = ProducerServiceGrpc.newBlockingStub(node.admin())
                .append(transactionalAppend("d", TestNode.records("x"), "payroll", producer));
        assertTrue(appended.getResults(0).hasAppended(), appended::toString);
        node.allow(
                Callers.rule("bob", AclOperation.ACL_OPERATION_DESCRIBE, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "d"));
        var request = ExplainRequest.newBuilder()
                .setPartition(PartitionSubject.newBuilder().setTopic("d"))
                .build();
        var bob = ExplainServiceGrpc.newBlockingStub(node.as("bob"));
        await(() -> bob.explain(request).getFindingsList().stream()
                .anyMatch(finding -> finding.getKind() == FindingKind.FINDING_KIND_READERS_HELD_BACK));
        var told = bob.explain(request).toString();
        assertFalse(told.contains("payroll"), told);
        var all = ExplainServiceGrpc.newBlockingStub(node.admin())
                .explain(request)
                .toString();
        assertTrue(all.contains("payroll"), all);
    }
}
