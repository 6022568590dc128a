package io.weirlog.replication;

import static io.weirlog.fixture.Proxies.forward;
import static io.weirlog.fixture.Proxies.proxy;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// The real file system, of which directories can be told to fail: every write and sync, and every opening, of what is
/// below them.
public final class FailingStorage {
    private static final Set<String> OPENING =
            Set.of("openForRead", "openForWrite", "openNote", "list", "syncDirectory");

    private final Storage real = new FileStorage();
    private final Set<Path> failing = ConcurrentHashMap.newKeySet();
    private final Set<Path> unreadableOnce = ConcurrentHashMap.newKeySet();
    private final Set<Path> full = ConcurrentHashMap.newKeySet();

    private static final String NO_FILE = "/";
    private volatile String heldFiles = NO_FILE;
    private final CountDownLatch held = new CountDownLatch(1);
    private final CountDownLatch goesOn = new CountDownLatch(1);

    /// Nobody who asks for something below them gets an answer.
    private final Set<Path> silent = ConcurrentHashMap.newKeySet();

    private final CountDownLatch asked = new CountDownLatch(1);
    private final CountDownLatch answers = new CountDownLatch(1);

    private final AtomicInteger fileSystemSyncs = new AtomicInteger();
    private volatile boolean failFileSystemSyncs;
    private volatile Optional<String> threadsWithoutFiles = Optional.empty();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicInteger failingMaps = new AtomicInteger();

    public Storage storage() {
        return proxy(Storage.class, (_, method, arguments) -> {
            if (arguments == null) {
                return method.invoke(real);
            }
            var path = (Path) arguments[0];
            if (!method.getName().equals("exists")) {
                awaitAnswer(path);
                check(path);
            }
            if (mayNotOpen() && OPENING.contains(method.getName())) {
                refused.incrementAndGet();
                throw new SystemLimitException(path + ": too many open files (ulimit -n)", new IOException());
            }
            if (method.getName().equals("fileSystemSync")) {
                return Optional.of(new CountingSync());
            }
            var result = forward(method, real, arguments);
            return switch (result) {
                case Storage.WritableFile file -> watched(path, file);
                case Storage.ReadableFile file -> path.toString().endsWith(".log") ? counted(path, file) : file;
                case null, default -> result;
            };
        });
    }

    private Storage.ReadableFile counted(Path path, Storage.ReadableFile file) {
        return proxy(Storage.ReadableFile.class, (_, method, arguments) -> {
            if (method.getName().equals("read")) {
                reads.incrementAndGet();
                if (unreadableOnce.remove(path)) {
                    refused.incrementAndGet();
                    throw new IOException("Input/output error");
                }
            }
            if (method.getName().equals("map") && failingMaps.getAndDecrement() > 0) {
                throw new InternalError("a mapped page cannot be read");
            }
            return forward(method, file, arguments);
        });
    }

    void failNextRead(Path segment) {
        unreadableOnce.add(segment);
    }

    /// Makes the next scans of segments meet a read error.
    void failScans(int count) {
        failingMaps.set(count);
    }

    /// Returns the number of reads from segments.
    int reads() {
        return reads.get();
    }

    /// Does not go to the disk: no test turns the power off.
    private final class CountingSync implements Storage.FileSystemSync {
        @Override
        public void sync() throws IOException {
            fileSystemSyncs.incrementAndGet();
            if (failFileSystemSyncs) {
                throw new IOException("Input/output error");
            }
        }

        @Override
        public void close() {}
    }

    public int fileSystemSyncs() {
        return fileSystemSyncs.get();
    }

    public void failFileSystemSyncs() {
        failFileSystemSyncs = true;
    }

    private Storage.WritableFile watched(Path path, Storage.WritableFile file) {
        return proxy(Storage.WritableFile.class, (_, method, arguments) -> {
            if (method.getName().equals("syncData")) {
                awaitDisk(path);
            }
            if (method.getName().startsWith("write") || method.getName().equals("syncData")) {
                awaitAnswer(path);
                check(path);
            }
            if (method.getName().startsWith("write") && full.stream().anyMatch(path::startsWith)) {
                throw new IOException("No space left on device");
            }
            return forward(method, file, arguments);
        });
    }

    private void awaitDisk(Path path) throws InterruptedException {
        if (String.valueOf(path.getFileName()).startsWith(heldFiles)) {
            held.countDown();
            goesOn.await();
        }
    }

    private void awaitAnswer(Path path) throws InterruptedException {
        if (silent.stream().anyMatch(path::startsWith)) {
            asked.countDown();
            answers.await();
        }
    }

    /// From now on the disk gives no answer, neither a good nor a bad one.
    public void silence(Path path) {
        silent.add(path);
    }

    /// Returns once somebody waits for such a disk.
    public void awaitAsked() throws InterruptedException {
        assertTrue(asked.await(20, TimeUnit.SECONDS));
    }

    public void answer() {
        silent.clear();
        answers.countDown();
    }

    private void check(Path path) throws IOException {
        if (failing.stream().anyMatch(path::startsWith)) {
            refused.incrementAndGet();
            throw new IOException("Input/output error");
        }
    }

    /// From now on no file and no directory can be opened (EMFILE) by threads whose names begin so.
    void noMoreFiles(String threads) {
        threadsWithoutFiles = Optional.of(threads);
    }

    void filesAgain() {
        threadsWithoutFiles = Optional.empty();
    }

    private boolean mayNotOpen() {
        return threadsWithoutFiles
                .filter(Thread.currentThread().getName()::startsWith)
                .isPresent();
    }

    /// Returns the number of calls that met the limit of open files, a failing directory or a failing read.
    int refused() {
        return refused.get();
    }

    /// From now on whoever syncs a file whose name begins so waits for the disk.
    public void hold(String names) {
        heldFiles = names;
    }

    /// Those who wait go on waiting.
    void holdNoMore() {
        heldFiles = NO_FILE;
    }

    public void awaitHeld() throws InterruptedException {
        assertTrue(held.await(20, TimeUnit.SECONDS));
    }

    public void letGo() {
        heldFiles = NO_FILE;
        goesOn.countDown();
    }

    /// From now on there is no room for a byte more.
    void fill(Path directory) {
        full.add(directory);
    }

    void makeRoom(Path directory) {
        full.remove(directory);
    }

    public void mend(Path directory) {
        failing.remove(directory);
    }

    public void fail(Path directory) {
        failing.add(directory);
    }
}
