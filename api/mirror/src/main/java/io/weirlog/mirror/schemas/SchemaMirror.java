package io.weirlog.mirror.schemas;

import io.weirlog.common.ShellCommand;
import io.weirlog.mirror.schemas.VersionCopy.VersionKey;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.MirrorSchemas;
import io.weirlog.v1.AlterSchemaSettingsRequest;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaSettings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Copies the changes of the source's registry. Its methods block. Thread-safe.
///
/// Records wait for [#copy], so it copies only versions. The settings cost a call for each subject, and follow at a
/// checkpoint. No method sets a mode, so a late process can register nothing after a promotion (Y5).
public final class SchemaMirror {
    private static final int STOPPED_SUBJECTS_MAX = 100;

    private final Site source;
    private final Site target;
    private final RegistryLog sourceLog;
    private final RegistryLog targetLog;
    private final Semaphore versionsTurn = new Semaphore(1, true);
    private final Semaphore settingsTurn = new Semaphore(1, true);

    private volatile Versions versions = new Versions(RegistryLog.End.ABSENT, 0, Map.of(), true);
    private Settings settings = new Settings(List.of(), Map.of(), Map.of());

    /// @param end the source's, before its versions were listed
    /// @param stopped the reasons, by subject
    /// @param isSettled false if another pass may do more although no registry has changed
    private record Versions(RegistryLog.End end, int highestId, Map<String, String> stopped, boolean isSettled) {}

    /// @param ends those of both registries, before their settings were read
    private record Settings(List<RegistryLog.End> ends, Map<String, SchemaMode> modes, Map<String, String> stopped) {}

    public SchemaMirror(Site source, Site target) {
        this.source = source;
        this.target = target;
        this.sourceLog = new RegistryLog(source);
        this.targetLog = new RegistryLog(target);
    }

    /// Returns when the target has each schema that the source had at the call, except in stopped subjects. Without a
    /// change it costs one call.
    public void copy() {
        var end = sourceLog.end();
        if (!versions.end().includes(end)) {
            var _ = inTurn(versionsTurn, () -> versions.end().includes(end) ? versions : copyVersions(end));
        }
    }

    /// Returns a subject of which the target has a version that the source lacks, or has with another id or text.
    public Optional<String> ownSubject() {
        return Registry.of(target)
                .flatMap(own -> own.versions().keySet().stream()
                        .filter(key ->
                                !content(own, key).equals(Registry.of(source).flatMap(one -> content(one, key))))
                        .map(VersionKey::subject)
                        .findFirst());
    }

    private static Optional<List<Object>> content(Registry registry, VersionKey key) {
        return registry.version(key)
                .map(found ->
                        List.of(found.getVersion().getId(), found.getVersion().getSchema()));
    }

    /// Works like [#copy], and returns the entry for a checkpoint. It also repairs what the target has lost.
    ///
    /// @param sourceState has the modes that a demoted source had before
    public MirrorSchemas checkpoint(MirrorState sourceState) {
        return inTurn(settingsTurn, () -> {
            var end = sourceLog.end();
            if (end.equals(RegistryLog.End.ABSENT)) {
                return MirrorSchemas.getDefaultInstance();
            }
            var ends = List.of(end, targetLog.end());
            boolean hasChanged = !ends.equals(settings.ends());
            var copied = hasChanged || !versions.isSettled() ? inTurn(versionsTurn, () -> copyVersions(end)) : versions;
            if (hasChanged || settings.modes().isEmpty() || !settings.stopped().isEmpty()) {
                settings = copySettings(ends);
            }
            var stopped = new TreeMap<>(settings.stopped());
            stopped.putAll(copied.stopped());
            var entry =
                    MirrorSchemas.newBuilder().setHighestId(copied.highestId()).putAllModes(primaryModes(sourceState));
            stopped.entrySet().stream()
                    .limit(STOPPED_SUBJECTS_MAX)
                    .forEach(one -> entry.putStoppedSubjects(one.getKey(), one.getValue()));
            return entry.build();
        });
    }

    private Versions copyVersions(RegistryLog.End end) {
        var original =
                end.equals(RegistryLog.End.ABSENT) ? Optional.<Registry>empty() : Registry.ofWholeCluster(source);
        versions = original.flatMap(from -> targetFor(from).map(to -> copyVersions(end, from, to)))
                .orElseGet(() -> new Versions(end, 0, Map.of(), false));
        return versions;
    }

    private static Versions copyVersions(RegistryLog.End end, Registry from, Registry to) {
        var present = to.versions();
        // The check follows the listing, so a late process deletes no version that is younger than a promotion (Y5).
        requireClosed(to);
        var copy = new VersionCopy(from, to, present);
        var stopped = new TreeMap<String, String>();
        for (var stop : copy.run()) {
            var key = stop.key();
            var why = switch (stop.cause()) {
                case OTHER_ID ->
                    "has another id in the source"
                            + removal(
                                    key,
                                    Objects.requireNonNull(present.get(key)).getDeleted());
                case DELETED_ONLY_IN_TARGET -> "is soft-deleted only here" + removal(key, true);
                case NOT_ADDED -> "is refused: " + stop.refusal();
                case NOT_DELETED -> "cannot be deleted: " + stop.refusal();
                case NEEDED -> null; // The subject of its referrer is stopped.
            };
            if (why != null) {
                stopped.putIfAbsent(key.subject(), "version " + key.version() + " " + why);
            }
        }
        return new Versions(end, copy.highestId(), stopped, stopped.isEmpty());
    }

    private static String removal(VersionKey key, boolean isDeleted) {
        var command = ShellCommand.format("weirlog schema delete %s %s", key.subject(), key.version());
        return ": once no record needs it, run " + (isDeleted ? "" : command + " and ") + command + " --permanent";
    }

    private static void requireClosed(Registry target) {
        if (!target.isClosed()) {
            throw RestoreProblems.refused("the target's schema registry takes no imports: if the target is still the"
                    + " standby, run weirlog schema mode import --force there");
        }
    }

    /// Returns empty if the target has no registry, and needs none.
    private Optional<Registry> targetFor(Registry original) {
        var registry = Registry.of(target);
        if (registry.isEmpty() && !original.versions().isEmpty()) {
            throw RestoreProblems.refused("the source has schemas, but the target has no schema registry: set"
                    + " schemas.port on its brokers, and then run weirlog schema mode import --force there");
        }
        return registry;
    }

    private Settings copySettings(List<RegistryLog.End> ends) {
        var wanted = Registry.ofWholeCluster(source).map(Registry::settings).orElseGet(TreeMap::new);
        var stopped = new TreeMap<String, String>();
        var registry = wanted.isEmpty() ? Optional.<Registry>empty() : Registry.of(target);
        if (registry.isPresent()) {
            var present = registry.get().settings();
            requireClosed(registry.get());
            present.forEach((subject, own) -> {
                try {
                    follow(
                            registry.get(),
                            subject,
                            wanted.getOrDefault(subject, SchemaSettings.getDefaultInstance()),
                            own);
                } catch (ProblemException e) {
                    stopped.put(subject, "its settings are refused: " + Registry.refusal(e));
                }
            });
        }
        return new Settings(ends, Registry.modes(wanted), stopped);
    }

    private static void follow(Registry registry, String subject, SchemaSettings wanted, SchemaSettings present) {
        if (!wanted.toBuilder()
                .clearMode()
                .build()
                .equals(present.toBuilder().clearMode().build())) {
            var request =
                    AlterSchemaSettingsRequest.newBuilder().setSubject(subject).setLevel(wanted.getLevel());
            registry.alter(
                    wanted.hasNormalize()
                            ? request.setNormalize(wanted.getNormalize())
                            : request.setInheritNormalize(true));
        }
    }

    /// A demotion records the modes before it changes one, but it may have begun after `sourceState` was read.
    private Map<String, SchemaMode> primaryModes(MirrorState sourceState) {
        if (settings.modes().get(Registry.WHOLE) != SchemaMode.SCHEMA_MODE_IMPORT) {
            return settings.modes();
        }
        return sourceState
                .get(Kind.OWN_SCHEMAS)
                .or(() -> new StateLog(source, sourceState).read().get(Kind.OWN_SCHEMAS))
                .map(MirrorSchemas::getModesMap)
                .orElse(settings.modes());
    }

    private static <T> T inTurn(Semaphore turn, Supplier<T> work) {
        turn.acquireUninterruptibly();
        try {
            return work.get();
        } finally {
            turn.release();
        }
    }
}
