package io.weirlog.client;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.v1.EndTransactionRequest;
import io.weirlog.v1.EndTransactionResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.InitTransactionsResponse;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TransactionOutcome;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.wire.Problems;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// The coordinator of one transactional id, with switches to make it fail. It remembers what it was asked.
public final class TestTransactions extends TransactionServiceGrpc.TransactionServiceImplBase {
    private static final long PRODUCER_ID = 77;

    private final List<String> asked = new ArrayList<>();
    private final Deque<Problem> commitRefusals = new ArrayDeque<>();
    private int epoch = -1;
    private int commitsToLose;
    private boolean heardOfNothing;
    private boolean forgetful;
    private Leader coordinator = Leader.getDefaultInstance();

    /// Such as `init 0`, `commit 0`, `abort 1`: what, and in or for which epoch.
    synchronized List<String> asked() {
        return List.copyOf(asked);
    }

    /// Says from now on that the coordinator is there.
    synchronized void isAt(String address) {
        coordinator = Leader.newBuilder().setAddress(address).build();
    }

    /// The next commits are done, and not answered.
    synchronized void loseCommits(int count) {
        commitsToLose = count;
    }

    /// The next commit is refused: the transaction was aborted meanwhile.
    synchronized void abortByTimeout() {
        commitRefusals.add(Problems.problem(
                Status.Code.ABORTED, ErrorReason.ERROR_REASON_TRANSACTION_ABORTED, "it was open for too long"));
    }

    /// The next commits fail with these problems, one after another.
    synchronized void failCommits(List<Problem> problems) {
        commitRefusals.addAll(problems);
    }

    /// Another instance gets the id.
    synchronized void takeOver() {
        epoch++;
    }

    /// Takes no commit for the repetition of one before, as after another instance has ended a transaction.
    synchronized void forgetRepetitions() {
        forgetful = true;
    }

    /// No record has opened a transaction: an abort has nothing to end.
    synchronized void hearOfNothing() {
        heardOfNothing = true;
    }

    @Override
    public synchronized void initTransactions(
            InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> response) {
        asked.add("init " + ++epoch);
        response.onNext(InitTransactionsResponse.newBuilder()
                .setProducerId(PRODUCER_ID)
                .setProducerEpoch(epoch)
                .setCoordinator(coordinator)
                .build());
        response.onCompleted();
    }

    @Override
    public synchronized void endTransaction(
            EndTransactionRequest request, StreamObserver<EndTransactionResponse> response) {
        var commits = request.getOutcome() == TransactionOutcome.TRANSACTION_OUTCOME_COMMIT;
        asked.add((commits ? "commit " : "abort ") + request.getProducerEpoch());
        if (commits && !commitRefusals.isEmpty()) {
            response.onError(Problems.toStatus(commitRefusals.remove()));
            return;
        }
        var isRepeated = !forgetful && asked.indexOf(asked.get(asked.size() - 1)) < asked.size() - 1;
        if (request.getProducerEpoch() != epoch && !isRepeated) {
            response.onError(Problems.toStatus(Problems.problem(
                    Status.Code.ABORTED, ErrorReason.ERROR_REASON_PRODUCER_FENCED, "another instance has it")));
            return;
        }
        if (!isRepeated && !heardOfNothing) {
            epoch++;
        }
        if (commits && commitsToLose > 0) {
            commitsToLose--;
            response.onError(Status.UNAVAILABLE.withDescription("cut").asRuntimeException());
            return;
        }
        response.onNext(EndTransactionResponse.newBuilder()
                .setProducerId(PRODUCER_ID)
                .setProducerEpoch(epoch)
                .setCoordinator(coordinator)
                .build());
        response.onCompleted();
    }
}
