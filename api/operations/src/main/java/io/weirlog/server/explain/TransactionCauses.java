package io.weirlog.server.explain;

import com.google.protobuf.Timestamp;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.explain.finding.Since;
import io.weirlog.server.explain.finding.TransactionFinding;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.TransactionEnder;
import io.weirlog.v1.TransactionState;
import java.util.List;
import java.util.Optional;

/// Derives the reasons why a transaction is blocked from its coordinator's description.
public final class TransactionCauses {
    private TransactionCauses() {}

    /// Empty if no transaction is open, and the producer has ended the last one.
    public static List<TransactionFinding> of(DescribeTransactionResponse transaction) {
        var summary = transaction.getSummary();
        var id = summary.getTransactionalId();
        var partitions = GroupCauses.names(transaction.getPartitionsList());
        return switch (summary.getState()) {
            case TRANSACTION_STATE_OPEN ->
                List.of(new TransactionFinding.Open(
                        id,
                        summary.hasBeginTime() ? since(summary.getBeginTime()) : Optional.empty(),
                        partitions,
                        transaction.hasAbortedWithin()
                                ? Optional.of(GroupCauses.duration(transaction.getAbortedWithin()))
                                : Optional.empty()));
            case TRANSACTION_STATE_COMMITTING, TRANSACTION_STATE_ABORTING ->
                List.of(new TransactionFinding.Ending(
                        id,
                        since(transaction.getUsedTime()),
                        summary.getState() == TransactionState.TRANSACTION_STATE_COMMITTING,
                        partitions));
            case TRANSACTION_STATE_ABORTED -> aborted(id, transaction);
            case TRANSACTION_STATE_EMPTY, TRANSACTION_STATE_COMMITTED, TRANSACTION_STATE_UNSPECIFIED, UNRECOGNIZED ->
                List.of();
        };
    }

    private static List<TransactionFinding> aborted(String id, DescribeTransactionResponse transaction) {
        var by = transaction.getLastEndedBy();
        return by == TransactionEnder.TRANSACTION_ENDER_PRODUCER || by == TransactionEnder.TRANSACTION_ENDER_UNSPECIFIED
                ? List.of()
                : List.of(new TransactionFinding.Aborted(id, since(transaction.getUsedTime()), by));
    }

    private static Optional<Since> since(Timestamp time) {
        return Optional.of(Since.exactly(ProtoTimes.instant(time)));
    }
}
