package io.weirlog.server.group;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.group.core.GroupReply;
import io.weirlog.server.group.core.GroupRequest;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayException;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ServerProblems;
import io.weirlog.server.request.TopicLookup;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.SeenPages;
import io.weirlog.v1.GroupSummary;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.Leader;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.ListGroupsResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Lists the groups of all coordinators. A page token is the id of the last group of the page before.
final class GroupListing {
    private static final int PAGE_SIZE_DEFAULT = 500;
    private static final int PAGE_SIZE_MAX = 5_000;
    /// Kafka clients may use the empty group id, but the empty token ends a listing.
    private static final String AFTER_EMPTY_ID = "\0";

    private static final long WAIT_MILLIS_MAX = 5_000;

    private final TopicLookup topics;
    private final Coordinators<GroupRequest, GroupReply> coordinators;
    private final Relay relay;

    GroupListing(TopicLookup topics, Coordinators<GroupRequest, GroupReply> coordinators, Relay relay) {
        this.topics = topics;
        this.coordinators = coordinators;
        this.relay = relay;
    }

    /// One page of the whole cluster's groups. A coordinator that cannot be asked is a problem in the answer.
    ///
    /// @param rights of who asks: others' groups are left out
    CompletableFuture<ListGroupsResponse> everywhere(ListGroupsRequest request, CallRights rights) {
        if (request.getPageSize() < 0 || request.getPageSize() > PAGE_SIZE_MAX) {
            return CompletableFuture.failedFuture(new RelayException(
                    ServerProblems.invalidRequest("`page_size` must be between 0 and " + PAGE_SIZE_MAX)));
        }
        if (rights.seeAll()) {
            return everywhere(request);
        }
        var pages = new SeenPages<>(
                rights,
                ResourceType.GROUP,
                GroupSummary::getGroupId,
                (after, size) -> everywhere(request.toBuilder()
                                .setPageToken(after)
                                .setPageSize(size)
                                .build())
                        .thenApply(page -> new SeenPages.Page<>(
                                page.getGroupsList(), page.getNextPageToken(), page.getProblemsList())),
                PAGE_SIZE_MAX);
        return pages.page(request.getPageToken(), size(request))
                .thenApply(page -> ListGroupsResponse.newBuilder()
                        .addAllGroups(page.items())
                        .setNextPageToken(page.next())
                        .addAllProblems(page.problems())
                        .build());
    }

    private CompletableFuture<ListGroupsResponse> everywhere(ListGroupsRequest request) {
        var brokers = new TreeSet<BrokerId>();
        var leaderless = ListGroupsResponse.newBuilder();
        OffsetsTopic.in(topics.image()).ifPresent(topic -> {
            for (var partition : topic.partitions()) {
                if (partition.leader().isPresent()) {
                    brokers.add(partition.leader().get());
                } else {
                    leaderless.addProblems(ServerProblems.opening(topic.name(), partition.partition()));
                }
            }
        });
        List<CompletableFuture<ListGroupsResponse>> asked = new ArrayList<>();
        asked.add(CompletableFuture.completedFuture(leaderless.build()));
        for (var broker : brokers) {
            asked.add(
                    broker.equals(topics.self())
                            ? here(request)
                            : relay.ask(
                                            RelayedRpc.GROUPS,
                                            broker,
                                            GroupsServiceGrpc.getListGroupsMethod(),
                                            request,
                                            WAIT_MILLIS_MAX)
                                    .exceptionally(failure -> ListGroupsResponse.newBuilder()
                                            .addProblems(Relay.problem(broker, failure))
                                            .build()));
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> page(
                        request, asked.stream().map(CompletableFuture::join).toList()));
    }

    private static int size(ListGroupsRequest request) {
        return request.getPageSize() == 0 ? PAGE_SIZE_DEFAULT : request.getPageSize();
    }

    /// One page of this broker's own.
    CompletableFuture<ListGroupsResponse> here(ListGroupsRequest request) {
        List<CompletableFuture<ListGroupsResponse>> asked = new ArrayList<>();
        OffsetsTopic.in(topics.image()).ifPresent(topic -> {
            for (var partition : topic.partitions()) {
                var leader = topics.leader(partition).filter(topics::isSelf);
                leader.ifPresent(
                        self -> asked.add(ask(new TopicPartition(topic.id(), partition.partition()), self, request)));
            }
        });
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> page(
                        request, asked.stream().map(CompletableFuture::join).toList()));
    }

    private CompletableFuture<ListGroupsResponse> ask(
            TopicPartition partition, Leader self, ListGroupsRequest request) {
        return coordinators
                .ask(partition, new GroupRequest.ListGroups(request.getPageToken(), PAGE_SIZE_MAX))
                .completeOnTimeout(new Answer.NotCoordinator<>(), WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenApply(answer -> switch (answer) {
                    case Answer.Given<GroupReply>(var reply) -> reply;
                    case Answer.NotCoordinator<GroupReply>() -> coordinators.loading(partition);
                })
                .thenApply(reply -> {
                    var answer = ListGroupsResponse.newBuilder();
                    switch (reply) {
                        case GroupReply.Listed(var groups) -> {
                            groups.forEach(group -> answer.addGroups(GroupResponses.summary(group, self)));
                            if (groups.size() == PAGE_SIZE_MAX) {
                                answer.setNextPageToken(groups.getLast().group().value());
                            }
                        }
                        case GroupReply.Refused refused -> answer.addProblems(GroupProblems.problem(refused, ""));
                        case GroupReply.Membership _,
                                GroupReply.Done _,
                                GroupReply.PartitionResults _,
                                GroupReply.Offsets _,
                                GroupReply.OffsetsSet _,
                                GroupReply.TransactionEnded _,
                                GroupReply.Classic _,
                                GroupReply.Described _ -> throw new IllegalStateException("an answer to a listing");
                    }
                    return answer.build();
                });
    }

    /// Merges what was listed in parts. Of a part that ends early nothing is known beyond its token, so the page ends
    /// there, too: it may be short, or empty where only some states are asked for, and has a token all the same.
    static ListGroupsResponse page(ListGroupsRequest request, List<ListGroupsResponse> parts) {
        var size = size(request);
        var end = parts.stream()
                .map(ListGroupsResponse::getNextPageToken)
                .filter(token -> !token.isEmpty())
                .min(Comparator.naturalOrder());
        var groups = parts.stream()
                .flatMap(part -> part.getGroupsList().stream())
                .filter(group ->
                        request.getStatesCount() == 0 || request.getStatesList().contains(group.getState()))
                .filter(group -> end.isEmpty() || group.getGroupId().compareTo(end.get()) <= 0)
                .sorted(Comparator.comparing(GroupSummary::getGroupId))
                .toList();
        var answer = ListGroupsResponse.newBuilder();
        groups.stream().limit(size).forEach(answer::addGroups);
        if (groups.size() > size) {
            var last = answer.getGroups(size - 1).getGroupId();
            answer.setNextPageToken(last.isEmpty() ? AFTER_EMPTY_ID : last);
        } else {
            end.ifPresent(answer::setNextPageToken);
        }
        parts.forEach(part -> answer.addAllProblems(part.getProblemsList()));
        return answer.build();
    }
}
