package io.weirlog.server.grpc.schema;

import com.google.common.util.concurrent.MoreExecutors;
import io.weirlog.internal.v1.ReferringSubjectsCall;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.schema.SchemaCalls;
import io.weirlog.server.schema.SchemaProblems;
import io.weirlog.server.schema.Subjects;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaReference;
import io.weirlog.v1.SchemaVersion;
import java.util.HashSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/// Checks the rights of one call that depend on references (ADR 89). A caller that may describe a subject may also
/// read the versions that this subject references, directly or not.
///
/// A refusal is the same as for any missing right, so it does not show whether the subject exists.
final class ReferenceRights {
    private final CallRights rights = CallRights.current();
    /// Later steps run on the coordinator's threads, and still belong to this call.
    private final Executor inCall = RequestOrigin.keptBy(MoreExecutors.directExecutor());

    private final SchemaCalls calls;
    private final boolean follows;

    /// Must be created on the call's thread.
    ReferenceRights(boolean isOn, SchemaCalls calls) {
        this.calls = calls;
        this.follows = isOn;
    }

    /// Returns the answer of `call` if the caller has the right. Otherwise it returns that of `read`, if a subject of
    /// the caller references the answer's version.
    ///
    /// @param read changes nothing, and fails if it finds no version
    <R> CompletableFuture<R> answer(
            Operation operation,
            String subject,
            Supplier<CompletableFuture<R>> call,
            Supplier<CompletableFuture<R>> read,
            Function<R, SchemaVersion> version) {
        var need = need(operation, subject);
        if (rights.isGranted(need)) {
            return checked(need, call);
        }
        // This first question keeps callers without any right away from the parsers.
        var mayRead = mayRead(ReferringSubjectsCall.newBuilder().setSubject(subject));
        return mayRead.thenComposeAsync(
                        may -> may ? readable(read, version) : CompletableFuture.completedFuture(Optional.<R>empty()),
                        inCall)
                .thenComposeAsync(
                        found -> found.isPresent()
                                ? CompletableFuture.completedFuture(found.get())
                                : checked(need, call),
                        inCall);
    }

    private <R> CompletableFuture<Optional<R>> readable(
            Supplier<CompletableFuture<R>> read, Function<R, SchemaVersion> version) {
        return read.get()
                .thenCompose(answer -> {
                    var found = version.apply(answer);
                    return mayRead(target(found.getSubject(), found.getVersion()))
                            .thenApply(may -> Optional.of(answer).filter(_ -> may));
                })
                .exceptionallyCompose(failure -> SchemaProblems.isOwn(failure)
                        ? CompletableFuture.completedFuture(Optional.<R>empty())
                        : CompletableFuture.<Optional<R>>failedFuture(failure));
    }

    /// Makes the call if the caller may read each version that the schema references.
    <R> CompletableFuture<R> withReferences(SchemaDefinition schema, Supplier<CompletableFuture<R>> call) {
        var allowed = CompletableFuture.completedFuture(true);
        var targets = new HashSet<SchemaReference>();
        for (var reference : schema.getReferencesList()) {
            if (!describes(reference.getSubject())
                    && targets.add(reference.toBuilder().clearName().build())) {
                allowed = allowed.thenComposeAsync(_ -> require(reference), inCall);
            }
        }
        return allowed.thenComposeAsync(_ -> call.get(), inCall);
    }

    /// A reference to the latest version needs the right itself, because another version may become the latest.
    private CompletableFuture<Boolean> require(SchemaReference reference) {
        var allowed = CompletableFuture.completedFuture(true);
        return mayRead(target(reference.getSubject(), reference.getVersion()))
                .thenCompose(may ->
                        may ? allowed : checked(need(Operation.DESCRIBE, reference.getSubject()), () -> allowed));
    }

    /// Returns whether a subject of the caller references a version with this id.
    CompletableFuture<Boolean> reaches(int id) {
        return mayRead(ReferringSubjectsCall.newBuilder().setId(id));
    }

    private static ReferringSubjectsCall.Builder target(String subject, int version) {
        return ReferringSubjectsCall.newBuilder().setSubject(subject).setVersion(version);
    }

    private CompletableFuture<Boolean> mayRead(ReferringSubjectsCall.Builder target) {
        if (!follows) {
            return CompletableFuture.completedFuture(false);
        }
        if (target.hasSubject() && describes(target.getSubject())) {
            return CompletableFuture.completedFuture(true);
        }
        return calls.ask(call -> call.setReferringSubjects(target)).thenCompose(answer -> {
            var page = answer.getSubjects();
            boolean isFound = page.getSubjectsList().stream().anyMatch(this::describes);
            return isFound || page.getNextPageToken().isEmpty()
                    ? CompletableFuture.completedFuture(isFound)
                    : mayRead(target.setPageToken(page.getNextPageToken()));
        });
    }

    /// Returns whether the rules let the caller describe the subject, whatever `auth.mode` is.
    boolean describes(String subject) {
        return rights.isGranted(need(Operation.DESCRIBE, subject));
    }

    /// Records a missing right. With `auth.mode=observe` the call is made anyway.
    private <R> CompletableFuture<R> checked(RequiredPermission need, Supplier<CompletableFuture<R>> call) {
        var refusal = rights.lastingRefusal(need);
        return refusal.isPresent() ? ProblemException.failed(refusal.get()) : call.get();
    }

    private static RequiredPermission need(Operation operation, String subject) {
        return RequiredPermission.topic(operation, Subjects.resource(subject));
    }
}
