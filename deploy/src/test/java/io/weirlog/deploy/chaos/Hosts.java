package io.weirlog.deploy.chaos;

import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.FreezableDisk;
import io.weirlog.deploy.cluster.Namespaces;
import io.weirlog.deploy.installed.InstalledCluster;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Gives each machine of the installed cluster two disks and a clock of its own, as far as the tools allow. No fault
/// reaches the real machine's network, clock or disks.
final class Hosts implements AutoCloseable {
    /// The disk that has `data.dir` too.
    static final int MAIN_DISK = 0;

    static final int SECOND_DISK = 1;

    /// The disks, as each machine sees them.
    static final List<String> DISKS = List.of(InstalledCluster.DATA_DIR, "/mnt/disk2");

    static final String TRAIL_DIR = "/var/log/weirlog";

    private static final String CLOCK_FILE = "/etc/clock-offset";

    /// The heap is that of the chart's pods. A growing heap, metaspace or code cache causes full collections, whose
    /// pauses on a small machine look like faults.
    private static final String JAVA_OPTIONS = "-Xms512m -Xmx512m -XX:MetaspaceSize=256m -XX:+UseSerialGC"
            + " -XX:+UseTransparentHugePages -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
            + " -XX:SweeperThreshold=100";

    private final Path folder;
    private final InstalledCluster cluster;
    private final Set<Tool> tools;
    private final List<String> programMounts;
    private final List<String> environment = new ArrayList<>();
    private final Map<Integer, List<FreezableDisk>> mounts = new ConcurrentHashMap<>();

    Hosts(Path folder, InstalledCluster cluster, Programs programs, Set<Tool> tools) throws InterruptedException {
        this.folder = folder;
        this.cluster = cluster;
        this.tools = tools;
        this.programMounts = programs.mounts();
        var bug = Programs.BUG.isEmpty() ? "" : " -Dweirlog.bug=" + Programs.BUG;
        environment.add("WEIRLOG_JAVA_OPTS=" + JAVA_OPTIONS + bug);
        if (tools.contains(Tool.FAKETIME)) {
            try (var search = Run.shell(Tool.FAKETIME.probe, folder)) {
                // Only the wall clock steps, as under NTP. The library's repair of timed waits would make a JVM spin.
                environment.addAll(List.of(
                        "LD_PRELOAD=" + search.success().getFirst(),
                        "FAKETIME_TIMESTAMP_FILE=" + CLOCK_FILE,
                        "FAKETIME_CACHE_DURATION=1",
                        "FAKETIME_DONT_FAKE_MONOTONIC=1",
                        "FAKETIME_FORCE_MONOTONIC_FIX=0",
                        "FAKETIME_DISABLE_SHM=1",
                        "NO_FAKE_STAT=1"));
            }
        }
    }

    /// Boots an empty machine, and prepares it for `install`.
    void provide(int id) throws IOException, InterruptedException {
        powerOn(id);
        Files.createDirectories(cluster.hosts().file(id, TRAIL_DIR));
        Files.createDirectories(cluster.hosts().file(id, "/etc/weirlog"));
        setEnvironment(id);
        stepClock(id, Duration.ZERO);
    }

    /// Writes `weirlog.env`, with these further variables for the node's later starts.
    void setEnvironment(int id, String... variables) throws IOException {
        Files.write(
                cluster.hosts().file(id, "/etc/weirlog/weirlog.env"),
                Stream.concat(environment.stream(), Stream.of(variables)).toList());
    }

    void powerOn(int id) throws IOException, InterruptedException {
        var all = new ArrayList<>(programMounts);
        for (var disk : List.of(MAIN_DISK, SECOND_DISK)) {
            all.add(Files.createDirectories(place(id, disk)) + ":" + DISKS.get(disk));
        }
        var prefix = List.<String>of();
        if (tools.contains(Tool.LOOP_DEVICES)) {
            var main = FreezableDisk.mount(place(id, MAIN_DISK));
            mounts.put(id, List.of(main, main.mountBeside(place(id, SECOND_DISK))));
            prefix = mounted(id, SECOND_DISK).prefix();
        }
        cluster.powerOn(id, prefix, all);
    }

    /// Kills all processes of a machine, and drops its unsynced writes.
    void cutPower(int id) throws InterruptedException {
        cluster.hosts().powerOff(id);
        var disks = Objects.requireNonNull(mounts.get(id));
        for (var disk : disks) {
            disk.cutPower();
        }
        disks.forEach(FreezableDisk::close);
    }

    /// The bundles name the machines by address, because the clients in Python and Node could not resolve their names.
    String address(int id) {
        return network().address(id);
    }

    private Path place(int id, int disk) {
        return folder.resolve("disk-" + id + "-" + disk);
    }

    /// Returns the path by which this process reaches a disk. It ends with a dot, so that commands follow its link.
    Path reach(int id, int disk) {
        return (mounts.containsKey(id) ? mounted(id, disk).root() : place(id, disk)).resolve(".");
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
        return cluster.hosts().network();
    }

    /// Deletes everything on a disk.
    void erase(int id, int disk) throws InterruptedException {
        run("find", reach(id, disk), "-mindepth", "1", "-delete");
    }

    /// Sets the distance of the node's wall clock from the real one.
    void stepClock(int id, Duration offset) throws IOException {
        var next = Files.writeString(folder.resolve("next-clock"), "%+d\n".formatted(offset.toSeconds()));
        Files.move(next, cluster.hosts().file(id, CLOCK_FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    /// Runs a line as root on a machine, and returns its output.
    List<String> sudo(int id, String line) throws InterruptedException {
        return cluster.hosts().runOn(id, "sudo " + line);
    }

    static void run(Object... command) throws InterruptedException {
        try (var run = Run.of(new ProcessBuilder(
                List.of(command).stream().map(Object::toString).toList()))) {
            run.success();
        }
    }

    /// Thaws the disks too, so it must precede the end of the machines.
    @Override
    public void close() {
        mounts.values().forEach(disks -> disks.forEach(FreezableDisk::close));
    }
}
