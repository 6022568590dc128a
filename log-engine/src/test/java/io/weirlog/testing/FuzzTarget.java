package io.weirlog.testing;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// A parser that `./check fuzz` feeds with mutations of its seeds. A subclass is named `<Parser>FuzzTargetTest`. It is
/// also a quick test of the seeds, and of the earlier findings in `src/test/resources/fuzz/<parser>/`.
public abstract class FuzzTarget {
    /// Inputs have at most 16 KiB, so only a parser that trusts a claimed size allocates this much.
    private static final long ALLOCATED_BYTES_MAX = 32 << 20;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /// Returns valid inputs.
    protected abstract List<byte[]> seeds() throws Exception;

    /// Repairs the input's checksums, parses it, and uses the result as the product does. Any exception is a finding.
    ///
    /// @return false if the parser has refused the input with its typed error
    protected abstract boolean accepts(byte[] input) throws Exception;

    final void check(byte[] input) throws Exception {
        if (allocatedBytes(input) > ALLOCATED_BYTES_MAX) {
            // The first run may have loaded classes.
            long bytes = allocatedBytes(input);
            assertTrue(bytes <= ALLOCATED_BYTES_MAX, input.length + " bytes of input allocate " + bytes);
        }
    }

    private long allocatedBytes(byte[] input) throws Exception {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        accepts(input.clone());
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    /// Returns an input whose first byte chooses among a target's formats or options.
    protected static byte[] choosing(int choice, byte[] content) {
        return ByteBuffer.allocate(1 + content.length)
                .put((byte) choice)
                .put(content)
                .array();
    }

    protected static int choice(byte[] input, int choices) {
        return input.length == 0 ? 0 : Byte.toUnsignedInt(input[0]) % choices;
    }

    protected static byte[] content(byte[] input) {
        return Arrays.copyOfRange(input, Math.min(1, input.length), input.length);
    }

    /// A wrong repair of checksums would stop all mutations at the parser's first check.
    @Test
    protected final void eachSeedIsAccepted() throws Exception {
        var seeds = seeds();
        assertFalse(seeds.isEmpty());
        for (var seed : seeds) {
            assertTrue(accepts(seed.clone()), () -> HexFormat.of().formatHex(seed));
        }
    }

    @TestFactory
    protected final List<DynamicTest> earlierFindingsStayMended() throws IOException {
        var parser = getClass().getSimpleName().replace("FuzzTargetTest", "").toLowerCase(Locale.ROOT);
        var folder = Path.of("src/test/resources/fuzz", parser);
        try (var files = Files.exists(folder) ? Files.list(folder) : Stream.<Path>empty()) {
            return files.sorted()
                    .map(file -> DynamicTest.dynamicTest(
                            file.toString(),
                            () -> assertTimeoutPreemptively(
                                    Duration.ofSeconds(20), () -> check(Files.readAllBytes(file)))))
                    .toList();
        }
    }
}
