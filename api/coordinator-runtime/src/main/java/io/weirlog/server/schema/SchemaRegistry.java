package io.weirlog.server.schema;

import com.google.protobuf.ByteString;
import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.internal.v1.AskRegistryResponse;
import io.weirlog.internal.v1.SchemaAddition;
import io.weirlog.schemas.MessagePosition;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AlterSchemaSettingsRequest;
import io.weirlog.v1.AlterSchemaSettingsResponse;
import io.weirlog.v1.CheckCompatibilityRequest;
import io.weirlog.v1.CheckCompatibilityResponse;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.DeleteSchemasRequest;
import io.weirlog.v1.DeleteSchemasResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GetSchemaRequest;
import io.weirlog.v1.GetSchemaSettingsRequest;
import io.weirlog.v1.GetSchemaVersionRequest;
import io.weirlog.v1.ListSchemaReferrersRequest;
import io.weirlog.v1.LookUpSchemaRequest;
import io.weirlog.v1.LookUpSchemaResponse;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.RegisterSchemaResponse;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaError;
import io.weirlog.v1.SchemaIncompatibility;
import io.weirlog.v1.SchemaSettings;
import io.weirlog.v1.SchemaType;
import io.weirlog.v1.SchemaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The calls that need a parser or the cache. This broker parses and compares, and the coordinator then adds a version
/// only if its predecessors and references are still the same (S3).
///
/// The methods check no rights and never block. Their futures fail with a [ProblemException]. Thread-safe.
public final class SchemaRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaRegistry.class);

    /// The time for the comparisons and lost races of one call.
    static final long CHECK_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    private static final String DISPUTED = "MESSAGE_INDEX_AMBIGUOUS";

    private final SchemaCalls calls;
    private final SchemaWork work;
    private final SchemaCache cache;
    private final VersionLookups lookups;

    public SchemaRegistry(SchemaCalls calls, SchemaWork work, SchemaCache cache) {
        this.calls = calls;
        this.work = work;
        this.cache = cache;
        this.lookups = new VersionLookups(calls, work, cache);
    }

    public CompletableFuture<RegisterSchemaResponse> register(RegisterSchemaRequest request) {
        return work.submit(request.getSerializedSize(), () -> {
            long deadlineNanos = System.nanoTime() + CHECK_NANOS_MAX;
            do {
                var schema = ResolvedSchema.of(calls, request.getSubject(), request.getSchema());
                var added = add(request, schema, deadlineNanos);
                if (added.isPresent()) {
                    return added.get();
                }
            } while (System.nanoTime() - deadlineNanos < 0);
            throw new ProblemException(SchemaProblems.timedOut("the references kept changing: try again"));
        });
    }

    /// Answers the registration of a caller who may add no version. Java's serializer prints an import anew from its
    /// descriptor, so the version is found by meaning too.
    public CompletableFuture<RegisterSchemaResponse> existing(RegisterSchemaRequest request) {
        var lookup = LookUpSchemaRequest.newBuilder()
                .setSubject(request.getSubject())
                .setSchema(request.getSchema())
                .setNormalize(request.getNormalize());
        return work.submit(request.getSerializedSize(), () -> {
            var schema = ResolvedSchema.of(calls, request.getSubject(), request.getSchema());
            var found = lookups.lookUp(lookup.build(), schema).getVersion();
            return unchanged(found).orElseThrow();
        });
    }

    /// Returns empty if the caller must try again.
    private Optional<RegisterSchemaResponse> add(
            RegisterSchemaRequest request, ResolvedSchema schema, long deadlineNanos) {
        Candidate candidate;
        try {
            candidate = Candidate.of(work, schema, request.getNormalize());
        } catch (SchemaRefusal refusal) {
            return addUnparsed(request, schema, refusal);
        }
        if (!request.hasId() && !candidate.parsed().disputedRecords().isEmpty()) {
            var level = settings(request.getSubject()).getLevel();
            var found = disputes(request.getSubject(), request.getNormalize(), level, schema, candidate);
            if (!found.isEmpty()) {
                throw incompatible(level, found);
            }
        }
        var abbreviation = candidate.parsed().abbreviation();
        if (abbreviation.isEmpty()) {
            return tryToAdd(request, candidate, deadlineNanos);
        }
        var shorter = schema.withText(abbreviation.get().text());
        return request.hasId()
                ? importWrittenOut(request, candidate, shorter, deadlineNanos)
                : addWrittenOut(request, candidate, shorter, deadlineNanos);
    }

    /// Finds the types of whole records that clients number differently (ADR 87). A schema that the subject has in
    /// either form adds no risk, and its producers register it at each start.
    private List<SchemaIncompatibility> disputes(
            String subject, boolean normalize, CompatibilityLevel level, ResolvedSchema schema, Candidate candidate) {
        var messages = candidate.parsed().disputedRecords();
        if (messages.isEmpty()
                || level == CompatibilityLevel.COMPATIBILITY_LEVEL_NONE
                || lookups.has(subject, normalize, schema, candidate)) {
            return List.of();
        }
        var detail = MessagePosition.disagreement(messages) + ". " + MessagePosition.REMEDY;
        return List.of(SchemaIncompatibility.newBuilder()
                .setPath(messages.getFirst())
                .setRule(DISPUTED)
                .setDetail(detail)
                .setMessage(DISPUTED + ": " + detail)
                .build());
    }

    /// An import stores even a text that the parser refuses, because the source's clients can read its records.
    private Optional<RegisterSchemaResponse> addUnparsed(
            RegisterSchemaRequest request, ResolvedSchema schema, SchemaRefusal refusal) {
        if (!request.hasId()) {
            var lookup = LookUpSchemaRequest.newBuilder().setSubject(request.getSubject());
            return unchanged(lookups.findUnparsed(lookup.build(), schema, refusal));
        }
        if (schema.given().getText().isBlank()) {
            throw refusal;
        }
        var addition = SchemaAddition.newBuilder()
                .setRequest(request.toBuilder().setSchema(schema.given()))
                .addAllReferenceIds(schema.referenceIds());
        var answer = calls.await(call -> call.setAdd(addition));
        return answer.hasAdded() ? Optional.of(answer.getAdded()) : Optional.empty();
    }

    /// An import that 0.4.0 has stored in the shorter form can be repeated. Any other refusal recurs for that form.
    private Optional<RegisterSchemaResponse> importWrittenOut(
            RegisterSchemaRequest request, Candidate candidate, ResolvedSchema shorter, long deadlineNanos) {
        try {
            return tryToAdd(request, candidate, deadlineNanos);
        } catch (ProblemException e) {
            if (!SchemaProblems.is(e, SchemaError.SCHEMA_ERROR_NOT_PERMITTED)) {
                throw e;
            }
            return tryToAdd(request, Candidate.of(work, shorter, false), deadlineNanos);
        }
    }

    /// A text with written-out entries gets a version of its own beside the shorter form. Version 0.4.0 answered with
    /// that form, so it stays the answer where a new version is refused, or would make an old schema the latest.
    /// It also stays for a key, because the id is part of the bytes that choose a key's partition and identify it.
    private Optional<RegisterSchemaResponse> addWrittenOut(
            RegisterSchemaRequest request, Candidate candidate, ResolvedSchema shorter, long deadlineNanos) {
        var own = lookups.existing(request.getSubject(), false, candidate);
        if (own.isPresent()) {
            return unchanged(own.get());
        }
        var other = lookups.existing(request.getSubject(), false, Candidate.of(work, shorter, false));
        if (Subjects.isForKeys(request.getSubject())) {
            return other.isPresent() ? unchanged(other.get()) : addKey(request, candidate, shorter, deadlineNanos);
        }
        if (other.isEmpty()) {
            return tryToAdd(request, candidate, deadlineNanos);
        }
        if (candidate.parsed().abbreviation().orElseThrow().fitsSource()
                || !isLatest(other.get())
                || isReferenced(other.get())) {
            return unchanged(other.get());
        }
        try {
            return tryToAdd(request, candidate, deadlineNanos);
        } catch (SchemaRefusal _) {
            return unchanged(other.get());
        } catch (ProblemException e) {
            if (e.problem().getReason() != ErrorReason.ERROR_REASON_SCHEMA_REFUSED) {
                throw e;
            }
            return unchanged(other.get());
        }
    }

    /// A second version with the same meaning would take over the lookups of the key's other writers. A soft-deleted
    /// version still has records, so its own text comes back, and its id with it.
    private Optional<RegisterSchemaResponse> addKey(
            RegisterSchemaRequest request, Candidate candidate, ResolvedSchema schema, long deadlineNanos) {
        var known = lookups.equivalent(request.getSubject(), schema, candidate);
        if (known.isEmpty()) {
            return tryToAdd(request, candidate, deadlineNanos);
        }
        if (!known.get().getDeleted()) {
            return unchanged(known.get());
        }
        var stored = schema.withText(known.get().getSchema().getText());
        return tryToAdd(request, Candidate.of(work, stored, false), deadlineNanos);
    }

    private boolean isLatest(SchemaVersion version) {
        var request = GetSchemaVersionRequest.newBuilder().setSubject(version.getSubject());
        var latest = calls.await(call -> call.setGetVersion(request)).getVersion();
        return latest.getVersion().getVersion() == version.getVersion();
    }

    /// A serializer registers its imports first. With a new version of one, its own schema would count as new too, and
    /// an old producer would be refused or would make its schema the latest.
    private boolean isReferenced(SchemaVersion version) {
        var request = ListSchemaReferrersRequest.newBuilder()
                .setSubject(version.getSubject())
                .setVersion(version.getVersion());
        return calls.await(call -> call.setListReferrers(request))
                        .getReferrers()
                        .getIdsCount()
                > 0;
    }

    private static Optional<RegisterSchemaResponse> unchanged(SchemaVersion version) {
        return Optional.of(
                RegisterSchemaResponse.newBuilder().setVersion(version).build());
    }

    /// Applies the setting `normalize`. An import keeps its text.
    private RegisterSchemaRequest withSettings(RegisterSchemaRequest request) {
        if (request.getNormalize() || request.hasId()) {
            return request;
        }
        return request.toBuilder()
                .setNormalize(settings(request.getSubject()).getNormalize())
                .build();
    }

    private SchemaSettings settings(String subject) {
        var request = GetSchemaSettingsRequest.newBuilder().setSubject(subject);
        return calls.await(call -> call.setGetSettings(request)).getSettings().getEffective();
    }

    /// Returns empty if a reference has changed, or a predecessor was permanently deleted before it could be read.
    private Optional<RegisterSchemaResponse> tryToAdd(
            RegisterSchemaRequest given, Candidate candidate, long deadlineNanos) {
        var request = withSettings(given);
        // Producers register at each start. A lookup serves them even while nothing can be committed.
        var existing = request.hasId()
                ? Optional.<SchemaVersion>empty()
                : lookups.existing(request.getSubject(), request.getNormalize(), candidate);
        if (existing.isPresent()) {
            return unchanged(existing.get());
        }
        var addition = SchemaAddition.newBuilder()
                .setRequest(request.toBuilder().setSchema(candidate.stored(request.getNormalize())))
                .addAllReferenceIds(candidate.referenceIds());
        var check = check(candidate, deadlineNanos);
        while (true) {
            var answer = calls.await(call -> call.setAdd(addition));
            if (!answer.hasPredecessors()) {
                return answer.hasAdded() ? Optional.of(warned(answer.getAdded())) : Optional.empty();
            }
            List<SchemaIncompatibility> found;
            try {
                found = check.against(answer.getPredecessors());
            } catch (ProblemException e) {
                if (SchemaProblems.is(e, SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND)) {
                    return Optional.empty();
                }
                throw e;
            }
            if (!found.isEmpty()) {
                throw incompatible(answer.getPredecessors().getLevel(), found);
            }
            addition.setChecked(answer.getPredecessors());
        }
    }

    /// Serializers show no warnings, so the log gets them too.
    private static RegisterSchemaResponse warned(RegisterSchemaResponse added) {
        if (added.getVersion().getDeleted()) {
            var text = "version %d of the subject '%s' is imported again, but stays soft-deleted"
                    .formatted(
                            added.getVersion().getVersion(), added.getVersion().getSubject());
            LOG.warn("{}", text);
            return added.toBuilder()
                    .addWarnings(SchemaIncompatibility.newBuilder()
                            .setVersion(added.getVersion().getVersion())
                            .setRule("VERSION_SOFT_DELETED")
                            .setDetail(text)
                            .setMessage(text + ": delete it permanently before the import"))
                    .build();
        }
        return added;
    }

    public static SchemaRefusal incompatible(CompatibilityLevel level, List<SchemaIncompatibility> found) {
        var reasons = found.stream().map(SchemaIncompatibility::getMessage).collect(Collectors.joining(" "));
        return new SchemaRefusal(
                SchemaRefusal.Reason.INCOMPATIBLE,
                "the schema is incompatible at the level %s: %s"
                        .formatted(level.name().substring("COMPATIBILITY_LEVEL_".length()), reasons));
    }

    public CompletableFuture<LookUpSchemaResponse> lookUp(LookUpSchemaRequest request) {
        return work.submit(
                request.getSerializedSize(),
                () -> lookups.lookUp(request, ResolvedSchema.of(calls, request.getSubject(), request.getSchema())));
    }

    public CompletableFuture<CheckCompatibilityResponse> check(CheckCompatibilityRequest request) {
        return work.submit(request.getSerializedSize(), () -> {
            var schema = ResolvedSchema.of(calls, request.getSubject(), request.getSchema());
            var candidate = Candidate.of(work, schema, false);
            var predecessors = calls.await(
                            call -> call.setPredecessors(request.toBuilder().clearSchema()))
                    .getPredecessors();
            var found =
                    new ArrayList<>(disputes(request.getSubject(), false, predecessors.getLevel(), schema, candidate));
            found.addAll(check(candidate, System.nanoTime() + CHECK_NANOS_MAX).against(predecessors));
            return CheckCompatibilityResponse.newBuilder()
                    .setCompatible(found.isEmpty())
                    .setLevel(predecessors.getLevel())
                    .addAllIncompatibilities(found)
                    .build();
        });
    }

    private CompatibilityCheck check(Candidate candidate, long deadlineNanos) {
        return new CompatibilityCheck(cache, work, candidate.given().getType(), candidate.parsed(), deadlineNanos);
    }

    /// Returns the schema that the request names, whatever its options.
    public CompletableFuture<SchemaCache.Known> get(GetSchemaRequest request) {
        return switch (request.getKeyCase()) {
            case ID -> cache.get(request.getId());
            case GUID -> cache.fetch(request.toBuilder(), SchemaCalls.SEARCH_MILLIS);
            case KEY_NOT_SET -> ProblemException.failed(ServerProblems.invalidRequest("the request names no schema"));
        };
    }

    /// Returns the schema with a descriptor for its text, if it is Protobuf and that is wanted.
    public CompletableFuture<SchemaDefinition> shown(int id, SchemaDefinition schema, boolean serialized) {
        if (!serialized || schema.getType() != SchemaType.SCHEMA_TYPE_PROTOBUF) {
            return CompletableFuture.completedFuture(schema);
        }
        return cache.parsed(id)
                .thenApply(parsed -> schema.toBuilder()
                        .setText(parsed.serialized().orElse(schema.getText()))
                        .build());
    }

    /// Returns the schema with the referenced types defined in its text, if it is Avro and that is wanted.
    public CompletableFuture<SchemaDefinition> resolved(int id, SchemaDefinition schema, boolean resolved) {
        if (!resolved || schema.getType() != SchemaType.SCHEMA_TYPE_AVRO || schema.getReferencesCount() == 0) {
            return CompletableFuture.completedFuture(schema);
        }
        // An imported text may be invalid, which only the parser reports.
        return cache.parsed(id)
                .thenCompose(_ -> cache.get(id))
                .thenCompose(
                        known -> work.submit(known.schema().getSerializedSize(), () -> work.inlined(known.schema())))
                .thenApply(text -> schema.toBuilder().setText(text).build());
    }

    public CompletableFuture<DeleteSchemasResponse> delete(DeleteSchemasRequest request) {
        var identified = request.toBuilder().setRequestId(requestId(request.getRequestId()));
        return calls.ask(call -> call.setDelete(identified)).thenApply(answer -> {
            cache.deleted(request.getSubject());
            return answer.getDeleted();
        });
    }

    public CompletableFuture<AlterSchemaSettingsResponse> alter(AlterSchemaSettingsRequest request) {
        var identified = request.toBuilder().setRequestId(requestId(request.getRequestId()));
        return calls.ask(call -> call.setAlterSettings(identified)).thenApply(AskRegistryResponse::getAltered);
    }

    private static ByteString requestId(ByteString given) {
        if (!given.isEmpty() && Uuids.uuid(given).isEmpty()) {
            throw ProblemException.invalid("`request_id` has 16 bytes, or none, not " + given.size());
        }
        return given.isEmpty() ? Uuids.bytes(UUID.randomUUID()) : given;
    }
}
