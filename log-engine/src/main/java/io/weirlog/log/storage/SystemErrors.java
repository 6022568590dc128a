package io.weirlog.log.storage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.HashSet;
import java.util.NoSuchElementException;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recognises operating system errors by their messages. A JDK exception has no errno, only the system's text in the
/// process's locale. So this class looks up the text of each error number with `strerror`.
final class SystemErrors {
    private static final Logger LOG = LoggerFactory.getLogger(SystemErrors.class);
    private static final int TEXT_BYTES_MAX = 1024;

    /// ENOSPC, EDQUOT.
    static final SystemErrors NO_ROOM =
            new SystemErrors(Set.of("No space left on device", "Disk quota exceeded"), 28, isLinux() ? 122 : 69);
    /// EMFILE, ENFILE.
    static final SystemErrors NO_MORE_FILES = new SystemErrors(Set.of("Too many open files"), 24, 23);
    /// EINVAL.
    static final SystemErrors INVALID_ARGUMENT = new SystemErrors(Set.of("Invalid argument"), 22);
    /// EPERM, ENOSYS: the seccomp filters of systemd and Docker refuse a call with the first, Podman's with the second.
    static final SystemErrors REFUSED_CALL =
            new SystemErrors(Set.of("Operation not permitted", "Function not implemented"), 1, isLinux() ? 38 : 78);

    private final Set<String> texts;

    /// @param known the English messages
    private SystemErrors(Set<String> known, int... numbers) {
        var all = new HashSet<>(known);
        all.addAll(textsOf(numbers));
        this.texts = Set.copyOf(all);
    }

    /// Loads the texts early, because the lookup fails once file descriptors have run out.
    static void learn() {
        LOG.debug("no room: {}, no more files: {}", NO_ROOM.texts, NO_MORE_FILES.texts);
    }

    /// Whether a message has one of the texts in it.
    boolean isIn(String message) {
        return texts.stream().anyMatch(message::contains);
    }

    private static boolean isLinux() {
        return "Linux".equals(System.getProperty("os.name"));
    }

    @SuppressWarnings("restricted") // The signature is that of the manual page.
    private static Set<String> textsOf(int... numbers) {
        var found = new HashSet<String>();
        try {
            var linker = Linker.nativeLinker();
            var strerror = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("strerror"), FunctionDescriptor.of(ADDRESS, JAVA_INT));
            for (var number : numbers) {
                found.add(text(strerror, number));
            }
        } catch (UnsupportedOperationException | IllegalCallerException | NoSuchElementException | LinkageError e) {
            LOG.warn(
                    "errors of the system are recognised in English only: {} cannot be named",
                    Arrays.toString(numbers),
                    e);
        }
        found.remove("");
        return found;
    }

    @SuppressWarnings("restricted") // Texts of the C library end with a zero.
    private static String text(MethodHandle strerror, int number) {
        try {
            var text = (MemorySegment) strerror.invokeExact(number);
            return text.reinterpret(TEXT_BYTES_MAX)
                    .getString(0, Charset.forName(System.getProperty("native.encoding", "UTF-8")));
        } catch (Throwable e) {
            LOG.warn("the system does not name its error {}", number, e);
            return "";
        }
    }
}
