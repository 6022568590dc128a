package io.weirlog.client;

import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.CreateRoleRequest;
import io.weirlog.v1.DeleteRoleRequest;
import io.weirlog.v1.GrantRoleRequest;
import io.weirlog.v1.ListRoleGrantsRequest;
import io.weirlog.v1.ListRolesRequest;
import io.weirlog.v1.RevokeRoleRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Manages roles and their grants; [AccessRule#allowRole] makes a role's rules. Calls block and
/// fail as those of [Access] do. Thread-safe.
public final class Roles {
    private final UnaryCalls calls;
    private final MetadataCache metadata;
    private final Duration timeout;

    Roles(UnaryCalls calls, MetadataCache metadata, Duration timeout) {
        this.calls = calls;
        this.metadata = metadata;
        this.timeout = timeout;
    }

    /// @throws WeirlogException `ROLE_EXISTS`
    public void create(String name) {
        var request = CreateRoleRequest.newBuilder()
                .setName(name)
                .setRequestId(ToProto.newRequestId())
                .build();
        metadata.saw(calls.call(AccessServiceGrpc.getCreateRoleMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Deletes a role with its rules and grants.
    ///
    /// @param force does it even if this client loses the right to change rules
    /// @throws WeirlogException `UNKNOWN_ROLE`, or `WOULD_LOCK_OUT` without `force`
    public void delete(String name, boolean force) {
        var request = DeleteRoleRequest.newBuilder()
                .setName(name)
                .setForce(force)
                .setRequestId(ToProto.newRequestId())
                .build();
        metadata.saw(calls.call(AccessServiceGrpc.getDeleteRoleMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Gives a user a role. Does nothing if the user has it.
    ///
    /// @param force applies the change even if this client loses the right to change rules
    /// @throws WeirlogException `UNKNOWN_ROLE`, or `WOULD_LOCK_OUT` without `force`
    public void grant(String role, String user, boolean force) {
        var request = GrantRoleRequest.newBuilder()
                .setRole(role)
                .setUser(user)
                .setForce(force)
                .setRequestId(ToProto.newRequestId())
                .build();
        metadata.saw(calls.call(AccessServiceGrpc.getGrantRoleMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Takes a granted role from a user. Does nothing if the user does not have it.
    ///
    /// @param force applies the change even if this client loses the right to change rules
    /// @throws WeirlogException `UNKNOWN_ROLE`, or `WOULD_LOCK_OUT` without `force`
    public void revoke(String role, String user, boolean force) {
        var request = RevokeRoleRequest.newBuilder()
                .setRole(role)
                .setUser(user)
                .setForce(force)
                .setRequestId(ToProto.newRequestId())
                .build();
        metadata.saw(calls.call(AccessServiceGrpc.getRevokeRoleMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Lists the roles, ordered by name.
    public List<RoleListing> list() {
        var roles = new ArrayList<RoleListing>();
        var request = ListRolesRequest.getDefaultInstance();
        for (var page : calls.pages(AccessServiceGrpc.getListRolesMethod(), request, timeout)) {
            page.getRolesList()
                    .forEach(role ->
                            roles.add(new RoleListing(role.getName(), role.getUserCount(), role.getRuleCount())));
        }
        return roles;
    }

    /// @param role only the grants of this role; empty for all
    /// @param user only the grants to this user; empty for all
    /// @throws WeirlogException `UNKNOWN_ROLE`
    public List<RoleGrant> grants(Optional<String> role, Optional<String> user) {
        var grants = new ArrayList<RoleGrant>();
        var request = ListRoleGrantsRequest.newBuilder();
        role.ifPresent(request::setRole);
        user.ifPresent(request::setUser);
        for (var page : calls.pages(AccessServiceGrpc.getListRoleGrantsMethod(), request.build(), timeout)) {
            page.getGrantsList().forEach(grant -> grants.add(new RoleGrant(grant.getRole(), grant.getUser())));
        }
        return grants;
    }
}
