package io.weirlog.server.queue.routing;

import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.coordinator.CoordinatorListing;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.security.VisiblePages;
import io.weirlog.v1.Leader;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.ListQueuesResponse;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSummary;
import java.util.List;
import java.util.Optional;

/// Lists the queues of all coordinators.
public final class QueueListing
        extends CoordinatorListing<ListQueuesRequest, ListQueuesResponse, QueueSummary, QueueRequest, QueueReply> {
    private static final Subject<ListQueuesRequest, ListQueuesResponse, QueueSummary> SUBJECT = new Subject<>(
            QueueServiceGrpc.getListQueuesMethod(), RelayedRpc.QUEUES, ResourceType.GROUP, QueueSummary::getQueue);

    public QueueListing(TopicLookup topics, Coordinators<QueueRequest, QueueReply> coordinators, Relay relay) {
        super(topics, coordinators, relay, SUBJECT);
    }

    @Override
    protected Query<QueueSummary> query(ListQueuesRequest request) {
        return new Query<>(request.getPageToken(), request.getPageSize(), _ -> true);
    }

    @Override
    protected boolean wantsNewest(ListQueuesRequest request) {
        return request.getNewest();
    }

    @Override
    protected ListQueuesRequest withPage(ListQueuesRequest request, String after, int size) {
        return request.toBuilder().setPageToken(after).setPageSize(size).build();
    }

    @Override
    protected VisiblePages.Page<QueueSummary> page(ListQueuesResponse response) {
        return new VisiblePages.Page<>(
                response.getQueuesList(), response.getNextPageToken(), response.getProblemsList());
    }

    @Override
    protected ListQueuesResponse response(VisiblePages.Page<QueueSummary> page) {
        return ListQueuesResponse.newBuilder()
                .addAllQueues(page.items())
                .setNextPageToken(page.next())
                .addAllProblems(page.problems())
                .build();
    }

    @Override
    protected QueueRequest listRequest(ListQueuesRequest request, int countMax) {
        return new QueueRequest.ListQueues(
                Optional.of(request.getPageToken()).filter(name -> !name.isEmpty()),
                countMax,
                request.getWithGroupConfigs(),
                request.getOnlyTransactional());
    }

    @Override
    protected List<QueueSummary> items(QueueReply reply, Leader coordinator) {
        return ((QueueReply.Listed) reply)
                .queues().stream()
                        .map(one -> QueueResponses.summary(one, coordinator))
                        .toList();
    }
}
