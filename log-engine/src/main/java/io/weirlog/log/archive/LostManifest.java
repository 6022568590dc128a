package io.weirlog.log.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Finds the last upload in a partition's folder by its objects, when neither metadata nor a manifest name it.
public final class LostManifest {
    private LostManifest() {}

    /// Returns a head with a missing manifest, for [ManifestDraft] to rebuild, if that upload ends after `knownEnd`.
    public static Optional<ArchiveHead> find(ObjectStore store, String folder, Offset start, Offset knownEnd)
            throws IOException {
        var newest = new TreeMap<Long, List<ObjectStore.Entry>>();
        store.forEachPage(folder, page -> {
            for (var object : page.objects()) {
                ArchiveKey.parse(object.key())
                        .filter(key -> key.kind() == ArchiveKey.Kind.RECORDS)
                        .ifPresent(key -> newest.computeIfAbsent(key.version(), _ -> new ArrayList<>())
                                .add(object));
                if (newest.size() > 1) {
                    newest.pollFirstEntry();
                }
            }
        });
        var end = knownEnd;
        for (var object : newest.values().stream().flatMap(List::stream).toList()) {
            end = Loss.attempt(() -> ObjectReader.describe(store, object.key(), object.sizeBytes()))
                    .map(ArchivedObject::end)
                    .filter(end::isBefore)
                    .orElse(end);
        }
        if (end.equals(knownEnd)) {
            return Optional.empty();
        }
        var key = new ArchiveKey(newest.firstKey(), 0, ArchiveKey.Kind.MANIFEST);
        // The rebuild replaces the sizes and times.
        var contents = new ArchiveHead.Contents(key.in(folder), 1, 0, end, 1, 0);
        return Optional.of(new ArchiveHead(start, end, Optional.empty(), key.version(), Optional.of(contents)));
    }
}
