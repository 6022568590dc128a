package io.weirlog.simulation.cluster;

import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.commitTransaction;
import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.DescribeTransactionRequest;
import io.weirlog.v1.EndTransactionRequest;
import io.weirlog.v1.EndTransactionResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.InitTransactionsResponse;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.TransactionState;
import io.weirlog.v1.TransactionSummary;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Producers without records, at any broker of a cluster.
@VirtualTime
class TransactionServiceTest {
    private VirtualCluster cluster;

    @BeforeEach
    void start() {
        cluster = new VirtualCluster(3, 3).startAll();
    }

    private InitTransactionsResponse init(int node, String id) {
        return cluster.node(node).transactions().initTransactions(initRequest(id));
    }

    private EndTransactionResponse commit(int node, String id, InitTransactionsResponse producer) {
        return cluster.node(node)
                .transactions()
                .endTransaction(commitTransaction(id, producer.getProducerId(), producer.getProducerEpoch()));
    }

    @Test
    void anyBrokerAnswersForEachId() {
        for (var id : List.of("a", "b", "c", "d")) {
            var first = init(1, id);
            var second = init(2, id);
            assertEquals(first.getProducerId(), second.getProducerId());
            assertEquals(first.getProducerEpoch() + 1, second.getProducerEpoch());
            assertEquals(first.getCoordinator(), second.getCoordinator());
            assertEquals(ErrorReason.ERROR_REASON_PRODUCER_FENCED, refusal(() -> commit(3, id, first)));
            assertEquals(second.getProducerEpoch() + 1, commit(3, id, second).getProducerEpoch());
        }
    }

    @Test
    void idsAreListedPageByPage() {
        var names = List.of("list-1", "list-2", "list-3", "list-4", "list-5");
        names.forEach(id -> init(1, id));
        var found = new ArrayList<String>();
        var token = "list-";
        while (!token.isEmpty()) {
            var page = cluster.node(3)
                    .transactions()
                    .listTransactions(ListTransactionsRequest.newBuilder()
                            .setPageSize(2)
                            .setPageToken(token)
                            .addStates(TransactionState.TRANSACTION_STATE_EMPTY)
                            .build());
            assertEquals(List.of(), page.getProblemsList());
            assertTrue(page.getTransactionsCount() <= 2, page::toString);
            page.getTransactionsList().stream()
                    .map(TransactionSummary::getTransactionalId)
                    .forEach(found::add);
            token = page.getNextPageToken();
        }
        assertEquals(names, found);
    }

    @Test
    void anIdIsDescribed() {
        var producer = init(2, "described");
        var described = cluster.node(1)
                .transactions()
                .describeTransaction(DescribeTransactionRequest.newBuilder()
                        .setTransactionalId("described")
                        .build());
        assertEquals(producer.getProducerId(), described.getSummary().getProducerId());
        assertEquals(60, described.getTimeout().getSeconds());
        assertEquals(
                ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
                refusal(() -> cluster.node(1)
                        .transactions()
                        .abortTransaction(AbortTransactionRequest.newBuilder()
                                .setTransactionalId("described")
                                .build())));
    }

    @Test
    void anInitThatIsSentAgainIsAnsweredAsTheFirst() {
        var request = InitTransactionsRequest.newBuilder()
                .setTransactionalId("again")
                .setRequestId(ByteString.copyFrom(new byte[16]))
                .build();
        var first = cluster.node(1).transactions().initTransactions(request);
        assertEquals(first, cluster.node(2).transactions().initTransactions(request));
    }

    @Test
    void badInputIsRefusedByName() {
        var stranger = InitTransactionsResponse.newBuilder().setProducerId(7).build();
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID, refusal(() -> commit(1, "never made", stranger)));
        assertEquals(ErrorReason.ERROR_REASON_INVALID_TRANSACTIONAL_ID, refusal(() -> init(1, "")));
        assertEquals(ErrorReason.ERROR_REASON_INVALID_TRANSACTIONAL_ID, refusal(() -> init(1, "__write-1")));
        var slow = InitTransactionsRequest.newBuilder()
                .setTransactionalId("slow")
                .setTimeout(Duration.newBuilder().setSeconds(Long.MAX_VALUE));
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                refusal(() -> cluster.node(1).transactions().initTransactions(slow.build())));
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                refusal(() -> cluster.node(1)
                        .transactions()
                        .endTransaction(EndTransactionRequest.newBuilder()
                                .setTransactionalId("a")
                                .build())));
    }
}
