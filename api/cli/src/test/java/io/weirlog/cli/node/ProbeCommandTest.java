package io.weirlog.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.weirlog.cli.Console;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// `weirlog probe` finds the node where its configuration says.
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class ProbeCommandTest {
    @TempDir
    private Path folder;

    private HttpServer node;

    /// Another address of this machine than the one that is asked by default.
    @BeforeEach
    void listen() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.2"), 0), 0);
        node.createContext("/readyz", exchange -> {
            var answer = "ready".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        node.start();
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    private Path configuration(String text) throws IOException {
        return Files.writeString(folder.resolve("weirlog.yaml"), text);
    }

    @Test
    void itAsksWhereTheNodeListens() throws IOException {
        // Of a node that would not start here: only where it listens is looked at.
        var file = configuration("roles: broker\nclient.host: 127.0.0.2\nhttp.port: "
                + node.getAddress().getPort() + "\n");
        assertEquals(
                new Console(0, "ready" + System.lineSeparator(), ""),
                Console.run("probe", "--config", file.toString()));
    }

    @Test
    void aNodeWithoutThatPortCannotBeAsked() throws IOException {
        assertEquals(
                Console.failure(1, "http.port is off: the node cannot be probed"),
                Console.run(
                        "probe", "--config", configuration("http.port: off\n").toString()));
    }
}
