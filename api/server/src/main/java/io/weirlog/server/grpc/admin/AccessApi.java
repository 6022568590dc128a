package io.weirlog.server.grpc.admin;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.core.AccessChecks;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.MetadataPropagation;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.AccessTranslation;
import io.weirlog.server.security.TokenEviction;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterCapacityQuotaRequest;
import io.weirlog.v1.AlterCapacityQuotaResponse;
import io.weirlog.v1.AlterQuotaRequest;
import io.weirlog.v1.AlterQuotaResponse;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.AlterRulesResponse;
import io.weirlog.v1.AlterUserRequest;
import io.weirlog.v1.AlterUserResponse;
import io.weirlog.v1.CreateTokenRequest;
import io.weirlog.v1.CreateTokenResponse;
import io.weirlog.v1.CreateUserRequest;
import io.weirlog.v1.CreateUserResponse;
import io.weirlog.v1.DeleteUserRequest;
import io.weirlog.v1.DeleteUserResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplainAccessRequest;
import io.weirlog.v1.ExplainAccessResponse;
import io.weirlog.v1.RevokeTokenRequest;
import io.weirlog.v1.RevokeTokenResponse;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Serves `weirlog.v1.AccessService`. It only translates messages; the metadata state machine decides.
public final class AccessApi {
    private static final Duration LIFETIME_MAX = Duration.ofDays(3_660);

    private final TopicLookup metadata;
    private final AccessProposals proposals;
    private final RoleCalls roles;
    private final SelfServiceCalls own;
    private final SessionKeyProposals sessionKeys;
    private final AccessLists lists;
    private final AccessTransfers transfers;
    private final CapacityQuotaCalls capacity;
    private final AccessControl access;

    /// @param access logs clients in
    public AccessApi(
            TopicLookup metadata,
            MetadataClient client,
            MetadataPropagation propagation,
            AccessControl access,
            CapacityQuotaCalls capacity,
            Executor executor) {
        this.access = access;
        this.capacity = capacity;
        this.metadata = metadata;
        this.proposals = new AccessProposals(metadata, client, propagation, access, executor);
        this.roles = new RoleCalls(metadata, proposals);
        this.own = new SelfServiceCalls(metadata, proposals, access.fixed(), access.clock());
        this.sessionKeys = new SessionKeyProposals(metadata, proposals, executor);
        this.lists = new AccessLists(metadata);
        this.transfers = new AccessTransfers(metadata, proposals, access);
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(AccessServiceGrpc.getServiceDescriptor())
                .add(
                        AccessServiceGrpc.getLoginMethod(),
                        ServerCalls.asyncBidiStreamingCall(answers ->
                                access.login(answers, metadata.image().featureLevel(), sessionKeys::provide)))
                .async(
                        AccessServiceGrpc.getCreateUserMethod(),
                        translating(ErrorReason.ERROR_REASON_INVALID_CREDENTIALS, this::createUser))
                .async(
                        AccessServiceGrpc.getAlterUserMethod(),
                        translating(ErrorReason.ERROR_REASON_INVALID_CREDENTIALS, this::alterUser))
                .async(AccessServiceGrpc.getDeleteUserMethod(), this::deleteUser)
                .unary(AccessServiceGrpc.getListUsersMethod(), lists::users)
                .async(
                        AccessServiceGrpc.getCreateTokenMethod(),
                        translating(ErrorReason.ERROR_REASON_INVALID_CREDENTIALS, this::createToken))
                .async(AccessServiceGrpc.getRevokeTokenMethod(), this::revokeToken)
                .unary(AccessServiceGrpc.getListTokensMethod(), lists::tokens)
                .async(
                        AccessServiceGrpc.getAlterRulesMethod(),
                        translating(ErrorReason.ERROR_REASON_INVALID_RULE, this::alterRules))
                .unary(AccessServiceGrpc.getListRulesMethod(), lists::rules)
                .unary(
                        AccessServiceGrpc.getExplainAccessMethod(),
                        translating(ErrorReason.ERROR_REASON_INVALID_RULE, this::explainAccess))
                .async(AccessServiceGrpc.getCreateRoleMethod(), roles::createRole)
                .async(AccessServiceGrpc.getDeleteRoleMethod(), roles::deleteRole)
                .async(AccessServiceGrpc.getGrantRoleMethod(), roles::grantRole)
                .async(AccessServiceGrpc.getRevokeRoleMethod(), roles::revokeRole)
                .unary(AccessServiceGrpc.getListRolesMethod(), roles::listRoles)
                .unary(AccessServiceGrpc.getListRoleGrantsMethod(), roles::listRoleGrants)
                .unary(
                        AccessServiceGrpc.getWhoAmIMethod(),
                        translating(ErrorReason.ERROR_REASON_INVALID_REQUEST, own::whoAmI))
                .async(
                        AccessServiceGrpc.getChangeOwnPasswordMethod(),
                        translating(ErrorReason.ERROR_REASON_INVALID_CREDENTIALS, own::changeOwnPassword))
                .async(
                        AccessServiceGrpc.getCreateOwnTokenMethod(),
                        translating(ErrorReason.ERROR_REASON_INVALID_CREDENTIALS, own::createOwnToken))
                .async(AccessServiceGrpc.getRevokeOwnTokenMethod(), own::revokeOwnToken)
                .unary(AccessServiceGrpc.getListOwnTokensMethod(), own::listOwnTokens)
                .async(
                        AccessServiceGrpc.getAlterQuotaMethod(),
                        translating(ErrorReason.ERROR_REASON_INVALID_QUOTA, this::alterQuota))
                .unary(AccessServiceGrpc.getListQuotasMethod(), lists::quotas)
                .async(
                        AccessServiceGrpc.getAlterCapacityQuotaMethod(),
                        translating(ErrorReason.ERROR_REASON_INVALID_QUOTA, this::alterCapacityQuota))
                .async(AccessServiceGrpc.getListCapacityQuotasMethod(), capacity::list)
                .add(AccessServiceGrpc.getExportAccessMethod(), ServerCalls.asyncServerStreamingCall(transfers::export))
                .async(AccessServiceGrpc.getImportAccessMethod(), transfers::importing)
                .build();
    }

    private void checkNewLogin(String name, boolean byPassword) {
        access.fixed().newLoginProblem(name, byPassword).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
    }

    private CompletableFuture<CreateUserResponse> createUser(CreateUserRequest request) {
        checkNewLogin(request.getName(), true);
        var credentials = AccessTranslation.credentials(request.getVerifiersList(), access.clock());
        return proposals.propose(
                request.getRequestId(),
                new AccessRequest.AlterUser(request.getName(), AccessRequest.Expected.NOTHING, credentials, Set.of()),
                index -> CreateUserResponse.newBuilder().setMetadataIndex(index).build());
    }

    private CompletableFuture<AlterUserResponse> alterUser(AlterUserRequest request) {
        var credentials = request.getVerifiersCount() == 0 && request.getKeptMechanismsCount() > 0
                ? Map.<ScramMechanism, ScramCredential>of()
                : AccessTranslation.credentials(request.getVerifiersList(), access.clock());
        // Delete the verifiers of all mechanisms that are not kept, or the old password would still work with them.
        var deleted = EnumSet.allOf(ScramMechanism.class);
        request.getKeptMechanismsList().forEach(kept -> deleted.remove(AccessTranslation.mechanism(kept)));
        return proposals.propose(
                request.getRequestId(),
                new AccessRequest.AlterUser(request.getName(), AccessRequest.Expected.SOMETHING, credentials, deleted),
                index -> AlterUserResponse.newBuilder().setMetadataIndex(index).build());
    }

    private CompletableFuture<DeleteUserResponse> deleteUser(DeleteUserRequest request) {
        return proposals.propose(
                request.getRequestId(),
                proposals.confirmed(new AccessRequest.DeleteUser(request.getName()), request.getForce()),
                index -> DeleteUserResponse.newBuilder().setMetadataIndex(index).build());
    }

    private CompletableFuture<CreateTokenResponse> createToken(CreateTokenRequest request) {
        checkNewLogin(request.getUser(), false);
        var token = new AccessToken(
                request.getUser(),
                AccessTranslation.secret(request.getSha256()),
                access.clock()
                        .instant()
                        .plus(AccessTranslation.lifetime(request.getLifetime(), LIFETIME_MAX, "10 years")),
                request.getDescription());
        return proposals.proposeInPlaceOf(
                TokenEviction.inTheWay(metadata.image().access(), access.clock().instant()),
                request.getRequestId(),
                new AccessRequest.CreateToken(token),
                index -> CreateTokenResponse.newBuilder()
                        .setToken(proposals.created(token))
                        .setMetadataIndex(index)
                        .build());
    }

    private CompletableFuture<RevokeTokenResponse> revokeToken(RevokeTokenRequest request) {
        return proposals.propose(
                request.getRequestId(),
                new AccessRequest.RevokeToken(request.getId()),
                index ->
                        RevokeTokenResponse.newBuilder().setMetadataIndex(index).build());
    }

    private static void check(AccessRule rule) {
        AccessChecks.problemWithSubjects(rule).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
    }

    private CompletableFuture<AlterRulesResponse> alterRules(AlterRulesRequest request) {
        var removed = AccessTranslation.rules(request.getRemoveList());
        // The state machine ignores unknown rules, so the caller would wrongly believe that a role's rule was removed.
        if (removed.stream().anyMatch(rule -> rule.principal().isEmpty())) {
            throw new IllegalArgumentException("a rule to remove names neither a user nor a role");
        }
        var change = new AccessRequest.AlterRules(removed, AccessTranslation.rules(request.getAddList()));
        if (!request.getLenient()) {
            change.add().forEach(AccessApi::check);
        }
        return proposals.propose(
                request.getRequestId(),
                proposals.confirmed(change, request.getForce()),
                index -> AlterRulesResponse.newBuilder().setMetadataIndex(index).build());
    }

    private ExplainAccessResponse explainAccess(ExplainAccessRequest request) {
        return AccessLists.explanation(metadata.image(), access.fixed(), request);
    }

    private CompletableFuture<AlterQuotaResponse> alterQuota(AlterQuotaRequest request) {
        var change = new AccessRequest.AlterQuota(
                AccessTranslation.entity(request.getSubject()),
                AccessTranslation.limits(request.getSetLimitsMap()),
                request.getDeleteLimitsList().stream()
                        .map(AccessTranslation::quotaKey)
                        .collect(Collectors.toSet()));
        return proposals.propose(
                request.getRequestId(),
                change,
                index -> AlterQuotaResponse.newBuilder().setMetadataIndex(index).build());
    }

    private CompletableFuture<AlterCapacityQuotaResponse> alterCapacityQuota(AlterCapacityQuotaRequest request) {
        return proposals.propose(
                request.getRequestId(),
                CapacityQuotaCalls.change(request),
                index -> AlterCapacityQuotaResponse.newBuilder()
                        .setMetadataIndex(index)
                        .build());
    }

    /// Refuses a request that cannot be translated.
    private static <Q, R> Function<Q, R> translating(ErrorReason reason, Function<Q, R> method) {
        return request -> {
            try {
                return method.apply(request);
            } catch (IllegalArgumentException e) {
                throw new ProblemException(Problems.problem(
                        Status.Code.INVALID_ARGUMENT,
                        reason,
                        ServerProblems.shortened(String.valueOf(e.getMessage()))));
            }
        };
    }
}
