package io.weirlog.bench.cluster;

import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Hosts on a switch, each a network namespace. The benchmark and its clients are on the switch too.
///
/// The benchmark must run in network and mount namespaces of its own. So nothing reaches the machine's network, and
/// all is gone when it ends.
public final class Network {
    private static final long COMMAND_SECONDS_MAX = 30;
    /// No interface has this address, so frames for it get lost.
    private static final String NOWHERE = "02:00:00:00:00:01";

    /// A bridge without an address of its own borrows a port's, so unplugging one host could disturb all others.
    private static final String SWITCH = "02:00:00:00:00:fe";

    private final Path output;

    public Network(Path folder, int hosts) throws IOException, InterruptedException {
        if (NetworkInterface.networkInterfaces()
                .anyMatch(device -> !device.getName().equals("lo"))) {
            throw new IOException("the benchmark needs an empty network namespace; its script makes one");
        }
        output = folder.resolve("network.out");
        shell("mount -t tmpfs none /run; ip link add switch address " + SWITCH + " type bridge;"
                + " ip address add 10.0.0.254/24 dev switch; ip link set switch up");
        for (int id = 1; id <= hosts; id++) {
            shell(("ip netns add host%1$d; ip link add cable%1$d type veth peer name eth0 netns host%1$d;"
                            + " ip link set cable%1$d master switch up; ip -n host%1$d address add %2$s/24 dev eth0;"
                            + " ip -n host%1$d link set eth0 up; ip -n host%1$d link set lo up")
                    .formatted(id, address(id)));
        }
    }

    String address(int id) {
        return "10.0.0." + id;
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

    /// Loses the packets in one direction, without a sign.
    public void cut(int from, int to) throws IOException, InterruptedException {
        shell("ip -n host%d neighbour replace %s lladdr %s nud permanent dev eth0"
                .formatted(from, address(to), NOWHERE));
    }

    public void heal(int from, int to) throws IOException, InterruptedException {
        shell("ip -n host%d neighbour delete %s dev eth0".formatted(from, address(to)));
    }

    private void shell(String commands) throws IOException, InterruptedException {
        NodeProcess.start(List.of("sh", "-ec", commands), Map.of(), output).awaitEnd(COMMAND_SECONDS_MAX);
    }
}
