package io.weirlog.server.transaction;

import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.coordinator.CoordinatorListing;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.security.VisiblePages;
import io.weirlog.v1.Leader;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.ListTransactionsResponse;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.TransactionSummary;
import java.util.List;

/// Lists the transactional ids of all coordinators.
public final class TransactionListing
        extends CoordinatorListing<
                ListTransactionsRequest,
                ListTransactionsResponse,
                TransactionSummary,
                TransactionRequest,
                TransactionReply> {
    private static final Subject<ListTransactionsRequest, ListTransactionsResponse, TransactionSummary> SUBJECT =
            new Subject<>(
                    TransactionServiceGrpc.getListTransactionsMethod(),
                    RelayedRpc.TRANSACTIONS,
                    ResourceType.TRANSACTIONAL_ID,
                    TransactionSummary::getTransactionalId);

    public TransactionListing(
            TopicLookup topics, Coordinators<TransactionRequest, TransactionReply> coordinators, Relay relay) {
        super(topics, coordinators, relay, SUBJECT);
    }

    @Override
    protected Query<TransactionSummary> query(ListTransactionsRequest request) {
        return new Query<>(
                request.getPageToken(),
                request.getPageSize(),
                one -> request.getStatesCount() == 0 || request.getStatesList().contains(one.getState()));
    }

    @Override
    protected ListTransactionsRequest withPage(ListTransactionsRequest request, String after, int size) {
        return request.toBuilder().setPageToken(after).setPageSize(size).build();
    }

    @Override
    protected VisiblePages.Page<TransactionSummary> page(ListTransactionsResponse response) {
        return new VisiblePages.Page<>(
                response.getTransactionsList(), response.getNextPageToken(), response.getProblemsList());
    }

    @Override
    protected ListTransactionsResponse response(VisiblePages.Page<TransactionSummary> page) {
        return ListTransactionsResponse.newBuilder()
                .addAllTransactions(page.items())
                .setNextPageToken(page.next())
                .addAllProblems(page.problems())
                .build();
    }

    @Override
    protected TransactionRequest listRequest(ListTransactionsRequest request, int countMax) {
        return new TransactionRequest.ListIds(query(request).after(), countMax);
    }

    @Override
    protected List<TransactionSummary> items(TransactionReply reply, Leader coordinator) {
        var listed = ((TransactionReply.Listed) reply).ids();
        return listed.stream()
                .map(one -> TransactionResponses.summary(one, coordinator))
                .toList();
    }
}
