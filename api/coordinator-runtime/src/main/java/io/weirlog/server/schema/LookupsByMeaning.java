package io.weirlog.server.schema;

import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaLimits;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.LookUpSchemaRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaError;
import io.weirlog.v1.SchemaType;
import io.weirlog.v1.SchemaVersion;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Continues a lookup that has found no version with its text. It runs within a task of [SchemaWork].
record LookupsByMeaning(SchemaCalls calls, SchemaWork work, MeaningSearch search) {
    /// @param request its schema has a type, and a version number in each reference
    /// @param sent the schema in the client's own form
    SchemaVersion after(
            Supplier<SchemaVersion> byText, LookUpSchemaRequest request, ParsedSchema sent, long deadlineNanos) {
        try {
            return byText.get();
        } catch (ProblemException miss) {
            if (!SchemaProblems.is(miss, SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND) || !goesByMeaning(request)) {
                throw miss;
            }
            var result = search.first(
                    newestIds(request),
                    work.matcher(sent, request.getNormalize()),
                    stored -> versionOf(request, stored.getSchema()),
                    deadlineNanos);
            return result.found().orElseThrow(() -> result.isComplete() ? miss : searchedInPart(request.getSubject()));
        }
    }

    /// Of the registrations only Avro's go by meaning, because its generated classes write their references out.
    private boolean goesByMeaning(LookUpSchemaRequest request) {
        return !request.getAsRegistration() || request.getSchema().getType() == SchemaType.SCHEMA_TYPE_AVRO;
    }

    /// Repeats the lookup with the stored text, which also confirms that the subject still has it.
    private Optional<SchemaVersion> versionOf(LookUpSchemaRequest request, SchemaDefinition stored) {
        var named = Set.copyOf(request.getSchema().getReferencesList());
        // A registration that names other references needs a version of its own, which keeps them from deletion.
        if (request.getAsRegistration() && !named.isEmpty() && !named.equals(Set.copyOf(stored.getReferencesList()))) {
            return Optional.empty();
        }
        var respelled = request.toBuilder();
        respelled
                .getSchemaBuilder()
                .setText(stored.getText())
                .clearReferences()
                .addAllReferences(stored.getReferencesList());
        return Optional.of(
                calls.await(call -> call.setLookUp(respelled)).getFound().getVersion());
    }

    /// Returns the ids of the subject, the newest first. Those of soft-deleted versions come last.
    private List<Integer> newestIds(LookUpSchemaRequest request) {
        var live = calls.await(call -> call.setIdsOf(request.getSubject())).getIds();
        var ids = new LinkedHashSet<>(live.getIdsList().reversed());
        if (request.getIncludeDeleted()) {
            var all = new ArrayList<Integer>();
            var list = ListSchemaVersionsRequest.newBuilder()
                    .setSubject(request.getSubject())
                    .setIncludeDeleted(true);
            do {
                var page = calls.await(call -> call.setListVersions(list)).getVersions();
                page.getVersionsList().forEach(version -> all.add(version.getId()));
                list.setPageToken(page.getNextPageToken());
            } while (!list.getPageToken().isEmpty());
            ids.addAll(all.reversed());
        }
        return List.copyOf(ids);
    }

    private static ProblemException searchedInPart(String subject) {
        return new ProblemException(SchemaProblems.of(new SchemaRefusal(
                SchemaRefusal.Reason.SCHEMA_NOT_FOUND,
                ("the subject '%s' does not have this text, and its newest versions have other meanings; older ones are"
                                + " beyond the limit of %d steps")
                        .formatted(subject, SchemaLimits.COMPARISON_STEPS_MAX))));
    }
}
