package io.weirlog.log.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// Stores the pages and the manifest of a repaired head. It blocks.
///
/// @param newKey returns a key that was never used
record ManifestWriter(ObjectStore store, ArchiveHead head, Function<ArchiveKey.Kind, String> newKey, long nowMillis) {
    /// Packs the entries into pages. Only the entries after the last page can stay in the manifest itself.
    Manifest pack(
            NavigableMap<Offset, Manifest.Page> pages,
            Collection<Manifest.Entry> entries,
            NavigableMap<LeaderEpoch, Offset> epochStarts)
            throws IOException {
        var packed = new TreeMap<>(pages);
        var run = new ArrayList<Manifest.Entry>();
        for (var entry : entries) {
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

    /// @param withSameFront the former manifest, if its first page is lost and stays listed
    ArchiveHead write(Manifest manifest, Optional<Manifest> withSameFront) throws IOException {
        var contents = describe(put(newKey.apply(ArchiveKey.Kind.MANIFEST), manifest), manifest, withSameFront);
        return new ArchiveHead(
                head.start(), head.end(), head.lastEpoch(), head.version(), Optional.of(contents), head.backlogEnd());
    }

    private ArchiveHead.Contents describe(String key, Manifest manifest, Optional<Manifest> withSameFront)
            throws IOException {
        var former = head.contents().orElseThrow();
        if (withSameFront.isPresent()) {
            long sizeBytes = former.sizeBytes()
                    + manifest.sizeBytes()
                    - withSameFront.get().sizeBytes();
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
                : manifest.pages().getFirst().retainedEntries(Manifest.Source.of(store));
        var deleted = first.stream()
                .map(Manifest.Entry::object)
                .takeWhile(object -> !object.end().isAfter(head.start()))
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

    private String put(String key, Manifest content) throws IOException {
        store.put(key, ObjectStore.Body.of(ManifestCodec.encode(content)));
        return key;
    }
}
