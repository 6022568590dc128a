package io.weirlog.deploy.chaos;

import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.chaos.judge.HealthSample;
import io.weirlog.deploy.chaos.judge.HealthSample.State;
import io.weirlog.deploy.chaos.judge.ResourceSample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Samples the cluster's health all the time, and the nodes' resources on request.
final class Watch implements AutoCloseable {
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    private final Stage stage;
    private final LongSupplier clock;
    private final List<HealthSample> health = new ArrayList<>();
    private final List<ResourceSample> resources = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    Watch(Stage stage, LongSupplier clock) {
        this.stage = stage;
        this.clock = clock;
        var _ = timer.scheduleWithFixedDelay(this::sampleHealth, 0, 2, TimeUnit.SECONDS);
    }

    void sampleHealth() {
        State state;
        String text;
        try {
            var problems = stage.problems();
            state = problems.isEmpty() ? State.HEALTHY : State.UNHEALTHY;
            text = String.join("; ", problems);
        } catch (WeirlogException e) {
            state = State.NO_ANSWER;
            text = e.toString();
        }
        synchronized (health) {
            health.add(new HealthSample(clock.getAsLong(), state, text));
        }
    }

    void sampleResources() throws IOException, InterruptedException {
        for (var id : stage.nodes.permanent()) {
            long pid = stage.nodes.pid(id);
            int threads = entries(pid, "task").size();
            var files = entries(pid, "fd");
            int blocks = Math.toIntExact(files.stream().filter(Watch::isBlock).count());
            resources.add(new ResourceSample(
                    clock.getAsLong(), "node " + id, pid, threads, files.size() - blocks, blocks, liveBytes(pid)));
        }
    }

    private static List<Path> entries(long pid, String folder) throws IOException {
        try (var entries = Files.list(Path.of("/proc", Long.toString(pid), folder))) {
            return entries.toList();
        }
    }

    /// A deleted block ends otherwise, so it counts as an ordinary file if it stays open.
    private static boolean isBlock(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().endsWith(".block");
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    /// The histogram follows a full collection, and ends with `Total OBJECTS BYTES`.
    private static long liveBytes(long pid) throws InterruptedException {
        try (var run = Run.of(new ProcessBuilder(JCMD.toString(), Long.toString(pid), "GC.class_histogram"))) {
            var total = run.line(line -> line.startsWith("Total "));
            return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1));
        }
    }

    List<HealthSample> health() {
        synchronized (health) {
            return List.copyOf(health);
        }
    }

    List<ResourceSample> resources() {
        return List.copyOf(resources);
    }

    @Override
    public void close() {
        timer.close();
    }
}
