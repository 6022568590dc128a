package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static io.weirlog.server.fixture.SomeRequests.commitTransaction;
import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static io.weirlog.server.fixture.SomeRequests.writeRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.transaction.ForgottenIds;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.TransactionSummary;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// An unclean election keeps the records of transactions and loses their markers. The operator ends these
/// transactions as `docs/guides/transactions.md` says.
@Tag("slow")
@VirtualTime
class LostMarkerTest {
    private static final String TOPIC = "orders";
    private static final int COORDINATOR = 1;
    private static final int LEADER = 2;
    private static final int FOLLOWER = 3;

    private VirtualCluster cluster;

    @BeforeEach
    void start() {
        cluster = new VirtualCluster(3, 1).with(ControllerKeys.INTERNAL_TOPICS_CHECK_INTERVAL, "1h");
        cluster.start(COORDINATOR);
        init("billing"); // Creates `__transactions` while there is no other broker.
        cluster.start(LEADER, FOLLOWER);
        var configs = Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true");
        var _ = node().admin().createTopic(topicRequestOn(TOPIC, configs, LEADER, FOLLOWER));
        assertTrue(node().append(TOPIC, 0, "before").getFirst().hasAppended());
    }

    private VirtualNode node() {
        return cluster.node(COORDINATOR);
    }

    private void init(String id) {
        var _ = node().transactions().initTransactions(initRequest(id));
    }

    private void write(String value) {
        var _ = node().transactions().write(writeRequest(ByteString.copyFrom(new byte[16]), TOPIC, value));
    }

    private List<TransactionSummary> ids() {
        return node().transactions()
                .listTransactions(ListTransactionsRequest.getDefaultInstance())
                .getTransactionsList();
    }

    private TransactionSummary billing() {
        return ids().getLast();
    }

    private void awaitMarkers() {
        await(() -> ids().stream().noneMatch(TransactionSummary::hasBeginTime));
    }

    private AppendResult append(TransactionSummary id, String value) {
        return node().producer()
                .append(appendOf(TOPIC, 0, NodeCalls.records(value))
                        .setTransactionalId(id.getTransactionalId())
                        .setProducer(ProducerSequence.newBuilder()
                                .setProducerId(id.getProducerId())
                                .setProducerEpoch(id.getProducerEpoch()))
                        .build())
                .getResults(0);
    }

    private void abort(TransactionSummary id) {
        var _ = node().transactions()
                .abortTransaction(AbortTransactionRequest.newBuilder()
                        .setTransactionalId(id.getTransactionalId())
                        .build());
    }

    private void commit(TransactionSummary id) {
        var _ = node().transactions()
                .endTransaction(commitTransaction(id.getTransactionalId(), id.getProducerId(), id.getProducerEpoch()));
        awaitMarkers();
    }

    private static AbortTransactionRequest.Builder inPartition(TransactionSummary id) {
        return AbortTransactionRequest.newBuilder()
                .setTopic(TOPIC)
                .setPartition(0)
                .setProducerId(id.getProducerId());
    }

    private static void abortAt(VirtualNode node, AbortTransactionRequest.Builder request) {
        var _ = node.transactions().abortTransaction(request.build());
    }

    private static Problem assertRefused(ErrorReason reason, Executable call) {
        var problem = problemOf(call);
        assertEquals(reason, problem.getReason(), problem.getMessage());
        return problem;
    }

    /// @param ends the open transactions, while the follower is away
    private void loseMarkers(Runnable ends) {
        cluster.stop(FOLLOWER);
        ends.run();
        awaitMarkers();
        cluster.stop(LEADER);
        cluster.start(FOLLOWER);
        await(() -> node().committedValues(TOPIC, 0).contains("before"));
        assertTrue(node().append(TOPIC, 0, "after").getFirst().hasAppended());
    }

    @Test
    void theTransactionsEndAndTheirProducersContinue() {
        write("written");
        awaitMarkers();
        var lost = ids(); // One of them belongs to `Write`.
        assertEquals(2, lost.size());
        lost.forEach(id -> assertTrue(append(id, "lost").hasAppended()));
        loseMarkers(() -> lost.forEach(this::abort));

        abortAt(node(), inPartition(lost.getFirst()));
        assertEquals(List.of("before", "written"), node().committedValues(TOPIC, 0));
        abortAt(cluster.node(FOLLOWER), inPartition(lost.getLast()));
        assertEquals(List.of("before", "written", "after"), node().committedValues(TOPIC, 0));
        assertRefused(
                ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN, () -> abortAt(node(), inPartition(lost.getLast())));

        var next = billing();
        assertEquals(lost.getLast().getProducerEpoch() + 1, next.getProducerEpoch(), "it is not fenced");
        assertTrue(append(next, "next").hasAppended());
        var live = assertRefused(
                ErrorReason.ERROR_REASON_TRANSACTION_IN_PROGRESS,
                () -> abortAt(cluster.node(FOLLOWER), inPartition(next)));
        assertTrue(live.getMessage().contains("'billing'"), live.getMessage());
        commit(next);
        assertEquals(List.of("before", "written", "after", "next"), node().committedValues(TOPIC, 0));

        assertRefused(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                () -> abortAt(node(), inPartition(next).clearPartition()));
        assertRefused(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                () -> abortAt(node(), inPartition(next).setPartition(-1)));
        assertRefused(
                ErrorReason.ERROR_REASON_UNKNOWN_PARTITION,
                () -> abortAt(node(), inPartition(next).setPartition(1)));
    }

    @Test
    void aForgottenIdIsNoObstacleButASilentCoordinatorIs() {
        var lost = billing();
        assertTrue(append(lost, "lost").hasAppended());
        loseMarkers(() -> commit(lost));
        ForgottenIds.forget(node(), "billing");

        cluster.stop(COORDINATOR);
        assertRefused(
                ErrorReason.ERROR_REASON_TRANSACTION_UNCONFIRMED,
                () -> abortAt(cluster.node(FOLLOWER), inPartition(lost)));
        cluster.start(COORDINATOR);
        await(() -> node().transactions()
                .listTransactions(ListTransactionsRequest.getDefaultInstance())
                .getProblemsList()
                .isEmpty());
        init("billing");
        assertNotEquals(lost.getProducerId(), billing().getProducerId());
        assertEquals(List.of("before"), node().committedValues(TOPIC, 0));

        abortAt(node(), inPartition(lost));
        assertEquals(List.of("before", "after"), node().committedValues(TOPIC, 0));
    }

    @Test
    void aProducerThatKeepsItsEpochIsFenced() {
        var lost = billing();
        assertTrue(append(lost, "lost").hasAppended());
        var producer = new Producer(lost.getProducerId(), (short) lost.getProducerEpoch());
        var end = new TransactionRequest.End(new TransactionalId("billing"), producer, Outcome.COMMIT, false, 0);
        loseMarkers(() -> node().inside(
                        broker -> broker.transactions().ask("billing", end).join()));
        assertEquals(lost.getProducerEpoch(), billing().getProducerEpoch());

        abortAt(cluster.node(FOLLOWER), inPartition(lost));
        assertEquals(lost.getProducerEpoch() + 1, billing().getProducerEpoch());
        assertRefused(ErrorReason.ERROR_REASON_PRODUCER_FENCED, () -> append(lost, "fenced"));

        init("billing");
        assertTrue(append(billing(), "next").hasAppended());
        commit(billing());
        assertEquals(List.of("before", "after", "next"), node().committedValues(TOPIC, 0));
    }
}
