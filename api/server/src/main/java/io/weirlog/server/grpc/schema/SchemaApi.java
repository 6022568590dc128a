package io.weirlog.server.grpc.schema;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.weirlog.internal.v1.AskRegistryResponse;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.schema.SchemaCache;
import io.weirlog.server.schema.SchemaCalls;
import io.weirlog.server.schema.SchemaMessages;
import io.weirlog.server.schema.SchemaProblems;
import io.weirlog.server.schema.SchemaRegistry;
import io.weirlog.server.schema.Subjects;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.CheckCompatibilityRequest;
import io.weirlog.v1.CheckCompatibilityResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GetSchemaRequest;
import io.weirlog.v1.GetSchemaResponse;
import io.weirlog.v1.GetSchemaSettingsRequest;
import io.weirlog.v1.GetSchemaSettingsResponse;
import io.weirlog.v1.GetSchemaVersionRequest;
import io.weirlog.v1.GetSchemaVersionResponse;
import io.weirlog.v1.ListSchemaReferrersRequest;
import io.weirlog.v1.ListSchemaReferrersResponse;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.ListSchemaVersionsResponse;
import io.weirlog.v1.ListSubjectsRequest;
import io.weirlog.v1.ListSubjectsResponse;
import io.weirlog.v1.LookUpSchemaRequest;
import io.weirlog.v1.LookUpSchemaResponse;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.RegisterSchemaResponse;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.wire.Problems;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Implements `weirlog.v1.SchemaService`. It leaves out the subjects that the caller may not describe, and checks
/// the rights that depend on references.
final class SchemaApi {
    private final boolean isOn;
    private final SchemaCalls calls;
    private final SchemaRegistry registry;

    SchemaApi(boolean isOn, SchemaCalls calls, SchemaRegistry registry) {
        this.isOn = isOn;
        this.calls = calls;
        this.registry = registry;
    }

    ServerServiceDefinition definition() {
        return new ServiceBuilder(SchemaServiceGrpc.getServiceDescriptor())
                .async(SchemaServiceGrpc.getRegisterSchemaMethod(), this::register)
                .async(SchemaServiceGrpc.getLookUpSchemaMethod(), this::lookUp)
                .async(SchemaServiceGrpc.getGetSchemaMethod(), ifOn(this::get))
                .async(SchemaServiceGrpc.getGetSchemaVersionMethod(), this::version)
                .async(SchemaServiceGrpc.getListSubjectsMethod(), ifOn(list -> subjects(list, CallRights.current())))
                .async(
                        SchemaServiceGrpc.getListSchemaVersionsMethod(),
                        ifOn(list -> versions(list, CallRights.current())))
                .async(SchemaServiceGrpc.getListSchemaReferrersMethod(), ifOn(this::referrers))
                .async(SchemaServiceGrpc.getCheckCompatibilityMethod(), this::check)
                .async(SchemaServiceGrpc.getDeleteSchemasMethod(), ifOn(registry::delete))
                .async(SchemaServiceGrpc.getGetSchemaSettingsMethod(), ifOn(this::settings))
                .async(SchemaServiceGrpc.getAlterSchemaSettingsMethod(), ifOn(registry::alter))
                .build();
    }

    private <Q, R> Function<Q, CompletableFuture<R>> ifOn(Function<Q, CompletableFuture<R>> answer) {
        return isOn ? answer : _ -> ProblemException.failed(SchemaProblems.off());
    }

    /// Protobuf's serializers register each import at each start. That needs no WRITE if it changes nothing.
    private CompletableFuture<RegisterSchemaResponse> register(RegisterSchemaRequest request) {
        var rights = new ReferenceRights(isOn, calls);
        Supplier<CompletableFuture<RegisterSchemaResponse>> call = () -> registry.register(request);
        return rights.withReferences(
                request.getSchema(),
                Subjects.alwaysNeedsWrite(request)
                        ? call
                        : () -> rights.answer(
                                Operation.WRITE,
                                request.getSubject(),
                                call,
                                () -> registry.existing(request),
                                RegisterSchemaResponse::getVersion));
    }

    private CompletableFuture<LookUpSchemaResponse> lookUp(LookUpSchemaRequest request) {
        var rights = new ReferenceRights(isOn, calls);
        Supplier<CompletableFuture<LookUpSchemaResponse>> call =
                () -> registry.lookUp(request).thenCompose(found -> {
                    var version = found.getVersion();
                    return registry.resolved(version.getId(), version.getSchema(), request.getResolved())
                            .thenApply(schema -> found.toBuilder()
                                    .setVersion(version.toBuilder().setSchema(schema))
                                    .build());
                });
        return rights.withReferences(
                request.getSchema(),
                () -> rights.answer(
                        Operation.DESCRIBE, request.getSubject(), call, call, LookUpSchemaResponse::getVersion));
    }

    private CompletableFuture<CheckCompatibilityResponse> check(CheckCompatibilityRequest request) {
        return new ReferenceRights(isOn, calls).withReferences(request.getSchema(), () -> registry.check(request));
    }

    private CompletableFuture<GetSchemaResponse> get(GetSchemaRequest request) {
        var rights = CallRights.current();
        var references = new ReferenceRights(isOn, calls);
        return registry.get(request)
                .thenCompose(known -> visible(known, rights, references))
                .thenCompose(found -> registry.shown(found.getId(), found.getSchema(), request.getSerialized())
                        .thenCompose(schema -> registry.resolved(found.getId(), schema, request.getResolved()))
                        .thenApply(schema -> {
                            var response = found.toBuilder().setSchema(schema);
                            return (request.getIncludeDependencies() ? response : response.clearDependencies()).build();
                        }));
    }

    /// The cached subjects may be incomplete, so only the coordinator's list can refuse.
    private CompletableFuture<GetSchemaResponse> visible(
            SchemaCache.Known known, CallRights rights, ReferenceRights references) {
        if (known.subjects().stream().anyMatch(references::describes)) {
            return CompletableFuture.completedFuture(known.schema());
        }
        int id = known.schema().getId();
        if (rights.areOnlyObserved()) {
            // A cached schema is still served while the coordinator does not answer.
            return references.reaches(id).orTimeout(1, TimeUnit.SECONDS).handle((isReferenced, failure) -> {
                if (failure == null && !isReferenced) {
                    recordIfHidden(known, rights);
                }
                return known.schema();
            });
        }
        return references.reaches(id).thenCompose(isReferenced -> {
            if (isReferenced) {
                return CompletableFuture.completedFuture(known.schema());
            }
            var uses = ListSchemaVersionsRequest.newBuilder().setId(id).setIncludeDeleted(true);
            return versions(uses.build(), rights).thenApply(page -> {
                if (page.getVersionsCount() == 0) {
                    recordIfHidden(known, rights);
                    throw new ProblemException(Problems.problem(
                            Status.Code.PERMISSION_DENIED,
                            ErrorReason.ERROR_REASON_NOT_ALLOWED,
                            "the schema with the id " + id + " needs DESCRIBE on the topic of one of its subjects",
                            Map.of("operation", "DESCRIBE", "resource_type", "TOPIC")));
                }
                return known.schema();
            });
        });
    }

    /// Only the audit trail names a topic, because the caller must not learn it.
    private static void recordIfHidden(SchemaCache.Known known, CallRights rights) {
        rights.recordIfAllHidden(
                known.subjects().stream().map(Subjects::resource).toList());
    }

    private CompletableFuture<GetSchemaVersionResponse> version(GetSchemaVersionRequest request) {
        Supplier<CompletableFuture<GetSchemaVersionResponse>> call =
                () -> ifOn(this::anyVersion).apply(request);
        return new ReferenceRights(isOn, calls)
                .answer(Operation.DESCRIBE, request.getSubject(), call, call, GetSchemaVersionResponse::getVersion);
    }

    private CompletableFuture<GetSchemaVersionResponse> anyVersion(GetSchemaVersionRequest request) {
        return calls.ask(call -> call.setGetVersion(request)).thenCompose(answer -> {
            var version = answer.getVersion().getVersion();
            return registry.shown(version.getId(), version.getSchema(), request.getSerialized())
                    .thenCompose(schema -> registry.resolved(version.getId(), schema, request.getResolved()))
                    .thenApply(schema -> answer.getVersion().toBuilder()
                            .setVersion(version.toBuilder().setSchema(schema))
                            .build());
        });
    }

    /// Skips pages without a visible subject, because a token names the last subject of its page.
    private CompletableFuture<ListSubjectsResponse> subjects(ListSubjectsRequest request, CallRights rights) {
        return calls.ask(call -> call.setListSubjects(request)).thenCompose(answer -> {
            var token = answer.getSubjects().getNextPageToken();
            var visible = answer.getSubjects().getSubjectsList().stream()
                    .filter(subject -> sees(rights, subject))
                    .toList();
            if (visible.isEmpty() && !token.isEmpty()) {
                return subjects(request.toBuilder().setPageToken(token).build(), rights);
            }
            return CompletableFuture.completedFuture(ListSubjectsResponse.newBuilder()
                    .addAllSubjects(visible)
                    .setNextPageToken(token.isEmpty() ? "" : visible.getLast())
                    .build());
        });
    }

    /// Skips pages as [#subjects] does.
    private CompletableFuture<ListSchemaVersionsResponse> versions(
            ListSchemaVersionsRequest request, CallRights rights) {
        return calls.ask(call -> call.setListVersions(request)).thenCompose(answer -> {
            var token = answer.getVersions().getNextPageToken();
            var visible = answer.getVersions().getVersionsList().stream()
                    .filter(version -> sees(rights, version.getSubject()))
                    .toList();
            if (visible.isEmpty() && !token.isEmpty()) {
                return versions(request.toBuilder().setPageToken(token).build(), rights);
            }
            var page = ListSchemaVersionsResponse.newBuilder().addAllVersions(visible);
            if (!token.isEmpty()) {
                var last = visible.getLast();
                page.setNextPageToken(SchemaMessages.pageToken(last.getSubject(), last.getVersion()));
            }
            return CompletableFuture.completedFuture(page.build());
        });
    }

    private CompletableFuture<ListSchemaReferrersResponse> referrers(ListSchemaReferrersRequest request) {
        return calls.ask(call -> call.setListReferrers(request)).thenApply(AskRegistryResponse::getReferrers);
    }

    private CompletableFuture<GetSchemaSettingsResponse> settings(GetSchemaSettingsRequest request) {
        return calls.ask(call -> call.setGetSettings(request)).thenApply(AskRegistryResponse::getSettings);
    }

    private static boolean sees(CallRights rights, String subject) {
        return rights.seesTopic(Subjects.resource(subject));
    }
}
