package io.weirlog.bench.cluster;

import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Hosts on a switch, each a network namespace. The benchmark and its clients are on the switch too.
///
/// The benchmark must run in network and mount namespaces of its own. So nothing reaches the machine's network, and
/// all is gone when it ends.
public final class Network {
    private static final long COMMAND_SECONDS_MAX = 30;
    private static final int RACKS = 3;
    /// A host with a wrong MTU has these jumbo frames, but a path that carries only [#PLAIN_MTU].
    private static final int MTU = 9000;

    private static final int PLAIN_MTU = 1500;
    private static final String CLIENTS = "10.0.0.254";

    /// A bridge without an address of its own borrows a port's, so unplugging one host could disturb all others.
    private static final String SWITCH = "02:00:00:00:00:fe";

    /// In the lists of a fault, this stands for the host of the benchmark and its clients.
    public static final int CLIENTS_HOST = 0;

    private final Path output;
    private final int hosts;

    public Network(Path folder, int hosts) throws IOException, InterruptedException {
        if (NetworkInterface.networkInterfaces()
                .anyMatch(device -> !device.getName().equals("lo"))) {
            throw new IOException("the benchmark needs an empty network namespace; its script makes one");
        }
        output = folder.resolve("network.out");
        this.hosts = hosts;
        shell("mount -t tmpfs none /run; ip link add switch address " + SWITCH + " type bridge;" + " ip address add "
                + CLIENTS + "/24 dev switch; ip link set switch up");
        for (int id = 1; id <= hosts; id++) {
            shell(("ip netns add host%1$d; ip link add cable%1$d type veth peer name eth0 netns host%1$d;"
                            + " ip link set cable%1$d mtu %3$d master switch up; ip -n host%1$d address add %2$s/24 dev eth0;"
                            + " ip -n host%1$d link set eth0 mtu %3$d up; ip -n host%1$d link set lo up")
                    .formatted(id, address(id), MTU));
        }
    }

    String address(int id) {
        return id == CLIENTS_HOST ? CLIENTS : "10.0.0." + id;
    }

    /// Hosts 1, 2 and 3 are in three racks, and the next three beside them.
    public static String rack(int id) {
        return "rack-" + ((id - 1) % RACKS + 1);
    }

    /// Returns the command that runs `command` on a host, under the same process id.
    List<String> on(int id, List<String> command) {
        return Stream.concat(Stream.of("nsenter", "--net=/run/netns/host" + id), command.stream())
                .toList();
    }

    public void unplug(int id) throws IOException, InterruptedException {
        shell("ip link set cable" + id + " nomaster");
    }

    public void plug(int id) throws IOException, InterruptedException {
        shell("ip link set cable" + id + " master switch");
    }

    /// Loses a share of the packets in one direction, without a sign.
    public void lose(int percent, List<Integer> from, List<Integer> to) throws IOException, InterruptedException {
        fault("lose " + percent, from, to);
    }

    public void loseLarge(List<Integer> from, List<Integer> to) throws IOException, InterruptedException {
        fault("large " + PLAIN_MTU, from, to);
    }

    /// Loses all packets of the connections that are open between these hosts.
    public void silence(List<Integer> between) throws IOException, InterruptedException {
        fault("silence", between, between);
    }

    /// Ends all losses, and returns how many packets the kernel has dropped for them.
    public long heal() throws IOException, InterruptedException {
        var all = IntStream.rangeClosed(CLIENTS_HOST, hosts).boxed().toList();
        return fault("heal", List.of(), all).lines().mapToLong(Long::parseLong).sum();
    }

    private String fault(String kind, List<Integer> from, List<Integer> to) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(WeirlogNodes.launcher()
                .resolveSibling("bench/programs/network-fault")
                .toString()));
        command.addAll(List.of(kind.split(" ", -1)));
        from.forEach(id -> command.add(address(id)));
        // All hosts change at once, so that the fault has one beginning.
        var changes = new ArrayList<NodeProcess>();
        for (int id : to) {
            var placed = id == CLIENTS_HOST ? command : on(id, command);
            changes.add(NodeProcess.start(placed, Map.of(), output.resolveSibling("network-" + id + ".out")));
        }
        var printed = new StringBuilder();
        for (var change : changes) {
            change.awaitEnd(COMMAND_SECONDS_MAX);
            printed.append(change.output());
        }
        return printed.toString();
    }

    /// Limits both directions of a host's cable. Each queues the packets of 0.2 s, and drops further ones.
    public void narrow(int id, int megabits) throws IOException, InterruptedException {
        shell("tc qdisc add dev cable%1$d %2$s; tc -n host%1$d qdisc add dev eth0 %2$s"
                .formatted(id, "root tbf rate " + megabits + "mbit burst 32kb latency 200ms"));
    }

    public void widen(int id) throws IOException, InterruptedException {
        shell("tc qdisc delete dev cable%1$d root; tc -n host%1$d qdisc delete dev eth0 root".formatted(id));
    }

    private void shell(String commands) throws IOException, InterruptedException {
        NodeProcess.start(List.of("sh", "-ec", commands), Map.of(), output).awaitEnd(COMMAND_SECONDS_MAX);
    }
}
