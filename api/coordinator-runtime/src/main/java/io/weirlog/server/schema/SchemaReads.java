package io.weirlog.server.schema;

import static io.weirlog.server.schema.SchemaMessages.given;
import static io.weirlog.server.schema.SchemaMessages.message;
import static io.weirlog.server.schema.SchemaMessages.messages;

import io.weirlog.coordinator.schemas.SchemaAnswers.Identified;
import io.weirlog.coordinator.schemas.SchemaLists;
import io.weirlog.coordinator.schemas.SchemaMachine;
import io.weirlog.coordinator.schemas.SchemaQueries;
import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.coordinator.schemas.SchemaRequests.Selection;
import io.weirlog.internal.v1.ReferringSubjectsCall;
import io.weirlog.internal.v1.ResolvedReferences;
import io.weirlog.internal.v1.SchemaPredecessors;
import io.weirlog.internal.v1.SchemaWithSubjects;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.CheckCompatibilityRequest;
import io.weirlog.v1.GetSchemaRequest;
import io.weirlog.v1.GetSchemaResponse;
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
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaDependency;
import io.weirlog.v1.SchemaMode;
import java.util.List;

/// Translates the coordinator's calls that change nothing.
final class SchemaReads {
    /// The most subjects that come with a schema. They spare most lookups by id a call for the caller's rights.
    static final int SUBJECTS_MAX = 64;
    /// A page of schemas ends with the one that passes this size.
    private static final int PAGE_BYTES = 256 << 10;

    private final SchemaQueries queries;
    private final SchemaLists lists;

    SchemaReads(SchemaMachine machine) {
        queries = machine.queries();
        lists = machine.lists();
    }

    LookUpSchemaResponse.Builder lookUp(LookUpSchemaRequest request) {
        var schema = SchemaMessages.definition(request.getSchema());
        var version = queries.lookUp(request.getSubject(), schema, request.getIncludeDeleted());
        return LookUpSchemaResponse.newBuilder().setVersion(message(version, true));
    }

    SchemaWithSubjects.Builder get(GetSchemaRequest request, List<Integer> furtherIds) {
        var found = request.hasGuid() ? queries.schema(request.getGuid()) : queries.schema(request.getId());
        var page = SchemaWithSubjects.newBuilder()
                .setSchema(response(found, request))
                .addAllSubjects(lists.subjectsOf(found.id(), SUBJECTS_MAX));
        long bytes = page.getSchema().getSerializedSize();
        for (var ids = furtherIds.iterator(); ids.hasNext() && bytes < PAGE_BYTES; ) {
            try {
                var further = response(queries.schema(ids.next()), request);
                page.addFurther(further);
                bytes += further.getSerializedSize();
            } catch (SchemaRefusal _) {
                // The caller gets the refusal if it asks for this id.
            }
        }
        return page;
    }

    private GetSchemaResponse response(Identified found, GetSchemaRequest request) {
        return GetSchemaResponse.newBuilder()
                .setId(found.id())
                .setGuid(found.guid())
                .setSchema(message(found.definition()))
                .addAllDependencies(dependencies(found, request.getIncludeDependencies()))
                .build();
    }

    GetSchemaVersionResponse.Builder version(GetSchemaVersionRequest request) {
        var number = given(request.hasVersion(), request.getVersion());
        var found = queries.version(request.getSubject(), number, request.getIncludeDeleted());
        return GetSchemaVersionResponse.newBuilder()
                .setVersion(message(found, true))
                .addAllDependencies(dependencies(found.schema(), request.getIncludeDependencies()));
    }

    private List<SchemaDependency> dependencies(Identified schema, boolean wanted) {
        return wanted ? messages(queries.dependencies(schema.definition(), true)) : List.of();
    }

    ResolvedReferences.Builder resolve(SchemaDefinition schema) {
        return ResolvedReferences.newBuilder()
                .addAllDependencies(messages(queries.dependencies(SchemaMessages.definition(schema), false)));
    }

    ListSubjectsResponse.Builder subjects(ListSubjectsRequest request) {
        var page = lists.subjects(
                request.getSubjectPrefix(), request.getIncludeDeleted(), request.getPageToken(), request.getPageSize());
        return ListSubjectsResponse.newBuilder()
                .addAllSubjects(page.items())
                .setNextPageToken(page.next().orElse(""));
    }

    ListSchemaVersionsResponse.Builder versions(ListSchemaVersionsRequest request) {
        if (request.hasId() && request.getLatestOnly()) {
            throw ProblemException.invalid("`latest_only` does not go with `id`");
        }
        if (request.hasSubject() && (request.hasId() || request.hasSubjectPrefix())) {
            throw ProblemException.invalid("`subject` does not go with `id` or `subject_prefix`");
        }
        var selection = new Selection(
                request.hasSubject() ? request.getSubject() : request.getSubjectPrefix(),
                request.hasSubject(),
                given(request.hasId(), request.getId()),
                request.getIncludeDeleted(),
                request.getLatestOnly());
        var after = SchemaMessages.versionAfter(request.getPageToken());
        var page = lists.versions(selection, after, request.getPageSize(), request.getIncludeSchemas());
        var response = ListSchemaVersionsResponse.newBuilder();
        page.items().forEach(version -> response.addVersions(message(version, request.getIncludeSchemas())));
        page.next()
                .ifPresent(last -> response.setNextPageToken(SchemaMessages.pageToken(last.subject(), last.version())));
        return response;
    }

    ListSchemaReferrersResponse.Builder referrers(ListSchemaReferrersRequest request) {
        int after =
                request.getPageToken().isEmpty() ? Integer.MIN_VALUE : SchemaMessages.number(request.getPageToken());
        var number = given(request.hasVersion(), request.getVersion());
        var page = lists.referrers(
                request.getSubject(), number, request.getIncludeDeleted(), after, request.getPageSize());
        return ListSchemaReferrersResponse.newBuilder()
                .addAllIds(page.items())
                .setNextPageToken(page.next().map(String::valueOf).orElse(""));
    }

    ListSubjectsResponse.Builder referringSubjects(ReferringSubjectsCall call) {
        var page = call.hasId()
                ? lists.referringSubjects(call.getId(), call.getPageToken())
                : lists.referringSubjects(
                        call.getSubject(), given(call.hasVersion(), call.getVersion()), call.getPageToken());
        return ListSubjectsResponse.newBuilder()
                .addAllSubjects(page.items())
                .setNextPageToken(page.next().orElse(""));
    }

    SchemaPredecessors predecessors(CheckCompatibilityRequest request) {
        return message(
                request.hasLatest() || request.hasVersion()
                        ? queries.predecessor(request.getSubject(), given(request.hasVersion(), request.getVersion()))
                        : SchemaMessages.policy(request.getLevel(), SchemaMode.SCHEMA_MODE_UNSPECIFIED)
                                .level()
                                .map(level -> queries.predecessors(request.getSubject(), level))
                                .orElseGet(() -> queries.predecessors(request.getSubject())));
    }

    GetSchemaSettingsResponse.Builder settings(String subject) {
        return GetSchemaSettingsResponse.newBuilder()
                .setOwn(message(queries.ownSettings(subject)))
                .setEffective(message(queries.effectiveSettings(subject)));
    }
}
