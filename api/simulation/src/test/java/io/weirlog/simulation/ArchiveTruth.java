package io.weirlog.simulation;

import io.weirlog.common.ArchiveHead;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.simulation.LogContent.Entry;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The committed content of one partition's folder in the store.
final class ArchiveTruth {
    /// Everything that heads have named since the archive began, by offset.
    final NavigableMap<Long, Entry> records = new TreeMap<>();

    Optional<ArchiveHead> head = Optional.empty();
    List<ArchivedObject> objects = List.of();
    /// The head's manifest, pages and objects.
    List<String> keys = List.of();
    /// A user has given up the records before this offset, by a deletion or by switching the archive off.
    long releasedEnd;
    /// The end of the longest log that a replica has had.
    long writtenEnd;

    /// The range of the last head of a lost history. Replicas have deleted their copies by it.
    long lostStart;

    long lostEnd;

    /// The objects of the last head of a lost history.
    List<ArchivedObject> lostObjects = List.of();
    /// The highest start of a log whose broker knew of no recovery. Local retention was free to delete up to here.
    long trimmedEnd;

    private final boolean switches;

    ArchiveTruth(boolean switches) {
        this.switches = switches;
    }

    long start() {
        return head.map(known -> known.start().value()).orElse(0L);
    }

    long end() {
        return head.map(known -> known.end().value()).orElse(0L);
    }

    /// Readers may miss the records before this offset. While the archive is off, records go without a head.
    long goneEnd() {
        return Math.max(Math.max(start(), lostStart), switches ? releasedEnd : 0);
    }

    /// The metadata go back to an older head. Its records are read again, because the lost history may have switched
    /// the archive off, or replaced a backup.
    void rollBack(Optional<ArchiveHead> older, ObjectStore store) {
        lostStart = goneEnd();
        lostEnd = end();
        lostObjects = objects;
        release(lostStart);
        head = older;
        objects = older.map(known -> StoredHead.read(store, known).objects()).orElse(List.of());
        records.tailMap(start()).clear();
        objects.forEach(object -> StoredHead.forEachBatch(
                store,
                object,
                (batch, _) ->
                        LogContent.visit(batch, Math.max(start(), object.start().value()), end(), records::put)));
    }

    /// A late broker's log is chosen or adopted after the cluster has left the folder with its earlier records.
    void leaveInFormerFolder(long logStart) {
        if (logStart > end()) {
            lostStart = Math.max(lostStart, Math.min(logStart, lostEnd));
            release(lostStart);
        }
    }

    void release(long end) {
        releasedEnd = Math.max(releasedEnd, end);
    }
}
