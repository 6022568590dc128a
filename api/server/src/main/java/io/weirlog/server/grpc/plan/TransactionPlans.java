package io.weirlog.server.grpc.plan;

import com.google.common.base.Joiner;
import io.grpc.Status;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AbortTransactionResponse;
import io.weirlog.v1.DescribeTransactionRequest;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.TransactionState;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Plans the abort of a transaction. The plan holds for that transaction, and not for its producer's next one.
final class TransactionPlans {
    private TransactionPlans() {}

    static void abort(AbortTransactionRequest request, Draft<AbortTransactionResponse> plan) {
        var id = request.getTransactionalId();
        if (!request.getTopic().isEmpty() || request.hasPartition() || request.hasProducerId()) {
            throw Status.UNIMPLEMENTED
                    .withDescription("an abort by producer id has no plan")
                    .asRuntimeException();
        }
        if (CallRights.current().sees(ResourceType.TRANSACTIONAL_ID, id)) {
            var found = plan.call(
                    TransactionServiceGrpc.getDescribeTransactionMethod(),
                    DescribeTransactionRequest.newBuilder()
                            .setTransactionalId(id)
                            .build());
            var open = found.getSummary();
            if (open.getState() != TransactionState.TRANSACTION_STATE_OPEN
                    || (request.hasProducerEpoch() && request.getProducerEpoch() != open.getProducerEpoch())) {
                plan.nothingToDo("The transaction of " + id + " has ended.");
                return;
            }
            plan.pin(request.toBuilder()
                    .setProducerEpoch(open.getProducerEpoch())
                    .build());
            // Older Kafka clients keep their epoch from one transaction to the next.
            var begun = ProtoTimes.instant(open.getBeginTime());
            plan.restsOn(begun);
            plan.say(
                    "The transaction of " + id + " has been open since " + begun.truncatedTo(ChronoUnit.SECONDS) + ".");
            plan.asideTable(
                    "Partitions",
                    List.of("Topic", "Partitions"),
                    found.getPartitionsList().stream()
                            .map(topic ->
                                    List.of(topic.getTopic(), Joiner.on(", ").join(topic.getPartitionsList())))
                            .toList());
            plan.aside("It times out within "
                    + Words.count(found.getAbortedWithin().getSeconds() + 1, "second") + ".");
        } else {
            plan.warn("You may not describe " + id + ". Whichever transaction it has open is aborted.");
        }
        plan.loses(
                "Everything it wrote stays invisible to read_committed consumers. Its producer's next request fails.");
        plan.reports(_ -> "It is being aborted.");
    }
}
