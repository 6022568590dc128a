package io.weirlog.deploy.chaos.load;

import io.weirlog.deploy.chaos.judge.Recording;
import io.weirlog.deploy.chaos.judge.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// All workloads at once, with about 20 writes a second together. They need feature level 4.
public final class Loads implements AutoCloseable {
    /// The only topic of the workloads that may get more partitions.
    public static final String GROWING_TOPIC = StreamLoad.TOPIC;

    private final List<Load> loads = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    private Loads() {}

    /// Returns once every client has succeeded.
    ///
    /// @param folder gets one history for each workload
    /// @param clock the monotonic milliseconds since the start of the run
    public static Loads start(Target target, Path folder, LongSupplier clock) throws IOException {
        Files.createDirectories(folder);
        var all = new Loads();
        try {
            for (var workload : Workload.values()) {
                if (workload == Workload.ARCHIVE && !target.archive()) {
                    all.skipped.add("readers of archived records: the cluster has no store");
                } else {
                    all.add(target, new Recorder(workload, folder, clock));
                }
            }
            // Starting clients keep a small machine so busy that creations and other clients' logins could time out.
            for (var load : all.loads) {
                load.start();
                var stalled = awaitProgress(List.of(load), Load.PATIENCE);
                if (!stalled.isEmpty()) {
                    throw new IllegalStateException(
                            stalled + " made no progress; the histories in " + folder + " have their errors");
                }
            }
            return all;
        } catch (IOException | RuntimeException e) {
            all.close();
            throw e;
        }
    }

    private void add(Target target, Recorder recorder) {
        var load = switch (recorder.workload()) {
            case STREAM -> new StreamLoad(target, recorder, installedLibraries());
            case ARCHIVE -> new ArchiveLoad(target, recorder);
            case TRANSFERS -> new TransferLoad(target, recorder);
            case TABLE -> new TableLoad(target, recorder);
            case QUEUE -> new OrderedQueueLoad(target, recorder);
            case SHARES -> new ShareLoad(target, recorder);
            case SCHEMAS -> new SchemaLoad(target, recorder);
            case DEFAULTS, RETENTION -> new RetentionLoad(target, recorder);
        };
        loads.add(load);
        load.create();
    }

    private List<Library> installedLibraries() {
        var installed = new ArrayList<Library>();
        for (var library : Library.values()) {
            if (library.tool.isUsable()) {
                installed.add(library);
            } else {
                skipped.add("the " + library.label() + " client: its library is not installed");
            }
        }
        return installed;
    }

    /// Waits until every client has succeeded anew, and each writer in each partition. Returns those that have not.
    public List<String> awaitProgress(Duration max) {
        return awaitProgress(loads, max);
    }

    private static List<String> awaitProgress(List<Load> loads, Duration max) {
        long startNanos = System.nanoTime();
        var before = successes(loads);
        while (true) {
            var stalled = successes(loads);
            stalled.entrySet().removeIf(lane -> lane.getValue() > before.getOrDefault(lane.getKey(), 0L));
            if (stalled.isEmpty() || System.nanoTime() - startNanos > max.toNanos()) {
                return List.copyOf(stalled.keySet());
            }
            LockSupport.parkNanos(Load.PAUSE.toNanos());
        }
    }

    private static Map<String, Long> successes(List<Load> loads) {
        var successes = new TreeMap<String, Long>();
        for (var load : loads) {
            load.recorder
                    .successes()
                    .forEach((lane, count) ->
                            successes.put(load.recorder.workload().label() + " " + lane, count));
        }
        return successes;
    }

    /// Returns whether neither compaction nor retention changes the log with this folder name.
    public static boolean keepsAllBatches(String log) {
        return !log.startsWith(TableLoad.TOPIC) && !log.startsWith(ArchiveLoad.TOPIC);
    }

    /// Returns whether the log with this folder name may expire wholly, which each replica decides at its own time.
    public static boolean mayExpire(String log) {
        return log.startsWith(RetentionLoad.TOPIC_PREFIX);
    }

    public List<String> skipped() {
        return List.copyOf(skipped);
    }

    /// Lets all clients recover, stops the writers, and reads the final logs. Call it after the last fault. Each wait
    /// has a deadline, and a missed one shows in the histories.
    public List<Recording> finish() {
        awaitProgress(Load.PATIENCE);
        try (var threads = Executors.newCachedThreadPool()) {
            loads.forEach(load -> threads.execute(load::finish));
        }
        // The files must not grow after the caller has saved its evidence.
        loads.forEach(load -> load.recorder.close());
        return loads.stream().map(load -> load.recorder.recording()).toList();
    }

    @Override
    public void close() {
        loads.forEach(Load::close);
    }
}
