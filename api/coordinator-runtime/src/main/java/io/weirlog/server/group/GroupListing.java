package io.weirlog.server.group;

import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.coordinator.CoordinatorListing;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.security.VisiblePages;
import io.weirlog.v1.GroupSummary;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.Leader;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.ListGroupsResponse;
import java.util.List;

/// Lists the groups of all coordinators.
public final class GroupListing
        extends CoordinatorListing<ListGroupsRequest, ListGroupsResponse, GroupSummary, GroupRequest, GroupReply> {
    private static final Subject<ListGroupsRequest, ListGroupsResponse, GroupSummary> SUBJECT = new Subject<>(
            GroupsServiceGrpc.getListGroupsMethod(), RelayedRpc.GROUPS, ResourceType.GROUP, GroupSummary::getGroupId);

    public GroupListing(TopicLookup topics, Coordinators<GroupRequest, GroupReply> coordinators, Relay relay) {
        super(topics, coordinators, relay, SUBJECT);
    }

    @Override
    protected Query<GroupSummary> query(ListGroupsRequest request) {
        return new Query<>(
                request.getPageToken(),
                request.getPageSize(),
                one -> request.getStatesCount() == 0 || request.getStatesList().contains(one.getState()));
    }

    @Override
    protected boolean wantsNewest(ListGroupsRequest request) {
        return request.getNewest();
    }

    @Override
    protected ListGroupsRequest withPage(ListGroupsRequest request, String after, int size) {
        return request.toBuilder().setPageToken(after).setPageSize(size).build();
    }

    @Override
    protected VisiblePages.Page<GroupSummary> page(ListGroupsResponse response) {
        return new VisiblePages.Page<>(
                response.getGroupsList(), response.getNextPageToken(), response.getProblemsList());
    }

    @Override
    protected ListGroupsResponse response(VisiblePages.Page<GroupSummary> page) {
        return ListGroupsResponse.newBuilder()
                .addAllGroups(page.items())
                .setNextPageToken(page.next())
                .addAllProblems(page.problems())
                .build();
    }

    @Override
    protected GroupRequest listRequest(ListGroupsRequest request, int countMax) {
        return new GroupRequest.ListGroups(query(request).after(), countMax, request.getOnlyTransactional());
    }

    @Override
    protected List<GroupSummary> items(GroupReply reply, Leader coordinator) {
        var listed = ((GroupReply.Listed) reply).groups();
        return listed.stream()
                .map(one -> GroupResponses.summary(one, coordinator))
                .toList();
    }
}
