package io.weirlog.server.explain;

import io.weirlog.server.InternalTopics;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.FindingKind;
import java.util.List;
import java.util.Map;

/// What is so with transactions, in words.
final class TransactionWords {
    private TransactionWords() {}

    static FindingText of(TransactionFinding finding) {
        var id = finding.id();
        var about = Map.of("transactional_id", id);
        return switch (finding) {
            case TransactionFinding.Open(var _, var _, var partitions, var aborted) ->
                new FindingText(
                        FindingKind.FINDING_KIND_TRANSACTION_OPEN,
                        "a transaction of '" + id + "' is open: readers of committed records wait at its beginning in "
                                + Words.partitions(partitions),
                        "its producer has neither committed nor aborted it: it is at work, hangs, or is gone",
                        aborted.map(time -> "It is aborted in " + Words.time(time) + " at the latest. ")
                                        .orElse("")
                                + "If the producer is gone, abort it now.",
                        List.of(Commands.weirlog("transaction abort", id)),
                        about);
            case TransactionFinding.Ending(var _, var _, var commits, var partitions) ->
                new FindingText(
                        FindingKind.FINDING_KIND_TRANSACTION_ENDING,
                        "a transaction of '" + id + "' is " + (commits ? "committed" : "aborted")
                                + ", and that has not reached all of " + Words.partitions(partitions) + " yet",
                        "the marker that ends it cannot be written to a partition without a leader, or with too few"
                                + " replicas in sync",
                        "Mend these partitions. The rest happens by itself.",
                        partitions.stream()
                                .map(PartitionName::topic)
                                .distinct()
                                .limit(3)
                                .map(topic -> Commands.weirlog("explain topic", topic))
                                .toList(),
                        about);
            case TransactionFinding.Aborted aborted ->
                new FindingText(
                        FindingKind.FINDING_KIND_TRANSACTION_ABORTED,
                        "the last transaction of '" + id + "' was aborted, and not by its producer",
                        switch (aborted.by()) {
                            case TRANSACTION_ENDER_TIMEOUT -> "it was open for longer than its timeout";
                            case TRANSACTION_ENDER_TAKEOVER ->
                                "another process has begun to use the same transactional id";
                            case TRANSACTION_ENDER_OPERATOR -> "somebody has aborted it by hand";
                            case TRANSACTION_ENDER_PRODUCER, TRANSACTION_ENDER_UNSPECIFIED, UNRECOGNIZED -> "";
                        },
                        "Its producer has to write the records again in a new transaction. If it takes long, give it a"
                                + " longer timeout; if two processes run, give each an id of its own.",
                        List.of(Commands.weirlog("transaction describe", id)),
                        about);
            case TransactionFinding.NoCoordinator(var _, var message) ->
                new FindingText(
                        FindingKind.FINDING_KIND_NO_COORDINATOR,
                        "nobody can answer for transactional id '" + id + "' now",
                        message,
                        "Look at the partitions of __transactions: the leader of one of them coordinates the id.",
                        List.of(Commands.weirlog("explain topic", InternalTopics.TRANSACTIONS)),
                        about);
        };
    }

    static String summary(DescribeTransactionResponse transaction) {
        var summary = transaction.getSummary();
        return "transactional id '" + summary.getTransactionalId() + "' "
                + switch (summary.getState()) {
                    case TRANSACTION_STATE_EMPTY -> "has had no transaction yet";
                    case TRANSACTION_STATE_OPEN -> "has a transaction open";
                    case TRANSACTION_STATE_COMMITTING -> "commits its transaction";
                    case TRANSACTION_STATE_ABORTING -> "aborts its transaction";
                    case TRANSACTION_STATE_COMMITTED -> "has no transaction open, and has committed the last one";
                    case TRANSACTION_STATE_ABORTED -> "has no transaction open, and the last one was aborted";
                    case TRANSACTION_STATE_UNSPECIFIED, UNRECOGNIZED -> "is in a state that this broker does not know";
                };
    }
}
