package io.weirlog.log.archive;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.Optional;
import java.util.stream.Stream;

/// A page that stands for a hole and is never stored. It counts as lost: readers fail there, sweeps skip the partition,
/// and each repair searches again. Its key has the folder and version of the lost manifest or page, which bound that
/// search. The key also encodes for which of its offsets the manifest has the right leader epochs.
enum Placeholder {
    NO_EPOCH(0x8000_0000_0000_0000L),
    LAST_EPOCH(0x8000_0000_0000_0001L),
    ALL_EPOCHS(0x8000_0000_0000_0002L);

    /// The random part of the key.
    private final long code;

    Placeholder(long code) {
        this.code = code;
    }

    static Optional<Placeholder> of(Manifest.Page page) {
        return ArchiveKey.parse(page.key())
                .flatMap(name -> Stream.of(values())
                        .filter(kind -> kind.code == name.random())
                        .findFirst());
    }

    String keyFor(String lostKey) {
        long version = ArchiveKey.parse(lostKey).orElseThrow().version();
        return new ArchiveKey(version, code, ArchiveKey.Kind.PAGE).in(ArchiveKey.folderOf(lostKey));
    }

    /// Returns the epoch of an offset, unless it was lost together with a manifest.
    static Optional<LeaderEpoch> provenEpochAt(Manifest manifest, Offset offset) {
        boolean isProven = manifest.pages().stream()
                .filter(page -> page.offsets().contains(offset))
                .allMatch(page -> switch (of(page).orElse(ALL_EPOCHS)) {
                    case NO_EPOCH -> false;
                    case LAST_EPOCH -> offset.plus(1).equals(page.end());
                    case ALL_EPOCHS -> true;
                });
        return manifest.epochAt(offset).filter(_ -> isProven);
    }
}
