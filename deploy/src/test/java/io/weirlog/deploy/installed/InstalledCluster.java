package io.weirlog.deploy.installed;

import static io.weirlog.fixture.Await.await;

import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.archive.Checkpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The cluster of `docs/guides/setup.md`: bundles, the shipped service under a real systemd, TLS, logins,
/// an archive for every topic, and the chart's heap. Node N runs on the machine `node-N`, and the first three
/// are controllers.
///
/// The administrator's commands and clients run in the test's JVM. [SystemdHosts#run] gives the real `weirlog` the same
/// login.
public final class InstalledCluster implements AutoCloseable {
    public static final String DATA_DIR = "/var/lib/weirlog";

    private static final Duration START_MAX = Duration.ofMinutes(3);
    private static final long INSTALL_SECONDS = 300;
    private static final List<String> RECOMMENDED =
            List.of("--archive", "/mnt/archive", "-c", "topic.defaults.remote.storage.enable=true");

    private final SystemdHosts hosts;
    private final String folderName;

    /// Starts no machine yet.
    public InstalledCluster(Path folder, int machines) throws IOException, InterruptedException {
        this(new SystemdHosts(folder, machines), "cluster");
    }

    /// One of several clusters on these machines, with this name for the administrator's folder.
    public InstalledCluster(SystemdHosts hosts, String folderName) {
        this.hosts = hosts;
        this.folderName = folderName;
    }

    /// Installs nodes in different racks on the first machines, and returns when the cluster can back topics up.
    ///
    /// @param options further options of `cluster init`
    public InstalledCluster install(int nodes, String... options) throws IOException, InterruptedException {
        return installOn(IntStream.rangeClosed(1, nodes).toArray(), options);
    }

    /// As [#install], on these machines.
    public InstalledCluster installOn(int[] ids, String... options) throws IOException, InterruptedException {
        var machines = IntStream.of(ids).mapToObj(id -> SystemdHosts.name(id) + "=" + (char) ('a' + id - 1));
        init(Stream.of(machines, RECOMMENDED.stream(), Stream.of(options))
                .flatMap(words -> words)
                .toArray(String[]::new));
        for (int id : ids) {
            powerOn(id, List.of(), List.of());
        }
        installBundles(ids);
        hosts.run("export PATH='" + hosts.unpacked() + "/bin':$PATH");
        hosts.run(". " + folderName + "/admin.env");
        awaitSuccess("cluster health");
        try (var admin = client(ids).token(adminToken()).build()) {
            await(
                    "all brokers serve",
                    () -> admin.admin().describeCluster().brokers().size() == ids.length);
            Checkpoints.awaitStore(admin);
        }
        return this;
    }

    /// Runs `cluster init` on the administrator's folder.
    public List<String> init(String... arguments) {
        var command = new ArrayList<>(List.of("cluster", "init", "--out", file("").toString()));
        command.addAll(List.of(arguments));
        return Command.run(command.toArray(String[]::new)).success();
    }

    /// As [SystemdHosts#powerOn], with the tarball's files where `install` would copy them. That saves each machine a
    /// copy of half a gigabyte. `SetupPageTest` runs the copy.
    public void powerOn(int id, List<String> prefix, List<String> mounts) throws IOException, InterruptedException {
        var all = new ArrayList<>(mounts);
        all.add(hosts.unpacked() + ":" + program() + ":ro");
        hosts.powerOn(id, prefix, all);
    }

    private String program() {
        return "/opt/" + hosts.release().replaceAll("-linux-.*", "");
    }

    /// Runs `install` with each node's present bundle, on all these machines at once.
    public void installBundles(int... ids) throws IOException, InterruptedException {
        var installs = new ArrayList<Run>();
        try {
            for (int id : ids) {
                var bundle = Files.readString(file(SystemdHosts.name(id) + ".bundle"));
                installs.add(
                        hosts.startOn(id, "sudo " + program() + "/install -").input(bundle));
            }
            for (var install : installs) {
                install.success(INSTALL_SECONDS);
                System.out.println(install.output());
            }
        } finally {
            installs.forEach(Run::close);
        }
    }

    public SystemdHosts hosts() {
        return hosts;
    }

    /// Returns a file of the administrator's folder, such as `ca.crt`.
    public Path file(String name) {
        return hosts.desk().resolve(folderName).resolve(name);
    }

    public String adminToken() throws IOException {
        return Files.readString(file("admin-token")).strip();
    }

    /// Returns a client without a login, which begins at these nodes.
    public WeirlogClient.Builder client(int... ids) {
        return WeirlogClient.builder()
                .bootstrap(IntStream.of(ids)
                        .mapToObj(id -> SystemdHosts.name(id) + ":7171")
                        .toList())
                .tls(TlsOptions.trusting(file("ca.crt")));
    }

    /// Runs a command as the administrator. Spaces separate its words.
    public Command command(String line) {
        return Command.run(Stream.concat(
                        Stream.of(line.split(" ")),
                        Stream.of("--connection", file("admin.env").toString()))
                .toArray(String[]::new));
    }

    /// Repeats a command until it succeeds, and returns its output.
    public List<String> awaitSuccess(String line) {
        var last = new AtomicReference<Command>();
        await(() -> "success of " + last.get(), START_MAX, () -> {
            last.set(command(line));
            return last.get().exitCode() == 0;
        });
        return last.get().success();
    }

    /// Starts the nodes' services, without waiting for the nodes.
    public void start(int... ids) throws InterruptedException {
        onEach(ids, "systemctl start weirlog");
    }

    /// Waits until systemd has started the node, and returns its process as the real machine sees it.
    public ProcessHandle awaitProcess(int id) throws IOException {
        var found = new ArrayList<ProcessHandle>();
        await("a process of node " + id, () -> {
            hosts.mainProcess(id, "weirlog").ifPresent(found::add);
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    /// Stops the nodes' services at once, and waits for their end.
    public void stop(int... ids) throws InterruptedException {
        onEach(ids, "systemctl stop --no-block weirlog");
        onEach(ids, "systemctl stop weirlog");
    }

    /// Kills the nodes, which stay down until [#start]. The stop cancels the restart that systemd has planned.
    public void kill(int... ids) throws InterruptedException {
        onEach(ids, "systemctl kill --kill-who main --signal KILL weirlog && systemctl stop weirlog");
    }

    private void onEach(int[] ids, String line) throws InterruptedException {
        for (int id : ids) {
            hosts.runOn(id, "sudo " + line);
        }
    }

    @Override
    public void close() {
        hosts.close();
    }
}
