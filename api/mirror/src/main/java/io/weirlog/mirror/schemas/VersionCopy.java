package io.weirlog.mirror.schemas;

import com.google.common.collect.Lists;
import io.weirlog.mirror.site.Site;
import io.weirlog.v1.GetSchemaVersionResponse;
import io.weirlog.v1.SchemaReference;
import io.weirlog.v1.SchemaVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// One pass that gives a registry the versions and soft deletions of another, for the mirror and for a migration. It
/// reads only the texts that the target may lack. It deletes nothing permanently, because copied records may need the
/// id.
///
/// A refusal stops only its version and those that reference it, so that the records of the others can be read.
public final class VersionCopy {
    private static final int TEXTS_AT_ONCE = 16;

    public record VersionKey(String subject, int version) implements Comparable<VersionKey> {
        private static final Comparator<VersionKey> ORDER =
                Comparator.comparing(VersionKey::subject).thenComparingInt(VersionKey::version);

        public static VersionKey of(SchemaReference reference) {
            return new VersionKey(reference.getSubject(), reference.getVersion());
        }

        public static VersionKey of(SchemaVersion version) {
            return new VersionKey(version.getSubject(), version.getVersion());
        }

        @Override
        public int compareTo(VersionKey that) {
            return ORDER.compare(this, that);
        }

        @Override
        public String toString() {
            return "version " + version + " of " + subject;
        }
    }

    public interface Source {
        /// Returns all versions, also the soft-deleted ones. They need no texts.
        Map<VersionKey, SchemaVersion> versions();

        /// Returns a version with its text, and with the ids of the versions that it references. Any thread calls it.
        Optional<GetSchemaVersionResponse> version(VersionKey key);
    }

    public interface Target {
        /// Imports a version, or checks that the registry has the same one.
        SchemaVersion add(SchemaVersion original) throws Refused;

        void softDelete(VersionKey key) throws Refused;
    }

    /// A failure that concerns only one version.
    public static final class Refused extends Exception {
        private static final long serialVersionUID = 1;

        public Refused(String message) {
            super(message);
        }
    }

    /// A version in which the registries still differ.
    ///
    /// @param refusal empty unless the cause is `NOT_ADDED` or `NOT_DELETED`
    public record Stop(VersionKey key, Cause cause, String refusal) {}

    public enum Cause {
        OTHER_ID,
        NOT_ADDED,
        DELETED_ONLY_IN_TARGET,
        NOT_DELETED,
        /// A refused version references it, and a later pass could import no schema whose reference is deleted.
        NEEDED
    }

    private final Source source;
    private final Target target;
    private final SortedMap<VersionKey, SchemaVersion> copies;
    private final List<Stop> stops = new ArrayList<>();
    private final Set<VersionKey> visited = new HashSet<>();
    private final Set<VersionKey> equal = new HashSet<>();
    private final Set<VersionKey> needed = new HashSet<>();

    private int highestId;

    /// @param present the target's versions, also the soft-deleted ones
    public VersionCopy(Source source, Target target, Map<VersionKey, SchemaVersion> present) {
        this.source = source;
        this.target = target;
        this.copies = new TreeMap<>(present);
    }

    public List<Stop> run() {
        var originals = addMissing();
        var deleted = deletedIn(originals);
        if (!deleted.isEmpty()) {
            // A listing has pages, so only the next one surely has all versions that reference a deleted one.
            deleted.retainAll(deletedIn(addMissing()));
            deleted.removeIf(
                    key -> !originals.containsKey(key) && source.version(key).isPresent());
            deleted.stream().filter(needed::contains).forEach(key -> stops.add(new Stop(key, Cause.NEEDED, "")));
            deleted.removeAll(needed);
            softDelete(deleted);
        }
        return stops;
    }

    /// Returns the highest id that the pass has seen in the source.
    int highestId() {
        return highestId;
    }

    /// Returns the source's versions.
    private Map<VersionKey, SchemaVersion> addMissing() {
        var originals = source.versions();
        var missing = new ArrayList<VersionKey>();
        originals.forEach((key, original) -> {
            highestId = Math.max(highestId, original.getId());
            var copy = copies.get(key);
            if (copy != null
                    && copy.getId() == original.getId()
                    && copy.getGuid().equals(original.getGuid())) {
                found(original, copy);
            } else if (!visited.contains(key)) {
                missing.add(key);
            }
        });
        for (var some : Lists.partition(missing, TEXTS_AT_ONCE)) {
            Site.concurrently(some, source::version).forEach(original -> original.ifPresent(this::addWithReferences));
        }
        return originals;
    }

    /// A foreign registry may have long chains and cycles of references, so this does not recurse.
    private void addWithReferences(GetSchemaVersionResponse first) {
        var path = new ArrayDeque<GetSchemaVersionResponse>();
        if (visited.add(VersionKey.of(first.getVersion()))) {
            path.push(first);
        }
        while (!path.isEmpty()) {
            path.element().getDependenciesList().stream()
                    .map(dependency -> VersionKey.of(dependency.getReference()))
                    .filter(key -> !visited.contains(key))
                    .findFirst()
                    .ifPresentOrElse(
                            key -> {
                                visited.add(key);
                                source.version(key).ifPresent(path::push);
                            },
                            () -> add(path.pop()));
        }
    }

    /// Only the target can tell whether a text with another GUID is another schema, because registries store some texts
    /// in other forms.
    private void add(GetSchemaVersionResponse found) {
        var original = found.getVersion();
        var key = VersionKey.of(original);
        var existing = copies.get(key);
        if (existing != null && existing.getId() != original.getId()) {
            refuse(found, new Stop(key, Cause.OTHER_ID, ""));
            return;
        }
        try {
            // An id keeps its first schema for ever, so it must never be bound to another reference than the source's.
            for (var dependency : found.getDependenciesList()) {
                var reference = VersionKey.of(dependency.getReference());
                var copy = copies.get(reference);
                if (!equal.contains(reference) || copy == null || copy.getId() != dependency.getId()) {
                    throw new Refused("it references " + reference + ", which is not copied");
                }
            }
            var copy = target.add(original);
            copies.put(key, copy.toBuilder().clearSchema().build());
            found(original, copy);
        } catch (Refused e) {
            refuse(found, new Stop(key, Cause.NOT_ADDED, String.valueOf(e.getMessage())));
        }
    }

    private void found(SchemaVersion original, SchemaVersion copy) {
        var key = VersionKey.of(original);
        visited.add(key);
        if (equal.add(key) && copy.getDeleted() && !original.getDeleted()) {
            stops.add(new Stop(key, Cause.DELETED_ONLY_IN_TARGET, ""));
        }
    }

    private void refuse(GetSchemaVersionResponse original, Stop stop) {
        original.getDependenciesList().forEach(dependency -> needed.add(VersionKey.of(dependency.getReference())));
        stops.add(stop);
    }

    /// Returns the live copies whose originals are deleted in either way.
    private SortedSet<VersionKey> deletedIn(Map<VersionKey, SchemaVersion> originals) {
        var deleted = new TreeSet<VersionKey>();
        copies.forEach((key, copy) -> {
            var original = originals.get(key);
            if (!copy.getDeleted() && (original == null || original.getDeleted())) {
                deleted.add(key);
            }
        });
        return deleted;
    }

    /// A version can be deleted only after those that reference it, so refused deletions are repeated.
    private void softDelete(Collection<VersionKey> keys) {
        var left = new TreeMap<VersionKey, String>();
        keys.forEach(key -> left.put(key, ""));
        for (int before = Integer.MAX_VALUE; left.size() < before; ) {
            before = left.size();
            for (var key : List.copyOf(left.keySet())) {
                try {
                    target.softDelete(key);
                    left.remove(key);
                } catch (Refused e) {
                    left.put(key, String.valueOf(e.getMessage()));
                }
            }
        }
        left.forEach((key, why) -> stops.add(new Stop(key, Cause.NOT_DELETED, why)));
    }
}
