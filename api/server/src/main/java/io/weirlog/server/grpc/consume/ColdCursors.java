package io.weirlog.server.grpc.consume;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/// The cursors of a Consume stream whose next records are not in the page cache. Their records are loaded aside, so
/// that the stream's other partitions, commits and heartbeats do not wait for the disk. A stream loads for one cursor
/// at a time, so it gets the same share of a disk however many partitions it has.
///
/// Used on the stream's sequential executor only.
final class ColdCursors {
    private final PartitionReader reader;
    private final ConsumeStream stream;
    private final Consumer<Cursor> loaded;
    private final ArrayDeque<Cursor> waiting = new ArrayDeque<>();
    private boolean loading;

    /// @param loaded takes a cursor back
    ColdCursors(PartitionReader reader, ConsumeStream stream, Consumer<Cursor> loaded) {
        this.reader = reader;
        this.stream = stream;
        this.loaded = loaded;
    }

    void add(Cursor cursor) {
        cursor.queued = true;
        waiting.add(cursor);
    }

    void remove(Cursor cursor) {
        waiting.remove(cursor);
    }

    /// Returns whether [#loadNext] has work.
    boolean areDue() {
        return !loading && !waiting.isEmpty();
    }

    void loadNext(int bytesMax) {
        while (areDue()) {
            var cursor = waiting.remove();
            if (cursor.wantsData()) {
                load(cursor, bytesMax);
            } else {
                cursor.queued = false;
            }
        }
    }

    /// The cursor reads again afterwards, because its position and the client's credit may change meanwhile.
    private void load(Cursor cursor, int bytesMax) {
        loading = true;
        var _ = reader.prefetch(cursor, bytesMax)
                .whenComplete((_, _) -> stream.execute(() -> {
                    loading = false;
                    cursor.queued = false;
                    cursor.prefetched = true;
                    loaded.accept(cursor);
                }));
    }
}
