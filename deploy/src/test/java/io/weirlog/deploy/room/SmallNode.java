package io.weirlog.deploy.room;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Run;
import io.weirlog.fixture.FreePorts;
import io.weirlog.memory.Holder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One `weirlog server` process with a fixed heap. The first `OutOfMemoryError` ends it, even one that it would catch.
///
/// `-Dweirlog.room.java=-XX:+UseSerialGC` gives its JVM further options. `-Dweirlog.room.histograms=FOLDER` keeps the
/// class histogram of each measurement, and the node's output.
final class SmallNode implements AutoCloseable {
    /// The deadline of each wait. A node with a full heap is slow, and a busy machine is no fault.
    static final Duration PATIENCE = Duration.ofMinutes(4);

    private static final String HOST = "127.0.0.1";
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    private static final Pattern CHARGE =
            Pattern.compile("weirlog_room_heap_used_bytes\\{.*holder=\"(\\w+)\".*} (\\S+)");

    final long heapBytes;

    private final List<Integer> ports = FreePorts.next(5);
    private final List<String> settings;
    private @Nullable Run run;

    /// @param more settings as `key=value`
    SmallNode(Path folder, int heapMib, String... more) {
        heapBytes = (long) heapMib << 20;
        settings = new ArrayList<>(List.of(
                "cluster.id=small",
                "data.dir=" + folder,
                "client.host=" + HOST,
                "client.port=" + ports.get(0),
                "kafka.port=" + ports.get(1),
                "http.port=" + ports.get(2),
                "internal.port=" + ports.get(3),
                "raft.port=" + ports.get(4),
                "schemas.port=0",
                "client.max.connections.per.address=20000",
                // A busy machine is no fault of the node's.
                "broker.session.timeout.ms=30000",
                "controller.broken.stream.grace.ms=30000",
                "client.silence.timeout=1h",
                "disk.timeout.ms=120000",
                "slow.request.ms=0"));
        settings.addAll(List.of(more));
    }

    /// @param prefix the words before the command
    void start(List<String> prefix) throws InterruptedException {
        var builder = Run.serverBuilder(settings);
        builder.command().addAll(0, prefix);
        builder.environment().remove("WEIRLOG_HTTP_PORT");
        builder.environment()
                .put(
                        "WEIRLOG_JAVA_OPTS",
                        "-Xmx" + heapBytes + " -XX:TieredStopAtLevel=1 -XX:+ExitOnOutOfMemoryError "
                                + System.getProperty("weirlog.room.java", ""));
        run = Run.of(builder);
        var _ = run.line(line -> line.startsWith("ready "), PATIENCE.toSeconds());
    }

    Run run() {
        return Objects.requireNonNull(run);
    }

    void kill() throws InterruptedException {
        assertSound();
        run().kill();
        keep("output", run().lines());
    }

    void stop() throws InterruptedException {
        assertSound();
        run().terminate();
        int code = run().exitCode(PATIENCE.toSeconds());
        assertTrue(code == 0 || code == 143, () -> "exit code " + code + ":\n" + lastOutput());
    }

    void assertSound() {
        assertTrue(run().isAlive(), this::lastOutput);
        assertFalse(run().output().contains("OutOfMemoryError"), this::lastOutput);
    }

    private String lastOutput() {
        var lines = run().lines();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
    }

    ManagedChannel channel() {
        return ManagedChannelBuilder.forAddress(HOST, ports.getFirst())
                .usePlaintext()
                .directExecutor()
                .maxInboundMessageSize(64 << 20)
                .build();
    }

    String address() {
        return HOST + ":" + ports.getFirst();
    }

    WeirlogClient client() {
        return WeirlogClient.builder()
                .bootstrap(address())
                .requestTimeout(PATIENCE)
                .build();
    }

    KafkaSocket kafka() throws IOException {
        return new KafkaSocket(HOST, ports.get(1));
    }

    /// Returns the estimates of the node's account, in bytes.
    Map<Holder, Long> charges() throws IOException {
        var connection = URI.create("http://" + HOST + ":" + ports.get(2) + "/metrics")
                .toURL()
                .openConnection();
        connection.setReadTimeout((int) PATIENCE.toMillis());
        var charges = new EnumMap<Holder, Long>(Holder.class);
        try (var answer = connection.getInputStream()) {
            CHARGE.matcher(new String(answer.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .forEach(line -> charges.put(Holder.valueOf(line.group(1).toUpperCase(Locale.ROOT)), (long)
                            Double.parseDouble(line.group(2))));
        }
        return charges;
    }

    long chargedBytes() throws IOException {
        return charges().values().stream().mapToLong(Long::longValue).sum();
    }

    /// Returns the size of the objects that survive a full collection.
    long liveBytes() throws InterruptedException {
        var command = List.of(JCMD.toString(), "-J-XX:TieredStopAtLevel=1", "" + run().pid(), "GC.class_histogram");
        try (var jcmd = Run.of(new ProcessBuilder(command))) {
            var lines = jcmd.success(PATIENCE.toSeconds());
            keep("histogram", lines);
            // The collector fills the gaps between the objects that it does not move.
            return bytesIn(lines, "Total") - bytesIn(lines, "jdk.internal.vm.Filler");
        }
    }

    private static long bytesIn(List<String> histogram, String name) {
        return histogram.stream()
                .filter(line -> line.contains(name))
                .mapToLong(line -> Long.parseLong(line.trim().split("\\s+", -1)[2]))
                .sum();
    }

    private static void keep(String name, List<String> lines) {
        var folder = System.getProperty("weirlog.room.histograms");
        if (folder != null) {
            try {
                Files.write(Path.of(folder, System.currentTimeMillis() + "-" + name), lines);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() {
        if (run != null) {
            keep("output", run.lines());
            if (!run.isAlive()) {
                System.out.println("the node has ended:\n" + lastOutput());
            }
            run.close();
        }
    }
}
