package io.weirlog.replication.sync;

import io.weirlog.log.storage.Storage.FileSystemSync;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Group commit for threads that sync files on one file system. A thread that finds no sync running syncs its own
/// files. Threads that arrive meanwhile wait, and then proceed together: each with its own sync, or with one shared
/// call, whichever has recently been cheaper ([SyncChoice]).
///
/// A shared call covers all writes before it began, which includes those of every waiter. If it fails, the whole group
/// gets the failure and sharing stops for good, because a later call would not report the lost writes again.
final class SyncGroup implements Closeable {
    /// Syncs the calling thread's own writes.
    @FunctionalInterface
    interface Single {
        void sync() throws IOException;
    }

    private enum Part {
        WAITS,
        SYNCS_ITS_OWN,
        SYNCS_FOR_ALL,
        IS_DONE
    }

    /// A waiting thread, guarded by the lock. Each has its own condition, because several hundred may wait.
    private final class Waiter {
        final Condition changed = lock.newCondition();
        Part part = Part.WAITS;
        Optional<Throwable> failure = Optional.empty();
        List<Waiter> others = List.of();

        void takes(Part news) {
            part = news;
            changed.signal();
        }
    }

    private final FileSystemSync fileSystem;
    /// Held for moments only, never while the disk works.
    private final ReentrantLock lock = new ReentrantLock();

    private final SyncChoice choice = new SyncChoice(1);
    private final List<Waiter> waiting = new ArrayList<>();
    private int underWay;
    private boolean broken;

    SyncGroup(FileSystemSync fileSystem) {
        this.fileSystem = fileSystem;
    }

    /// Returns once the calling thread's writes that `single` would sync are durable.
    void sync(Single single) throws IOException {
        var own = new Waiter();
        switch (takePart(own)) {
            case SYNCS_ITS_OWN -> syncOwn(single);
            case SYNCS_FOR_ALL -> syncForAll(own);
            case IS_DONE -> {
                if (own.failure.isPresent()) {
                    throw new IOException("a sync for many files failed", own.failure.get());
                }
            }
            case WAITS -> throw new IllegalStateException("it has waited in vain");
        }
    }

    /// Makes the shared call at once. Returns false if sharing has stopped, or if a running call could take the error.
    boolean syncAll() throws IOException {
        lock.lock();
        try {
            if (broken || underWay > 0) {
                return false;
            }
            underWay = 1;
        } finally {
            lock.unlock();
        }
        syncForAll(new Waiter());
        return true;
    }

    private Part takePart(Waiter own) {
        lock.lock();
        try {
            if (underWay == 0) {
                underWay = 1;
                return Part.SYNCS_ITS_OWN;
            }
            waiting.add(own);
            while (own.part == Part.WAITS) {
                own.changed.awaitUninterruptibly(); // Like any sync, this waits as long as the disk takes.
            }
            return own.part;
        } finally {
            lock.unlock();
        }
    }

    private void syncOwn(Single single) throws IOException {
        long begin = System.nanoTime();
        try {
            single.sync();
        } finally {
            end(() -> choice.oneTook(System.nanoTime() - begin));
        }
    }

    private void syncForAll(Waiter own) throws IOException {
        long begin = System.nanoTime();
        Optional<Throwable> failure = Optional.empty();
        try {
            fileSystem.sync();
        } catch (Throwable e) {
            // Pass on every kind of failure: the other threads must not assume that their files are durable.
            failure = Optional.of(e);
            throw e;
        } finally {
            var told = failure;
            end(() -> {
                choice.allTook(System.nanoTime() - begin);
                broken |= told.isPresent();
                for (var other : own.others) {
                    other.failure = told;
                    other.takes(Part.IS_DONE);
                }
            });
        }
    }

    private void end(Runnable news) {
        lock.lock();
        try {
            news.run();
            underWay--;
            if (underWay == 0 && !waiting.isEmpty()) {
                begin(List.copyOf(waiting));
                waiting.clear();
            }
        } finally {
            lock.unlock();
        }
    }

    private void begin(List<Waiter> group) {
        if (!broken && choice.isShared(group.size())) {
            underWay = 1;
            group.getFirst().others = group.subList(1, group.size());
            group.getFirst().takes(Part.SYNCS_FOR_ALL);
        } else {
            underWay = group.size();
            group.forEach(waiter -> waiter.takes(Part.SYNCS_ITS_OWN));
        }
    }

    /// Returns the number of threads that wait for a running sync.
    int waiting() {
        lock.lock();
        try {
            return waiting.size();
        } finally {
            lock.unlock();
        }
    }

    /// Closes the shared sync. From now on each thread syncs its own files.
    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            broken = true;
        } finally {
            lock.unlock();
        }
        fileSystem.close();
    }
}
