package io.weirlog.log.storage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls `syncfs(2)`, which reports each error since its descriptor was opened only once. So this class uses one
/// descriptor and allows one call at a time.
///
/// It is used only where it reports errors reliably. Linux hides failed writes before 5.8, and a failed journal before
/// 5.17. btrfs reports success after it has stopped writing, and network or user-space file systems may too. So does
/// ext4 before Linux 6.13, but an fsync fails there. On those kernels each call is followed by an fsync of the
/// directory, which costs one more flush of the disk's cache.
public final class LinuxFileSystemSync implements Storage.FileSystemSync {
    private static final Logger LOG = LoggerFactory.getLogger(LinuxFileSystemSync.class);
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");
    private static final Kernel KERNEL_MIN = new Kernel(5, 17);
    private static final Kernel TELLS_OF_STOPPED_EXT4 = new Kernel(6, 13);
    /// O_RDONLY, which has the same value on every architecture, unlike other flags.
    private static final int READ_ONLY = 0;

    private final Path directory;
    private final Calls calls;
    private final int descriptor;
    /// Whether `syncfs` may report success although the file system has stopped writing.
    private final boolean mustAskAgain;
    private boolean closed;

    private record Kernel(int major, int minor) {
        /// @param version the kernel version as `uname -r` prints it
        static Optional<Kernel> of(String version) {
            var numbers = version.split("[^0-9]+", 3);
            try {
                return Optional.of(new Kernel(
                        Integer.parseInt(numbers[0]), numbers.length > 1 ? Integer.parseInt(numbers[1]) : 0));
            } catch (NumberFormatException e) {
                return Optional.empty();
            }
        }

        boolean isAtLeast(Kernel other) {
            return major > other.major || (major == other.major && minor >= other.minor);
        }
    }

    private LinuxFileSystemSync(Path directory, Calls calls, boolean mustAskAgain) throws IOException {
        this.directory = directory;
        this.calls = calls;
        this.mustAskAgain = mustAskAgain;
        this.descriptor = calls.open(directory);
    }

    /// Returns empty where `syncfs` is unreliable. Syncs once at the start, so that failures of earlier writes are not
    /// attributed to the logs.
    static Optional<Storage.FileSystemSync> open(Path directory) throws IOException {
        var version = System.getProperty("os.version");
        var type = Files.getFileStore(directory).type();
        if (!isReliable(System.getProperty("os.name"), version) || !FILE_SYSTEMS.contains(type)) {
            return Optional.empty();
        }
        var calls = Calls.find();
        if (calls.isEmpty()) {
            return Optional.empty();
        }
        var opened = new LinuxFileSystemSync(directory.toAbsolutePath(), calls.get(), mustAskAgain(type, version));
        try {
            opened.sync();
            return Optional.of(opened);
        } catch (IOException e) {
            LOG.warn("{}: each file is synced separately, because syncfs is refused or has failed", directory, e);
            opened.close();
            return Optional.empty();
        }
    }

    /// @param version the kernel version as `uname -r` prints it
    public static boolean isReliable(String system, String version) {
        return system.toLowerCase(Locale.ROOT).equals("linux")
                && Kernel.of(version)
                        .filter(kernel -> kernel.isAtLeast(KERNEL_MIN))
                        .isPresent();
    }

    public static boolean mustAskAgain(String fileSystem, String version) {
        return fileSystem.equals("ext4")
                && Kernel.of(version)
                        .filter(kernel -> kernel.isAtLeast(TELLS_OF_STOPPED_EXT4))
                        .isEmpty();
    }

    /// Holds the lock, so that one call cannot consume an error that another must see.
    @Override
    public synchronized void sync() throws IOException {
        if (closed) {
            throw new IOException("the file system of " + directory + " is synced after the end");
        }
        calls.sync(calls.syncfs(), "syncfs", descriptor, directory);
        if (mustAskAgain) {
            calls.sync(calls.fsync(), "fsync", descriptor, directory);
        }
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            calls.close(descriptor);
        }
    }

    /// The C library functions that this class calls.
    private record Calls(
            MethodHandle open, MethodHandle syncfs, MethodHandle fsync, MethodHandle close, MethodHandle strerror) {
        private static final int MESSAGE_BYTES_MAX = 256;
        private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
        private static final Linker.Option ERROR = Linker.Option.captureCallState("errno");

        @SuppressWarnings("restricted") // The signatures are those of the manual pages.
        static Optional<Calls> find() {
            try {
                var linker = Linker.nativeLinker();
                var library = linker.defaultLookup();
                return Optional.of(new Calls(
                        linker.downcallHandle(
                                library.findOrThrow("open"),
                                FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
                                ERROR,
                                Linker.Option.firstVariadicArg(2)),
                        linker.downcallHandle(
                                library.findOrThrow("syncfs"), FunctionDescriptor.of(JAVA_INT, JAVA_INT), ERROR),
                        linker.downcallHandle(
                                library.findOrThrow("fsync"), FunctionDescriptor.of(JAVA_INT, JAVA_INT), ERROR),
                        linker.downcallHandle(
                                library.findOrThrow("close"), FunctionDescriptor.of(JAVA_INT, JAVA_INT), ERROR),
                        linker.downcallHandle(
                                library.findOrThrow("strerror"), FunctionDescriptor.of(ADDRESS, JAVA_INT))));
            } catch (UnsupportedOperationException | IllegalCallerException | NoSuchElementException e) {
                LOG.warn("syncfs cannot be called: each file is synced separately", e);
                return Optional.empty();
            }
        }

        int open(Path directory) throws IOException {
            try (var arena = Arena.ofConfined()) {
                var state = arena.allocate(STATE);
                var name = arena.allocateFrom(directory.toString());
                return check((int) open.invokeExact(state, name, READ_ONLY), state, "open", directory);
            } catch (Throwable e) {
                throw failure(e);
            }
        }

        void sync(MethodHandle function, String name, int descriptor, Path directory) throws IOException {
            try (var arena = Arena.ofConfined()) {
                var state = arena.allocate(STATE);
                check((int) function.invokeExact(state, descriptor), state, name, directory);
            } catch (Throwable e) {
                throw failure(e);
            }
        }

        void close(int descriptor) {
            try (var arena = Arena.ofConfined()) {
                var _ = (int) close.invokeExact(arena.allocate(STATE), descriptor);
            } catch (Throwable e) {
                throw new IllegalStateException("a descriptor cannot be closed", e);
            }
        }

        @SuppressWarnings("restricted") // Messages of the C library are short and end with a zero.
        private int check(int result, MemorySegment state, String call, Path directory) throws Throwable {
            if (result < 0) {
                var message = (MemorySegment) strerror.invokeExact(state.get(JAVA_INT, 0));
                throw new IOException(call + " of " + directory + ": "
                        + message.reinterpret(MESSAGE_BYTES_MAX).getString(0));
            }
            return result;
        }

        /// A method handle may throw anything.
        private static IOException failure(Throwable thrown) {
            return thrown instanceof IOException e ? e : new IOException(thrown);
        }
    }
}
