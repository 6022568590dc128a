package io.weirlog.server.grpc.admin;

import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.CreateRoleRequest;
import io.weirlog.v1.CreateRoleResponse;
import io.weirlog.v1.DeleteRoleRequest;
import io.weirlog.v1.DeleteRoleResponse;
import io.weirlog.v1.GrantRoleRequest;
import io.weirlog.v1.GrantRoleResponse;
import io.weirlog.v1.ListRoleGrantsRequest;
import io.weirlog.v1.ListRoleGrantsResponse;
import io.weirlog.v1.ListRolesRequest;
import io.weirlog.v1.ListRolesResponse;
import io.weirlog.v1.RevokeRoleRequest;
import io.weirlog.v1.RevokeRoleResponse;
import io.weirlog.v1.RoleSummary;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The calls of `AccessService` about roles.
final class RoleCalls {
    private final TopicLookup metadata;
    private final AccessProposals proposals;

    RoleCalls(TopicLookup metadata, AccessProposals proposals) {
        this.metadata = metadata;
        this.proposals = proposals;
    }

    CompletableFuture<CreateRoleResponse> createRole(CreateRoleRequest request) {
        return proposals.propose(
                request.getRequestId(),
                new AccessRequest.CreateRole(request.getName()),
                index -> CreateRoleResponse.newBuilder().setMetadataIndex(index).build());
    }

    CompletableFuture<DeleteRoleResponse> deleteRole(DeleteRoleRequest request) {
        return proposals.propose(
                request.getRequestId(),
                proposals.confirmed(new AccessRequest.DeleteRole(request.getName()), request.getForce()),
                index -> DeleteRoleResponse.newBuilder().setMetadataIndex(index).build());
    }

    /// A grant needs the lockout check too, because the role may have a rule that denies the caller access.
    CompletableFuture<GrantRoleResponse> grantRole(GrantRoleRequest request) {
        return proposals.propose(
                request.getRequestId(),
                proposals.confirmed(
                        new AccessRequest.GrantRole(new RoleGrant(request.getRole(), request.getUser())),
                        request.getForce()),
                index -> GrantRoleResponse.newBuilder().setMetadataIndex(index).build());
    }

    CompletableFuture<RevokeRoleResponse> revokeRole(RevokeRoleRequest request) {
        return proposals.propose(
                request.getRequestId(),
                proposals.confirmed(
                        new AccessRequest.RevokeRole(new RoleGrant(request.getRole(), request.getUser())),
                        request.getForce()),
                index -> RevokeRoleResponse.newBuilder().setMetadataIndex(index).build());
    }

    ListRolesResponse listRoles(ListRolesRequest request) {
        var image = metadata.image();
        var access = image.access();
        var rest = access.roles().names().stream().filter(role -> role.compareTo(request.getPageToken()) > 0);
        Page.checkSize(request.getPageSize());
        var page = Page.of(rest, request.getPageSize(), Function.identity());
        var response = ListRolesResponse.newBuilder()
                .setNextPageToken(page.nextToken())
                .setMetadataIndex(image.index());
        for (var role : page.items()) {
            response.addRoles(RoleSummary.newBuilder()
                    .setName(role)
                    .setUserCount(access.roles().users(role).size())
                    .setRuleCount(access.roleRules(role).size()));
        }
        return response.build();
    }

    ListRoleGrantsResponse listRoleGrants(ListRoleGrantsRequest request) {
        var image = metadata.image();
        var roles = image.access().roles();
        if (request.hasRole()) {
            AccessLists.requireRole(roles, request.getRole());
        }
        var grants = roles.grants()
                .filter(grant -> !request.hasRole() || grant.role().equals(request.getRole()))
                .filter(grant -> !request.hasUser() || grant.user().equals(request.getUser()));
        Page.checkSize(request.getPageSize());
        var last = AccessLists.last(
                request.getPageToken(),
                io.weirlog.v1.RoleGrant.parser(),
                grant -> new RoleGrant(grant.getRole(), grant.getUser()));
        var page = Page.of(
                AccessLists.behind(grants, last, Function.identity()),
                request.getPageSize(),
                grant -> AccessLists.token(message(grant).toByteString()));
        return ListRoleGrantsResponse.newBuilder()
                .addAllGrants(page.items().stream().map(RoleCalls::message).toList())
                .setNextPageToken(page.nextToken())
                .setMetadataIndex(image.index())
                .build();
    }

    private static io.weirlog.v1.RoleGrant message(RoleGrant grant) {
        return io.weirlog.v1.RoleGrant.newBuilder()
                .setRole(grant.role())
                .setUser(grant.user())
                .build();
    }
}
