package io.weirlog.deploy.artifact;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.cluster.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The empty machines `node-1` and so on, and an administrator's machine that reaches them by name. The stand-ins in
/// `deploy/src/test/hosts` take the places of `ssh`, `sudo` and systemd.
final class SetupHosts implements AutoCloseable {
    private static final Path STAND_INS = Repository.ROOT.resolve("deploy/src/test/hosts");
    /// One line installs three nodes.
    private static final long LINE_SECONDS = 400;

    private static final List<String> PROCESSES = List.of("var/lib/service", "var/lib/ann/weirlog/node");

    /// The argument is the id of the user `ann`. `sysctl` does nothing, because its setting would reach
    /// the real machine.
    private static final String EMPTY_MACHINE = """
            mkdir -p etc opt usr/local/sbin var/lib/ann && chown $1:$1 var/lib/ann
            printf 'root:x:0:0::/root:/bin/sh\\nann:x:%s:%s::/var/lib/ann:/bin/sh\\n' $1 $1 >etc/passwd
            printf 'root:x:0:\\nann:x:%s:\\n' $1 >etc/group
            printf '%s: files\\n' passwd group hosts >etc/nsswitch.conf
            cp /etc/ld.so.cache ../hosts etc/
            cp "$0/systemctl" usr/local/sbin/
            for name in sysctl restorecon journalctl; do cp /bin/true usr/local/sbin/$name; done
            chmod -R go+rX .""";

    /// `systemd-sysusers` gives this id to the first user that it creates.
    private static final String SERVICE_USER = "999";

    private final Path folder;
    private final int nodes;
    private final Namespaces namespaces;
    /// The earlier commands that have changed the administrator's shell.
    private final List<String> profile = new ArrayList<>();

    SetupHosts(Path folder, int nodes) {
        this.folder = folder;
        this.nodes = nodes;
        this.namespaces = Namespaces.create(nodes + 1);
    }

    void create() throws IOException, InterruptedException {
        var names = new ArrayList<>(List.of("127.0.0.1 localhost"));
        IntStream.rangeClosed(1, nodes).forEach(node -> names.add(address(node) + " node-" + node));
        Files.write(folder.resolve("hosts"), names);
        Files.createDirectories(folder.resolve("archive"));
        for (var node = 1; node <= nodes + 1; node++) {
            var root = Files.createDirectories(root(node));
            Files.writeString(root.resolve("prefix"), String.join(" ", namespaces.prefix(node)));
            // On the last machine ann has the id of the others' service, so that her own node can share their archive.
            var ann = node == nodes ? SERVICE_USER : "2000";
            var builder = new ProcessBuilder("sh", "-ec", EMPTY_MACHINE, STAND_INS.toString(), ann);
            try (var run = Run.of(builder.directory(root.toFile()))) {
                run.success();
            }
        }
    }

    /// Returns the folder that holds a machine's own directories.
    Path root(int node) {
        return folder.resolve("node-" + node);
    }

    /// Returns the administrator's working directory.
    Path desk() {
        return root(nodes + 1);
    }

    String address(int node) {
        return namespaces.address(node);
    }

    /// Starts a line in the administrator's shell. Any failing command in it fails the line.
    Run start(String line) {
        var command = new ArrayList<>(namespaces.prefix(nodes + 1));
        var script = "mount --bind etc /etc\n" + String.join("\n", profile) + "\n" + line;
        command.addAll(List.of("unshare", "--mount", "sh", "-ec", script));
        var builder = new ProcessBuilder(command).directory(desk().toFile());
        var environment = builder.environment();
        environment.clear();
        environment.put("PATH", STAND_INS + ":/usr/sbin:/usr/bin:/sbin:/bin");
        environment.put("HOSTS", folder.toString());
        environment.put("WEIRLOG_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        return Run.of(builder);
    }

    /// Runs a line that must succeed.
    List<String> run(String line) throws InterruptedException {
        try (var run = start(line)) {
            var output = run.success(LINE_SECONDS);
            System.out.println("$ " + line + "\n" + run.output());
            if (line.matches("(export|\\.) .*")) {
                profile.add(line);
            }
            return output;
        }
    }

    /// Returns the process ids of the nodes that were started.
    List<Long> processes() {
        return files(".pid").stream()
                .map(file -> Long.valueOf(Documents.text(file).strip()))
                .toList();
    }

    private List<Path> files(String ending) {
        return IntStream.rangeClosed(1, nodes)
                .boxed()
                .flatMap(node -> PROCESSES.stream().map(name -> root(node).resolve(name + ending)))
                .filter(Files::exists)
                .toList();
    }

    @Override
    public void close() {
        // A node that has ended may have left its id to another process.
        processes().stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .filter(process -> process.info().command().orElse("").endsWith("/runtime/bin/java"))
                .filter(ProcessHandle::destroyForcibly)
                .forEach(process -> process.onExit().join());
        files(".log").forEach(log -> System.out.println(log + ":\n" + Documents.text(log)));
        namespaces.close();
    }
}
