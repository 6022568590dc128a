package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.server.Uuids;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.MetadataPropagation;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.AccessTranslation;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.TokenSummary;
import io.weirlog.wire.Problems;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/// Proposes changes of users, tokens, roles, rules and quotas to the metadata.
final class AccessProposals {
    private final TopicLookup metadata;
    private final MetadataClient client;
    private final MetadataRequests requests;
    private final MetadataPropagation propagation;
    private final AccessControl access;

    AccessProposals(
            TopicLookup metadata,
            MetadataClient client,
            MetadataPropagation propagation,
            AccessControl access,
            Executor executor) {
        this.metadata = metadata;
        this.client = client;
        this.requests = new MetadataRequests(client, executor);
        this.propagation = propagation;
        this.access = access;
    }

    /// Answers once the other brokers know the change: the client may go to any of them next.
    <R> CompletableFuture<R> propose(ByteString requestId, AccessRequest request, LongFunction<R> answer) {
        return propose(MetadataRequests.id(requestId), request, answer);
    }

    private <R> CompletableFuture<R> propose(RequestId id, AccessRequest request, LongFunction<R> answer) {
        return requests.propose(new MetadataCommand.AlterAccess(id, request), index -> index)
                .thenCompose(index -> propagated(index, answer));
    }

    /// As [#propose], but a request that would change nothing stays out of the metadata's log. This broker's copy
    /// answers it, and also knows the first answer to a retry.
    <R> CompletableFuture<R> proposeIfEffective(ByteString requestId, AccessRequest request, LongFunction<R> answer) {
        var id = MetadataRequests.id(requestId);
        return metadata.newest().thenCompose(_ -> {
            var image = metadata.image();
            var trial = MetadataMachine.apply(
                    image.state(), image.index() + 1, new MetadataCommand.AlterAccess(id, request));
            return trial.events().isEmpty()
                            && MetadataRequests.accepted(trial.reply(), "") instanceof MetadataReply.Done done
                    ? propagated(Math.min(done.index(), image.index()), answer)
                    : propose(id, request, answer);
        });
    }

    private <R> CompletableFuture<R> propagated(long index, LongFunction<R> answer) {
        return propagation.reached(index).thenApply(_ -> answer.apply(index));
    }

    /// Returns the change, unless it would lock the caller out and was not confirmed by `force`.
    AccessRequest confirmed(AccessRequest change, boolean force) {
        if (!force && access.locksCallerOut(metadata.image(), change)) {
            throw new ProblemException(Problems.problem(
                    Status.Code.FAILED_PRECONDITION,
                    ErrorReason.ERROR_REASON_WOULD_LOCK_OUT,
                    "this would permanently remove your right to change rules: to confirm, repeat with `force`"));
        }
        return change;
    }

    /// Revokes the expired token, if any, to make room, and then proposes the request for a new token.
    <R> CompletableFuture<R> proposeInPlaceOf(
            Optional<AccessToken> expired, ByteString requestId, AccessRequest request, LongFunction<R> answer) {
        var id = MetadataRequests.id(requestId); // The id depends on the caller, known only on this thread.
        return evict(expired).thenCompose(_ -> propose(id, withLifetime(request), answer));
    }

    private AccessRequest withLifetime(AccessRequest request) {
        var now = access.clock().instant();
        if (!Feature.TOKEN_LIFETIMES.isIn(metadata.image().featureLevel())) {
            return request;
        }
        if (request instanceof AccessRequest.CreateOwnToken(var token, var loginKey)) {
            return new AccessRequest.CreateOwnToken(token.createdAt(now), loginKey);
        }
        return request instanceof AccessRequest.CreateToken(var token)
                ? new AccessRequest.CreateToken(token.createdAt(now))
                : request;
    }

    /// Revokes the expired token and ignores a failure: the state machine checks later whether the new token fits.
    private CompletableFuture<Void> evict(Optional<AccessToken> expired) {
        return expired.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : client.propose(new MetadataCommand.AlterAccess(
                                Uuids.newRequestId(),
                                new AccessRequest.RevokeToken(expired.get().id())))
                        .handle((_, _) -> null);
    }

    /// The token as it was stored: a retry gets the expiry of the first request.
    TokenSummary created(AccessToken token) {
        return AccessTranslation.summary(
                metadata.image().access().token(token.id()).orElse(token));
    }
}
