package io.weirlog.server.grpc.admin;

import io.grpc.Status;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.core.AccessChecks;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.AccessTranslation;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.FixedRights;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.server.security.TokenEviction;
import io.weirlog.v1.AclResource;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AllowedOperations;
import io.weirlog.v1.ChangeOwnPasswordRequest;
import io.weirlog.v1.ChangeOwnPasswordResponse;
import io.weirlog.v1.CreateOwnTokenRequest;
import io.weirlog.v1.CreateOwnTokenResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListOwnTokensRequest;
import io.weirlog.v1.ListOwnTokensResponse;
import io.weirlog.v1.RevokeOwnTokenRequest;
import io.weirlog.v1.RevokeOwnTokenResponse;
import io.weirlog.v1.WhoAmIRequest;
import io.weirlog.v1.WhoAmIResponse;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The calls of `AccessService` that concern only the caller, and need no right.
///
/// Only a login by password may create a credential. Any other login would gain one that outlives it: a token expires,
/// and a provider or an authority can withdraw its user. These checks also hold with `auth.mode=observe`.
final class SelfServiceCalls {
    private static final Duration LIFETIME_MAX = Duration.ofDays(366);
    private static final int RESOURCES_MAX = 1_000;

    private final TopicLookup metadata;
    private final AccessProposals proposals;
    private final FixedRights fixed;
    private final InstantSource clock;
    /// The users with a change in flight. The active controller also limits the rate of each user's changes.
    private final Set<String> changing = ConcurrentHashMap.newKeySet();

    SelfServiceCalls(TopicLookup metadata, AccessProposals proposals, FixedRights fixed, InstantSource clock) {
        this.clock = clock;
        this.metadata = metadata;
        this.proposals = proposals;
        this.fixed = fixed;
    }

    WhoAmIResponse whoAmI(WhoAmIRequest request) {
        if (request.getResourcesCount() > RESOURCES_MAX) {
            throw ProblemException.invalid(
                    "a request names at most " + RESOURCES_MAX + " resources, not " + request.getResourcesCount());
        }
        // A resource without a name scans all of the caller's rules, so a repeated one is decided only once.
        var decided = new HashMap<Map.Entry<AclResourceType, String>, AllowedOperations>();
        var image = metadata.image();
        var client = RequestOrigin.current().client();
        return WhoAmIResponse.newBuilder()
                .setUser(client.principalName())
                .addAllRoles(image.access().roles().of(client.principalName(), client.claimedRoles()))
                .setSuperUser(fixed.isSuper(client))
                .addAllAllowed(request.getResourcesList().stream()
                        .map(one -> decided.computeIfAbsent(Map.entry(one.getType(), one.getName()), _ -> allowed(one)))
                        .toList())
                .setMetadataIndex(image.index())
                .build();
    }

    private static AllowedOperations allowed(AclResource resource) {
        var type = AccessTranslation.resourceType(resource.getType());
        var name = type == ResourceType.CLUSTER ? ResourcePattern.CLUSTER_NAME : resource.getName();
        var rights = CallRights.current();
        return AllowedOperations.newBuilder()
                .setSomeHidden(
                        name.isEmpty() && !rights.has(new RequiredPermission.Every(Operation.DESCRIBE, type, "")))
                .addAllOperations(Stream.of(Operation.values())
                        .filter(operation -> operation != Operation.ALL
                                && rights.has(
                                        name.isEmpty()
                                                ? new RequiredPermission.Some(operation, type)
                                                : new RequiredPermission.Right(operation, type, name)))
                        .map(AccessTranslation::operation)
                        .toList())
                .build();
    }

    CompletableFuture<ChangeOwnPasswordResponse> changeOwnPassword(ChangeOwnPasswordRequest request) {
        var user = caller();
        var loginKey = loginKey(user);
        var credentials =
                new UserCredentials(user.name(), AccessTranslation.credentials(request.getVerifiersList(), clock));
        credentials.credentials().forEach((mechanism, one) -> refuse(AccessChecks.problem(mechanism, one)));
        return oneAtATime(
                user.name(),
                () -> proposals.propose(
                        request.getRequestId(),
                        new AccessRequest.ChangeOwnPassword(credentials, loginKey),
                        index -> ChangeOwnPasswordResponse.newBuilder()
                                .setMetadataIndex(index)
                                .build()));
    }

    CompletableFuture<CreateOwnTokenResponse> createOwnToken(CreateOwnTokenRequest request) {
        var user = caller();
        var loginKey = loginKey(user);
        var now = clock.instant();
        var token = new AccessToken(
                user.name(),
                AccessTranslation.secret(request.getSha256()),
                now.plus(AccessTranslation.lifetime(
                        request.getLifetime(), LIFETIME_MAX, LIFETIME_MAX.toDays() + " days")),
                request.getDescription(),
                true);
        refuse(AccessChecks.problem(token));
        return oneAtATime(
                user.name(),
                () -> proposals.proposeInPlaceOf(
                        TokenEviction.inTheWayOf(user.name(), metadata.image().access(), now),
                        request.getRequestId(),
                        new AccessRequest.CreateOwnToken(token, loginKey),
                        index -> CreateOwnTokenResponse.newBuilder()
                                .setToken(proposals.created(token))
                                .setMetadataIndex(index)
                                .build()));
    }

    CompletableFuture<RevokeOwnTokenResponse> revokeOwnToken(RevokeOwnTokenRequest request) {
        var user = tokenOwner();
        if (request.getId().length() != AccessToken.ID_CHARS) {
            throw ProblemException.invalid("the `id` of a token has " + AccessToken.ID_CHARS
                    + " hexadecimal digits, not " + request.getId().length());
        }
        return oneAtATime(
                user,
                () -> proposals.proposeIfEffective(
                        request.getRequestId(),
                        new AccessRequest.RevokeOwnToken(user, request.getId()),
                        index -> RevokeOwnTokenResponse.newBuilder()
                                .setMetadataIndex(index)
                                .build()));
    }

    ListOwnTokensResponse listOwnTokens(ListOwnTokensRequest request) {
        var image = metadata.image();
        var page =
                AccessLists.tokens(image.access().tokens(tokenOwner()), request.getPageSize(), request.getPageToken());
        return ListOwnTokensResponse.newBuilder()
                .addAllTokens(page.items())
                .setNextPageToken(page.nextToken())
                .setMetadataIndex(image.index())
                .build();
    }

    private static Principal.User caller() {
        if (RequestOrigin.current().client().principal() instanceof Principal.User user) {
            return user;
        }
        throw new ProblemException(Problems.problem(
                Status.Code.UNAUTHENTICATED,
                ErrorReason.ERROR_REASON_NOT_LOGGED_IN,
                "this call is about your own user, so it needs a login"));
    }

    /// Refuses early: the state machine would do so only after the request, of up to a megabyte, is in its log.
    private static void refuse(Optional<String> problem) {
        if (problem.isPresent()) {
            throw new IllegalArgumentException(problem.get());
        }
    }

    /// Returns the stored key of the password that the caller has proved. It must come from the login: the metadata
    /// may hold another password by now, and the machine then refuses the request.
    private static SecretBytes loginKey(Principal.User user) {
        return switch (user.method()) {
            case PASSWORD -> user.passwordKey().orElseThrow(SelfServiceCalls::needsPassword);
            // Clients that have the password log in again by themselves.
            case SESSION ->
                RequestOrigin.current()
                        .connection()
                        .filter(connection -> connection.hasProvedPassword(user.name()))
                        .flatMap(_ -> user.passwordKey())
                        .orElseThrow(SelfServiceCalls::needsNewLogin);
            case TOKEN, ADMIN_TOKEN, OPENID, CERTIFICATE, KERBEROS, LISTENER, FORWARDED -> throw needsPassword();
        };
    }

    private static ProblemException needsNewLogin() {
        return new ProblemException(Problems.problem(
                Status.Code.UNAUTHENTICATED,
                ErrorReason.ERROR_REASON_LOGIN_EXPIRED,
                "this needs a login by password within the last minute, on this connection or with proves_password:"
                        + " log in again"));
    }

    private static ProblemException needsPassword() {
        return notAllowed("only a login by password can change its own password or create its own tokens");
    }

    /// A name from a provider or a certificate may by chance be that of a user with a password, who owns the tokens.
    private String tokenOwner() {
        var user = caller();
        var isExternal = switch (user.method()) {
            case PASSWORD, SESSION, TOKEN, ADMIN_TOKEN -> false;
            case OPENID, CERTIFICATE, KERBEROS, LISTENER, FORWARDED -> true;
        };
        if (isExternal && metadata.image().access().user(user.name()).isPresent()) {
            throw notAllowed("the tokens of a user with a password need a login by that password or by one of them");
        }
        return user.name();
    }

    private static ProblemException notAllowed(String message) {
        return new ProblemException(
                Problems.problem(Status.Code.PERMISSION_DENIED, ErrorReason.ERROR_REASON_NOT_ALLOWED, message));
    }

    private <R> CompletableFuture<R> oneAtATime(String user, Supplier<CompletableFuture<R>> change) {
        if (!changing.add(user)) {
            throw new ProblemException(ServerProblems.retryable(Problems.problem(
                    Status.Code.RESOURCE_EXHAUSTED,
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "another change of your password or tokens is in progress: try again")));
        }
        try {
            // The caller gets a copy: if it cancelled the original, the user would never be removed.
            return change.get().whenComplete((_, _) -> changing.remove(user)).copy();
        } catch (RuntimeException e) {
            changing.remove(user);
            throw e;
        }
    }
}
