package io.weirlog.log.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Checks that the store has the objects that a head refers to. It blocks, changes nothing, and needs no cluster. A
/// failure of the store is thrown, and never counts as a loss.
///
/// A run holds the manifest, one page, and eight bytes for each object in the partition's folder.
public final class ArchiveCheck {
    /// Up to this many objects that the listing lacks are also requested, to distinguish missing from damaged ones.
    private static final int PROBES_MAX = 100;

    /// Blocks per request in the check before a deletion. With only one, deletions would be slower than uploads.
    private static final int DELETION_REQUEST_BLOCKS = 4;

    public enum Depth {
        /// Compares keys and sizes with the listing. It reads a page only if the listing differs from its digest.
        LISTING,
        /// Compares with the listing, and reads every page.
        PAGES,
        /// Reads every page and footer.
        FOOTERS,
        /// Reads and validates every byte.
        CONTENT
    }

    /// Receives the findings in the order of their offsets.
    @FunctionalInterface
    public interface Listener {
        void lost(Loss loss);

        /// Reports the number and size of newly checked objects, whether intact or not.
        default void checked(long objects, long bytes) {}

        /// Reports records that were given up earlier.
        default void gap(OffsetRange offsets) {}
    }

    @FunctionalInterface
    private interface BlockCheck {
        void run(ObjectReader reader) throws IOException;
    }

    private final ObjectStore store;
    private final Manifest.Source source;
    private final Depth depth;
    private final Listener listener;
    private final BlockCheck blockCheck;

    public ArchiveCheck(ObjectStore store, Depth depth, Listener listener) {
        this(store, depth, listener, reader -> validate(reader, reader.footer().blocks(), 1));
    }

    private ArchiveCheck(ObjectStore store, Depth depth, Listener listener, BlockCheck blockCheck) {
        this.store = store;
        this.source = Manifest.Source.of(store);
        this.depth = depth;
        this.listener = listener;
        this.blockCheck = blockCheck;
    }

    /// Validates the offsets that a log is about to delete from its front. An object is read whole before its first
    /// records go, because its repair needs them all. Later deletions read only their own blocks.
    public static void beforeDeletion(ObjectStore store, ArchiveHead head, OffsetRange offsets, Listener listener)
            throws IOException {
        BlockCheck check = reader -> {
            boolean isWhole = !offsets.from().isAfter(reader.footer().start())
                    || !offsets.from().isAfter(head.start());
            var blocks = reader.footer().blocks().stream()
                    .filter(block -> isWhole || offsets.overlaps(new OffsetRange(block.start(), block.end())))
                    .toList();
            validate(reader, blocks, DELETION_REQUEST_BLOCKS);
        };
        new ArchiveCheck(store, Depth.CONTENT, listener, check).run(head, offsets);
    }

    private static void validate(ObjectReader reader, List<ObjectFooter.Block> blocks, int requestBlocks)
            throws IOException {
        for (int i = 0; i < blocks.size(); i += requestBlocks) {
            reader.copy(blocks.subList(i, Math.min(blocks.size(), i + requestBlocks)), _ -> {});
        }
    }

    /// Checks a whole head. The objects behind a lost manifest or page stay unchecked.
    public void run(ArchiveHead head) throws IOException {
        if (head.contents().isPresent()) {
            run(head, new OffsetRange(head.start(), head.end()));
        }
    }

    /// Checks the manifest, pages and objects that cover these offsets.
    public void run(ArchiveHead head, OffsetRange offsets) throws IOException {
        run(head, List.of(offsets));
    }

    /// Checks the manifest, pages and objects that cover several ranges, each only once.
    public void run(ArchiveHead head, List<OffsetRange> ranges) throws IOException {
        if (head.contents().isEmpty() || ranges.isEmpty()) {
            return;
        }
        var all = new OffsetRange(head.start(), head.end());
        var manifest = Loss.attempt(
                () -> source.read(head),
                problem -> listener.lost(new Loss(head.manifestKey().orElseThrow(), all, problem)));
        if (manifest.isPresent()) {
            var run = new Run(
                    head.start(),
                    manifest.get().pages(),
                    offsets -> offsets.overlaps(all) && ranges.stream().anyMatch(offsets::overlaps));
            for (var page : manifest.get().pages()) {
                run.check(page);
            }
            for (var entry : manifest.get().entries()) {
                run.check(entry.object());
            }
        }
    }

    /// Checks the objects of a draft. Its holes are reported as gaps.
    public void run(ManifestDraft draft) throws IOException {
        run(draft, List.of(OffsetRange.of(0, Long.MAX_VALUE)));
    }

    /// Checks the objects of a draft that have any of these offsets.
    public void run(ManifestDraft draft, List<OffsetRange> ranges) throws IOException {
        var run = new Run(draft.start(), List.of(), offsets -> ranges.stream().anyMatch(offsets::overlaps));
        for (var object : draft.objects()) {
            run.check(object);
        }
    }

    private final class Run {
        private final Offset start;
        private final List<Manifest.Page> pages;
        private final Predicate<OffsetRange> wanted;

        /// A restored topic has objects in the folders of former clusters.
        private final Map<String, FolderListing> listings = new HashMap<>();

        private int probes;

        Run(Offset start, List<Manifest.Page> pages, Predicate<OffsetRange> wanted) {
            this.start = start;
            this.pages = pages;
            this.wanted = wanted;
        }

        void check(Manifest.Page page) throws IOException {
            if (!wanted.test(page.offsets())) {
                return;
            }
            var proven = depth == Depth.LISTING ? listing(page.key()).provenObjects(page) : Optional.<Integer>empty();
            if (proven.isPresent()) {
                listener.checked(proven.get(), page.sizeBytes());
                return;
            }
            var entries = Loss.attempt(() -> page.entries(source), problems(page.key(), page.offsets()));
            for (var entry : entries.orElse(List.of())) {
                check(entry.object());
            }
        }

        void check(ArchivedObject object) throws IOException {
            if (!wanted.test(object.offsets())) {
                return;
            }
            if (object.isGap()) {
                listener.gap(object.offsets());
                return;
            }
            var problems = problems(object.key(), object.offsets());
            boolean lists = depth == Depth.LISTING || depth == Depth.PAGES;
            if (!lists || !listing(object.key()).has(object)) {
                if (lists && ++probes > PROBES_MAX) {
                    problems.accept(
                            "the store lists no object " + object.key() + " of " + object.sizeBytes() + " bytes");
                } else {
                    var _ = Loss.attempt(() -> read(object), problems);
                }
            }
            listener.checked(1, object.sizeBytes());
        }

        private ObjectReader read(ArchivedObject object) throws IOException {
            var reader = ObjectReader.open(store, object);
            if (depth == Depth.CONTENT) {
                blockCheck.run(reader);
            }
            return reader;
        }

        private Consumer<String> problems(String key, OffsetRange offsets) {
            return problem -> listener.lost(Loss.from(start, key, offsets, problem));
        }

        private FolderListing listing(String key) throws IOException {
            var folder = ArchiveKey.folderOf(key);
            var listing = listings.get(folder);
            if (listing == null) {
                listing = new FolderListing(store, folder, pages);
                listings.put(folder, listing);
            }
            return listing;
        }
    }
}
