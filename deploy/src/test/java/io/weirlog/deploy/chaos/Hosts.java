package io.weirlog.deploy.chaos;

import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.FreezableDisk;
import io.weirlog.deploy.cluster.Machines;
import io.weirlog.deploy.cluster.Namespaces;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Machines with their own network, clock and two disks, as far as the tools allow. Without them they are loopback
/// addresses and folders. No fault reaches the real machine's network, clock or disks.
final class Hosts implements Machines, AutoCloseable {
    /// The disk that has `data.dir` too.
    static final int MAIN_DISK = 0;

    static final int SECOND_DISK = 1;

    /// The known bug that the nodes run with; empty for none. `.ci/chaos` prepares their classes.
    static final String BUG = System.getProperty("weirlog.bug", "");

    /// A growing heap, metaspace or code cache causes full collections, whose pauses on a small machine look like
    /// faults.
    private static final String JAVA_OPTIONS = "-Xms256m -Xmx256m -XX:MetaspaceSize=256m -XX:+UseSerialGC"
            + " -XX:+UseTransparentHugePages -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
            + " -XX:SweeperThreshold=100";

    private final Path folder;
    private final Machines local;
    private final Set<Tool> tools;
    private final @Nullable Namespaces namespaces;
    private final Map<Integer, List<FreezableDisk>> mounts = new ConcurrentHashMap<>();
    private String clockLibrary = "";

    Hosts(Path folder, int count, Set<Tool> tools) {
        this.folder = folder;
        this.local = new Machines.Local(count, folder);
        this.tools = tools;
        this.namespaces = tools.contains(Tool.NETWORK_NAMESPACES) ? Namespaces.create(count) : null;
    }

    void powerOn() throws IOException, InterruptedException {
        if (tools.contains(Tool.FAKETIME)) {
            try (var search = Run.shell(Tool.FAKETIME.probe, folder)) {
                clockLibrary = search.success().getFirst();
            }
        }
        for (var id = 1; id <= count(); id++) {
            stepClock(id, Duration.ZERO);
            mount(id);
        }
    }

    private void mount(int id) throws IOException, InterruptedException {
        for (var disk : disks(id)) {
            Files.createDirectories(disk);
        }
        if (tools.contains(Tool.LOOP_DEVICES)) {
            var main = FreezableDisk.mount(disks(id).get(MAIN_DISK));
            mounts.put(id, List.of(main, main.mountBeside(disks(id).get(SECOND_DISK))));
            boot(id);
        }
    }

    /// Gives the host a new boot id in its own namespace, because a node tells a power cut from a kill by that id.
    private void boot(int id) throws IOException, InterruptedException {
        var file = Files.writeString(folder.resolve("boot-" + id), UUID.randomUUID() + "\n");
        var command = new ArrayList<>(mounted(id, SECOND_DISK).prefix());
        command.addAll(List.of("mount", "--bind", file.toString(), "/proc/sys/kernel/random/boot_id"));
        run(command.toArray());
    }

    @Override
    public int count() {
        return local.count();
    }

    @Override
    public String address(int id) {
        return namespaces == null ? local.address(id) : namespaces.address(id);
    }

    /// Returns the address at which all hosts reach the store.
    String sharedAddress() {
        return namespaces == null ? "127.0.0.1" : namespaces.bridgeAddress();
    }

    @Override
    public List<String> prefix(int id) {
        var prefix = new ArrayList<String>();
        if (namespaces != null) {
            prefix.addAll(namespaces.prefix(id));
        }
        if (mounts.containsKey(id)) {
            prefix.addAll(mounted(id, SECOND_DISK).prefix());
        }
        prefix.addAll(
                List.of("env", "WEIRLOG_JAVA_OPTS=" + JAVA_OPTIONS + (BUG.isEmpty() ? "" : " -Dweirlog.bug=" + BUG)));
        if (!BUG.isEmpty()) {
            prefix.add("WEIRLOG_HOME=" + System.getProperty("weirlog.bug.home"));
        }
        if (!clockLibrary.isEmpty()) {
            // Only the wall clock steps, as under NTP. The library's repair of timed waits would make a JVM spin.
            prefix.addAll(List.of(
                    "LD_PRELOAD=" + clockLibrary,
                    "FAKETIME_TIMESTAMP_FILE=" + clockFile(id),
                    "FAKETIME_CACHE_DURATION=1",
                    "FAKETIME_DONT_FAKE_MONOTONIC=1",
                    "FAKETIME_FORCE_MONOTONIC_FIX=0",
                    "FAKETIME_DISABLE_SHM=1",
                    "NO_FAKE_STAT=1"));
        }
        return prefix;
    }

    @Override
    public List<Path> disks(int id) {
        return List.of(folder.resolve("node-" + id), folder.resolve("disk-" + id));
    }

    /// Returns the path by which this process reaches a disk. It ends with a dot, so that commands follow its link.
    Path reach(int id, int disk) {
        return (mounts.containsKey(id) ? mounted(id, disk).root() : disks(id).get(disk)).resolve(".");
    }

    /// Returns the folders of a host's logs of the workloads and of the coordinators.
    List<Path> logs(int id) {
        return Stream.of(MAIN_DISK, SECOND_DISK)
                .flatMap(disk -> Stream.ofNullable(
                        reach(id, disk).resolve("partitions").toFile().listFiles()))
                .flatMap(Arrays::stream)
                .filter(log -> log.getName().matches("(load-|__)[a-z.-]+-\\d+"))
                .sorted()
                .map(File::toPath)
                .toList();
    }

    FreezableDisk mounted(int id, int disk) {
        return Objects.requireNonNull(mounts.get(id)).get(disk);
    }

    Namespaces network() {
        return Objects.requireNonNull(namespaces);
    }

    /// Drops the unsynced writes of a host on which nothing runs.
    void dropCaches(int id) throws IOException, InterruptedException {
        var disks = Objects.requireNonNull(mounts.get(id));
        for (var disk : disks) {
            disk.cutPower();
        }
        disks.forEach(FreezableDisk::close);
        mount(id);
    }

    /// Deletes everything on a disk.
    void erase(int id, int disk) throws InterruptedException {
        run("find", reach(id, disk), "-mindepth", "1", "-delete");
    }

    /// Sets the distance of the host's wall clock from the real one.
    void stepClock(int id, Duration offset) throws IOException {
        var next = Files.writeString(folder.resolve("next-clock"), "%+d\n".formatted(offset.toSeconds()));
        Files.move(next, clockFile(id), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path clockFile(int id) {
        return folder.resolve("clock-" + id);
    }

    /// Deletes the shared memory of a process. Version 0.9.10 of libfaketime ignores `FAKETIME_DISABLE_SHM`, and leaves
    /// it behind.
    void cleanUpAfter(long pid) throws IOException {
        if (!clockLibrary.isEmpty()) {
            Files.deleteIfExists(Path.of("/dev/shm", "faketime_shm_" + pid));
            Files.deleteIfExists(Path.of("/dev/shm", "sem.faketime_sem_" + pid));
        }
    }

    /// Runs a `weirlog` command on a host.
    void weirlog(int id, String... arguments) throws IOException, InterruptedException {
        var command = Run.weirlogBuilder(arguments);
        command.command().addAll(0, prefix(id));
        var run = Run.of(command);
        try (run) {
            run.success();
        } finally {
            cleanUpAfter(run.pid());
        }
    }

    static void run(Object... command) throws InterruptedException {
        try (var run = Run.of(new ProcessBuilder(
                List.of(command).stream().map(Object::toString).toList()))) {
            run.success();
        }
    }

    @Override
    public void close() {
        mounts.values().forEach(disks -> disks.forEach(FreezableDisk::close));
        if (namespaces != null) {
            namespaces.close();
        }
    }
}
