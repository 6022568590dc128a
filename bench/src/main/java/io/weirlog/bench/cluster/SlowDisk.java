package io.weirlog.bench.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Models one node's disk with `bench/programs/slow-disk.c`: an uncached 256 KiB of one topic take 5 ms, in one queue.
public final class SlowDisk {
    private static final long COMPILER_SECONDS_MAX = 120;
    // These are the positions in the library's `struct state`.
    private static final int SYNC_NANOS_AT = 0;
    private static final int SYNCS_AT = 8;
    private static final int READ_BYTES_AT = 16;
    private static final int STATE_BYTES = 24;

    private final Path state;

    /// Compiles the library, which the node loads from its next start on.
    ///
    /// @param topic the topic with slow reads; empty if only syncs are to be slow
    public SlowDisk(Nodes nodes, int id, String topic) throws IOException, InterruptedException {
        var source = WeirlogNodes.launcher().resolveSibling("bench/programs/slow-disk.c");
        var library = nodes.folder().resolve("slow-disk-" + id + ".so").toString();
        var compile = List.of("cc", "-O2", "-shared", "-fPIC", "-o", library, source.toString());
        NodeProcess.start(compile, Map.of(), nodes.folder().resolve("cc.out")).awaitEnd(COMPILER_SECONDS_MAX);
        state = Files.write(nodes.folder().resolve("slow-disk-" + id), new byte[STATE_BYTES]);
        nodes.setEnvironment(
                id,
                Map.of(
                        "LD_PRELOAD",
                        library,
                        "SLOW_DISK_STATE",
                        state.toString(),
                        "SLOW_DISK_PATHS",
                        topic.isEmpty() ? "" : "*/" + topic + "-*.log"));
    }

    /// Lets each further sync of any file occupy the disk for this long.
    public void delaySyncs(Duration delay) throws IOException {
        var field = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        try (var file = FileChannel.open(state, StandardOpenOption.WRITE)) {
            file.write(field.putLong(0, delay.toNanos()), SYNC_NANOS_AT);
        }
    }

    public long syncs() throws IOException {
        return field(SYNCS_AT);
    }

    /// Returns the bytes that have waited for the disk.
    public long readBytes() throws IOException {
        return field(READ_BYTES_AT);
    }

    private long field(int position) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(state))
                .order(ByteOrder.nativeOrder())
                .getLong(position);
    }
}
