package io.weirlog.log.archive;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects the objects that a lost manifest or page may have listed. Other manifests and pages describe most of them,
/// and the footers the rest. It holds a few hundred bytes for each object in the folder.
final class ObjectSearch {
    /// Each manifest repeats most of its predecessor, so a few on each side of the lost one are enough.
    private static final int MANIFESTS_MAX = 8;

    private final ObjectStore store;
    private final Manifest.Source source;
    private final String folder;
    private final long versionMax;
    private final long nowMillis;
    private final Map<String, Manifest.Entry> described = new TreeMap<>();
    private final Set<String> committed = new HashSet<>();
    private final Map<String, LeaderEpoch> lastEpochs = new HashMap<>();
    private final Set<String> readKeys = new HashSet<>();
    private final Map<String, Candidate> found = new TreeMap<>();
    private final Set<String> unreadableKeys = new HashSet<>();
    private final Map<String, Manifest.Page> unreadablePages = new TreeMap<>();
    /// The listed objects whose offsets are unknown.
    private final List<ObjectStore.Entry> undescribed = new ArrayList<>();
    /// The keys of the listed manifests, and of the lost one.
    private final Set<String> manifestKeys = new HashSet<>();
    /// The latest readable manifest that is not after the lost one, and the end of what was committed before it.
    private Manifest predecessor = Manifest.EMPTY;

    private Offset committedEnd = Offset.ZERO;

    /// @param isOwn whether it lies in the lost manifest's folder. The versions of different folders are unrelated
    /// @param wasCommitted whether a later upload has built on it, perhaps in a metadata lineage that was lost
    /// @param lastEpoch the epoch of its last offset, according to a manifest that lists it
    record Candidate(
            Manifest.Entry entry, boolean isOwn, long version, boolean wasCommitted, Optional<LeaderEpoch> lastEpoch) {
        ArchivedObject object() {
            return entry.object();
        }
    }

    /// Searches the folder of a manifest for the objects that were uploaded no later than it.
    ///
    /// @param nowMillis replaces the time of an upload that no manifest knows
    ObjectSearch(ObjectStore store, String manifestKey, long nowMillis) throws IOException {
        this.store = store;
        this.source = Manifest.Source.of(store);
        this.folder = ArchiveKey.folderOf(manifestKey);
        this.versionMax = version(manifestKey);
        this.nowMillis = nowMillis;
        ArchiveKey.parse(manifestKey)
                .filter(name -> name.kind() == ArchiveKey.Kind.MANIFEST)
                .ifPresent(_ -> manifestKeys.add(manifestKey));
        search(folder, versionMax);
        described.forEach((key, entry) -> {
            if (!key.startsWith(folder)) {
                found.put(key, candidate(entry, false, true));
            }
        });
    }

    private Candidate candidate(Manifest.Entry entry, boolean isOwn, boolean wasCommitted) {
        var key = entry.object().key();
        return new Candidate(entry, isOwn, version(key), wasCommitted, Optional.ofNullable(lastEpochs.get(key)));
    }

    List<Candidate> candidates() {
        return List.copyOf(found.values());
    }

    /// Returns the entries in whose place the lost manifest may have listed an object that cannot be used now, such
    /// as that of a repair or of another attempt. A sweep may be deleting them.
    List<Manifest.Entry> mayBeReplaced(List<Manifest.Entry> entries) {
        var chosen = entries.stream().map(entry -> entry.object().key()).collect(Collectors.toSet());
        var absent = described.values().stream()
                .map(Manifest.Entry::object)
                .filter(object -> mayBeListed(object.key()) && !found.containsKey(object.key()))
                .toList();
        var passedOver = found.values().stream()
                .filter(one -> mayBeListed(one.object().key())
                        && !chosen.contains(one.object().key()))
                .collect(Collectors.toMap(one -> one.object().end(), Candidate::version, Math::max));
        var differing = unreadablePages.values().stream()
                .filter(page -> mayBeListed(page.key()) && !hasDigestOf(page, entries))
                .toList();
        boolean isGapless = entries.stream().noneMatch(entry -> entry.object().isGap());
        var repeated = repeatedVersions();
        return entries.stream()
                .filter(entry -> absent.stream().anyMatch(other -> mayReplace(other, entry.object()))
                        || (mayBeAbandoned(entry.object())
                                && repeated.contains(version(entry.object().key())))
                        || (!entry.object().isGap()
                                && passedOver.getOrDefault(entry.object().end(), 0L)
                                        > version(entry.object().key()))
                        || differing.stream().anyMatch(page -> mayListOther(page, entry.object()))
                        || undescribed.stream().anyMatch(other -> mayBeTwin(other, entry.object(), isGapless)))
                .toList();
    }

    /// Returns the versions whose upload may have been retried: those with two manifests, or with an object that ends
    /// where an earlier one does. For any of their objects, the store may be hiding the attempt that was committed.
    private Set<Long> repeatedVersions() {
        var repeated = new HashSet<Long>();
        var withManifest = new HashSet<Long>();
        for (var key : manifestKeys) {
            if (mayBeListed(key) && !withManifest.add(version(key))) {
                repeated.add(version(key));
            }
        }
        var ascending = new ArrayList<>(found.values());
        ascending.sort(Comparator.comparingLong(Candidate::version));
        var ends = new HashSet<Offset>();
        for (var one : ascending) {
            if (mayBeListed(one.object().key()) && !ends.add(one.object().end())) {
                repeated.add(one.version());
            }
        }
        return repeated;
    }

    private boolean mayBeAbandoned(ArchivedObject object) {
        return mayBeListed(object.key()) && !committed.contains(object.key());
    }

    private boolean mayBeListed(String key) {
        return key.startsWith(folder) && version(key) <= versionMax;
    }

    static boolean hasDigestOf(Manifest.Page page, List<Manifest.Entry> entries) {
        long digest = entries.stream()
                .map(Manifest.Entry::object)
                .filter(object -> object.offsets().overlaps(page.offsets()))
                .mapToLong(object -> FolderListing.hash(object.key(), object.sizeBytes()))
                .sum();
        return ArchiveKey.parse(page.key())
                .filter(name -> name.random() == digest)
                .isPresent();
    }

    /// Whether a page with a mismatching digest may list another object in place of this one. Many pages have no
    /// digest, so the mismatch counts only if another page or manifest lists the object.
    private boolean mayListOther(Manifest.Page page, ArchivedObject object) {
        return mayBeListed(object.key())
                && described.containsKey(object.key())
                && page.offsets().overlaps(object.offsets())
                && version(page.key()) >= version(object.key());
    }

    /// Whether `unknown` may hold the same offsets: a retried upload has the same version, and a repaired object has a
    /// later version and normally the same size.
    ///
    /// @param isGapless false if the unknown object may simply belong into a hole
    private boolean mayBeTwin(ObjectStore.Entry unknown, ArchivedObject object, boolean isGapless) {
        long laterBy = version(unknown.key()) - version(object.key());
        return mayBeListed(unknown.key())
                && mayBeListed(object.key())
                && (laterBy == 0 || (laterBy > 0 && isGapless && unknown.sizeBytes() == object.sizeBytes()));
    }

    private boolean mayReplace(ArchivedObject other, ArchivedObject object) {
        return !object.isGap()
                && other.offsets().overlaps(object.offsets())
                && (!object.key().startsWith(folder)
                        || mayBeAbandoned(object)
                        || version(other.key()) >= version(object.key()));
    }

    /// Adds the partition's objects in the folders of other clusters, where a restored topic has its older records.
    ///
    /// @param archiveIds further topics whose objects it may name
    void widen(Collection<TopicId> archiveIds) throws IOException {
        var partition = folder.substring(folder.lastIndexOf('/', folder.length() - 2) + 1);
        var paths = new TreeSet<>(List.of(folder.substring(folder.indexOf('/') + 1)));
        archiveIds.forEach(id -> paths.add(ArchiveKey.topicFolder("", id).substring(1) + partition));
        store.forEachPage("", page -> {
            for (var cluster : page.folders()) {
                for (var path : paths) {
                    if (!folder.equals(cluster + path)) {
                        search(cluster + path, Long.MAX_VALUE);
                    }
                }
            }
        });
    }

    /// Returns the epoch of an offset if an earlier manifest proves it.
    Optional<LeaderEpoch> committedEpochAt(Offset offset) {
        return Placeholder.provenEpochAt(predecessor, offset).filter(_ -> offset.isBefore(committedEnd));
    }

    private void search(String searched, long latest) throws IOException {
        var listed = new ArrayList<ObjectStore.Entry>();
        store.forEachPage(searched, page -> listed.addAll(page.objects()));
        var manifests = ofKind(listed, ArchiveKey.Kind.MANIFEST);
        manifests.forEach(manifest -> manifestKeys.add(manifest.key()));
        int earlier = (int)
                manifests.stream().filter(one -> version(one.key()) <= latest).count();
        for (var manifest : manifests.subList(
                Math.max(0, earlier - MANIFESTS_MAX), Math.min(manifests.size(), earlier + MANIFESTS_MAX))) {
            read(manifest.key(), Optional.empty());
        }
        for (var page : ofKind(listed, ArchiveKey.Kind.PAGE)) {
            read(page.key(), Optional.empty());
        }
        for (var object : ofKind(listed, ArchiveKey.Kind.RECORDS)) {
            var key = object.key();
            if (version(key) <= latest && !found.containsKey(key)) {
                describe(object)
                        .ifPresentOrElse(
                                entry -> found.put(
                                        key, candidate(entry, searched.equals(folder), committed.contains(key))),
                                () -> undescribed.add(object));
            }
        }
    }

    private Optional<Manifest.Entry> describe(ObjectStore.Entry object) throws IOException {
        var known = described.get(object.key());
        return known != null
                ? Optional.of(known)
                : Loss.attempt(() ->
                        new Manifest.Entry(ObjectReader.describe(store, object.key(), object.sizeBytes()), nowMillis));
    }

    /// @param owner the manifest that names this page, and has the epochs of its objects
    private void read(String key, Optional<Manifest> owner) throws IOException {
        if (!readKeys.add(key)) {
            return;
        }
        var manifest = Loss.attempt(() -> source.read(key), _ -> unreadableKeys.add(key))
                .orElse(Manifest.EMPTY);
        long version = version(key);
        if (mayBeListed(key) && !manifest.epochs().isEmpty()) {
            predecessor = manifest;
            committedEnd = inheritedEnd(manifest, version);
        }
        for (var entry : manifest.entries()) {
            var object = entry.object();
            if (!object.isGap()) {
                described.put(object.key(), entry);
                owner.orElse(manifest)
                        .epochAt(object.end().plus(-1))
                        .ifPresent(epoch -> lastEpochs.put(object.key(), epoch));
                if (version(object.key()) < version) {
                    committed.add(object.key());
                }
            } else if (mayBeListed(key)) {
                found.put(object.offsets().toString(), new Candidate(entry, true, version, true, Optional.empty()));
            }
        }
        for (var page : manifest.pages()) {
            read(page.key(), Optional.of(manifest));
            if (unreadableKeys.contains(page.key()) && Placeholder.of(page).isEmpty()) {
                unreadablePages.put(page.key(), page);
            }
        }
    }

    /// Returns the end offset of the pages and objects that a manifest inherited from the previous committed head.
    private static Offset inheritedEnd(Manifest manifest, long version) {
        return Stream.concat(
                        manifest.pages().stream()
                                .filter(page -> version(page.key()) < version)
                                .map(Manifest.Page::end),
                        manifest.entries().stream()
                                .map(Manifest.Entry::object)
                                .filter(object -> version(object.key()) < version)
                                .map(ArchivedObject::end))
                .max(Comparator.naturalOrder())
                .orElse(Offset.ZERO);
    }

    private static List<ObjectStore.Entry> ofKind(List<ObjectStore.Entry> listed, ArchiveKey.Kind kind) {
        return listed.stream()
                .filter(one -> ArchiveKey.parse(one.key())
                        .filter(name -> name.kind() == kind)
                        .isPresent())
                .sorted(Comparator.comparingLong(one -> version(one.key())))
                .toList();
    }

    private static long version(String key) {
        return ArchiveKey.parse(key).map(ArchiveKey::version).orElse(0L);
    }
}
