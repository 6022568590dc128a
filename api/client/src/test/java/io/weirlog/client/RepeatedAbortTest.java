package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AbortTransactionResponse;
import io.weirlog.v1.DescribeTransactionRequest;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.TransactionEnder;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.wire.Problems;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// The first attempt of an abort gets no answer, and the second finds no open transaction.
class RepeatedAbortTest {
    private final Ended broker = new Ended();

    @AutoClose("shutdownNow")
    private Server server;

    @AutoClose
    private WeirlogClient client;

    private static final class Ended extends TransactionServiceGrpc.TransactionServiceImplBase {
        private final AtomicBoolean wasAsked = new AtomicBoolean();
        private volatile TransactionEnder ender = TransactionEnder.TRANSACTION_ENDER_PRODUCER;
        private volatile boolean describes = true;

        @Override
        public void abortTransaction(AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> answer) {
            if (wasAsked.getAndSet(true)) {
                answer.onError(Problems.toStatus(Problems.problem(
                        Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN, "not open")));
            } else {
                answer.onError(Status.UNAVAILABLE.withDescription("cut").asRuntimeException());
            }
        }

        @Override
        public void describeTransaction(
                DescribeTransactionRequest request, StreamObserver<DescribeTransactionResponse> answer) {
            if (!describes) {
                answer.onError(Status.PERMISSION_DENIED.asRuntimeException());
                return;
            }
            answer.onNext(DescribeTransactionResponse.newBuilder()
                    .setLastEndedBy(ender)
                    .build());
            answer.onCompleted();
        }
    }

    @BeforeEach
    void start() throws Exception {
        server = Loopback.serve(broker);
        client = WeirlogClient.connect("127.0.0.1:" + server.getPort(), "localhost:" + server.getPort());
    }

    private static void assertNotOpen(Executable abort) {
        assertEquals(
                ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
                assertThrows(WeirlogException.class, abort).problem().getReason());
    }

    @Test
    void aPartitionDoesNotTellWhoEndedIt() {
        assertNotOpen(() -> client.transactions().abort(new PartitionRef("orders", 0), 50));
    }

    @Test
    void oneThatItsProducerEndedWasNotAborted() {
        assertNotOpen(() -> client.transactions().abort("billing"));
    }

    /// ALTER on the cluster allows the abort, but not the description.
    @Test
    void aRefusedDescriptionDoesNotHideTheAnswerToTheAbort() {
        broker.describes = false;
        assertNotOpen(() -> client.transactions().abort("billing"));
    }

    @Test
    void oneThatAnOperatorEndedWasAborted() {
        broker.ender = TransactionEnder.TRANSACTION_ENDER_OPERATOR;
        client.transactions().abort("billing");
    }
}
