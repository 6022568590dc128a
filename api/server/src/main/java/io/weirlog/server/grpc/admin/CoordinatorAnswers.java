package io.weirlog.server.grpc.admin;

import io.grpc.Context;
import io.grpc.Status;
import io.weirlog.common.Futures;
import io.weirlog.internal.v1.LaggingGroup;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.explain.Snapshot;
import io.weirlog.server.grpc.group.GroupsApi;
import io.weirlog.server.grpc.queue.QueueApi;
import io.weirlog.server.grpc.transaction.TransactionApi;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.DescribeTransactionRequest;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TransactionState;
import io.weirlog.v1.TransactionSummary;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/// Asks the coordinators of groups, queues and transactions, wherever they are, and waits for a few seconds only.
final class CoordinatorAnswers {
    private static final long ANSWER_SECONDS_MAX = 5;
    private static final int TRANSACTIONS_MAX = 5_000;
    private static final int GROUPS_MAX = 10;

    private final GroupsApi groups;
    private final TransactionApi transactions;
    private final QueueApi queues;

    CoordinatorAnswers(GroupsApi groups, TransactionApi transactions, QueueApi queues) {
        this.queues = queues;
        this.groups = groups;
        this.transactions = transactions;
    }

    CompletableFuture<DescribeGroupResponse> group(String id) {
        var request = DescribeGroupRequest.newBuilder().setGroupId(id).build();
        return soon(groups.describeGroup(request));
    }

    /// @param leftOut groups that were not asked about
    record Groups(List<DescribeGroupResponse> described, int leftOut) {}

    /// Describes the worst groups that the caller may see. The brokers' reports are up to one measurement old, so a
    /// group may have recovered or be gone.
    CompletableFuture<Groups> laggingGroups(CompletableFuture<Snapshot> taken) {
        var rights = CallRights.current();
        return taken.thenApply(snapshot -> snapshot.laggingGroups()
                        .map(LaggingGroup::getGroupId)
                        .filter(id -> rights.sees(ResourceType.GROUP, id))
                        .distinct()
                        .toList())
                // The call's context hides the topics that the caller may not see.
                .thenComposeAsync(this::firstGroups, Context.current()::run);
    }

    private CompletableFuture<Groups> firstGroups(List<String> ids) {
        var asked = ids.stream()
                .limit(GROUPS_MAX)
                .map(id -> CompletableFuture.completedFuture(id)
                        .thenCompose(this::group)
                        .thenApply(Optional::of)
                        .exceptionally(_ -> Optional.empty()))
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(_ -> new Groups(
                        asked.stream().flatMap(one -> one.join().stream()).toList(), ids.size() - asked.size()));
    }

    CompletableFuture<DescribeQueueResponse> queue(String name) {
        return soon(queues.describeQueue(
                DescribeQueueRequest.newBuilder().setQueue(name).build()));
    }

    CompletableFuture<DescribeTransactionResponse> transaction(String id) {
        var request =
                DescribeTransactionRequest.newBuilder().setTransactionalId(id).build();
        return soon(transactions.describeTransaction(request));
    }

    /// Returns the unfinished transactions by producer id, at most `TRANSACTIONS_MAX`. The map is empty if the listing
    /// fails.
    ///
    /// @param rights the caller's rights; transactional ids that it may not see are omitted
    CompletableFuture<Map<Long, Snapshot.Transaction>> openTransactions(CallRights rights) {
        var request = ListTransactionsRequest.newBuilder()
                .setPageSize(TRANSACTIONS_MAX)
                .addAllStates(List.of(
                        TransactionState.TRANSACTION_STATE_OPEN,
                        TransactionState.TRANSACTION_STATE_COMMITTING,
                        TransactionState.TRANSACTION_STATE_ABORTING))
                .build();
        // List without the caller's rights, because the begin times of hidden transactions are reported too.
        var listed = CompletableFuture.completedFuture(request)
                .thenComposeAsync(transactions::listTransactions, Context.ROOT::run);
        return soon(listed)
                .handle((page, failure) -> failure != null
                        ? Map.of()
                        : page.getTransactionsList().stream()
                                .collect(Collectors.toMap(
                                        TransactionSummary::getProducerId,
                                        one -> transaction(one, rights),
                                        (first, _) -> first)));
    }

    private static Snapshot.Transaction transaction(TransactionSummary summary, CallRights rights) {
        return new Snapshot.Transaction(
                Optional.of(summary.getTransactionalId()).filter(id -> rights.sees(ResourceType.TRANSACTIONAL_ID, id)),
                summary.hasBeginTime() ? Optional.of(ProtoTimes.instant(summary.getBeginTime())) : Optional.empty());
    }

    private static <R> CompletableFuture<R> soon(CompletableFuture<R> answer) {
        return answer.copy().orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /// Returns whether the problem goes to the caller unchanged, because there is no valid subject to explain.
    static boolean isFinal(Problem problem) {
        return switch (problem.getReason()) {
            case ERROR_REASON_UNKNOWN_GROUP,
                    ERROR_REASON_INVALID_GROUP,
                    ERROR_REASON_UNKNOWN_QUEUE,
                    ERROR_REASON_INVALID_QUEUE,
                    ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID,
                    ERROR_REASON_INVALID_TRANSACTIONAL_ID,
                    ERROR_REASON_INVALID_REQUEST,
                    ERROR_REASON_UNSUPPORTED -> true;
            default -> false;
        };
    }

    static Problem problem(Throwable failure) {
        var cause = Futures.cause(failure);
        if (cause instanceof ProblemException refused) {
            return refused.problem();
        }
        return cause instanceof TimeoutException
                ? Problems.problem(
                        Status.Code.DEADLINE_EXCEEDED,
                        ErrorReason.ERROR_REASON_TIMED_OUT,
                        "the coordinator did not answer within " + ANSWER_SECONDS_MAX + " s")
                : Problems.fromThrowable(cause);
    }
}
