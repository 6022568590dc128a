package io.weirlog.cli.canary;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.weirlog.cli.support.CommandFailed;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/// Serves `/metrics` for Prometheus, without TLS or a login.
final class MetricsPort implements AutoCloseable {
    private static final int NO_BODY = -1;

    private final HttpServer server;

    MetricsPort(String host, int port, PrometheusMeterRegistry registry) throws CommandFailed {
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

    String url() {
        var host = server.getAddress().getHostString();
        return "http://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + server.getAddress().getPort() + "/metrics";
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
