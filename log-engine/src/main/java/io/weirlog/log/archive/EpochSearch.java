package io.weirlog.log.archive;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Finds the leader epochs of a lost manifest in the batches. Epochs only rise, so a bisection reads few objects
/// besides those in which the epoch changes.
final class EpochSearch {
    private final ObjectStore store;
    private final List<ArchivedObject> objects;
    private final Consumer<Manifest.EpochStart> found;
    private final Set<ArchivedObject> unread = new LinkedHashSet<>();

    /// @param found receives offsets with their epochs, in any order. The first offset of each epoch is among them
    EpochSearch(ObjectStore store, List<ArchivedObject> objects, Consumer<Manifest.EpochStart> found) {
        this.store = store;
        this.objects = objects;
        this.found = found;
    }

    /// Returns the objects that it needed and could not read. Their epochs may be missing.
    Set<ArchivedObject> run() throws IOException {
        bisect(0, scan(0, 1), objects.size(), Optional.empty());
        return unread;
    }

    private void bisect(int from, Optional<LeaderEpoch> atFrom, int to, Optional<LeaderEpoch> atTo) throws IOException {
        if (atFrom.isPresent() && atFrom.equals(atTo)) {
            return;
        }
        if (to - from == 1) {
            var _ = scan(from, Integer.MAX_VALUE);
            return;
        }
        int middle = (from + to) >>> 1;
        var atMiddle = scan(middle, 1);
        bisect(from, atFrom, middle, atMiddle);
        bisect(middle, atMiddle, to, atTo);
    }

    /// Reads the first blocks of an object, and returns the epoch of the first sound batch.
    private Optional<LeaderEpoch> scan(int index, int blocksMax) throws IOException {
        Consumer<String> lost = _ -> unread.add(objects.get(index));
        var reader = Loss.attempt(() -> ObjectReader.open(store, objects.get(index)), lost);
        var blocks = reader.stream()
                .flatMap(open -> open.footer().blocks().stream())
                .limit(blocksMax)
                .toList();
        var epochs = new ArrayList<Manifest.EpochStart>();
        for (var block : blocks) {
            Loss.attempt(() -> epochsOf(reader.orElseThrow(), block), lost).ifPresent(epochs::addAll);
        }
        epochs.forEach(found);
        return epochs.stream().findFirst().map(Manifest.EpochStart::epoch);
    }

    private static List<Manifest.EpochStart> epochsOf(ObjectReader reader, ObjectFooter.Block block)
            throws IOException {
        var epochs = new ArrayList<Manifest.EpochStart>();
        var batches = new BatchSplitter(block.sizeBytes()) {
            @Override
            protected void end(RecordBatch header, int position) {
                int last = epochs.isEmpty() ? -1 : epochs.getLast().epoch().value();
                if (header.leaderEpoch() > last) {
                    epochs.add(new Manifest.EpochStart(
                            new LeaderEpoch(header.leaderEpoch()),
                            new Offset(Math.max(block.start().value(), header.baseOffset()))));
                }
            }
        };
        reader.copy(block, batches::accept);
        return epochs;
    }
}
