package io.weirlog.log.cache;

import io.weirlog.log.LogSlice;
import io.weirlog.log.archive.ObjectFooter.Block;
import io.weirlog.log.archive.ObjectReader;
import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which blocks are on disk. A download reserves its room first, and waits in line if there is none.
///
/// ```
/// a block is  while                                      and yields its room to
/// pinned      a slice of it is open                      nothing
/// held        its first reader may still be reading it   nothing; else readers would evict each other's blocks unread
/// spent       it was read to its end, or is long unused  every download
/// in use      otherwise                                  downloads that a reader waits for
/// ```
/// Thread-safe. No disk or store is used under the lock.
final class BlockCache {
    /// Each block keeps an index of about 1 KiB on the heap.
    private static final int BLOCKS_MAX = 8_192;
    private static final int IDLE_HOLDS = 10;

    private final CacheConfig config;
    private final BlockFiles files;
    private final Downloads downloads;
    private final LongSupplier clockMillis;
    /// The least recently used block comes first.
    private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final ArrayDeque<Request> waiting = new ArrayDeque<>();
    /// These two counters include downloads in flight, and removed blocks that are still pinned.
    private long usedBytes;
    private int usedBlocks;
    private boolean isTimerSet;
    private boolean closed;

    private record Key(String object, long position) {}

    private record Request(Key key, ObjectReader object, Block block, boolean isAhead, Downloads.Ticket ticket) {}

    BlockCache(CacheConfig config, BlockFiles files, Downloads downloads, LongSupplier clockMillis) {
        this.config = config;
        this.files = files;
        this.downloads = downloads;
        this.clockMillis = clockMillis;
    }

    /// Returns an empty slice at `upTo` if no batch begins before that.
    LogSlice read(ObjectReader object, Block block, long from, int maxBytes, long upTo) throws IOException {
        var key = new Key(object.key(), block.position());
        var entry = pin(key);
        if (entry == null) {
            throw request(key, object, block, false).obstacle();
        }
        try {
            var found = entry.stored.index().find(entry.stored.file(), from, maxBytes, upTo);
            if (found.isEmpty() || !entry.retain()) {
                return LogSlice.empty(upTo);
            }
            var run = found.get();
            entry.isFinished = run.nextOffset() == block.end().value();
            return entry.stored.file().slice(entry, run.position(), run.length(), run.baseOffset(), run.nextOffset());
        } catch (SystemLimitException e) {
            throw e; // The block is sound, and another download would add to the disk's load.
        } catch (IOException e) {
            remove(key, entry);
            throw ArchiveReadException.ofDisk(e);
        } finally {
            entry.release();
        }
    }

    /// Starts a block's download unless it is cached.
    ///
    /// @param isAhead whether no reader needs it yet
    void load(ObjectReader object, Block block, boolean isAhead) {
        var key = new Key(object.key(), block.position());
        synchronized (this) {
            if (entries.containsKey(key) || (isAhead && !hasSpareRoom(block.sizeBytes()))) {
                return;
            }
        }
        var _ = request(key, object, block, isAhead);
    }

    /// Half of the cache is left for the blocks that readers need next.
    private boolean hasSpareRoom(int bytes) {
        long now = clockMillis.getAsLong();
        long excess = usedBytes + bytes - config.bytesMax() / 2;
        for (var each = entries.values().iterator(); excess > 0 && each.hasNext(); ) {
            var entry = each.next();
            excess -= !entry.isPinned() && entry.isSpent(now) ? entry.sizeBytes : 0;
        }
        return excess <= 0 && waiting.isEmpty();
    }

    private synchronized @Nullable Entry pin(Key key) {
        var entry = entries.get(key);
        if (entry != null) {
            entry.references++;
            entry.usedMillis = clockMillis.getAsLong();
        }
        return entry;
    }

    private Download request(Key key, ObjectReader object, Block block, boolean isAhead) {
        return downloads.enqueue(key, ticket -> {
            synchronized (this) {
                waiting.add(new Request(key, object, block, isAhead, ticket));
            }
            admit();
        });
    }

    private void admit() {
        admitted().forEach(Runnable::run);
    }

    private synchronized List<Runnable> admitted() {
        List<Runnable> steps = new ArrayList<>();
        while (!waiting.isEmpty()) {
            var request = waiting.getFirst();
            int bytes = request.block().sizeBytes();
            if (request.ticket().isExpired()) {
                steps.add(request.ticket()::abandon);
            } else if (entries.containsKey(request.key())) {
                steps.add(() -> request.ticket().finish(null));
            } else if (reserve(bytes)) {
                steps.add(() -> request.ticket().run(() -> download(request), () -> cancel(bytes)));
            } else {
                awaitHolds();
                break;
            }
            waiting.removeFirst();
        }
        return steps;
    }

    private void awaitHolds() {
        if (!isTimerSet) {
            isTimerSet = true;
            var _ = downloads.after(config.holdMillis() / 8 + 1, () -> {
                synchronized (this) {
                    isTimerSet = false;
                    dropExpired();
                }
                admit();
            });
        }
    }

    /// Drops expired requests early. Otherwise a reader's retries would fail until its old request left the queue.
    private void dropExpired() {
        waiting.removeIf(request -> {
            boolean expired = request.ticket().isExpired();
            if (expired) {
                request.ticket().abandon();
            }
            return expired;
        });
    }

    private boolean reserve(int bytes) {
        long now = clockMillis.getAsLong();
        evict(bytes, entry -> entry.isSpent(now));
        evict(bytes, entry -> now >= entry.heldUntilMillis);
        if (!fits(bytes)) {
            return false;
        }
        usedBytes += bytes;
        usedBlocks++;
        return true;
    }

    private boolean fits(long bytes) {
        return usedBlocks == 0 || (bytes <= config.bytesMax() - usedBytes && usedBlocks < BLOCKS_MAX);
    }

    private synchronized void evict(long bytes, Predicate<Entry> yields) {
        for (var each = entries.values().iterator(); !fits(bytes) && each.hasNext(); ) {
            var entry = each.next();
            if (!entry.isPinned() && yields.test(entry)) {
                each.remove();
                entry.dereference();
            }
        }
    }

    private void download(Request request) throws IOException {
        BlockFiles.Stored stored;
        try {
            stored = files.download(request.object(), request.block());
        } catch (ArchiveReadException diskFailure) {
            // Evict and retry: the disk may be full below the cache's size limit, and the logs may need the space.
            long now = clockMillis.getAsLong();
            evict(Long.MAX_VALUE, entry -> entry.isSpent(now) || now >= entry.heldUntilMillis);
            stored = files.download(request.object(), request.block());
        }
        downloads.blockStored();
        synchronized (this) {
            entries.put(request.key(), new Entry(stored, request));
            if (!closed) {
                return;
            }
        }
        close();
    }

    private void cancel(int bytes) {
        free(bytes);
        admit();
    }

    private synchronized void free(int bytes) {
        usedBytes -= bytes;
        usedBlocks--;
    }

    private synchronized void remove(Key key, Entry entry) {
        if (entries.remove(key, entry)) {
            entry.dereference();
        }
    }

    synchronized long sizeBytes() {
        return usedBytes;
    }

    void close() {
        synchronized (this) {
            closed = true;
            entries.values().forEach(Entry::dereference);
            entries.clear();
        }
        files.deleteDiscarded();
    }

    private final class Entry implements LogSlice.Pin {
        private final BlockFiles.Stored stored;
        private final int sizeBytes;
        private final long heldUntilMillis;
        private long usedMillis = clockMillis.getAsLong();
        /// The map holds one reference, and each pin holds another.
        private int references = 1;
        private volatile boolean isFinished;

        Entry(BlockFiles.Stored stored, Request request) {
            this.stored = stored;
            this.sizeBytes = request.block().sizeBytes();
            this.heldUntilMillis = usedMillis + (request.isAhead() ? 0 : config.holdMillis());
        }

        boolean isPinned() {
            return references > 1;
        }

        boolean isSpent(long nowMillis) {
            return isFinished || nowMillis - usedMillis >= IDLE_HOLDS * config.holdMillis();
        }

        void dereference() {
            if (--references == 0) {
                files.discard(stored);
                free(sizeBytes);
            }
        }

        @Override
        public boolean retain() {
            synchronized (BlockCache.this) {
                return references++ > 0;
            }
        }

        @Override
        public boolean mayLackRecords() {
            return stored.index().lacksRecords();
        }

        @Override
        public void postponed() {
            isFinished = false;
        }

        @Override
        public void release() {
            Runnable next;
            synchronized (BlockCache.this) {
                dereference();
                next = closed ? files::deleteDiscarded : BlockCache.this::admit;
            }
            next.run();
        }
    }
}
