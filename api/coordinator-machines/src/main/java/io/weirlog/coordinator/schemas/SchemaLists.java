package io.weirlog.coordinator.schemas;

import io.weirlog.coordinator.schemas.SchemaAnswers.Described;
import io.weirlog.coordinator.schemas.SchemaAnswers.Page;
import io.weirlog.coordinator.schemas.SchemaRequests.Selection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/// Answers the requests for lists, a page at a time. Each method may throw a [SchemaRefusal].
public final class SchemaLists {
    private static final int PAGE_ITEMS_MAX = 1_000;
    /// A page with texts ends with the item that reaches this size.
    private static final int PAGE_BYTES = 1 << 20;

    private final SchemaStore store;
    private final SchemaQueries queries;

    SchemaLists(SchemaStore store, SchemaQueries queries) {
        this.store = store;
        this.queries = queries;
    }

    public Page<String, String> subjects(String prefix, boolean withDeleted, String after, int size) {
        var versions = store.versions(withDeleted);
        var subjects = new ArrayList<String>();
        var next = versions.after(later(VersionKey.before(prefix), VersionKey.last(after)));
        while (next.isPresent() && next.get().key().subject().startsWith(prefix)) {
            if (subjects.size() == bounded(size)) {
                return new Page<>(subjects, Optional.of(subjects.getLast()));
            }
            subjects.add(next.get().key().subject());
            next = versions.after(VersionKey.last(subjects.getLast()));
        }
        return new Page<>(subjects, Optional.empty());
    }

    /// Returns the first subjects that have the id, also in a soft-deleted version.
    public List<String> subjectsOf(int id, int countMax) {
        var subjects = new ArrayList<String>();
        var next = store.versions(true).useAfter(id, VersionKey.before(""));
        while (next.isPresent() && subjects.size() < countMax) {
            subjects.add(next.get().key().subject());
            next = store.versions(true).useAfter(id, VersionKey.last(subjects.getLast()));
        }
        return subjects;
    }

    /// @param withTexts whether the schemas count towards the page's size
    public Page<Described, VersionKey> versions(Selection selection, VersionKey after, int size, boolean withTexts) {
        if (selection.exact()) {
            var _ = queries.require(selection.name(), OptionalInt.empty(), selection.withDeleted());
        } else if (selection.id().isPresent()) {
            var _ = queries.schema(selection.id().getAsInt());
        }
        var items = new ArrayList<Described>();
        var last = after;
        long bytes = 0;
        for (var next = next(selection, last); next.isPresent(); next = next(selection, last)) {
            if (items.size() == bounded(size) || bytes >= PAGE_BYTES) {
                return new Page<>(items, Optional.of(last));
            }
            items.add(queries.described(next.get()));
            bytes += withTexts ? items.getLast().schema().definition().bytes() : 0;
            last = next.get().key();
        }
        return new Page<>(items, Optional.empty());
    }

    private Optional<SchemaRecord.Version> next(Selection selection, VersionKey last) {
        var versions = store.versions(selection.withDeleted());
        if (selection.id().isPresent()) {
            return versions.useAfter(selection.id().getAsInt(), last);
        }
        var name = selection.name();
        var next = versions.after(
                        later(VersionKey.before(name), selection.latestOnly() ? VersionKey.last(last.subject()) : last))
                .filter(found -> selection.exact()
                        ? found.key().subject().equals(name)
                        : found.key().subject().startsWith(name));
        return selection.latestOnly()
                ? next.flatMap(found -> versions.latest(found.key().subject()))
                : next;
    }

    /// Lists the ids that reference the version directly.
    ///
    /// @param withDeleted whether an id counts although all its versions are soft-deleted
    public Page<Integer, Integer> referrers(
            String subject, OptionalInt version, boolean withDeleted, int after, int size) {
        var target = queries.require(subject, version, withDeleted || version.isPresent())
                .key();
        var ids = new ArrayList<Integer>();
        int last = after;
        int visited = 0;
        for (var next = store.referrerAfter(target, last); next.isPresent(); next = store.referrerAfter(target, last)) {
            if (visited++ == bounded(size)) {
                return new Page<>(ids, Optional.of(last));
            }
            last = next.get();
            if (store.versions(withDeleted).useOutside(last, Set.of()).isPresent()) {
                ids.add(last);
            }
        }
        return new Page<>(ids, Optional.empty());
    }

    /// Lists the subjects that reference the version, directly or not. Soft-deleted versions count, because their
    /// records stay readable.
    ///
    /// @param version empty for any version of the subject
    public Page<String, String> referringSubjects(String subject, OptionalInt version, String after) {
        var targets = version.isPresent()
                ? List.of(new VersionKey(subject, version.getAsInt()))
                : store.versions(true).of(subject).stream()
                        .map(SchemaRecord.Version::key)
                        .toList();
        return referringSubjects(targets, after);
    }

    /// Lists the subjects that reference any version with the id.
    public Page<String, String> referringSubjects(int id, String after) {
        return referringSubjects(store.versions(true).uses(id), after);
    }

    /// Visits each id once. A page is large, because each one repeats the walk.
    private Page<String, String> referringSubjects(List<VersionKey> targets, String after) {
        var open = new ArrayDeque<>(targets);
        var visited = new HashSet<Integer>();
        var found = new TreeSet<String>();
        while (!open.isEmpty()) {
            var target = open.remove();
            for (var id = store.referrerAfter(target, Integer.MIN_VALUE);
                    id.isPresent();
                    id = store.referrerAfter(target, id.get())) {
                if (visited.add(id.get())) {
                    var uses = store.versions(true).uses(id.get());
                    uses.forEach(use -> found.add(use.subject()));
                    open.addAll(uses);
                }
            }
        }
        var subjects = new ArrayList<String>();
        long bytes = 0;
        for (var subject : found.tailSet(after, false)) {
            if (bytes >= PAGE_BYTES) {
                return new Page<>(subjects, Optional.of(subjects.getLast()));
            }
            subjects.add(subject);
            bytes += SchemaChecks.bytes(subject);
        }
        return new Page<>(subjects, Optional.empty());
    }

    private static VersionKey later(VersionKey one, VersionKey other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private static int bounded(int size) {
        return size <= 0 ? PAGE_ITEMS_MAX : Math.min(size, PAGE_ITEMS_MAX);
    }
}
