package io.weirlog.cli.node;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.config.NodeKeys;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// A health check for containers and services that have no HTTP client.
@Command(
        name = "probe",
        description = "Check whether the local node is ready, by asking its http.port.",
        exitCodeList = {"0:ready", "1:not ready, or no answer", "2:invalid usage"})
public final class ProbeCommand extends BaseCommand {
    private static final int ANSWER_BYTES_MAX = 4 * 1024;
    private static final String LOOPBACK = "127.0.0.1";
    private static final Set<String> EVERY_ADDRESS = Set.of("0.0.0.0", "::");

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description = "The node's http.port, which the command contacts on 127.0.0.1. The default is the port in"
                    + " the node's configuration, or else 7180.")
    private @Nullable Integer port;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:WEIRLOG_CONFIG}",
            description = "The node's configuration; default WEIRLOG_CONFIG, or else weirlog.yaml in the current"
                    + " directory or in /etc/weirlog. Variables such as WEIRLOG_HTTP_PORT override the file.")
    private Optional<Path> file = Optional.empty();

    @Option(names = "--alive", description = "Check only that the node is alive; it may still be starting.")
    private boolean alive;

    @Option(names = "--timeout", paramLabel = "TIME", description = "How long to wait; default 2s.")
    private Duration timeout = Duration.ofSeconds(2);

    @Override
    public Integer call() throws CommandFailed {
        var uri = URI.create("http://" + address() + (alive ? "/healthz" : "/readyz"));
        try {
            var connection = (HttpURLConnection) uri.toURL().openConnection();
            int millis = Math.toIntExact(Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
            connection.setConnectTimeout(millis);
            connection.setReadTimeout(millis);
            boolean ok = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            try (var body = ok ? connection.getInputStream() : connection.getErrorStream()) {
                var answer = body == null ? new byte[0] : body.readNBytes(ANSWER_BYTES_MAX);
                streams().out().println(new String(answer, StandardCharsets.UTF_8).strip());
            }
            return ok ? ExitCode.OK : ExitCode.SOFTWARE;
        } catch (IOException e) {
            throw new CommandFailed("no answer from " + uri + ": " + e.getMessage(), e);
        }
    }

    /// Returns the node's HTTP address, from `--http-port` or the node's configuration.
    private String address() throws CommandFailed {
        if (port != null) {
            return LOOPBACK + ":" + port;
        }
        var known = file.or(() -> Stream.of("weirlog.yaml", "/etc/weirlog/weirlog.yaml")
                .map(Path::of)
                .filter(Files::isReadable)
                .findFirst());
        var sources = new ConfigSources(known, System.getenv(), List.of(), Map.of());
        var host = NodeConfigLoader.valueOf(sources, NodeKeys.CLIENT_HOST);
        var httpPort = NodeConfigLoader.valueOf(sources, NodeKeys.HTTP_PORT)
                .orElseThrow(() -> new CommandFailed("http.port is off: the node cannot be probed"));
        if (EVERY_ADDRESS.contains(host)) {
            return LOOPBACK + ":" + httpPort;
        }
        return (host.contains(":") ? "[" + host + "]:" : host + ":") + httpPort;
    }
}
