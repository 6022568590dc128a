package io.weirlog.server.transaction;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayException;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ServerProblems;
import io.weirlog.server.request.TopicLookup;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.SeenPages;
import io.weirlog.server.transaction.core.TransactionConfig;
import io.weirlog.server.transaction.core.TransactionReply;
import io.weirlog.server.transaction.core.TransactionRequest;
import io.weirlog.v1.Leader;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.ListTransactionsResponse;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.TransactionSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Lists the transactional ids of all coordinators. A page token is the last id of the page before.
final class TransactionListing {
    private static final int PAGE_SIZE_DEFAULT = 500;
    private static final int PAGE_SIZE_MAX = TransactionConfig.LISTED_IDS_MAX;
    private static final long WAIT_MILLIS_MAX = 5_000;

    private final TopicLookup topics;
    private final Coordinators<TransactionRequest, TransactionReply> coordinators;
    private final Relay relay;

    TransactionListing(
            TopicLookup topics, Coordinators<TransactionRequest, TransactionReply> coordinators, Relay relay) {
        this.topics = topics;
        this.coordinators = coordinators;
        this.relay = relay;
    }

    /// One page of the whole cluster's. A coordinator that cannot be asked is a problem in the answer.
    ///
    /// @param rights of who asks: others' ids are left out
    CompletableFuture<ListTransactionsResponse> everywhere(ListTransactionsRequest request, CallRights rights) {
        if (request.getPageSize() < 0 || request.getPageSize() > PAGE_SIZE_MAX) {
            return CompletableFuture.failedFuture(new RelayException(
                    ServerProblems.invalidRequest("`page_size` must be between 0 and " + PAGE_SIZE_MAX)));
        }
        if (rights.seeAll()) {
            return everywhere(request);
        }
        var pages = new SeenPages<>(
                rights,
                ResourceType.TRANSACTIONAL_ID,
                TransactionSummary::getTransactionalId,
                (after, size) -> everywhere(request.toBuilder()
                                .setPageToken(after)
                                .setPageSize(size)
                                .build())
                        .thenApply(page -> new SeenPages.Page<>(
                                page.getTransactionsList(), page.getNextPageToken(), page.getProblemsList())),
                PAGE_SIZE_MAX);
        return pages.page(request.getPageToken(), size(request))
                .thenApply(page -> ListTransactionsResponse.newBuilder()
                        .addAllTransactions(page.items())
                        .setNextPageToken(page.next())
                        .addAllProblems(page.problems())
                        .build());
    }

    private CompletableFuture<ListTransactionsResponse> everywhere(ListTransactionsRequest request) {
        var brokers = new TreeSet<BrokerId>();
        var leaderless = ListTransactionsResponse.newBuilder();
        TransactionsTopic.in(topics.image()).ifPresent(topic -> {
            for (var partition : topic.partitions()) {
                if (partition.leader().isPresent()) {
                    brokers.add(partition.leader().get());
                } else {
                    leaderless.addProblems(ServerProblems.opening(topic.name(), partition.partition()));
                }
            }
        });
        List<CompletableFuture<ListTransactionsResponse>> asked = new ArrayList<>();
        asked.add(CompletableFuture.completedFuture(leaderless.build()));
        brokers.forEach(broker -> asked.add(broker.equals(topics.self()) ? here(request) : at(broker, request)));
        return merged(request, asked);
    }

    private static int size(ListTransactionsRequest request) {
        return request.getPageSize() == 0 ? PAGE_SIZE_DEFAULT : request.getPageSize();
    }

    private CompletableFuture<ListTransactionsResponse> at(BrokerId broker, ListTransactionsRequest request) {
        return relay.ask(
                        RelayedRpc.TRANSACTIONS,
                        broker,
                        TransactionServiceGrpc.getListTransactionsMethod(),
                        request,
                        WAIT_MILLIS_MAX)
                .exceptionally(failure -> ListTransactionsResponse.newBuilder()
                        .addProblems(Relay.problem(broker, failure))
                        .build());
    }

    /// One page of this broker's own.
    CompletableFuture<ListTransactionsResponse> here(ListTransactionsRequest request) {
        List<CompletableFuture<ListTransactionsResponse>> asked = new ArrayList<>();
        TransactionsTopic.in(topics.image()).ifPresent(topic -> {
            for (var partition : topic.partitions()) {
                topics.leader(partition)
                        .filter(topics::isSelf)
                        .ifPresent(self ->
                                asked.add(ask(new TopicPartition(topic.id(), partition.partition()), self, request)));
            }
        });
        return merged(request, asked);
    }

    private CompletableFuture<ListTransactionsResponse> ask(
            TopicPartition partition, Leader self, ListTransactionsRequest request) {
        return coordinators
                .ask(partition, new TransactionRequest.ListIds(request.getPageToken(), PAGE_SIZE_MAX))
                .completeOnTimeout(new Answer.NotCoordinator<>(), WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenApply(answer -> switch (answer) {
                    case Answer.Given<TransactionReply>(var reply) -> reply;
                    case Answer.NotCoordinator<TransactionReply>() -> coordinators.loading(partition);
                })
                .thenApply(reply -> part(reply, self));
    }

    private static ListTransactionsResponse part(TransactionReply reply, Leader self) {
        var part = ListTransactionsResponse.newBuilder();
        if (reply instanceof TransactionReply.Listed(var ids)) {
            ids.forEach(id -> part.addTransactions(Descriptions.summary(id, self)));
            if (ids.size() == PAGE_SIZE_MAX) {
                part.setNextPageToken(ids.getLast().id().value());
            }
        } else if (reply instanceof TransactionReply.Refused refused) {
            part.addProblems(TransactionProblems.problem(refused, ""));
        } else {
            throw new IllegalStateException("an answer to a listing: " + reply);
        }
        return part.build();
    }

    private static CompletableFuture<ListTransactionsResponse> merged(
            ListTransactionsRequest request, List<CompletableFuture<ListTransactionsResponse>> asked) {
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> page(
                        request, asked.stream().map(CompletableFuture::join).toList()));
    }

    /// Merges what was listed in parts. Of a part that ends early nothing is known beyond its token, so the page ends
    /// there, too: it may be short, or empty where only some states are asked for, and has a token all the same.
    static ListTransactionsResponse page(ListTransactionsRequest request, List<ListTransactionsResponse> parts) {
        var size = size(request);
        var end = parts.stream()
                .map(ListTransactionsResponse::getNextPageToken)
                .filter(token -> !token.isEmpty())
                .min(Comparator.naturalOrder());
        var all = parts.stream()
                .flatMap(part -> part.getTransactionsList().stream())
                .filter(one ->
                        request.getStatesCount() == 0 || request.getStatesList().contains(one.getState()))
                .filter(one -> end.isEmpty() || one.getTransactionalId().compareTo(end.get()) <= 0)
                .sorted(Comparator.comparing(TransactionSummary::getTransactionalId))
                .toList();
        var answer = ListTransactionsResponse.newBuilder();
        all.stream().limit(size).forEach(answer::addTransactions);
        if (all.size() > size) {
            answer.setNextPageToken(answer.getTransactions(size - 1).getTransactionalId());
        } else {
            end.ifPresent(answer::setNextPageToken);
        }
        parts.forEach(part -> answer.addAllProblems(part.getProblemsList()));
        return answer.build();
    }
}
