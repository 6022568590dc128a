package io.weirlog.server.grpc.group;

import io.grpc.ServerServiceDefinition;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.server.coordinator.CoordinatorCall;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.group.GroupLags;
import io.weirlog.server.group.GroupListing;
import io.weirlog.server.group.GroupRpcs;
import io.weirlog.server.group.NegativeOffsets;
import io.weirlog.server.group.OffsetCommits;
import io.weirlog.server.group.OffsetResets;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.FetchOffsetsResponse;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// The client-facing group service. Routes each call to its group's coordinator.
public final class GroupsApi {
    private static final long WAIT_MILLIS_DEFAULT = 15_000;

    private final CoordinatorCalls<GroupRequest, GroupReply> calls;
    private final GroupListing listing;
    private final GroupLags lags;
    private final NegativeOffsets negatives;
    private final OffsetCommits commits;
    private final OffsetResets resets;

    GroupsApi(
            CoordinatorCalls<GroupRequest, GroupReply> calls,
            GroupListing listing,
            GroupLags lags,
            NegativeOffsets negatives,
            OffsetCommits commits,
            OffsetResets resets) {
        this.calls = calls;
        this.listing = listing;
        this.lags = lags;
        this.negatives = negatives;
        this.commits = commits;
        this.resets = resets;
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(GroupsServiceGrpc.getServiceDescriptor())
                .async(GroupsServiceGrpc.getHeartbeatMethod(), this::heartbeat)
                .async(GroupsServiceGrpc.getLeaveMethod(), request -> call(GroupRpcs.LEAVE, request))
                .async(GroupsServiceGrpc.getCommitOffsetsMethod(), request -> commits.commit(request, waitMillis()))
                .async(GroupsServiceGrpc.getFetchOffsetsMethod(), this::fetchOffsets)
                .async(
                        GroupsServiceGrpc.getListGroupsMethod(),
                        request -> listing.everywhere(request, CallRights.current()))
                .async(GroupsServiceGrpc.getDescribeGroupMethod(), this::describeGroup)
                .async(GroupsServiceGrpc.getDeleteGroupMethod(), request -> call(GroupRpcs.DELETE_GROUP, request))
                .async(GroupsServiceGrpc.getDeleteOffsetsMethod(), request -> call(GroupRpcs.DELETE_OFFSETS, request))
                .async(GroupsServiceGrpc.getSetOffsetsMethod(), request -> resets.set(request, waitMillis()))
                .build();
    }

    /// The service for other brokers: only this broker's own coordinators answer.
    public ServerServiceDefinition relayedDefinition() {
        return calls.serveHere(new ServiceBuilder(GroupsServiceGrpc.getServiceDescriptor()), GroupRpcs.ALL)
                .async(GroupsServiceGrpc.getListGroupsMethod(), listing::here)
                .build();
    }

    private static long waitMillis() {
        return ServiceBuilder.waitMillis(WAIT_MILLIS_DEFAULT);
    }

    private <M, A> CompletableFuture<A> call(CoordinatorCall<M, A, GroupRequest, GroupReply> call, M request) {
        return calls.call(call, request, waitMillis());
    }

    /// Assigns an id to a joining member that has none, so that retries to the coordinator use the same id.
    private CompletableFuture<HeartbeatResponse> heartbeat(HeartbeatRequest request) {
        var named = request.getMemberId().isEmpty() && request.getMemberEpoch() == 0
                ? request.toBuilder().setMemberId(UUID.randomUUID().toString()).build()
                : request;
        return call(GroupRpcs.HEARTBEAT, named);
    }

    public CompletableFuture<DescribeGroupResponse> describeGroup(DescribeGroupRequest request) {
        var rights = CallRights.current();
        var described = call(GroupRpcs.DESCRIBE_GROUP, request).thenApply(group -> VisibleOffsets.of(group, rights));
        return request.getWithoutOffsets()
                ? described.thenApply(group -> group.toBuilder().clearOffsets().build())
                : described.thenCompose(lags::added).thenApply(group -> request.getOnlyLag() ? summary(group) : group);
    }

    private static DescribeGroupResponse summary(DescribeGroupResponse group) {
        return group.toBuilder().clearMembers().clearOffsets().build();
    }

    private CompletableFuture<FetchOffsetsResponse> fetchOffsets(FetchOffsetsRequest request) {
        var rights = CallRights.current();
        return call(GroupRpcs.FETCH_OFFSETS, request)
                .thenApply(offsets -> VisibleOffsets.of(offsets, rights))
                .thenCompose(negatives::resolved);
    }
}
