package io.weirlog.log;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.function.Executable;

/// Lets the kernel refuse system calls, as the seccomp filter of a service or a container does.
///
/// A filter holds for one thread and for the threads that it starts. So the code must start no thread that outlives it.
final class RefusedCalls {
    static final int EPERM = 1;
    static final int ENOSYS = 38;

    private static final Map<String, Map<String, Integer>> NUMBERS = Map.of(
            "amd64",
            Map.of("mincore", 27, "madvise", 28, "sendfile", 40, "syncfs", 306, "copy_file_range", 326),
            "aarch64",
            Map.of("mincore", 232, "madvise", 233, "sendfile", 71, "syncfs", 267, "copy_file_range", 285));

    private static final int SET_NO_NEW_PRIVILEGES = 38;
    private static final int SET_SECCOMP = 22;
    private static final int MODE_FILTER = 2;

    private static final short LOAD_NUMBER = 0x20;
    private static final short JUMP_IF_EQUAL = 0x15;
    private static final short RETURN = 0x06;
    private static final int ALLOW = 0x7fff0000;
    private static final int FAIL = 0x00050000;

    private RefusedCalls() {}

    static void run(List<String> refused, Executable code) throws Throwable {
        run(refused, EPERM, code);
    }

    static void run(List<String> refused, int error, Executable code) throws Throwable {
        var numbers = NUMBERS.getOrDefault(System.getProperty("os.arch"), Map.of());
        assumeTrue(System.getProperty("os.name").equals("Linux") && !numbers.isEmpty(), "needs Linux on x86-64 or ARM");
        var result = new CompletableFuture<Boolean>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                install(refused.stream().map(numbers::get).toList(), error);
                code.execute();
                result.complete(true);
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
        try {
            result.get(2, TimeUnit.MINUTES);
        } catch (ExecutionException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    private static void install(List<Integer> numbers, int error) throws Throwable {
        try (var arena = Arena.ofConfined()) {
            int length = numbers.size() + 3;
            var filter = arena.allocate(JAVA_LONG, length);
            put(filter, 0, LOAD_NUMBER, 0, 0);
            for (int i = 0; i < numbers.size(); i++) {
                put(filter, 1 + i, JUMP_IF_EQUAL, numbers.size() - i, numbers.get(i));
            }
            put(filter, length - 2, RETURN, 0, ALLOW);
            put(filter, length - 1, RETURN, 0, FAIL | error);
            var program = arena.allocate(JAVA_LONG, 2);
            program.set(JAVA_SHORT, 0, (short) length);
            program.set(JAVA_LONG, 8, filter.address());
            assumeTrue(
                    prctl(SET_NO_NEW_PRIVILEGES, 1, 0) == 0 && prctl(SET_SECCOMP, MODE_FILTER, program.address()) == 0,
                    "needs seccomp filters");
        }
    }

    /// Writes a `struct sock_filter`.
    private static void put(MemorySegment filter, int index, short code, int skippedIfTrue, int value) {
        filter.set(JAVA_SHORT, 8L * index, code);
        filter.set(JAVA_BYTE, 8L * index + 2, (byte) skippedIfTrue);
        filter.set(JAVA_INT, 8L * index + 4, value);
    }

    @SuppressWarnings("restricted") // The signature is that of the manual page.
    private static int prctl(int option, long second, long third) throws Throwable {
        var linker = Linker.nativeLinker();
        var prctl = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("prctl"),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                Linker.Option.firstVariadicArg(1));
        return (int) prctl.invokeExact(option, second, third, 0L, 0L);
    }
}
