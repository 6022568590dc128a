package io.weirlog.server.grpc.admin;

import com.google.common.collect.Iterators;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.ListValue;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.weirlog.metadata.access.AccessEntry;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.codec.AccessCodec;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.FixedRights;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExportAccessRequest;
import io.weirlog.v1.ExportAccessResponse;
import io.weirlog.v1.ImportAccessRequest;
import io.weirlog.v1.ImportAccessResponse;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Serves the calls by which a mirror copies logins and rights.
final class AccessTransfers {
    private static final int ENTRIES_PER_MESSAGE = 100;

    private final TopicLookup metadata;
    private final AccessProposals proposals;
    private final Authorizer authorizer;
    private final FixedRights fixed;

    /// The last version with the logins, and the last without. A mirror asks each second.
    private final Map<Boolean, Version> versions = new ConcurrentHashMap<>();

    private record Version(AccessImage image, String hash) {}

    AccessTransfers(TopicLookup metadata, AccessProposals proposals, AccessControl access) {
        this.metadata = metadata;
        this.proposals = proposals;
        this.authorizer = access.authorizer();
        this.fixed = access.fixed();
    }

    void export(ExportAccessRequest request, StreamObserver<ExportAccessResponse> response) {
        var image = metadata.image();
        if (image.index() < request.getMinMetadataIndex()) {
            response.onError(Problems.toStatus(ServerProblems.unavailable(
                    ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, "this broker's metadata lag behind: try again")));
            return;
        }
        boolean withLogins = readsLogins(CallRights.current());
        // A new role may let the mirror copy what it could not before.
        var version = hash(image.access(), withLogins) + "-" + image.site().version();
        if (version.equals(request.getKnownVersion())) {
            response.onCompleted();
            return;
        }
        if (withLogins) {
            authorizer.changed(RequestOrigin.current().client(), "AccessService.ExportAccess", request, Status.OK);
        }
        var pieces = Iterators.partition(entries(image.access(), withLogins).iterator(), ENTRIES_PER_MESSAGE);
        var call = (ServerCallStreamObserver<ExportAccessResponse>) response;
        // Without a handler, a piece for a cancelled call would throw.
        call.setOnCancelHandler(() -> {});
        call.setOnReadyHandler(() -> {
            while (call.isReady() && pieces.hasNext()) {
                call.onNext(ExportAccessResponse.newBuilder()
                        .setVersion(version)
                        .setWithLogins(withLogins)
                        .addAllEntries(pieces.next())
                        .build());
                if (!pieces.hasNext()) {
                    call.onCompleted();
                }
            }
        });
    }

    /// Rules that were moved from Kafka may allow CLUSTER_ACTION, but only a mirror has a rule for `__delayed`.
    private static boolean readsLogins(CallRights rights) {
        return rights.has(RequiredPermission.cluster(Operation.ALTER))
                || (rights.has(RequiredPermission.cluster(Operation.CLUSTER_ACTION))
                        && rights.mayRead(InternalTopics.DELAYED));
    }

    private String hash(AccessImage access, boolean withLogins) {
        var known = versions.get(withLogins);
        if (known == null || !known.image().equals(access)) {
            var hasher = Hashing.sha256().newHasher().putBoolean(withLogins);
            entries(access, withLogins)
                    .forEach(entry -> hasher.putInt(entry.size()).putBytes(entry.toByteArray()));
            known = new Version(access, hasher.hash().toString());
            versions.put(withLogins, known);
        }
        return known.hash();
    }

    private static Stream<ByteString> entries(AccessImage access, boolean withLogins) {
        var entries = access.entries().filter(entry -> withLogins || !entry.isLogin());
        return Stream.concat(Stream.of(access.sharing().creation()), entries.map(AccessEntry::creation))
                .map(AccessCodec::bytes);
    }

    CompletableFuture<ImportAccessResponse> importing(ImportAccessRequest request) {
        AccessRequest.Follow follow;
        try {
            follow = AccessCodec.follow(request.getChanges());
        } catch (IOException e) {
            throw ProblemException.invalid("`changes` cannot be read: " + e.getMessage());
        }
        var client = RequestOrigin.current().client();
        follow.changes().stream()
                .flatMap(change ->
                        change instanceof AccessRequest.AlterRules rules ? rules.add().stream() : Stream.empty())
                .forEach(this::refuseIfBinding);
        return proposals.propose(request.getRequestId(), proposals.confirmed(follow, false), index -> {
            // The trail leaves out the request's bytes. The texts of the changes hide their secrets.
            var texts = ListValue.newBuilder();
            follow.changes().forEach(change -> texts.addValuesBuilder().setStringValue(change.toString()));
            authorizer.changed(client, "AccessService.ImportAccess", texts.build(), Status.OK);
            return ImportAccessResponse.newBuilder().setMetadataIndex(index).build();
        });
    }

    /// A denial for everybody would also end the copying of the records.
    private void refuseIfBinding(AccessRule rule) {
        var client = RequestOrigin.current().client();
        var resource = rule.resource();
        var roles = metadata.image().access().roles().of(client.principalName(), client.claimedRoles());
        if (!rule.allow()
                && authorizer.isOn()
                && !fixed.isSuper(client)
                && (rule.isForRole()
                        ? roles.contains(rule.principal())
                        : rule.principal().equals(AccessRule.EVERYBODY))
                && client.ip().map(rule.host()::matches).orElse(rule.host().isAny())
                && resource.type().operations().stream()
                        .filter(operation ->
                                operation != Operation.ALL && rule.operation().denies(operation))
                        .anyMatch(operation -> CallRights.current()
                                .isGranted(
                                        new RequiredPermission.Right(operation, resource.type(), resource.name())))) {
            throw new ProblemException(Problems.problem(
                    Status.Code.FAILED_PRECONDITION,
                    ErrorReason.ERROR_REASON_WOULD_LOCK_OUT,
                    "the rule \"" + rule + "\" would also bind the mirror: put '" + client.principalName()
                            + "' into this cluster's auth.super.users, or let the rule name others"));
        }
    }
}
