package io.weirlog.server.group;

import io.grpc.MethodDescriptor;
import io.weirlog.coordinator.group.Caller;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.coordinator.CoordinatorCall;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.DeleteGroupResponse;
import io.weirlog.v1.DeleteOffsetsRequest;
import io.weirlog.v1.DeleteOffsetsResponse;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.FetchOffsetsResponse;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.LeaveRequest;
import io.weirlog.v1.LeaveResponse;
import io.weirlog.v1.Routing;
import io.weirlog.v1.SetOffsetsRequest;
import io.weirlog.v1.SetOffsetsResponse;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Function;

/// The RPCs that a group's coordinator answers.
public final class GroupRpcs {
    /// Long-polls only on the first attempt. Otherwise a member whose coordinator keeps moving would get no response
    /// and assume that its session was lost.
    public static final CoordinatorCall<HeartbeatRequest, HeartbeatResponse, GroupRequest, GroupReply> HEARTBEAT = call(
                    GroupsServiceGrpc.getHeartbeatMethod(),
                    HeartbeatRequest::getGroupId,
                    HeartbeatRequest::getRouting,
                    GroupRequests::heartbeat,
                    (_, reply, coordinator, image) -> GroupResponses.heartbeat(reply, coordinator, image))
            .again(request -> request.toBuilder().clearMaxWait().build());

    public static final CoordinatorCall<LeaveRequest, LeaveResponse, GroupRequest, GroupReply> LEAVE = call(
                    GroupsServiceGrpc.getLeaveMethod(),
                    LeaveRequest::getGroupId,
                    LeaveRequest::getRouting,
                    GroupRequests::leave,
                    (_, _, coordinator, _) -> LeaveResponse.newBuilder()
                            .setCoordinator(coordinator)
                            .build())
            .removing(ErrorReason.ERROR_REASON_UNKNOWN_MEMBER, LeaveResponse.getDefaultInstance());

    public static final CoordinatorCall<CommitOffsetsRequest, CommitOffsetsResponse, GroupRequest, GroupReply>
            COMMIT_OFFSETS = call(
                    GroupsServiceGrpc.getCommitOffsetsMethod(),
                    CommitOffsetsRequest::getGroupId,
                    CommitOffsetsRequest::getRouting,
                    GroupRequests::commit,
                    (request, reply, coordinator, _) -> GroupResponses.committed(request, reply, coordinator));

    public static final CoordinatorCall<FetchOffsetsRequest, FetchOffsetsResponse, GroupRequest, GroupReply>
            FETCH_OFFSETS = call(
                    GroupsServiceGrpc.getFetchOffsetsMethod(),
                    FetchOffsetsRequest::getGroupId,
                    FetchOffsetsRequest::getRouting,
                    GroupRequests::fetchOffsets,
                    (_, reply, coordinator, image) -> GroupResponses.offsets(reply, coordinator, image));

    public static final CoordinatorCall<DescribeGroupRequest, DescribeGroupResponse, GroupRequest, GroupReply>
            DESCRIBE_GROUP = call(
                    GroupsServiceGrpc.getDescribeGroupMethod(),
                    DescribeGroupRequest::getGroupId,
                    DescribeGroupRequest::getRouting,
                    (request, _) -> new CoordinatorCall.Read.Request<>(
                            new GroupRequest.DescribeGroup(new GroupId(request.getGroupId()))),
                    (_, reply, coordinator, image) -> GroupResponses.described(reply, coordinator, image));

    public static final CoordinatorCall<DeleteGroupRequest, DeleteGroupResponse, GroupRequest, GroupReply>
            DELETE_GROUP = call(
                            GroupsServiceGrpc.getDeleteGroupMethod(),
                            DeleteGroupRequest::getGroupId,
                            DeleteGroupRequest::getRouting,
                            (request, _) -> new CoordinatorCall.Read.Request<>(new GroupRequest.DeleteGroup(
                                    new GroupId(request.getGroupId()), request.getValidateOnly())),
                            (_, _, coordinator, _) -> DeleteGroupResponse.newBuilder()
                                    .setCoordinator(coordinator)
                                    .build())
                    .removing(ErrorReason.ERROR_REASON_UNKNOWN_GROUP, DeleteGroupResponse.getDefaultInstance());

    public static final CoordinatorCall<DeleteOffsetsRequest, DeleteOffsetsResponse, GroupRequest, GroupReply>
            DELETE_OFFSETS = call(
                    GroupsServiceGrpc.getDeleteOffsetsMethod(),
                    DeleteOffsetsRequest::getGroupId,
                    DeleteOffsetsRequest::getRouting,
                    GroupRequests::deleteOffsets,
                    (request, reply, coordinator, _) -> GroupResponses.deleted(request, reply, coordinator));

    /// This call accepts only offsets that are already resolved.
    static final CoordinatorCall<SetOffsetsRequest, SetOffsetsResponse, GroupRequest, GroupReply> SET_OFFSETS = call(
            GroupsServiceGrpc.getSetOffsetsMethod(),
            SetOffsetsRequest::getGroupId,
            SetOffsetsRequest::getRouting,
            GroupRequests::setOffsets,
            (request, reply, coordinator, _) -> GroupResponses.set(request, reply, coordinator));

    public static final List<CoordinatorCall<?, ?, GroupRequest, GroupReply>> ALL = List.of(
            HEARTBEAT, LEAVE, COMMIT_OFFSETS, FETCH_OFFSETS, DESCRIBE_GROUP, DELETE_GROUP, DELETE_OFFSETS, SET_OFFSETS);

    private GroupRpcs() {}

    private static <M, A> CoordinatorCall<M, A, GroupRequest, GroupReply> call(
            MethodDescriptor<M, A> rpc,
            Function<M, String> group,
            Function<M, Routing> routing,
            CoordinatorCall.Reader<M, GroupRequest> reader,
            CoordinatorCall.Writer<M, A, GroupReply> writer) {
        return new CoordinatorCall<>(
                rpc,
                group,
                routing,
                (message, image) -> fromClient(message, reader.read(message, image), image),
                writer);
    }

    /// Adds the calling user to the request. The [RequestOrigin] names that user even in a forwarded call.
    private static CoordinatorCall.Read<GroupRequest> fromClient(
            Object message, CoordinatorCall.Read<GroupRequest> read, MetadataImage image) {
        var client = RequestOrigin.current().client();
        var host = client.ip().map(InetAddress::getHostAddress).orElse("");
        var anyId = (message instanceof CommitOffsetsRequest commit && commit.getAnyGroupId())
                || (message instanceof FetchOffsetsRequest fetch && fetch.getAnyGroupId());
        boolean isMirror = image.site().isClosed()
                && ((message instanceof CommitOffsetsRequest commit && commit.getIfMirrorCount() > 0)
                        || (message instanceof DeleteOffsetsRequest delete && delete.getIfMirrorCount() > 0));
        return read instanceof CoordinatorCall.Read.Request<GroupRequest>(var request)
                ? new CoordinatorCall.Read.Request<>(new GroupRequest.From(
                        new Caller(client.principalName(), host, anyId, false, true, isMirror), request))
                : read;
    }
}
