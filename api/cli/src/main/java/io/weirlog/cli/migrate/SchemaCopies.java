package io.weirlog.cli.migrate;

import io.weirlog.cli.migrate.SourceRegistry.Version;
import io.weirlog.cli.schema.SchemaTexts;
import io.weirlog.client.Schemas;
import io.weirlog.client.WeirlogException;
import io.weirlog.mirror.schemas.VersionCopy;
import io.weirlog.mirror.schemas.VersionCopy.VersionKey;
import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaException;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GetSchemaResponse;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaVersion;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.LongConsumer;

/// Copies single versions into Weirlog, and compares their schemas with the originals.
final class SchemaCopies implements VersionCopy.Target {
    private final SourceRegistry source;
    private final Schemas target;
    private final boolean dryRun;
    private final Map<String, SubjectMove> subjects;
    private final LongConsumer progress;
    private final Map<VersionKey, SchemaVersion> before;
    private final Set<Integer> idsBefore = new HashSet<>();
    /// The versions that have an equal copy, or would have one after a real run.
    private final Set<VersionKey> copies = new HashSet<>();
    /// The subjects in which a version has different ids in the two registries.
    private final Set<String> diverged = new HashSet<>();

    /// @param progress receives the number of versions done
    SchemaCopies(
            SourceRegistry source,
            Schemas target,
            boolean dryRun,
            Map<String, SubjectMove> subjects,
            LongConsumer progress) {
        this.subjects = subjects;
        this.progress = progress;
        this.source = source;
        this.target = target;
        this.dryRun = dryRun;
        this.before = list(target);
        before.values().forEach(version -> idsBefore.add(version.getId()));
        for (var version : source.originals()) {
            var existing = before.get(version.key());
            if (existing != null && existing.getId() != version.id()) {
                diverged.add(version.key().subject());
            }
        }
    }

    /// Returns Weirlog's versions without their texts.
    static Map<VersionKey, SchemaVersion> list(Schemas target) {
        var versions = new LinkedHashMap<VersionKey, SchemaVersion>();
        target.versions(ListSchemaVersionsRequest.newBuilder()
                        .setIncludeDeleted(true)
                        .build())
                .forEach(version -> versions.put(VersionKey.of(version), version));
        return versions;
    }

    /// Returns Weirlog's versions before this run.
    Map<VersionKey, SchemaVersion> before() {
        return before;
    }

    @Override
    public SchemaVersion add(SchemaVersion original) throws VersionCopy.Refused {
        var key = VersionKey.of(original);
        var subject = Objects.requireNonNull(subjects.get(key.subject()));
        if (!subject.isUsable) {
            throw new VersionCopy.Refused("Weirlog refuses its subject");
        }
        SubjectMove.run(() -> copy(source.original(key), subject));
        progress.accept(copies.size());
        return before.getOrDefault(key, original.toBuilder().setDeleted(false).build());
    }

    private void copy(Version version, SubjectMove subject) throws MigrationFailed {
        var parsed = parse(version, subject);
        var existing = before.get(version.key());
        boolean isKnown = idsBefore.contains(version.id());
        if (isKnown) {
            compare(version, parsed, subject);
        }
        if (existing == null && subject.wasOpen && diverged.contains(subject.name())) {
            // An import is not checked for compatibility, and could become the version that producers use.
            throw new MigrationFailed("the subject is in use in Weirlog, with other versions than the source's");
        }
        if (existing == null && !dryRun) {
            register(version, subject);
            if (!isKnown) {
                compare(version, parsed, subject);
            }
        }
        subject.copied += existing == null ? 1 : 0;
        subject.compared += existing != null || !dryRun ? 1 : 0;
        copies.add(version.key());
    }

    /// Returns empty if the parser refuses the schema, which is then copied as it is.
    private Optional<ParsedSchema> parse(Version version, SubjectMove subject) throws MigrationFailed {
        if (version.obstacle().isPresent()) {
            throw new MigrationFailed(version.obstacle().get());
        }
        try {
            return Optional.of(SchemaTexts.parse(version.schema(), source.dependencies(version.schema())));
        } catch (SchemaException e) {
            subject.notes.add("Weirlog shows the records of version %d raw, because its parser refuses the schema: %s"
                    .formatted(version.key().version(), e.getMessage()));
            return Optional.empty();
        }
    }

    private void register(Version version, SubjectMove subject) {
        var request = RegisterSchemaRequest.newBuilder()
                .setSubject(subject.name())
                .setVersion(version.key().version())
                .setId(version.id())
                .setSchema(version.schema());
        if (subject.wasOpen) {
            target.setMode(subject.name(), SchemaMode.SCHEMA_MODE_IMPORT, true);
        }
        try {
            var copy = imported(request);
            if (version.schema().hasMetadata() && !copy.getSchema().hasMetadata()) {
                subject.notes.add("the metadata of version " + version.key().version() + " are left out");
            }
        } finally {
            if (subject.wasOpen) {
                target.setMode(subject.name(), subject.before.getMode(), false);
            }
        }
    }

    /// Records need no metadata, so a refused version is imported without them. They may be too large, or an
    /// earlier run may have given the id its schema without them.
    private SchemaVersion imported(RegisterSchemaRequest.Builder request) {
        try {
            return target.register(request.build()).getVersion();
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_SCHEMA_REFUSED
                    || !request.getSchema().hasMetadata()) {
                throw e;
            }
            request.getSchemaBuilder().clearMetadata();
            return target.register(request.build()).getVersion();
        }
    }

    /// Reads the schema by its id, as a consumer does.
    private void compare(Version version, Optional<ParsedSchema> original, SubjectMove subject) throws MigrationFailed {
        var found = target.get(version.id());
        var copy = found.getSchema();
        boolean mayBeEqual = copy.getType() == version.schema().getType()
                && Set.copyOf(copy.getReferencesList())
                        .equals(Set.copyOf(version.schema().getReferencesList()));
        if (mayBeEqual && copy.getText().equals(version.schema().getText())) {
            return;
        }
        try {
            if (mayBeEqual && original.isPresent()) {
                var parsed = SchemaTexts.parse(copy, found.getDependenciesList());
                if (normalized(parsed, found).equals(normalized(original.get(), found))) {
                    comparePositions(version, original.get(), parsed, subject);
                    return;
                }
            }
        } catch (SchemaException e) {
            throw new MigrationFailed("its copy cannot be parsed: " + e.getMessage());
        }
        throw new MigrationFailed("the id names another schema in Weirlog, so its records would be misread");
    }

    /// Returns a text that is the same whether or not the schema writes out the entries of its maps.
    private static String normalized(ParsedSchema schema, GetSchemaResponse copy) throws SchemaException {
        var abbreviation = schema.abbreviation();
        if (abbreviation.isEmpty()) {
            return schema.normalized();
        }
        var shorter = copy.getSchema().toBuilder().setText(abbreviation.get().text());
        return SchemaTexts.parse(shorter.build(), copy.getDependenciesList()).normalized();
    }

    /// The original's positions are those of the source's own text. A difference does not concern the version's
    /// referrers, because their records name only their own messages.
    private static void comparePositions(
            Version version, ParsedSchema original, ParsedSchema copy, SubjectMove subject) {
        var inCopy = Set.copyOf(copy.positions());
        original.positions().stream()
                .filter(position -> !inCopy.contains(position))
                .findFirst()
                .ifPresent(moved -> subject.problems.add(
                        ("version %d (id %d): the message %s has the indexes %s in the source's text, and others in"
                                        + " Weirlog's, so its records would be misread")
                                .formatted(version.key().version(), version.id(), moved.name(), moved.inText())));
    }

    /// What only Weirlog has stays, because records may need it.
    @Override
    public void softDelete(VersionKey key) throws VersionCopy.Refused {
        var subject = subjects.get(key.subject());
        if (subject == null) {
            return;
        }
        if (!source.has(key) && !subject.wasOpen) {
            subject.problems.add("the source lacks version " + key.version() + ": delete it in Weirlog");
        } else if (copies.contains(key) && before.containsKey(key) && subject.wasOpen) {
            subject.differs("version " + key.version() + " is deleted only in the source");
        } else if (copies.contains(key) && !dryRun) {
            SubjectMove.run(() -> {
                var _ = target.delete(key.subject(), OptionalInt.of(key.version()), false);
            });
        }
    }
}
