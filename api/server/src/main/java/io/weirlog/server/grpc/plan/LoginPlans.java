package io.weirlog.server.grpc.plan;

import com.google.protobuf.Duration;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.TokenEviction;
import io.weirlog.v1.AlterUserRequest;
import io.weirlog.v1.AlterUserResponse;
import io.weirlog.v1.ChangeOwnPasswordRequest;
import io.weirlog.v1.ChangeOwnPasswordResponse;
import io.weirlog.v1.CreateOwnTokenRequest;
import io.weirlog.v1.CreateOwnTokenResponse;
import io.weirlog.v1.CreateTokenRequest;
import io.weirlog.v1.CreateTokenResponse;
import io.weirlog.v1.CreateUserRequest;
import io.weirlog.v1.CreateUserResponse;
import io.weirlog.v1.DeleteUserRequest;
import io.weirlog.v1.DeleteUserResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.TokenSummary;
import io.weirlog.wire.Problems;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Plans the changes of users, passwords and tokens. A plan's terms lack the hashes of the request, so that a plan can
/// be shown, logged or stored. The client adds them again when it confirms.
final class LoginPlans {
    private LoginPlans() {}

    static void createUser(CreateUserRequest request, Draft<CreateUserResponse> draft) {
        draft.check();
        draft.pin(request.toBuilder().clearVerifiers().build());
        draft.say("User " + request.getName() + " can log in with this password.");
        rightsOf(request.getName(), draft);
        draft.reports(_ -> "User " + request.getName() + " was created.");
    }

    static void alterUser(AlterUserRequest request, Draft<AlterUserResponse> draft) {
        draft.check();
        draft.pin(request.toBuilder().clearVerifiers().build());
        AccessPlans.warnIfOwn(request.getName(), draft);
        newPassword(request.getName(), draft);
        if (request.getKeptMechanismsCount() > 0) {
            draft.say("The old password stays valid for the mechanisms that the request keeps.");
        }
    }

    static void changeOwnPassword(ChangeOwnPasswordRequest request, Draft<ChangeOwnPasswordResponse> draft) {
        draft.check();
        draft.pin(request.toBuilder().clearVerifiers().build());
        newPassword(caller(), draft);
    }

    private static void newPassword(String user, Draft<?> draft) {
        draft.warn("The old password ends, and so do the tokens that were created with it."
                + " Programs that use them can no longer write or read.");
        ending(draft.image().access().tokens(user).filter(AccessToken::selfIssued), draft);
        draft.reports(_ -> "The password is changed.");
    }

    static void deleteUser(DeleteUserRequest request, Draft<DeleteUserResponse> draft) {
        draft.check();
        var user = request.getName();
        AccessPlans.warnIfOwn(user, draft);
        draft.loses("The password, tokens and roles of " + user + " end. Its programs can no longer write or read.");
        ending(draft.image().access().tokens(user), draft);
        rightsOf(user, draft);
        draft.say("Its rules stay, and so do its records.");
        AccessPlans.warnOfLockout(new AccessRequest.DeleteUser(user), draft);
        draft.reports(_ -> "User " + user + " is deleted.");
    }

    static void createToken(CreateTokenRequest request, Draft<CreateTokenResponse> draft) {
        var evicted = TokenEviction.inTheWay(draft.image().access(), now(draft));
        newToken(request.getUser(), request.getLifetime(), evicted, draft);
        draft.pin(request.toBuilder().clearSha256().build());
        rightsOf(request.getUser(), draft);
        draft.reports(response -> created(response.getToken()));
    }

    static void createOwnToken(CreateOwnTokenRequest request, Draft<CreateOwnTokenResponse> draft) {
        var evicted = TokenEviction.inTheWayOf(caller(), draft.image().access(), now(draft));
        newToken(caller(), request.getLifetime(), evicted, draft);
        draft.pin(request.toBuilder().clearSha256().build());
        draft.say("The token ends when your password changes.");
        draft.reports(response -> created(response.getToken()));
    }

    private static void newToken(String user, Duration lifetime, Optional<AccessToken> evicted, Draft<?> draft) {
        try {
            draft.check();
        } catch (StatusRuntimeException e) {
            // A dry run keeps the expired token whose place the new one takes, and so meets a limit.
            if (evicted.isEmpty() || !isLimit(e)) {
                throw e;
            }
        }
        draft.say("A program with this token acts as " + user + " for " + Words.duration(lifetime) + ".");
        evicted.ifPresent(_ -> draft.aside("An expired token is removed to make room."));
    }

    private static boolean isLimit(StatusRuntimeException refusal) {
        var code = refusal.getStatus().getCode();
        return code == Status.Code.RESOURCE_EXHAUSTED
                || (code == Status.Code.FAILED_PRECONDITION
                        && Problems.fromThrowable(refusal).getReason() == ErrorReason.ERROR_REASON_INVALID_REQUEST);
    }

    private static String created(TokenSummary token) {
        return "Token " + token.getId() + " was created.";
    }

    static void revoke(String id, Draft<?> draft) {
        draft.check();
        var token = draft.image().access().token(id);
        token.ifPresent(found -> {
            AccessPlans.warnIfOwn(found.user(), draft);
            draft.loses("Programs that log in as " + found.user() + " with this token can no longer write or read.");
        });
        ending(token.stream(), draft);
        draft.reports(_ -> "The token is revoked.");
    }

    private static void ending(Stream<AccessToken> tokens, Draft<?> draft) {
        var rows = tokens.map(token -> List.of(token.id(), token.description())).toList();
        draft.table("Tokens that end", List.of("Token that ends", "Description"), rows);
    }

    /// Rules and roles may be older than a user of that name.
    private static void rightsOf(String user, Draft<?> draft) {
        var access = draft.image().access();
        var roles = access.roles().grantedTo(user);
        if (draft.broker().access().fixed().superUsers().contains(user)) {
            draft.warn("User " + user + " is a super user, and may do everything.");
        }
        draft.say("Roles of " + user + ": " + (roles.isEmpty() ? "none" : String.join(", ", roles)) + ".");
        AccessPlans.list("Rules that name this user", access.rules(user), draft);
    }

    private static String caller() {
        return RequestOrigin.current().client().principalName();
    }

    private static Instant now(Draft<?> draft) {
        return draft.broker().access().clock().instant();
    }
}
