package io.weirlog.server.security;

import io.grpc.Status;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.core.AccessChecks;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Map;

/// Builds the errors for missing permissions and failed logins.
public final class AccessProblems {
    private AccessProblems() {}

    /// Describes a permission, for example "READ topic orders".
    public static String describe(RequiredPermission need) {
        return switch (need) {
            case RequiredPermission.Right(var operation, var type, var name) ->
                operation + " " + ResourcePattern.literal(type, ServerProblems.shortened(name));
            case RequiredPermission.Some(var operation, var type) -> operation + " some " + word(type);
            case RequiredPermission.Every(var operation, var type, var prefix) ->
                operation + " " + new ResourcePattern(type, ServerProblems.shortened(prefix), true);
            case RequiredPermission.Either(var first, var _) -> describe(first);
            case RequiredPermission.ProducerId(var id, var _) -> "use producer id " + id;
            case RequiredPermission.Identity() -> "log in";
        };
    }

    private static String word(ResourceType type) {
        return type.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    }

    /// Returns the error for a missing permission. It does not reveal whether the resource exists.
    public static Problem problem(ClientIdentity client, RequiredPermission need) {
        if (client.principal() instanceof Principal.Anonymous) {
            return Problems.problem(
                    Status.Code.UNAUTHENTICATED,
                    ErrorReason.ERROR_REASON_NOT_LOGGED_IN,
                    "this needs a login: send a token as 'authorization: Bearer TOKEN', or give weirlog"
                            + " --token-file or --login");
        }
        var message = "'" + client.principalName() + "' has no right to " + describe(need)
                + ": 'weirlog acl explain' shows what is missing";
        return need instanceof RequiredPermission.Right(var operation, var type, var name)
                ? Problems.problem(
                        Status.Code.PERMISSION_DENIED,
                        ErrorReason.ERROR_REASON_NOT_ALLOWED,
                        message,
                        Map.of(
                                "operation", operation.name(),
                                "resource_type", type.name(),
                                "resource", ServerProblems.shortened(name)))
                : Problems.problem(Status.Code.PERMISSION_DENIED, ErrorReason.ERROR_REASON_NOT_ALLOWED, message);
    }

    /// Returns the error for another owner's producer id. No rule can allow its use, so the message names none.
    static Problem foreignProducer(long producerId) {
        return Problems.problem(
                Status.Code.PERMISSION_DENIED,
                ErrorReason.ERROR_REASON_NOT_ALLOWED,
                "producer id " + producerId
                        + " belongs to another user, a transactional id or a `client_id`: ask for a new one");
    }

    /// Explains why an append outside a transaction needs the right to a transactional id.
    static Problem chosenName(ClientIdentity client, String name) {
        var need = RequiredPermission.transactionalId(Operation.WRITE, name);
        return problem(client, need).toBuilder()
                .setMessage("another user could choose the same `producer.client_id`: use a random UUID, or give '"
                        + client.principalName() + "' the right to " + describe(need))
                .build();
    }

    public static Problem problem(LoginRefused refused) {
        var message = String.valueOf(refused.getMessage());
        return switch (refused.why()) {
            case CREDENTIALS ->
                Problems.problem(
                        Status.Code.UNAUTHENTICATED,
                        refused.isExpired()
                                ? ErrorReason.ERROR_REASON_LOGIN_EXPIRED
                                : ErrorReason.ERROR_REASON_LOGIN_REFUSED,
                        message);
            case OVERLOADED ->
                ServerProblems.retryable(
                        Problems.problem(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, message));
        };
    }

    public static Problem unknownRole(String role) {
        return Problems.problem(
                Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_ROLE, AccessChecks.unknownRole(role));
    }

    /// Returns the error that ends a running call whose login is no longer valid.
    public static Problem expired(String why) {
        return Problems.problem(
                Status.Code.UNAUTHENTICATED,
                ErrorReason.ERROR_REASON_LOGIN_EXPIRED,
                why + ": log in and make the call again");
    }
}
