package io.weirlog.cli.support;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Serves `/metrics` for Prometheus, without TLS or a login.
public final class MetricsPort implements AutoCloseable {
    private static final int NO_BODY = -1;
    private static final int PORT_MAX = 65_535;

    private final HttpServer server;

    /// Returns the usage error for this value of `--metrics-port`.
    public static Optional<String> mistake(int port) {
        return port < 0 || port > PORT_MAX
                ? Optional.of("--metrics-port must be from 0 to " + PORT_MAX + ", not " + port)
                : Optional.empty();
    }

    public MetricsPort(String host, int port, PrometheusMeterRegistry registry) throws CommandFailed {
        // The JDK's server takes its bounds only from properties, and has none by default. The times are seconds.
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", "64");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "30");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "30");
        try {
            server = HttpServer.create(new InetSocketAddress(host, port), 0);
        } catch (IOException e) {
            throw new CommandFailed(
                    "cannot serve metrics at " + host + ":" + port + " (" + e.getMessage()
                            + "): change --metrics-host or --metrics-port",
                    e);
        }
        server.createContext("/metrics", exchange -> answer(exchange, registry));
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }

    private static void answer(HttpExchange exchange, PrometheusMeterRegistry registry) throws IOException {
        try (exchange) {
            if (!exchange.getRequestMethod().equals("GET")) {
                exchange.getResponseHeaders().set("Allow", "GET");
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_BAD_METHOD, NO_BODY);
                return;
            }
            var body = registry.scrape().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    public String url() {
        var host = server.getAddress().getHostString();
        return "http://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + server.getAddress().getPort() + "/metrics";
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
