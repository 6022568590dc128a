package io.weirlog.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.KubernetesOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that the Helm chart runs before a node starts, because the image has no other programs.
@Command(
        name = "kubernetes",
        description = "Prepare the start of a node in a Kubernetes pod.",
        subcommands = {PodCommands.Hold.class, PodCommands.Zone.class})
public final class PodCommands {
    @Command(
            name = "hold",
            description = {
                "Answer probes in place of a node, for as long as a file exists. The command tells the probes"
                        + " that the node is alive, but not ready.",
                "The data directories are not in use, so you can repair them meanwhile."
            })
    static final class Hold extends BaseCommand {
        private static final int WAIT_MILLIS = 250;
        private static final int REQUEST_BYTES_MAX = 8 * 1024;

        @Parameters(paramLabel = "FILE", description = "The command ends when this file is gone.")
        private Path file = Path.of("");

        @Option(names = "--port", paramLabel = "PORT", description = "The node's http.port; default 7180.")
        private int port = 7180;

        @Option(names = "--host", paramLabel = "ADDRESS", description = "The address to listen on; default: all.")
        private @Nullable InetAddress host;

        @Override
        public Integer call() throws IOException {
            try (var server = new ServerSocket(port, 0, host)) {
                server.setSoTimeout(WAIT_MILLIS);
                // Only a certain absence ends the hold, because a node must not start during a repair.
                while (!Files.notExists(file)) {
                    try (var socket = server.accept()) {
                        answer(socket);
                    } catch (IOException _) {
                        // No probe has come, or one has given up.
                    }
                }
            }
            return ExitCode.OK;
        }

        /// A probe's request arrives in one piece. A single read keeps a slow client from delaying the next probe.
        private static void answer(Socket socket) throws IOException {
            socket.setSoTimeout(WAIT_MILLIS);
            var request = new byte[REQUEST_BYTES_MAX];
            int length = Math.max(0, socket.getInputStream().read(request));
            boolean alive = new String(request, 0, length, UTF_8).startsWith("GET /healthz ");
            var answer = "HTTP/1.1 " + (alive ? "200 OK" : "503 Service Unavailable")
                    + "\r\nConnection: close\r\n\r\nthe node is held for maintenance\n";
            socket.getOutputStream().write(answer.getBytes(UTF_8));
        }
    }

    @Command(
            name = "zone",
            description =
                    "Print the zone of a Kubernetes machine. The command needs the Kubernetes right to get" + " nodes.")
    static final class Zone extends BaseCommand {
        @Parameters(paramLabel = "MACHINE", description = "The machine's name in Kubernetes.")
        private String machine = "";

        @Option(
                names = "--label",
                paramLabel = "KEY",
                description = "The machine's label that contains the zone;" + " default topology.kubernetes.io/zone.")
        private String label = "topology.kubernetes.io/zone";

        @Mixin
        private final KubernetesOptions kubernetes = new KubernetesOptions();

        @Override
        public Integer call() throws CommandFailed, IOException, InterruptedException {
            try (var api = kubernetes.connect(List.of(machine))) {
                var zone = api.nodeLabel(machine, label);
                if (zone.isEmpty()) {
                    streams()
                            .report("the machine " + machine + " has no label " + label
                                    + ", so the broker gets no rack");
                }
                streams().out().println(zone);
            }
            return ExitCode.OK;
        }
    }
}
