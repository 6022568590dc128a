package io.weirlog.kafka.group;

import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupReply.GroupSummary;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.kafka.share.ShareGroups;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListGroupsResponse;

/// Lists the groups that this broker coordinates. Clients ask every broker, and merge the lists.
public final class ListGroupsHandler extends GroupHandler<ListGroupsRequestData, ListGroupsResponseData> {
    private static final int PAGE_SIZE = GroupConfig.LISTED_GROUPS_MAX;

    private static final String SHARE = "share";

    private final ShareGroups shares;

    public ListGroupsHandler(ServedBroker broker, ShareGroups shares) {
        super(broker, ApiKeys.LIST_GROUPS, 0, 5, (data, _) -> new ListGroupsResponse(data));
        declares(Operation.DESCRIBE, ResourceType.GROUP);
        this.shares = shares;
    }

    @Override
    public void filterResponse(
            ListGroupsResponseData response, ListGroupsRequestData request, RequestAuthorizer authorizer) {
        if (!authorizer.seesCluster()) {
            response.setGroups(response.groups().stream()
                    .filter(group -> authorizer.sees(ResourceType.GROUP, group.groupId()))
                    .toList());
        }
    }

    @Override
    protected CompletableFuture<Reply> handle(ListGroupsRequestData request, RequestContext context) {
        var listed = new ArrayList<ListedGroup>();
        if (wants(request, GroupType.SHARE)) {
            // Programs that know only consumer groups send no filter, and must not fail because a queue coordinator is
            // unavailable.
            shares.list(!request.typesFilter().isEmpty()).forEach((group, state) -> {
                if (wants(request, state)) {
                    listed.add(new ListedGroup()
                            .setGroupId(group)
                            .setProtocolType(SHARE)
                            .setGroupType(SHARE)
                            .setGroupState(state.toString()));
                }
            });
        }
        return all("", new ArrayList<>()).handle((found, failure) -> {
            if (failure != null) {
                // A coordinator has just moved. For this API, clients retry after `COORDINATOR_NOT_AVAILABLE` instead.
                throw GroupErrors.of(failure) instanceof NotCoordinatorException
                        ? Errors.COORDINATOR_NOT_AVAILABLE.exception()
                        : GroupErrors.of(failure);
            }
            found.stream()
                    .filter(group ->
                            wants(request, GroupMapping.type(group)) && wants(request, GroupMapping.state(group)))
                    .forEach(group -> listed.add(listed(group)));
            return Reply.of(new ListGroupsResponseData().setGroups(listed));
        });
    }

    /// Reads page by page, since a coordinator lists a limited number of groups at once.
    private CompletableFuture<List<GroupSummary>> all(String after, List<GroupSummary> found) {
        return groups.ask(new GroupRequest.ListGroups(after, PAGE_SIZE)).thenCompose(reply -> {
            var page = ((GroupReply.Listed) reply).groups();
            found.addAll(page);
            return page.size() < PAGE_SIZE
                    ? CompletableFuture.completedFuture(found)
                    : all(page.getLast().group().value(), found);
        });
    }

    private static boolean wants(ListGroupsRequestData request, GroupState state) {
        var states = request.statesFilter();
        return states.isEmpty() || states.stream().map(GroupState::parse).anyMatch(state::equals);
    }

    private static boolean wants(ListGroupsRequestData request, GroupType type) {
        var types = request.typesFilter();
        return types.isEmpty() || types.stream().map(GroupType::parse).anyMatch(type::equals);
    }

    private static ListedGroup listed(GroupSummary group) {
        return new ListedGroup()
                .setGroupId(group.group().value())
                .setProtocolType(GroupMapping.protocolType(group))
                .setGroupState(GroupMapping.state(group).toString())
                .setGroupType(GroupMapping.type(group).toString().toLowerCase(Locale.ROOT));
    }
}
