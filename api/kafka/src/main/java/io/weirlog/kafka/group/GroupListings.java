package io.weirlog.kafka.group;

import io.weirlog.coordinator.group.ClassicReply;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupReply.GroupSummary;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/// Lists and deletes the groups that this broker coordinates. Clients ask every broker, and merge the lists.
final class GroupListings {
    private static final int PAGE_SIZE = GroupConfig.LISTED_GROUPS_MAX;

    private final GroupCalls groups;

    GroupListings(GroupCalls groups) {
        this.groups = groups;
    }

    CompletableFuture<Reply> list(ListGroupsRequestData request, RequestContext context) {
        return all("", new ArrayList<>()).handle((found, failure) -> {
            if (failure != null) {
                // A coordinator has just moved. For this request, clients retry after another error.
                throw GroupErrors.of(failure) instanceof NotCoordinatorException
                        ? Errors.COORDINATOR_NOT_AVAILABLE.exception()
                        : GroupErrors.of(failure);
            }
            return Reply.of(new ListGroupsResponseData()
                    .setGroups(found.stream()
                            .filter(group -> isWanted(group, request))
                            .map(GroupListings::listed)
                            .toList()));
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

    private static boolean isWanted(GroupSummary group, ListGroupsRequestData request) {
        var states = request.statesFilter();
        var types = request.typesFilter();
        return (states.isEmpty() || states.stream().map(GroupState::parse).anyMatch(state(group)::equals))
                && (types.isEmpty() || types.stream().map(GroupType::parse).anyMatch(type(group)::equals));
    }

    private static ListedGroup listed(GroupSummary group) {
        return new ListedGroup()
                .setGroupId(group.group().value())
                .setProtocolType(protocolType(group))
                .setGroupState(state(group).toString())
                .setGroupType(type(group).toString().toLowerCase(Locale.ROOT));
    }

    /// Whether the group has members whose coordinator assigns.
    static boolean hasConsumers(GroupSummary group) {
        return group.classic().isEmpty() && group.members() > 0;
    }

    /// A group without members can become either type. Tools handle it as a classic one.
    private static GroupType type(GroupSummary group) {
        return hasConsumers(group) ? GroupType.CONSUMER : GroupType.CLASSIC;
    }

    static GroupState state(GroupSummary group) {
        return group.classic().map(classic -> state(classic.state())).orElseGet(() -> switch (group.state()) {
            case EMPTY -> GroupState.EMPTY;
            case STABLE -> GroupState.STABLE;
            case RECONCILING -> GroupState.RECONCILING;
        });
    }

    private static GroupState state(ClassicReply.State state) {
        return switch (state) {
            case EMPTY -> GroupState.EMPTY;
            case PREPARING_REBALANCE -> GroupState.PREPARING_REBALANCE;
            case COMPLETING_REBALANCE -> GroupState.COMPLETING_REBALANCE;
            case STABLE -> GroupState.STABLE;
            case DEAD -> GroupState.DEAD;
        };
    }

    /// Empty for a group that never had members, only offsets.
    static String protocolType(GroupSummary group) {
        return group.classic()
                .map(ClassicReply.Summary::protocolType)
                .orElse(group.epoch() == 0 ? "" : ConsumerProtocol.PROTOCOL_TYPE);
    }

    CompletableFuture<Reply> delete(DeleteGroupsRequestData request, RequestContext context) {
        var deleting =
                request.groupsNames().stream().distinct().map(this::delete).toList();
        return CompletableFuture.allOf(deleting.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> {
                    var answer = new DeleteGroupsResponseData();
                    deleting.forEach(one -> answer.results().add(one.join()));
                    return Reply.of(answer);
                });
    }

    private CompletableFuture<DeletableGroupResult> delete(String group) {
        return groups.ask(new GroupRequest.DeleteGroup(new GroupId(group), false))
                .handle((_, failure) -> new DeletableGroupResult()
                        .setGroupId(group)
                        .setErrorCode(
                                failure == null
                                        ? Errors.NONE.code()
                                        : Errors.forException(GroupErrors.of(failure))
                                                .code()));
    }
}
