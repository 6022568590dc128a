package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.MetadataPropagation;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.AccessTranslation;
import io.weirlog.v1.AccessServiceGrpc;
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
import io.weirlog.v1.ListQuotasRequest;
import io.weirlog.v1.ListQuotasResponse;
import io.weirlog.v1.ListRulesRequest;
import io.weirlog.v1.ListRulesResponse;
import io.weirlog.v1.ListTokensRequest;
import io.weirlog.v1.ListTokensResponse;
import io.weirlog.v1.ListUsersRequest;
import io.weirlog.v1.ListUsersResponse;
import io.weirlog.v1.LoginRequest;
import io.weirlog.v1.LoginResponse;
import io.weirlog.v1.RevokeTokenRequest;
import io.weirlog.v1.RevokeTokenResponse;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/// `weirlog.v1.AccessService`: translates; the metadata machine decides.
public final class AccessApi extends AccessServiceGrpc.AccessServiceImplBase {
    private static final Duration LIFETIME_MAX = Duration.ofDays(3_660);

    private final TopicLookup metadata;
    private final MetadataClient client;
    private final MetadataRequests requests;
    private final MetadataPropagation spread;
    private final AccessLists lists;
    private final AccessControl access;

    /// @param access logs clients in
    public AccessApi(
            TopicLookup metadata,
            MetadataClient client,
            MetadataPropagation spread,
            AccessControl access,
            Executor executor) {
        this.spread = spread;
        this.access = access;
        this.metadata = metadata;
        this.client = client;
        this.requests = new MetadataRequests(client, executor);
        this.lists = new AccessLists(metadata);
    }

    @Override
    public StreamObserver<LoginRequest> login(StreamObserver<LoginResponse> response) {
        return access.login(response);
    }

    @Override
    public void createUser(CreateUserRequest request, StreamObserver<CreateUserResponse> response) {
        translating(response, ErrorReason.ERROR_REASON_INVALID_CREDENTIALS, () -> {
            var credentials = AccessTranslation.credentials(request.getVerifiersList());
            propose(
                    request.getRequestId(),
                    alterUser(request.getName(), AccessRequest.Expected.NOTHING, credentials),
                    index -> CreateUserResponse.newBuilder()
                            .setMetadataIndex(index)
                            .build(),
                    response);
        });
    }

    @Override
    public void alterUser(AlterUserRequest request, StreamObserver<AlterUserResponse> response) {
        translating(response, ErrorReason.ERROR_REASON_INVALID_CREDENTIALS, () -> {
            var credentials = AccessTranslation.credentials(request.getVerifiersList());
            propose(
                    request.getRequestId(),
                    alterUser(request.getName(), AccessRequest.Expected.SOMETHING, credentials),
                    index -> AlterUserResponse.newBuilder()
                            .setMetadataIndex(index)
                            .build(),
                    response);
        });
    }

    /// Deletes what the former password was checked by.
    private static AccessRequest alterUser(
            String name, AccessRequest.Expected expected, Map<ScramMechanism, ScramCredential> credentials) {
        return new AccessRequest.AlterUser(name, expected, credentials, EnumSet.allOf(ScramMechanism.class));
    }

    @Override
    public void deleteUser(DeleteUserRequest request, StreamObserver<DeleteUserResponse> response) {
        propose(
                request.getRequestId(),
                new AccessRequest.DeleteUser(request.getName()),
                index -> DeleteUserResponse.newBuilder().setMetadataIndex(index).build(),
                response);
    }

    @Override
    public void createToken(CreateTokenRequest request, StreamObserver<CreateTokenResponse> response) {
        translating(response, ErrorReason.ERROR_REASON_INVALID_CREDENTIALS, () -> {
            var token = new AccessToken(
                    request.getUser(),
                    AccessTranslation.secret(request.getSha256()),
                    Instant.now().plus(lifetime(request)),
                    request.getDescription());
            // Whatever comes of that, the machine tells whether there is room.
            var _ = makeRoom()
                    .whenComplete((_, _) -> propose(
                            request.getRequestId(),
                            new AccessRequest.CreateToken(token),
                            // A retry is told what the first request has made.
                            index -> CreateTokenResponse.newBuilder()
                                    .setToken(AccessTranslation.summary(metadata.image()
                                            .access()
                                            .token(token.id())
                                            .orElse(token)))
                                    .setMetadataIndex(index)
                                    .build(),
                            response));
        });
    }

    private CompletableFuture<?> makeRoom() {
        return TokenEviction.inTheWay(metadata.image().access(), Instant.now())
                .<CompletableFuture<?>>map(expired -> client.propose(new MetadataCommand.AlterAccess(
                        new RequestId(UUID.randomUUID()), new AccessRequest.RevokeToken(expired.id()))))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private static Duration lifetime(CreateTokenRequest request) {
        var said = request.getLifetime();
        if (said.getSeconds() < 0 || said.getSeconds() > LIFETIME_MAX.toSeconds() || said.getNanos() < 0) {
            throw new IllegalArgumentException("`lifetime` is at most 10 years");
        }
        var lifetime = Duration.ofSeconds(said.getSeconds(), said.getNanos());
        if (lifetime.isZero()) {
            throw new IllegalArgumentException("a token needs a `lifetime`");
        }
        return lifetime;
    }

    @Override
    public void revokeToken(RevokeTokenRequest request, StreamObserver<RevokeTokenResponse> response) {
        propose(
                request.getRequestId(),
                new AccessRequest.RevokeToken(request.getId()),
                index ->
                        RevokeTokenResponse.newBuilder().setMetadataIndex(index).build(),
                response);
    }

    @Override
    public void alterRules(AlterRulesRequest request, StreamObserver<AlterRulesResponse> response) {
        translating(response, ErrorReason.ERROR_REASON_INVALID_RULE, () -> {
            var change = new AccessRequest.AlterRules(
                    AccessTranslation.rules(request.getRemoveList()), AccessTranslation.rules(request.getAddList()));
            var author = RequestOrigin.current().client();
            if (!request.getForce()
                    && !access.fixed().isSuper(author.principalName())
                    && LockoutCheck.follows(metadata.image(), change, author)) {
                MetadataRequests.fail(
                        response,
                        Problems.problem(
                                Status.Code.FAILED_PRECONDITION,
                                ErrorReason.ERROR_REASON_WOULD_LOCK_OUT,
                                "you could not change rules any more, nor take this back: if that is meant, ask again"
                                        + " with `force`"));
                return;
            }
            propose(
                    request.getRequestId(),
                    change,
                    index -> AlterRulesResponse.newBuilder()
                            .setMetadataIndex(index)
                            .build(),
                    response);
        });
    }

    @Override
    public void explainAccess(ExplainAccessRequest request, StreamObserver<ExplainAccessResponse> response) {
        translating(
                response,
                ErrorReason.ERROR_REASON_INVALID_RULE,
                () -> MetadataRequests.answer(
                        response, AccessLists.explanation(metadata.image(), access.fixed(), request)));
    }

    @Override
    public void alterQuota(AlterQuotaRequest request, StreamObserver<AlterQuotaResponse> response) {
        translating(response, ErrorReason.ERROR_REASON_INVALID_QUOTA, () -> {
            var change = new AccessRequest.AlterQuota(
                    AccessTranslation.entity(request.getSubject()),
                    AccessTranslation.limits(request.getSetLimitsMap()),
                    request.getDeleteLimitsList().stream()
                            .map(AccessTranslation::quotaKey)
                            .collect(Collectors.toSet()));
            propose(
                    request.getRequestId(),
                    change,
                    index -> AlterQuotaResponse.newBuilder()
                            .setMetadataIndex(index)
                            .build(),
                    response);
        });
    }

    @Override
    public void listUsers(ListUsersRequest request, StreamObserver<ListUsersResponse> response) {
        lists.users(request, response);
    }

    @Override
    public void listTokens(ListTokensRequest request, StreamObserver<ListTokensResponse> response) {
        lists.tokens(request, response);
    }

    @Override
    public void listRules(ListRulesRequest request, StreamObserver<ListRulesResponse> response) {
        lists.rules(request, response);
    }

    @Override
    public void listQuotas(ListQuotasRequest request, StreamObserver<ListQuotasResponse> response) {
        lists.quotas(request, response);
    }

    /// Answers once the other brokers know the change: the client may go to any of them next.
    private <R> void propose(
            ByteString requestId, AccessRequest request, LongFunction<R> answer, StreamObserver<R> response) {
        MetadataRequests.id(requestId, response)
                .ifPresent(id -> requests.propose(
                        new MetadataCommand.AlterAccess(id, request),
                        MetadataReply.Done.class,
                        "",
                        response,
                        done -> MetadataRequests.answerWhen(
                                spread.reached(done.index()),
                                response,
                                _ -> MetadataRequests.answer(response, answer.apply(done.index())))));
    }

    /// Refuses a request that cannot be translated.
    private static void translating(StreamObserver<?> response, ErrorReason reason, Runnable work) {
        try {
            work.run();
        } catch (IllegalArgumentException e) {
            MetadataRequests.fail(
                    response,
                    Problems.problem(
                            Status.Code.INVALID_ARGUMENT,
                            reason,
                            ServerProblems.shortened(String.valueOf(e.getMessage()))));
        }
    }
}
