package io.weirlog.deploy.installed;

import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.artifact.Bundle;
import io.weirlog.deploy.cluster.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/// The empty machines `node-1` and so on, each with a real systemd in namespaces, and an administrator's desk with the
/// tarball. All machines mount one shared folder at `/mnt/archive`. Only `ssh` and `sudo` are stand-ins. A JVM has one
/// set of these machines at a time. For tests that need [io.weirlog.deploy.Tool#SYSTEMD].
public final class SystemdHosts implements AutoCloseable {
    /// `systemd-sysusers` gives this id to the first user that it creates.
    public static final int SERVICE_USER = 999;

    private static final Path SCRIPTS = Repository.ROOT.resolve("deploy/src/test/hosts");
    private static final int NETWORK = Networks.claim();
    private static final AtomicBoolean IN_USE = new AtomicBoolean();
    private static final int LOG_LINES = 200;
    /// One line may install three nodes.
    private static final long LINE_SECONDS = 400;

    /// The heap is that of the chart's pods. A test ends before the second compiler pays off.
    private static final String JAVA_OPTIONS = "-Xmx512m -XX:TieredStopAtLevel=1";

    /// The argument has the options for the service's JVM.
    private static final String EMPTY_MACHINE = """
            umask 022
            mkdir -p local/bin journal root && cd root
            mkdir -p etc/systemd/system.conf.d opt var/lib var/tmp home/ann root mnt run dev proc sys tmp
            chown 2000:2000 home/ann && chmod 1777 tmp var/tmp && ln -s /run var/run
            printf 'root:x:0:0::/root:/bin/sh\\nann:x:2000:2000::/home/ann:/bin/sh\\n' >etc/passwd
            printf 'root:x:0:\\nann:x:2000:\\n' >etc/group
            printf '%s: files\\n' passwd group hosts >etc/nsswitch.conf
            printf '[Manager]\\nDefaultEnvironment="WEIRLOG_JAVA_OPTS=%s"\\n' "$1" >etc/systemd/system.conf.d/heap.conf
            tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
            basename "${PWD%/root}" >etc/hostname
            cp -a /etc/ld.so.cache /etc/alternatives /etc/os-release ../../hosts etc/""";

    private final Path folder;
    private final int count;
    private final Path tarball;
    private final Namespaces network;
    private final Map<Integer, Run> running = new ConcurrentSkipListMap<>();
    /// The earlier commands that have changed the administrator's shell.
    private final List<String> profile = new CopyOnWriteArrayList<>();

    /// Makes the network and the desk. No machine exists before its [#powerOn].
    public SystemdHosts(Path folder, int count) throws IOException, InterruptedException {
        this.folder = folder;
        this.count = count;
        this.tarball = Bundle.tarball();
        Files.createDirectories(archive());
        Files.createDirectories(desk());
        Files.createSymbolicLink(desk().resolve(tarball.getFileName()), tarball);
        if (IN_USE.getAndSet(true)) {
            throw new IllegalStateException("this JVM's former machines have not been closed");
        }
        this.network = Namespaces.create(NETWORK, count + 1);
        var names = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (var id = 1; id <= count; id++) {
            HostNames.add(name(id), network.address(id));
            names.add(network.address(id) + " " + name(id));
        }
        Files.write(folder.resolve("hosts"), names);
    }

    public static String name(int id) {
        return "node-" + id;
    }

    public Namespaces network() {
        return network;
    }

    /// Returns the name of the folder in the tarball.
    public String release() {
        return tarball.getFileName().toString().replace(".tar.gz", "");
    }

    /// Returns the tarball's contents, which nobody may change.
    public Path unpacked() {
        return tarball.resolveSibling(release());
    }

    /// Returns the administrator's working directory.
    public Path desk() {
        return folder.resolve("desk");
    }

    /// Returns the folder that the machines see as `/mnt/archive`.
    public Path archive() {
        return folder.resolve("archive");
    }

    /// Returns the path by which the test reaches a file on a machine's own disk, also while the machine is off.
    public Path file(int id, String absolute) {
        return folder.resolve(name(id) + "/root" + absolute);
    }

    /// Returns the main process of a running machine's service, if it has one.
    Optional<ProcessHandle> mainProcess(int id, String service) throws IOException {
        long systemd = Long.parseLong(
                Files.readString(folder.resolve(name(id) + "/pid")).strip());
        var group = Path.of("/proc/" + systemd, "root", "sys/fs/cgroup/system.slice", service + ".service");
        try {
            return Files.readAllLines(group.resolve("cgroup.procs")).stream()
                    .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                    .filter(process -> process.parent()
                            .filter(parent -> parent.pid() == systemd)
                            .isPresent())
                    .findFirst();
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /// Boots a machine, which is empty the first time.
    ///
    /// @param prefix the words before a command that let it see the folders of `mounts`
    /// @param mounts further folders of the machine, each `OUTSIDE:INSIDE` or `OUTSIDE:INSIDE:ro`
    public void powerOn(int id, List<String> prefix, List<String> mounts) throws IOException, InterruptedException {
        var machine = folder.resolve(name(id));
        if (Files.notExists(machine)) {
            succeed(new ProcessBuilder("sh", "-ec", EMPTY_MACHINE, "sh", JAVA_OPTIONS)
                    .directory(Files.createDirectory(machine).toFile()));
        }
        var command = new ArrayList<>(network.prefix(id));
        command.addAll(prefix);
        // In a session of its own, the script outlives a killed test, and can clean up.
        command.addAll(List.of("setsid", "unshare", "--mount", SCRIPTS + "/machine"));
        command.addAll(List.of(machine.toString(), archive() + ":/mnt/archive"));
        command.addAll(mounts);
        var keeper = Run.of(new ProcessBuilder(command));
        running.put(id, keeper);
        var _ = keeper.line("booted"::equals);
    }

    public void powerOn(int id) throws IOException, InterruptedException {
        powerOn(id, List.of(), List.of());
    }

    /// Kills all processes of a machine at once. Its files stay, with their unsynced writes.
    public void powerOff(int id) throws InterruptedException {
        try (var keeper = Objects.requireNonNull(running.remove(id))) {
            keeper.input("").success();
        }
    }

    /// Makes the next [#powerOn] boot an empty machine of the same name.
    public void discard(int id) throws IOException, InterruptedException {
        powerOff(id);
        Files.move(
                folder.resolve(name(id)),
                Files.createTempDirectory(folder, "lost").resolve(name(id)));
    }

    /// Starts a line on a machine as the user `ann`, or as root if the line begins with `sudo`.
    public Run startOn(int id, String line) {
        var builder = new ProcessBuilder(SCRIPTS + "/ssh", name(id), line);
        builder.environment().put("HOSTS", folder.toString());
        return Run.of(builder);
    }

    /// As [#startOn], for a line that must succeed.
    public List<String> runOn(int id, String line) throws InterruptedException {
        try (var run = startOn(id, line)) {
            return run.success(LINE_SECONDS);
        }
    }

    /// Starts a line in the administrator's shell. Any failing command in it fails the line.
    public Run start(String line) {
        var command = new ArrayList<>(network.prefix(count + 1));
        var script = "mount --bind ../hosts /etc/hosts\n" + String.join("\n", profile) + "\n" + line;
        command.addAll(List.of("unshare", "--mount", "sh", "-ec", script));
        var builder = new ProcessBuilder(command).directory(desk().toFile());
        var environment = builder.environment();
        environment.clear();
        environment.put("PATH", SCRIPTS + ":/usr/sbin:/usr/bin:/sbin:/bin");
        environment.put("HOSTS", folder.toString());
        environment.put("WEIRLOG_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        return Run.of(builder);
    }

    /// As [#start], for a line that must succeed. A line that begins with `export` or `.` also affects the later ones.
    public List<String> run(String line) throws InterruptedException {
        try (var run = start(line)) {
            var output = run.success(LINE_SECONDS);
            System.out.println("$ " + line + "\n" + run.output());
            if (line.startsWith("export ")) {
                profile.add(line);
            } else if (line.startsWith(". ")) {
                // A shell keeps the variables after their file is lost.
                profile.addAll(run("cat " + line.substring(2)));
            }
            return output;
        }
    }

    /// Starts `journalctl` on a machine's log, which also works while the machine is off.
    public Run journal(int id, String... arguments) {
        var command = new ArrayList<>(List.of("journalctl", "--no-pager", "--output", "cat", "--directory"));
        command.add(folder.resolve(name(id) + "/journal").toString());
        command.addAll(List.of(arguments));
        return Run.of(new ProcessBuilder(command));
    }

    private static void succeed(ProcessBuilder builder) throws InterruptedException {
        try (var run = Run.of(builder)) {
            run.success();
        }
    }

    /// Prints the end of each machine's log, for the reader of a failure.
    @Override
    public void close() {
        try (network) {
            for (var id : running.keySet()) {
                powerOff(id);
            }
            for (int id : IntStream.rangeClosed(1, count).toArray()) {
                try (var log = journal(id, "--lines", Integer.toString(LOG_LINES))) {
                    var _ = log.exitCode();
                    System.out.println(name(id) + ":\n" + log.output());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            // A test that was interrupted leaves the rest to the machines' scripts.
            running.values().forEach(keeper -> keeper.input(""));
            IN_USE.set(false);
        }
    }
}
