package io.weirlog.cli.migrate;

import io.weirlog.cli.migrate.SourceRegistry.Version;
import io.weirlog.cli.schema.SchemaTexts;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Schemas;
import io.weirlog.common.ShellCommand;
import io.weirlog.mirror.schemas.IdGap;
import io.weirlog.mirror.schemas.VersionCopy;
import io.weirlog.mirror.schemas.VersionCopy.VersionKey;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaSettings;
import io.weirlog.v1.SchemaVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Moves a schema registry, in as many runs as it takes. A subject's mode in Weirlog is the only state between runs.
///
/// | A subject in Weirlog | A run |
/// |---|---|
/// | without versions | closes it by the mode IMPORT |
/// | closed | adds versions, deletions and the level; `--finish` gives it the source's mode if it is equal |
/// | open | only adds versions, because programs may have changed the rest |
final class SchemaMigration {
    private final SourceRegistry source;
    private final Schemas target;
    private final Options options;
    private final Map<String, SubjectMove> subjects = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /// @param opens selects the subjects that `finishes` concerns
    record Options(boolean dryRun, boolean finishes, Predicate<String> opens) {}

    /// The notes and problems are those of the registry as a whole.
    ///
    /// @param lacksGuids whether the source has a GUID that Weirlog does not know
    record Result(
            List<SubjectMove> subjects, int nextIdMin, boolean lacksGuids, List<String> notes, List<String> problems) {
        boolean isComplete() {
            return problems.isEmpty() && subjects.stream().allMatch(subject -> subject.problems.isEmpty());
        }

        /// Returns why the topic must stay closed.
        Optional<String> obstacle(String topic) {
            return subjects.stream()
                    .filter(subject -> !subject.problems.isEmpty() && subject.mayServe(topic))
                    .map(subject -> "the subject " + subject.name())
                    .findFirst()
                    .or(() -> problems.stream().findFirst().map(_ -> "the registry's config"))
                    .map(what -> "its records may need " + what
                            + ", which is not moved in full. To open it anyway, run --finish without --from-registry");
        }
    }

    SchemaMigration(SourceRegistry source, Schemas target, Options options) {
        this.source = source;
        this.target = target;
        this.options = options;
        source.subjects().forEach(subject -> subjects.put(subject.name(), new SubjectMove(subject)));
    }

    /// @param progress receives the number of versions done
    Result run(LongConsumer progress) {
        int nextIdMin = IdGap.nextIdMin(
                source.originals().stream().mapToInt(Version::id).reduce(0, Math::max));
        if (!options.dryRun()) {
            target.reserveIdsBelow(nextIdMin);
        }
        var copies = new SchemaCopies(source, target, options.dryRun(), subjects, progress);
        var present = copies.before().keySet().stream().map(VersionKey::subject).collect(Collectors.toSet());
        subjects.values().forEach(subject -> prepare(subject, present.contains(subject.name())));
        new VersionCopy(source, copies, copies.before()).run().forEach(stop -> report(stop, copies.before()));
        var after = options.dryRun() ? copies.before() : SchemaCopies.list(target);
        findSurplus(after, nextIdMin);
        findAbandoned(after, nextIdMin);
        subjects.values().stream()
                .filter(subject -> subject.isUsable)
                .forEach(subject -> subject.attempt("", () -> conclude(subject, after)));
        moveOwnSettings();
        return new Result(List.copyOf(subjects.values()), nextIdMin, noteLackingGuids(after), notes, problems);
    }

    /// Returns whether there are any.
    private boolean noteLackingGuids(Map<VersionKey, SchemaVersion> after) {
        var lacking = new HashSet<>(source.guids());
        after.values().forEach(version -> lacking.remove(version.getGuid()));
        if (!lacking.isEmpty()) {
            notes.add("Weirlog lacks " + Quantities.count(lacking.size(), "GUID") + " of the source, and computes its"
                    + " own. Only a run that copies topics checks whether their records need them");
        }
        return !lacking.isEmpty();
    }

    private void report(VersionCopy.Stop stop, Map<VersionKey, SchemaVersion> before) {
        var key = stop.key();
        var subject = subjects.get(key.subject());
        if (subject == null || !subject.isUsable || !source.has(key)) {
            return;
        }
        var name = name(source.original(key));
        switch (stop.cause()) {
            case OTHER_ID ->
                subject.problems.add(name + " is not moved: Weirlog has this version with the id "
                        + Objects.requireNonNull(before.get(key)).getId());
            case NOT_ADDED -> subject.problems.add(name + " is not moved: " + stop.refusal());
            case DELETED_ONLY_IN_TARGET -> subject.differs("version " + key.version() + " is deleted only in Weirlog");
            case NOT_DELETED -> subject.problems.add(name + " is not deleted: " + stop.refusal());
            case NEEDED -> subject.problems.add(name + " is not deleted: a version that references it is not moved");
        }
    }

    private static String name(Version version) {
        return "version " + version.key().version() + " (id " + version.id() + ")";
    }

    private void prepare(SubjectMove subject, boolean hasVersions) {
        var settings = subject.source.settings();
        reportLosses(settings, subject.notes, subject.problems);
        if (subject.source.versions().stream().anyMatch(Version::hasSensitiveMetadata)) {
            subject.notes.add("the metadata of its versions with sensitive properties are left out");
        }
        subject.isUsable = subject.attempt("it is not moved: ", () -> {
            if (subject.name().isEmpty()) {
                throw new MigrationFailed("its name is empty");
            }
            subject.found(target.settings(subject.name()).getOwn(), hasVersions);
            if (options.dryRun() || subject.wasOpen) {
                return;
            }
            if (subject.before.getMode() != SchemaMode.SCHEMA_MODE_IMPORT) {
                target.setMode(subject.name(), SchemaMode.SCHEMA_MODE_IMPORT, true);
            }
            if (subject.before.getLevel() != settings.values().getLevel()) {
                target.setLevel(subject.name(), settings.values().getLevel());
            }
            if (!normalize(subject.before).equals(normalize(settings.values()))) {
                target.setNormalize(subject.name(), normalize(settings.values()));
            }
        });
    }

    private static Optional<Boolean> normalize(SchemaSettings settings) {
        return Optional.of(settings.getNormalize()).filter(_ -> settings.hasNormalize());
    }

    private static void reportLosses(SourceRegistry.Settings settings, List<String> notes, List<String> problems) {
        settings.leftOut().forEach(name -> notes.add(name + " is left out"));
        settings.obstacles().forEach(name -> problems.add(name + " is not moved: Weirlog does not support it"));
    }

    /// Names what only Weirlog has. It stays, because records may need it.
    private void findSurplus(Map<VersionKey, SchemaVersion> after, int nextIdMin) {
        var ids = source.originals().stream().map(Version::id).collect(Collectors.toSet());
        var own = after.entrySet().stream()
                .filter(entry -> entry.getValue().getId() < nextIdMin
                        && !ids.contains(entry.getValue().getId()))
                .map(Map.Entry::getKey)
                .toList();
        if (!own.isEmpty()) {
            notes.add("Weirlog has " + Quantities.count(own.size(), "version")
                    + " with an id that the source has deleted or may still give out, such as " + own.getFirst());
        }
    }

    /// No run opens a subject that the source has permanently deleted, so it would refuse producers without warning.
    private void findAbandoned(Map<VersionKey, SchemaVersion> after, int nextIdMin) {
        var closed = after.values().stream()
                .filter(version -> version.getId() < nextIdMin && !subjects.containsKey(version.getSubject()))
                .map(SchemaVersion::getSubject)
                .distinct()
                .filter(name -> target.settings(name).getOwn().getMode() == SchemaMode.SCHEMA_MODE_IMPORT)
                .toList();
        if (!closed.isEmpty()) {
            notes.add("subjects that the source lacks stay in mode IMPORT, such as " + closed.getFirst() + " (1 of "
                    + closed.size() + "): delete them, or open them with weirlog schema mode");
        }
    }

    /// Reads the subject's versions and level back, and opens it in the last run.
    private void conclude(SubjectMove subject, Map<VersionKey, SchemaVersion> after) throws MigrationFailed {
        var wanted = subject.source.settings().values();
        if (subject.wasOpen
                && (subject.before.getLevel() != wanted.getLevel() || subject.before.getMode() != wanted.getMode())) {
            subject.notes.add("it is open in Weirlog and keeps its level and mode, which differ from the source's");
        }
        if (options.dryRun() || !subject.problems.isEmpty()) {
            return;
        }
        for (var version : subject.source.versions()) {
            var copy = after.get(version.key());
            if (copy == null
                    || copy.getId() != version.id()
                    || (!subject.wasOpen && copy.getDeleted() != version.deleted())) {
                throw new MigrationFailed(name(version) + " has changed in Weirlog during this run: run again");
            }
        }
        if (subject.wasOpen) {
            return;
        }
        if (target.settings(subject.name()).getOwn().getLevel() != wanted.getLevel()) {
            throw new MigrationFailed("its level has changed in Weirlog during this run: run again");
        }
        if (options.finishes() && options.opens().test(subject.name())) {
            target.setMode(subject.name(), wanted.getMode(), true);
            subject.isOpened = true;
        }
    }

    /// These settings also govern Weirlog's other subjects, so they wait for the last run and replace no choice.
    private void moveOwnSettings() {
        reportLosses(source.settings(), notes, problems);
        if (source.subjects().isEmpty()) {
            notes.add("the source lists no subjects to this user");
        }
        if (!options.dryRun() && !options.finishes()) {
            return;
        }
        var wanted = source.settings().values();
        var now = target.settings("");
        boolean hasLevel = now.getOwn().getLevel() != CompatibilityLevel.COMPATIBILITY_LEVEL_UNSPECIFIED;
        // Imported subjects have this default, so new ones can keep their safer one.
        var ofImports = hasLevel ? now.getOwn().getLevel() : CompatibilityLevel.COMPATIBILITY_LEVEL_BACKWARD;
        if (wanted.getLevel() != CompatibilityLevel.COMPATIBILITY_LEVEL_UNSPECIFIED && wanted.getLevel() != ofImports) {
            boolean takes = !hasLevel && isWritable(now.getEffective());
            take(takes, "level", SchemaTexts.word(wanted.getLevel()), () -> target.setLevel("", wanted.getLevel()));
        }
        if (wanted.getNormalize() && !now.getOwn().hasNormalize()) {
            notes.add("--finish gives all of Weirlog's registry the source's config normalize");
            if (!options.dryRun()) {
                target.setNormalize("", normalize(wanted));
            }
        }
        if (wanted.getMode() != SchemaMode.SCHEMA_MODE_UNSPECIFIED
                && wanted.getMode() != now.getEffective().getMode()) {
            boolean takes = now.getOwn().getMode() == SchemaMode.SCHEMA_MODE_UNSPECIFIED;
            take(takes, "mode", SchemaTexts.word(wanted.getMode()), () -> target.setMode("", wanted.getMode(), true));
        }
    }

    private static boolean isWritable(SchemaSettings settings) {
        return settings.getMode() == SchemaMode.SCHEMA_MODE_READWRITE
                || settings.getMode() == SchemaMode.SCHEMA_MODE_IMPORT;
    }

    /// @param setting its name, as `weirlog schema` takes it
    private void take(boolean takes, String setting, String value, Runnable change) {
        if (takes && !options.dryRun()) {
            change.run();
        }
        notes.add(
                takes
                        ? "--finish gives all of Weirlog's registry the source's " + setting + " " + value
                        : "Weirlog keeps its own setting; for the source's, run: "
                                + ShellCommand.format("weirlog schema %s %s", setting, value));
    }
}
