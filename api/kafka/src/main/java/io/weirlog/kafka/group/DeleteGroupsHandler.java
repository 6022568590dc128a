package io.weirlog.kafka.group;

import io.weirlog.common.Futures;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.kafka.share.ShareGroups;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.DeleteGroupRequest;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteGroupsResponse;

/// Deletes consumer groups and share groups that have no members, with their offsets.
public final class DeleteGroupsHandler extends GroupHandler<DeleteGroupsRequestData, DeleteGroupsResponseData> {
    private final ShareGroups shares;

    public DeleteGroupsHandler(ServedBroker broker, ShareGroups shares) {
        super(broker, ApiKeys.DELETE_GROUPS, 0, 3, (data, _) -> new DeleteGroupsResponse(data));
        requiresForEach(
                Operation.DELETE,
                ResourceType.GROUP,
                DeleteGroupsRequestData::groupsNames,
                group -> group,
                DeleteGroupsResponseData::results,
                DeleteGroupsHandler::result);
        this.shares = shares;
    }

    @Override
    protected CompletableFuture<Reply> handle(DeleteGroupsRequestData request, RequestContext context) {
        var deleting =
                request.groupsNames().stream().distinct().map(this::delete).toList();

        var answer = new DeleteGroupsResponseData();
        for (var deleted : Futures.all(deleting).join()) {
            var group = deleted.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()
                    ? deleteShareGroup(deleted, context)
                    : deleted;
            answer.results().add(group);
            var call =
                    DeleteGroupRequest.newBuilder().setGroupId(group.groupId()).build();
            var status = status(Errors.forCode(group.errorCode()));
            context.connection().authorizer().changed(context.client(), "GroupsService.DeleteGroup", call, status);
        }
        return Reply.now(answer);
    }

    /// @param missing the result for the consumer group, which stands if there is no share group either
    private DeletableGroupResult deleteShareGroup(DeletableGroupResult missing, RequestContext context) {
        try {
            shares.delete(missing.groupId(), context);
            return result(missing.groupId(), Errors.NONE.code());
        } catch (GroupIdNotFoundException _) {
            return missing;
        } catch (ApiException e) {
            return failed(missing.groupId(), e);
        }
    }

    private CompletableFuture<DeletableGroupResult> delete(String group) {
        return groups.ask(new GroupRequest.DeleteGroup(new GroupId(group), false))
                .handle((_, failure) -> failure == null
                        ? result(group, Errors.NONE.code())
                        : failed(group, KafkaErrors.ofDeletedGroup(GroupErrors.of(failure))));
    }

    private static DeletableGroupResult failed(String group, ApiException failure) {
        return result(group, Errors.forException(failure).code()).setErrorMessage(failure.getMessage());
    }

    private static DeletableGroupResult result(String group, short error) {
        return ResponseEntries.deletedGroup().setGroupId(group).setErrorCode(error);
    }
}
