package io.weirlog.cli.declare;

import io.grpc.Status;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Gatherers;

/// The things that some files declare together. It reads them, compares them with a cluster, and collects the faults of
/// both steps. No change may be made while there is a fault.
public final class Declaration {
    /// With this key, a user that has no `token-files` keeps its tokens.
    public static final String KEEP_TOKENS = "keep-tokens";

    /// With this key, a user is applied in a standby too.
    public static final String PER_SITE = "per-site";

    /// Concurrent changes share the controllers' writes to disk.
    private static final int CALLS_IN_FLIGHT_MAX = 32;

    private static final Set<Status.Code> REFUSALS = Set.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.NOT_FOUND,
            Status.Code.ALREADY_EXISTS,
            Status.Code.PERMISSION_DENIED,
            Status.Code.UNIMPLEMENTED);

    private final List<DeclarationFile> files;
    private final List<Thing> things = new ArrayList<>();
    private final Map<String, Map<String, Entry>> names = new HashMap<>();

    private record Thing(String kind, Entry entry, Section.Declared declared) {}

    /// @param sections by their keys, which are plurals that end in `s`
    public Declaration(List<Path> paths, InputStream standardInput, SequencedMap<String, Section> sections) {
        files = paths.stream().map(DeclarationFile::new).toList();
        for (var file : files) {
            for (var document : file.documents(standardInput)) {
                var _ = document.isTrue(KEEP_TOKENS);
                sections.forEach((key, section) -> document.take(key)
                        .filter(given -> !given.isNull())
                        .ifPresent(given -> given.children().forEach(entry -> read(key, section, entry))));
                document.refuseUnknownKeys();
            }
        }
    }

    private void read(String key, Section section, Entry entry) {
        if (entry.putInto(names.computeIfAbsent(key, _ -> new HashMap<>()))) {
            var kind = key.substring(0, key.length() - 1);
            entry.attempt(section::read).ifPresent(declared -> things.add(new Thing(kind, entry, declared)));
        }
    }

    /// Applies a function that makes calls to each item, and keeps their order. A failure cancels the other calls.
    public static <T, R> List<R> concurrently(Collection<T> items, Function<T, R> call) {
        return items.stream()
                .gather(Gatherers.mapConcurrent(CALLS_IN_FLIGHT_MAX, call))
                .toList();
    }

    /// Returns a line for each fault, with its place.
    public List<String> faults() {
        return files.stream().flatMap(DeclarationFile::faults).toList();
    }

    public boolean isEmpty() {
        return names.isEmpty();
    }

    /// Returns the names that the files declare in a section.
    public Set<String> names(String section) {
        return names.getOrDefault(section, Map.of()).keySet();
    }

    /// Returns the changes that the cluster needs. The cluster's refusals become faults.
    public List<Change> compare(Target target) {
        var applying = things.stream()
                .filter(thing -> !target.isStandby() || thing.entry.isTrue(PER_SITE))
                .toList();
        return concurrently(applying, thing -> compare(thing, target)).stream()
                .flatMap(List::stream)
                .toList();
    }

    private List<Change> compare(Thing thing, Target target) {
        var comparison = new Comparison(this, target, thing.kind + " " + thing.entry.name(), new ArrayList<>());
        try {
            thing.entry.attempt(_ -> {
                thing.declared.compare(comparison);
                return true;
            });
        } catch (WeirlogException e) {
            if (!REFUSALS.contains(e.code()) && e.reason() != ErrorReason.ERROR_REASON_QUOTA_FULL) {
                throw e;
            }
            thing.entry.fault(String.valueOf(e.getMessage()));
        }
        return comparison.changes();
    }
}
