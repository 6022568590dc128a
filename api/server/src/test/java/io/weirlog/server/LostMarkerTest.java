package io.weirlog.server;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.Replicas;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.TransactionState;
import io.weirlog.v1.TransactionSummary;
import io.weirlog.v1.WriteRequest;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// An unclean election keeps the records of transactions and loses their markers. The operator ends these
/// transactions as `docs/transactions.md` says.
@Timeout(120)
class LostMarkerTest {
    private static final String TOPIC = "orders";
    private static final int COORDINATOR = 1;
    private static final int LEADER = 2;
    private static final int FOLLOWER = 3;

    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = new TestCluster(folder, 3, 1);
        cluster.start(COORDINATOR);
        init("billing"); // Creates `__transactions` while there is no other broker.
        cluster.start(LEADER, FOLLOWER);
        var _ = node().admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(TOPIC)
                        .addReplicas(Replicas.newBuilder().addBrokerIds(LEADER).addBrokerIds(FOLLOWER))
                        .putConfigs("min.insync.replicas", "1")
                        .putConfigs("unclean.leader.election.enable", "true")
                        .build());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private TestNode node() {
        return cluster.node(COORDINATOR);
    }

    private void init(String id) {
        var _ = node().transactions()
                .initTransactions(InitTransactionsRequest.newBuilder()
                        .setTransactionalId(id)
                        .build());
    }

    private void write(String value) {
        var _ = node().transactions()
                .write(WriteRequest.newBuilder()
                        .setRequestId(ByteString.copyFrom(new byte[16]))
                        .addRecords(TopicRecords.newBuilder()
                                .setTopic(TOPIC)
                                .addAllRecords(TestNode.records(value).getRecordsList()))
                        .build());
    }

    private List<TransactionSummary> ids() {
        return node().transactions()
                .listTransactions(ListTransactionsRequest.getDefaultInstance())
                .getTransactionsList();
    }

    private void awaitAll(TransactionState state) {
        await(() -> ids().stream().allMatch(id -> id.getState() == state));
    }

    private AppendResult append(TransactionSummary id) {
        return node().producer()
                .append(AppendRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setPartition(0)
                        .setTransactionalId(id.getTransactionalId())
                        .setProducer(ProducerSequence.newBuilder()
                                .setProducerId(id.getProducerId())
                                .setProducerEpoch(id.getProducerEpoch()))
                        .setRecords(TestNode.records("aborted"))
                        .build())
                .getResults(0);
    }

    private void abort(TransactionSummary id) {
        var _ = node().transactions()
                .abortTransaction(AbortTransactionRequest.newBuilder()
                        .setTransactionalId(id.getTransactionalId())
                        .build());
    }

    private List<String> committed() {
        var fetched = node().consumer()
                .fetch(FetchRequest.newBuilder()
                        .addPartitions(FetchPartition.newBuilder().setTopic(TOPIC))
                        .setIsolation(Isolation.ISOLATION_READ_COMMITTED)
                        .build())
                .getPartitions(0);
        return fetched.getRecords().getRecordsList().stream()
                .map(record -> record.getValue().toStringUtf8())
                .toList();
    }

    private static ErrorReason reason(Executable call) {
        return Problems.fromThrowable(assertThrows(StatusRuntimeException.class, call))
                .getReason();
    }

    /// Of a producer's id, and of one that belongs to `Write`.
    private void loseMarkers() {
        write("before");
        await(() -> ids().stream().anyMatch(id -> id.getState() == TransactionState.TRANSACTION_STATE_COMMITTED));
        assertEquals(2, ids().size());
        ids().forEach(id -> assertTrue(append(id).hasAppended()));
        cluster.stop(FOLLOWER);
        ids().forEach(this::abort);
        awaitAll(TransactionState.TRANSACTION_STATE_ABORTED);
        cluster.stop(LEADER);
        cluster.start(FOLLOWER);
        await(() -> committed().contains("before"));
        assertTrue(node().append(TOPIC, 0, "after").getFirst().hasAppended());
    }

    @Test
    void anotherAbortInThePartitionEndsTheTransaction() {
        loseMarkers();
        assertEquals(List.of("before"), committed());
        for (var id : ids()) {
            assertEquals(ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN, reason(() -> abort(id)));
        }

        init("billing");
        for (var id : ids()) {
            assertEquals(ErrorReason.ERROR_REASON_BATCH_REFUSED, reason(() -> append(id)));
            abort(id);
        }

        awaitAll(TransactionState.TRANSACTION_STATE_ABORTED);
        assertEquals(List.of("before", "after"), committed());
    }
}
