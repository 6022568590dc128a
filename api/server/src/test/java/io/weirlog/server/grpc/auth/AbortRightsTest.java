package io.weirlog.server.grpc.auth;

import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static io.weirlog.server.fixture.SomeRequests.listOf;
import static io.weirlog.server.fixture.SomeRequests.transactionalAppend;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.TransactionServiceGrpc;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Who may abort a transaction by its producer id.
@Timeout(120)
class AbortRightsTest {
    private static long open(Channel admin) {
        var _ = AdminServiceGrpc.newBlockingStub(admin)
                .createTopic(CreateTopicRequest.newBuilder().setName("orders").build());
        var producer = TransactionServiceGrpc.newBlockingStub(admin).initTransactions(initRequest("billing"));
        var appended = ProducerServiceGrpc.newBlockingStub(admin)
                .append(transactionalAppend("orders", listOf(Record.newBuilder()), "billing", producer));
        assertTrue(appended.getResults(0).hasAppended(), appended::toString);
        return producer.getProducerId();
    }

    private static Problem refusal(Channel caller, AbortTransactionRequest request) {
        var transactions = TransactionServiceGrpc.newBlockingStub(caller);
        return problemOf(() -> transactions.abortTransaction(request));
    }

    @Test
    void itTakesAlterOnTheClusterAndNamesNoHiddenId(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            var request = AbortTransactionRequest.newBuilder()
                    .setTopic("orders")
                    .setPartition(0)
                    .setProducerId(open(node.admin()))
                    .build();
            node.allow(
                    Callers.rule(
                            "ann",
                            AclOperation.ACL_OPERATION_WRITE,
                            AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID,
                            "*"),
                    Callers.rule(
                            "bob",
                            AclOperation.ACL_OPERATION_ALTER,
                            AclResourceType.ACL_RESOURCE_TYPE_CLUSTER,
                            "cluster"));

            var ann = node.as("ann");
            assertEquals(
                    ErrorReason.ERROR_REASON_NOT_ALLOWED, refusal(ann, request).getReason());
            var both = request.toBuilder().setTransactionalId("billing").build();
            assertEquals(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST, refusal(ann, both).getReason());

            var hidden = refusal(node.as("bob"), request);
            assertEquals(ErrorReason.ERROR_REASON_TRANSACTION_IN_PROGRESS, hidden.getReason());
            assertFalse(hidden.toString().contains("billing"), hidden::toString);
            assertEquals("billing", refusal(node.admin(), request).getMetadataOrThrow("transactional_id"));
        }
    }
}
