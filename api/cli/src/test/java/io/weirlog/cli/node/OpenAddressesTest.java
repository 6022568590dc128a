package io.weirlog.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.fixture.FreePorts;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfigLoader;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A node serves other machines only after a choice about logins.
@Timeout(60)
class OpenAddressesTest {
    @TempDir
    private Path folder;

    /// @param lines separated by a comma and a space
    private Path configure(String lines) throws IOException {
        var text = "data.dir: " + folder.resolve("data") + "\ndisk.ballast: 0\n" + lines.replace(", ", "\n");
        return Files.writeString(folder.resolve("weirlog.yaml"), text);
    }

    private String clientHost(String command, String lines) throws IOException {
        var printed = Console.run(
                command, "--print-config", "--config", configure(lines).toString());
        return printed.succeeded().lines().stream()
                .filter(line -> line.startsWith("client.host "))
                .map(line -> line.split(" +", -1)[1])
                .findFirst()
                .orElseThrow();
    }

    private void assertRefused(String command, String lines, String reason) throws IOException {
        var refused = Console.run(command, "--config", configure(lines).toString());
        assertEquals(2, refused.code(), refused::toString);
        assertTrue(refused.err().contains(reason) && refused.err().contains("'auth.mode: off'"), refused::err);
    }

    /// A port that is bound to all addresses would answer at 127.0.0.2 too.
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has 127.0.0.2")
    void aNewNodeListensOnlyOnLoopbackAndKnowsItsDataAgain() throws Exception {
        var ports = FreePorts.next(6);
        var file = configure(
                "client.port: %d, internal.port: %d, raft.port: %d, http.port: %d, kafka.port: %d, schemas.port: %d"
                        .formatted(ports.toArray()));
        var loaded = NodeConfigLoader.load(new ConfigSources(Optional.of(file), Map.of(), List.of(), Map.of()));
        try (var _ = RunningNodes.start(List.of(new LiveConfig(((ConfigResult.Valid) loaded).config())))) {
            for (int port : ports) {
                new Socket(InetAddress.ofLiteral("127.0.0.1"), port).close();
                assertThrows(
                        ConnectException.class,
                        () -> new Socket(InetAddress.ofLiteral("127.0.0.2"), port).close(),
                        "port " + port);
            }
        }
        assertEquals("127.0.0.1", clientHost("server", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            client.host: 0.0.0.0                                            | client.host: 0.0.0.0 is not
            client.host: "::"                                               | client.host: :: is not
            client.host: 127.example.org                                    | client.host: 127.example.org is not
            internal.host: 10.0.0.1                                         | internal.host: 10.0.0.1 is not
            kafka.port: 1, kafka.listeners.a: {port: 2,host: n1}            | kafka.listeners.a.host: n1 is not
            client.advertised.host: n1                                      | client.advertised.host: n1 is not
            internal.advertised.host: 127.0.0.2                             | 127.0.0.2 is not 127.0.0.1
            kafka.port: 9092, kafka.advertised.host: n1                     | kafka.advertised.host: n1 is not
            cluster.id: a, controller.quorum: 1@localhost,2@n2              | controller.quorum: n2 is not
            """)
    void anotherAddressNeedsTheChoice(String lines, String reason) throws IOException {
        assertRefused("server", lines, reason);
        assertTrue(Files.notExists(folder.resolve("data")));
        clientHost("server", lines + ", auth.mode: off");
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "observe", "on"})
    void anyChoiceOpensAllAddressesOfAServer(String mode) throws IOException {
        var choice = "auth.super.users: ann, auth.mode: " + mode;
        assertEquals("0.0.0.0", clientHost("server", choice));
        assertEquals("127.0.0.2", clientHost("server", choice + ", client.host: 127.0.0.2"));
        assertEquals("127.0.0.1", clientHost("dev", choice));
    }

    @Test
    void aDevelopersNodeNeedsTheChoiceTooButAProxyBeforeLoopbackDoesNot() throws IOException {
        assertRefused("dev", "client.host: 0.0.0.0", "0.0.0.0 is not");
        assertEquals("::1", clientHost("server", "client.host: '::1', client.advertised.host: proxy"));
    }

    @Test
    void theDataOfAnOlderReleaseNeedTheChoiceOrAnAddress() throws IOException {
        var data = Files.createDirectory(folder.resolve("data"));
        var identity =
                Files.writeString(data.resolve("node.properties"), "format.version=1\ncluster.id=a\nnode.id=1\n");
        assertRefused("server", "", "a release before 0.7.0");
        try (var files = Files.list(data)) {
            assertEquals(List.of(identity), files.toList());
        }
        assertEquals("0.0.0.0", clientHost("server", "auth.mode: off"));
        assertEquals("127.0.0.1", clientHost("server", "client.host: 127.0.0.1"));
        assertEquals("127.0.0.1", clientHost("dev", ""));
    }
}
