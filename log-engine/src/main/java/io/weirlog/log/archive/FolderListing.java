package io.weirlog.log.archive;

import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;

/// The listing of one partition's folder, in eight bytes for each object.
///
/// An upload gives a page the version of its last object. So the objects of a page are normally those whose versions
/// lie after that of the previous page, and their hashes add up to the [Manifest#digest] in the page's name.
final class FolderListing {
    private final long[] hashes;
    private final NavigableMap<Long, Sum> sumsByPageVersion = new TreeMap<>();

    private record Sum(long digest, int objects) {}

    /// @param pages the pages of the manifest to compare with the listing
    FolderListing(ObjectStore store, String folder, List<Manifest.Page> pages) throws IOException {
        pages.stream()
                .filter(page -> page.key().startsWith(folder))
                .flatMap(page -> ArchiveKey.parse(page.key()).stream())
                .forEach(name -> sumsByPageVersion.put(name.version(), new Sum(0, 0)));
        var found = LongStream.builder();
        store.forEachPage(folder, page -> page.objects().forEach(object -> found.add(add(object))));
        hashes = found.build().toArray();
        Arrays.sort(hashes);
    }

    private long add(ObjectStore.Entry object) {
        var name = ArchiveKey.parse(object.key()).filter(parsed -> parsed.kind() == ArchiveKey.Kind.RECORDS);
        // A manifest does not know the size of a page itself.
        long hash = hash(object.key(), name.isPresent() ? object.sizeBytes() : 0);
        name.map(parsed -> sumsByPageVersion.ceilingKey(parsed.version()))
                .ifPresent(version -> sumsByPageVersion.computeIfPresent(
                        version, (_, sum) -> new Sum(sum.digest() + hash, sum.objects() + 1)));
        return hash;
    }

    boolean has(ArchivedObject object) {
        return has(object.key(), object.sizeBytes());
    }

    private boolean has(String key, long sizeBytes) {
        return Arrays.binarySearch(hashes, hash(key, sizeBytes)) >= 0;
    }

    /// Returns the number of a page's objects if the listing proves that the page and all of them exist.
    Optional<Integer> provenObjects(Manifest.Page page) {
        return ArchiveKey.parse(page.key())
                .filter(_ -> has(page.key(), 0))
                .flatMap(name -> Optional.ofNullable(sumsByPageVersion.get(name.version()))
                        .filter(sum -> sum.objects() > 0 && sum.digest() == name.random()))
                .map(Sum::objects);
    }

    /// This function must never change, because the names of stored pages depend on it.
    static long hash(String key, long sizeBytes) {
        var digest = UUID.nameUUIDFromBytes((key + " " + sizeBytes).getBytes(StandardCharsets.UTF_8));
        return digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
    }
}
