package io.weirlog.coordinator.schemas;

import com.google.protobuf.ByteString;
import io.weirlog.coordinator.schemas.SchemaAnswers.Dependency;
import io.weirlog.coordinator.schemas.SchemaAnswers.Described;
import io.weirlog.coordinator.schemas.SchemaAnswers.Identified;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// Answers the requests for single schemas, versions and settings. Each method may throw a [SchemaRefusal].
public final class SchemaQueries {
    private final SchemaStore store;

    SchemaQueries(SchemaStore store) {
        this.store = store;
    }

    public Identified schema(int id) {
        return identified(store.id(id).stream(), "id " + id);
    }

    public Identified schema(String guid) {
        return identified(store.idsOf(Fingerprints.prefix(guid)).stream(), "GUID");
    }

    private static Identified identified(Stream<SchemaRecord.Id> candidates, String key) {
        var found = candidates
                .filter(id -> id.schema().isPresent())
                .findFirst()
                .orElseThrow(() -> SchemaRefusal.unknownSchema(key));
        return new Identified(
                found.id(),
                Fingerprints.guid(found.fingerprint()),
                found.schema().orElseThrow());
    }

    /// @param number empty for the latest version
    public Described version(String subject, OptionalInt number, boolean withDeleted) {
        return described(require(subject, number, withDeleted));
    }

    /// Returns all that a schema references. Each follows those that it references itself.
    ///
    /// @param withDeleted true for a stored schema, whose references may be soft-deleted with it
    public List<Dependency> dependencies(Definition schema, boolean withDeleted) {
        return Dependencies.of(store, schema, withDeleted);
    }

    /// Compares the text as it is.
    public Described lookUp(String subject, Definition schema, boolean withDeleted) {
        var _ = require(subject, OptionalInt.empty(), withDeleted);
        return referenceIds(schema, true)
                .flatMap(ids -> find(subject, schema, ids, false).or(() -> find(subject, schema, ids, withDeleted)))
                .map(this::described)
                .orElseThrow(() -> new SchemaRefusal(
                        SchemaRefusal.Reason.SCHEMA_NOT_FOUND,
                        "the subject '" + subject + "' does not have this schema"));
    }

    /// Returns the ids of the subject's versions that are not deleted. An unknown subject has none.
    public List<Integer> ids(String subject) {
        return store.versions(false).of(subject).stream()
                .map(SchemaRecord.Version::id)
                .toList();
    }

    /// @param subject empty for the registry
    public Policy ownSettings(String subject) {
        if (!subject.isEmpty()) {
            SchemaChecks.subject(subject);
        }
        return store.settings(subject);
    }

    public Policy effectiveSettings(String subject) {
        return store.effectiveSettings(subject);
    }

    /// Returns one version under the subject's level.
    ///
    /// @param number empty for the latest version, if there is one
    public Predecessors predecessor(String subject, OptionalInt number) {
        var version = number.isPresent()
                ? Optional.of(require(subject, number, false))
                : store.versions(false).latest(subject);
        return Predecessors.of(level(subject), version.stream().toList());
    }

    /// Returns the versions that a registration must check.
    public Predecessors predecessors(String subject) {
        return predecessors(subject, level(subject));
    }

    /// Returns the versions that a registration would check at that level.
    public Predecessors predecessors(String subject, Policy.Level level) {
        var live = store.versions(false);
        return Predecessors.of(
                level,
                switch (level) {
                    case NONE -> List.of();
                    case BACKWARD, FORWARD, FULL ->
                        live.latest(subject).stream().toList();
                    case BACKWARD_TRANSITIVE, FORWARD_TRANSITIVE, FULL_TRANSITIVE ->
                        live.of(subject).reversed();
                });
    }

    private Policy.Level level(String subject) {
        return store.effectiveSettings(subject).level().orElseThrow();
    }

    /// @param number empty for the latest version
    SchemaRecord.Version require(String subject, OptionalInt number, boolean withDeleted) {
        SchemaChecks.subject(subject);
        var key = number.stream()
                .mapToObj(version -> new VersionKey(subject, SchemaChecks.version(version)))
                .findFirst();
        var versions = store.versions(withDeleted);
        var latest = versions.latest(subject).orElseThrow(() -> SchemaRefusal.unknownSubject(subject));
        return key.map(wanted -> versions.get(wanted)
                        .orElseThrow(() ->
                                new SchemaRefusal(SchemaRefusal.Reason.VERSION_NOT_FOUND, wanted + " does not exist")))
                .orElse(latest);
    }

    /// Returns the id of each direct reference, or empty if one of them does not exist.
    Optional<List<Integer>> referenceIds(Definition schema, boolean withDeleted) {
        var ids = schema.references().stream()
                .flatMap(reference -> store.versions(withDeleted).get(reference.target()).stream())
                .map(SchemaRecord.Version::id)
                .toList();
        return ids.size() == schema.references().size() ? Optional.of(ids) : Optional.empty();
    }

    /// A serializer knows no metadata, so a schema without any also finds a version that has some.
    Optional<SchemaRecord.Version> find(
            String subject, Definition schema, List<Integer> referenceIds, boolean withDeleted) {
        var exact = find(subject, Fingerprints.of(schema, referenceIds), withDeleted);
        return exact.isPresent() || schema.metadata().isPresent()
                ? exact
                : store.versions(withDeleted).of(subject).reversed().stream()
                        .filter(version -> store.schema(version.id()).differsOnlyInMetadata(schema))
                        .findFirst();
    }

    private Optional<SchemaRecord.Version> find(String subject, ByteString fingerprint, boolean withDeleted) {
        return store.idsOf(fingerprint).stream()
                .flatMap(id -> store.versions(withDeleted).use(id.id(), subject).stream())
                .max(Comparator.comparing(SchemaRecord.Version::key));
    }

    Described described(SchemaRecord.Version version) {
        var fingerprint = store.id(version.id()).orElseThrow().fingerprint();
        var schema = new Identified(version.id(), Fingerprints.guid(fingerprint), store.schema(version.id()));
        return new Described(version.key(), version.deleted(), version.transitive(), schema);
    }
}
