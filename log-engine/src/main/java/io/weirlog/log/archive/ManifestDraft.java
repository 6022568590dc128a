package io.weirlog.log.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// A head's manifest while it is repaired. Lost parts of it are rebuilt, and objects can be replaced or given up. Only
/// [#write] stores a manifest. It blocks, and needs no cluster.
public final class ManifestDraft {
    private final ObjectStore store;
    private final Manifest.Source source;
    private final ArchiveHead head;
    private final boolean compacted;
    private final long nowMillis;
    private final Collection<TopicId> origins;
    /// The head's manifest, unless it is lost.
    private Optional<Manifest> stored = Optional.empty();

    private boolean isFrontPostponed;

    /// The unchanged pages and all other entries, each by its end.
    private final NavigableMap<Offset, Manifest.Page> pages = new TreeMap<>();

    private final NavigableMap<Offset, Manifest.Entry> entries = new TreeMap<>();
    private final NavigableMap<LeaderEpoch, Offset> epochStarts = new TreeMap<>();
    private final List<Loss> rebuilt = new ArrayList<>();
    private final List<Loss> holes = new ArrayList<>();
    private final Set<Manifest.Entry> contested = new LinkedHashSet<>();

    private final List<ArchivedObject> withoutEpochs = new ArrayList<>();

    private ManifestDraft(
            ObjectStore store, ArchiveHead head, boolean compacted, long nowMillis, Collection<TopicId> origins) {
        this.origins = origins;
        this.store = store;
        this.source = Manifest.Source.of(store);
        this.head = head;
        this.compacted = compacted;
        this.nowMillis = nowMillis;
    }

    /// Reads a head's manifest and pages, and rebuilds those that are missing or damaged.
    ///
    /// @param compacted whether the topic is. Its folder may hold several backups, which must not be mixed
    public static ManifestDraft open(ObjectStore store, ArchiveHead head, boolean compacted, long nowMillis)
            throws IOException {
        return open(store, head, compacted, nowMillis, List.of());
    }

    /// @param origins the archive ids of the topics from which this one was restored
    public static ManifestDraft open(
            ObjectStore store, ArchiveHead head, boolean compacted, long nowMillis, Collection<TopicId> origins)
            throws IOException {
        var draft = new ManifestDraft(store, head, compacted, nowMillis, origins);
        if (head.contents().isPresent()) {
            draft.load(head.contents().get());
        }
        return draft;
    }

    private void load(ArchiveHead.Contents contents) throws IOException {
        var manifest = Loss.attempt(
                () -> source.read(head).from(start()),
                problems(contents.manifestKey(), new OffsetRange(start(), head.end())));
        if (manifest.isEmpty()) {
            rebuild(rebuilt.getLast(), contents.sizeBytes(), start().isBefore(contents.oldestEnd()));
            withoutEpochs.addAll(new EpochSearch(store, objects(), this::addEpoch).run());
            head.lastEpoch()
                    .ifPresent(last ->
                            addEpoch(new Manifest.EpochStart(last, head.end().plus(-1))));
            return;
        }
        stored = manifest;
        manifest.get().epochs().forEach(this::addEpoch);
        manifest.get().entries().forEach(this::add);
        for (var page : manifest.get().pages()) {
            if (Loss.attempt(() -> page.entries(source), problems(page.key(), page.offsets()))
                    .isPresent()) {
                pages.put(page.end(), page);
            } else {
                rebuild(rebuilt.getLast(), page.sizeBytes(), !page.start().isBefore(start()));
            }
        }
    }

    private Consumer<String> problems(String key, OffsetRange offsets) {
        return problem -> rebuilt.add(Loss.from(start(), key, offsets, problem));
    }

    /// Objects of another cluster or of another backup can cover the same offsets with other records. So the size of
    /// what the lost part listed must confirm those.
    ///
    /// @param isSizeExact false if `sizeBytes` may include deleted objects
    private void rebuild(Loss lost, long sizeBytes, boolean isSizeExact) throws IOException {
        var search = new ObjectSearch(store, lost.key(), nowMillis);
        boolean isFirst = lost.offsets().from().equals(start());
        var candidates = candidates(search, lost);
        var chain = ObjectChain.of(store, candidates, lost, isFirst, nowMillis);
        if (chain.sizeBytes() < sizeBytes) {
            var fuller =
                    ObjectChain.of(store, AbandonedUploads.withoutCoveringGaps(candidates), lost, isFirst, nowMillis);
            chain = fuller.sizeBytes() == sizeBytes ? fuller : chain;
        }
        if (!chain.holes().isEmpty()) {
            search.widen(origins);
            var wider = ObjectChain.of(store, candidates(search, lost), lost, isFirst, nowMillis);
            chain = wider.sizeBytes() == sizeBytes ? wider : chain;
        } else if (compacted && isSizeExact && chain.sizeBytes() != sizeBytes) {
            chain = ObjectChain.ambiguous(lost, nowMillis);
        }
        chain.entries().forEach(this::add);
        holes.addAll(chain.holes());
        contested.addAll(chain.contested());
        contested.addAll(search.mayBeReplaced(chain.entries()));
    }

    private void add(Manifest.Entry entry) {
        if (entry.object().end().isAfter(start())) {
            entries.put(entry.object().end(), entry);
        }
    }

    private List<ObjectSearch.Candidate> candidates(ObjectSearch search, Loss lost) throws IOException {
        return AbandonedUploads.withoutDiverged(store, search.candidates(), lost.offsets(), offset -> {
            if (stored.isPresent()) {
                return stored.get().epochAt(offset);
            }
            // An earlier manifest of a compacted topic may belong to another backup.
            return offset.plus(1).equals(head.end())
                    ? head.lastEpoch()
                    : search.committedEpochAt(offset).filter(_ -> !compacted);
        });
    }

    private void addEpoch(Manifest.EpochStart epoch) {
        epochStarts.merge(epoch.epoch(), epoch.start(), (one, other) -> one.isBefore(other) ? one : other);
    }

    Offset start() {
        return head.start();
    }

    /// Returns the manifest or the pages that could not be read.
    public List<Loss> rebuilt() {
        return List.copyOf(rebuilt);
    }

    /// Returns the ranges for which the rebuild found no object, or contradicting ones. They are gaps until they are
    /// replaced. The store may only be hiding their objects, so only an operator may decide to write such gaps.
    public List<Loss> holes() {
        return List.copyOf(holes);
    }

    /// Returns the objects that the rebuild found and could not read. [#write] fails until each is readable, replaced
    /// or given up.
    public List<Loss> unread() {
        return withoutEpochs.stream()
                .map(object -> Loss.from(
                        start(), object.key(), object.offsets(), "the object " + object.key() + " cannot be read"))
                .toList();
    }

    /// Returns all objects and gaps, in order.
    public List<ArchivedObject> objects() throws IOException {
        var all = new ArrayList<>(entries.values());
        for (var page : pages.values()) {
            all.addAll(page.entries(source));
        }
        return all.stream()
                .map(Manifest.Entry::object)
                .filter(object -> object.end().isAfter(start()))
                .sorted(Comparator.comparing(ArchivedObject::end))
                .toList();
    }

    /// Leaves the lost page with this hole as it is, so that the other offsets can be repaired.
    ///
    /// @return false if the manifest itself is lost
    public boolean postpone(Loss hole) throws IOException {
        for (var page : stored.map(Manifest::pages).orElse(List.of())) {
            if (page.key().equals(hole.key())
                    && rebuilt.removeIf(part -> part.key().equals(page.key()))) {
                var _ = remove(page.offsets());
                pages.put(page.end(), page);
                holes.removeIf(one -> one.key().equals(page.key()));
                isFrontPostponed |= !page.start().isAfter(start());
            }
        }
        return stored.isPresent();
    }

    /// Turns the objects with any of these offsets into gaps, which a cluster can read from feature level 4 on.
    public void giveUp(OffsetRange offsets) throws IOException {
        for (var entry : remove(offsets)) {
            add(new Manifest.Entry(ArchivedObject.gap(entry.object().offsets()), entry.timeMillis(nowMillis)));
        }
    }

    /// Puts consecutive entries in the place of the whole objects or gaps that have their offsets. They keep
    /// their age for retention.
    public void replace(List<Manifest.Entry> replacements, List<Manifest.EpochStart> itsEpochs) throws IOException {
        var removed = remove(replacements
                .getFirst()
                .object()
                .offsets()
                .span(replacements.getLast().object().offsets()));
        var ageStart =
                removed.stream().mapToLong(entry -> entry.timeMillis(nowMillis)).max();
        replacements.forEach(entry -> add(new Manifest.Entry(entry.object(), ageStart.orElse(entry.uploadedMillis()))));
        itsEpochs.forEach(this::addEpoch);
    }

    private List<Manifest.Entry> remove(OffsetRange offsets) throws IOException {
        unpack(page -> page.offsets().overlaps(offsets));
        var removed = entries.tailMap(offsets.from(), false).values().stream()
                .takeWhile(entry -> entry.object().offsets().overlaps(offsets))
                .toList();
        removed.forEach(entry -> entries.remove(entry.object().end()));
        removed.forEach(contested::remove);
        removed.forEach(entry -> withoutEpochs.remove(entry.object()));
        return removed;
    }

    /// Turns the damaged blocks of an object into gaps, and at once stores its other blocks as new objects.
    ///
    /// @param damaged each begins and ends with a block, or with the object
    public void giveUpBlocks(ArchivedObject object, List<OffsetRange> damaged, Function<ArchiveKey.Kind, String> newKey)
            throws IOException {
        var borders = new TreeSet<>(List.of(object.start(), object.end()));
        damaged.forEach(range -> borders.addAll(List.of(range.from(), range.to())));
        // Blocks of deleted records are not copied, because no check has read them.
        ObjectReader.open(store, object).footer().blocks().stream()
                .map(ObjectFooter.Block::end)
                .filter(end -> !end.isAfter(start()))
                .forEach(borders::add);
        var parts = new ArrayList<ArchivedObject>();
        var from = borders.removeFirst();
        for (var to : borders) {
            var part = new OffsetRange(from, to);
            parts.add(
                    damaged.contains(part) || !to.isAfter(start())
                            ? ArchivedObject.gap(part)
                            : ObjectCopy.put(store, object, part, newKey.apply(ArchiveKey.Kind.RECORDS)));
            from = to;
        }
        long millis = remove(object.offsets()).getLast().timeMillis(nowMillis);
        parts.forEach(part -> add(new Manifest.Entry(part, millis)));
    }

    /// Makes [#write] store all pages anew.
    public void rewritePages() throws IOException {
        unpack(_ -> true);
    }

    private void unpack(Predicate<Manifest.Page> chosen) throws IOException {
        for (var page : pages.values().stream().filter(chosen).toList()) {
            page.entries(source).forEach(this::add);
            pages.remove(page.end());
        }
    }

    /// Stores the changed pages and the manifest.
    ///
    /// @param newKey returns a key that was never used
    /// @return the head that names them, with the offsets and the version of the former one
    public ArchiveHead write(Function<ArchiveKey.Kind, String> newKey) throws IOException {
        if (head.contents().isEmpty()) {
            return head;
        }
        completeEpochs();
        for (var entry : contested) {
            add(new Manifest.Entry(
                    ObjectCopy.put(store, entry.object(), newKey.apply(ArchiveKey.Kind.RECORDS)),
                    entry.uploadedMillis()));
        }
        var manifest = pack(newKey);
        var contents = describe(
                put(newKey.apply(ArchiveKey.Kind.MANIFEST), manifest),
                manifest,
                head.contents().get());
        return new ArchiveHead(
                start(), head.end(), head.lastEpoch(), head.version(), Optional.of(contents), head.backlogEnd());
    }

    private ArchiveHead.Contents describe(String key, Manifest manifest, ArchiveHead.Contents former)
            throws IOException {
        if (isFrontPostponed) {
            long sizeBytes = former.sizeBytes()
                    + manifest.sizeBytes()
                    - stored.orElseThrow().sizeBytes();
            return new ArchiveHead.Contents(
                    key,
                    sizeBytes,
                    former.writtenMillis(),
                    former.oldestEnd(),
                    former.oldestBytes(),
                    former.oldestMillis());
        }
        var first = manifest.pages().isEmpty()
                ? manifest.entries()
                : manifest.pages().getFirst().entries(source);
        var deleted = first.stream()
                .map(Manifest.Entry::object)
                .takeWhile(object -> !object.end().isAfter(start()))
                .toList();
        var oldest = first.get(deleted.size());
        return new ArchiveHead.Contents(
                key,
                manifest.sizeBytes()
                        - deleted.stream().mapToLong(ArchivedObject::sizeBytes).sum(),
                former.writtenMillis(),
                oldest.object().end(),
                oldest.object().sizeBytes(),
                oldest.timeMillis(nowMillis));
    }

    /// The store may have hidden an object during the rebuild. Without its epochs, readers would be told of a
    /// truncation.
    private void completeEpochs() throws IOException {
        for (var object : withoutEpochs) {
            if (!new EpochSearch(store, List.of(object), this::addEpoch).run().isEmpty()) {
                throw new DamagedObjectException(object.key(), "its leader epochs cannot be read");
            }
        }
    }

    /// Only the entries after the last page can stay in the manifest itself.
    private Manifest pack(Function<ArchiveKey.Kind, String> newKey) throws IOException {
        var packed = new TreeMap<>(pages);
        var run = new ArrayList<Manifest.Entry>();
        for (var entry : entries.values()) {
            run.add(entry);
            var end = entry.object().end();
            var next = pages.higherEntry(end);
            if (run.size() == Manifest.PAGE_ENTRIES
                    || (next != null && next.getValue().start().equals(end))) {
                var page = new Manifest(List.of(), run, List.of());
                packed.put(end, page.describeEntries(put(newKey.apply(ArchiveKey.Kind.PAGE), page)));
                run.clear();
            }
        }
        var epochs = epochStarts.entrySet().stream()
                .map(one -> new Manifest.EpochStart(one.getKey(), one.getValue()))
                .toList();
        return new Manifest(List.copyOf(packed.values()), run, epochs);
    }

    private String put(String key, Manifest content) throws IOException {
        store.put(key, ObjectStore.Body.of(ManifestCodec.encode(content)));
        return key;
    }
}
