package io.weirlog.deploy.cluster;

import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/// Hosts on one machine: network namespaces on a bridge, made for a test and gone with it. The test's own process is on
/// the bridge too. Host N has the address `10.77.<net>.<10 + N>`.
public final class Namespaces implements AutoCloseable {
    /// The references keep the shells' inputs open.
    private static final List<Process> GUARDS = new CopyOnWriteArrayList<>();

    private final int net;
    private final int hosts;
    private final String bridge;

    private Namespaces(int net, int hosts) {
        this.net = net;
        this.hosts = hosts;
        this.bridge = "wlb" + net;
    }

    public static Namespaces create(int hosts) {
        return create(Networks.claim(), hosts);
    }

    /// @param net a number that this JVM has claimed, and that no other of its hosts use at present
    public static Namespaces create(int net, int hosts) {
        var namespaces = new Namespaces(net, hosts);
        namespaces.close();
        namespaces.build();
        return namespaces;
    }

    /// Clients may outlive the bridge, and would then follow the machine's default route. A route of low priority stops
    /// them. A shell removes it just after this JVM, whose end closes the shell's input.
    private void confine() {
        var route = "unreachable 10.77." + net + ".0/24 metric 4000";
        ip(("route replace " + route).split(" "));
        try {
            GUARDS.add(new ProcessBuilder("sh", "-c", "trap '' INT TERM; cat; sleep 2; ip route del " + route)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void build() {
        confine();
        ip("link", "add", bridge, "type", "bridge");
        ip("addr", "add", bridgeAddress() + "/24", "dev", bridge);
        ip("link", "set", bridge, "up");
        for (var host = 1; host <= hosts; host++) {
            var inside = "wli" + net + "-" + host;
            ip("netns", "add", name(host));
            ip("link", "add", outside(host), "type", "veth", "peer", "name", inside);
            ip("link", "set", inside, "netns", name(host));
            ip("link", "set", outside(host), "master", bridge);
            ip("link", "set", outside(host), "up");
            in(host, "ip", "addr", "add", address(host) + "/24", "dev", inside);
            in(host, "ip", "link", "set", inside, "up");
            in(host, "ip", "link", "set", "lo", "up");
        }
    }

    /// Returns the address at which the hosts reach the test's own programs.
    public String bridgeAddress() {
        return "10.77." + net + ".1";
    }

    public String address(int host) {
        return "10.77." + net + "." + (10 + host);
    }

    private String name(int host) {
        return "wln" + net + "-" + host;
    }

    private String outside(int host) {
        return "wlo" + net + "-" + host;
    }

    /// What runs a command on a host, to be put before it.
    public List<String> prefix(int host) {
        return List.of("ip", "netns", "exec", name(host));
    }

    /// The host's cable is pulled: nobody reaches it, and it reaches nobody.
    public void unplug(int host) {
        ip("link", "set", outside(host), "down");
    }

    public void plug(int host) {
        ip("link", "set", outside(host), "up");
    }

    /// What `from` sends to `to` gets lost without a sign. The other direction works.
    public void cut(int from, int to) {
        in(
                from,
                "ip",
                "neigh",
                "replace",
                address(to),
                "lladdr",
                "02:00:00:00:00:01",
                "nud",
                "permanent",
                "dev",
                "wli" + net + "-" + from);
    }

    public void heal(int from, int to) {
        in(from, "ip", "neigh", "del", address(to), "dev", "wli" + net + "-" + from);
    }

    private void in(int host, String... command) {
        var whole = new ArrayList<>(prefix(host));
        whole.addAll(List.of(command));
        run(whole);
    }

    private static void ip(String... arguments) {
        var command = new ArrayList<String>();
        command.add("ip");
        command.addAll(List.of(arguments));
        run(command);
    }

    private static void run(List<String> command) {
        try (var run = Run.of(new ProcessBuilder(command))) {
            run.success();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static int code(String... command) throws IOException {
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            return process.waitFor(10, TimeUnit.SECONDS) ? process.exitValue() : -1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return -1;
        }
    }

    /// Removes everything of these names, also what a killed test has left.
    @Override
    public void close() {
        try {
            for (var host = 1; host <= hosts; host++) {
                code("ip", "link", "del", outside(host));
                code("ip", "netns", "del", name(host));
            }
            code("ip", "link", "del", bridge);
        } catch (IOException e) {
            throw new IllegalStateException("the namespaces of the test could not be removed", e);
        }
    }
}
