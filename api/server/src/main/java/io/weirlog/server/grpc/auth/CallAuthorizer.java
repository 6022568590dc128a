package io.weirlog.server.grpc.auth;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.grpc.Rpc;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.AccessProblems;
import io.weirlog.server.security.AclAuthorizer;
import io.weirlog.server.security.AuditLog;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.RestoreState;
import io.weirlog.v1.WriteRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Authorizes the requests of one call, and remembers the permissions that a stream must keep.
final class CallAuthorizer {
    /// Marks a permission that has not been confirmed against any rules.
    private static final Object UNCHECKED = new Object();

    private final Rpc rpc;
    private final Authentication authentication;
    private final AclAuthorizer authorizer;
    private final Supplier<MetadataImage> metadata;
    private final AuditLog auditLog;
    /// Maps each permission needed so far to the rules that granted it. Any change of rules creates a new object.
    private final Map<RequiredPermission, Object> met = new ConcurrentHashMap<>();
    /// Writes the audit entry when the call ends.
    private final AtomicReference<Optional<Consumer<Status>>> change = new AtomicReference<>(Optional.empty());

    private final AtomicReference<Status> restoreFailure = new AtomicReference<>(Status.OK);

    CallAuthorizer(
            Rpc rpc,
            Authentication authentication,
            AclAuthorizer authorizer,
            Supplier<MetadataImage> metadata,
            AuditLog auditLog) {
        this.rpc = rpc;
        this.authentication = authentication;
        this.authorizer = authorizer;
        this.metadata = metadata;
        this.auditLog = auditLog;
    }

    Authentication authentication() {
        return authentication;
    }

    /// Whether the response reports something that the call has written or changed.
    boolean writes() {
        return rpc.kind() == Rpc.Kind.WRITING || rpc.kind() == Rpc.Kind.CHANGING;
    }

    /// Returns the denial if the client lacks a permission for the request.
    ///
    /// @param remembers whether to keep the request's permissions for later checks by [#withdrawn]
    Optional<Problem> refusal(Object request, boolean remembers) {
        var refusal = authorize(rpc.needs(request, metadata.get()), remembers);
        if (refusal.isEmpty()) {
            recording(request).ifPresent(recording -> change.set(Optional.of(recording)));
        }
        return refusal;
    }

    /// Authorizes a permission that no request names. The stream must keep it from now on.
    Optional<Problem> lastingRefusal(RequiredPermission need) {
        return authorize(List.of(need), true);
    }

    private Optional<Problem> authorize(List<RequiredPermission> needs, boolean remembers) {
        var rules = authorizer.rules();
        // Skip repeated checks: a stream's requests mostly need the same permissions, and some checks scan all rules.
        if (areMet(needs, rules)) {
            return Optional.empty();
        }
        if (remembers) {
            // Register before checking, so that either this check or the next recheck sees a concurrent withdrawal.
            needs.forEach(need -> met.putIfAbsent(need, UNCHECKED));
        }
        var refusal = missing(needs);
        if (refusal.isEmpty() && remembers) {
            needs.forEach(need -> met.put(need, rules));
        }
        return refusal;
    }

    // Rules that have not changed are the same object.
    @SuppressWarnings("ReferenceEquality")
    private boolean areMet(List<RequiredPermission> needs, Object rules) {
        for (var need : needs) {
            if (met.get(need) != rules) {
                return false;
            }
        }
        return true;
    }

    /// Returns the denial if the client has lost a permission that earlier requests needed.
    Optional<Problem> withdrawn() {
        return missing(met.keySet());
    }

    private Optional<Problem> missing(Collection<RequiredPermission> needs) {
        var client = authentication.origin().client();
        return authorizer.missing(client, needs).map(need -> AccessProblems.problem(client, need));
    }

    /// A restore reports a failed topic in a response, and then ends with OK. The failure may have had effects.
    void answered(Object response) {
        if (response instanceof RestoreResponse restore
                && restore.getTopic().getState() == RestoreState.RESTORE_STATE_FAILED) {
            var failure = Status.UNKNOWN.withDescription(
                    restore.getTopic().getName() + ": " + restore.getTopic().getFailure());
            restoreFailure.compareAndSet(Status.OK, failure);
        }
    }

    /// Writes the call's audit entry, if it has one. Denials are logged separately.
    void ended(Status outcome) {
        change.getAndSet(Optional.empty())
                .ifPresent(recording -> recording.accept(outcome.isOk() ? restoreFailure.get() : outcome));
    }

    /// Returns the action that writes the request's audit entry with its outcome; empty if it is not audited.
    private Optional<Consumer<Status>> recording(Object request) {
        var client = authentication.origin().client();
        if (rpc.kind() == Rpc.Kind.CHANGING) {
            return Optional.of(outcome -> auditLog.change(client, rpc.shortName(), Rpc.message(request), outcome));
        }
        // Audit commits without a member: they are resets, or come from consumers that assign their own partitions.
        return switch (Rpc.message(request)) {
            case CommitOffsetsRequest commit
            when commit.getMemberId().isEmpty() -> Optional.of(commit(client, commit.getGroupId(), commit));
            case WriteRequest write
            when write.hasOffsets() && write.getOffsets().getMemberId().isEmpty() ->
                Optional.of(commit(client, write.getOffsets().getGroupId(), write.getOffsets()));
            default -> Optional.empty();
        };
    }

    private Consumer<Status> commit(ClientIdentity client, String group, Message offsets) {
        return outcome -> auditLog.routineChange(client, rpc.shortName(), group, offsets, outcome);
    }
}
