package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.DamagedObjectException;
import io.weirlog.log.archive.Manifest;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Decides which objects of one partition's folder the metadata at one index need, or may still come to need (A4).
///
/// A later head names only objects that this head names, and objects that were uploaded on top of this or a later head.
/// So an object that is unused at one index is unused at all later ones.
final class ObjectsInUse {
    private final Optional<ArchiveHead> head;
    private final long index;
    private final Manifest.Source source;

    /// The sorted random parts of the referenced keys, at eight bytes per object. They are loaded on first use.
    private long @Nullable [] named;

    ObjectsInUse(Optional<ArchiveHead> head, long index, Manifest.Source source) {
        this.head = head;
        this.index = index;
        this.source = source;
    }

    /// Returns the objects that a head names in a folder into which its topic does not upload.
    static ObjectsInUse sharedBy(ArchiveHead head, Manifest.Source source) {
        return new ObjectsInUse(Optional.of(head.withVersion(Long.MAX_VALUE)), Long.MAX_VALUE, source);
    }

    /// Whether an upload of this cluster may have been, or may still be, committed after this index.
    boolean mayBeCommitted(ArchiveKey key) {
        return head.isPresent() ? key.version() >= head.get().version() : key.version() > index;
    }

    boolean isNamed(ArchiveKey key) throws IOException {
        if (named == null) {
            named = head.isPresent() ? namedBy(head.get()) : new long[0];
        }
        return Arrays.binarySearch(named, key.random()) >= 0;
    }

    private long[] namedBy(ArchiveHead known) throws IOException {
        var found = LongStream.builder();
        Consumer<String> add = key -> ArchiveKey.parse(key).ifPresent(parsed -> found.add(parsed.random()));
        var key = known.manifestKey();
        if (key.isPresent()) {
            var manifest = source.read(key.get()).from(known.start());
            if (!manifest.end().equals(known.end())) {
                throw new DamagedObjectException(key.get(), "it does not end at offset " + known.end());
            }
            add.accept(key.get());
            manifest.pages().forEach(page -> add.accept(page.key()));
            manifest.forEachObject(known.start(), source, object -> add.accept(object.key()));
        }
        return found.build().sorted().toArray();
    }
}
