package io.weirlog.server.grpc.group;

import io.grpc.stub.StreamObserver;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.server.grpc.coordinator.CoordinatorCall;
import io.weirlog.server.grpc.coordinator.CoordinatorCalls;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.ListGroupsResponse;
import java.util.concurrent.CompletableFuture;

/// The service as other brokers call it: only this broker's own coordinators answer.
public final class GroupCoordinatorApi extends GroupsTranslation {
    private final CoordinatorCalls<GroupRequest, GroupReply> calls;
    private final GroupListing listing;

    GroupCoordinatorApi(CoordinatorCalls<GroupRequest, GroupReply> calls, GroupListing listing) {
        this.calls = calls;
        this.listing = listing;
    }

    @Override
    <M, A> CompletableFuture<A> call(CoordinatorCall<M, A, GroupRequest, GroupReply> call, M request) {
        return calls.callHere(call, request);
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> response) {
        tell(listing.here(request), response);
    }
}
