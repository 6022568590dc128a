package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class RenewedCertificateTest {
    @Test
    void eachConnectionUsesTheLastFilesThatWereReadable(@TempDir Path folder) throws Exception {
        var scene = TlsScene.in(folder.resolve("tls"));
        var own = scene.client("app", TlsScene.valid());
        var first = start(scene, 0);
        int port = first.clientPort();
        try (var client = scene.connect(own, first.clientAddress())) {
            String id;
            try (first) {
                id = client.admin().describeCluster().clusterId();
            }
            var renewed = TlsScene.in(scene.folder());
            renewed.client("app", TlsScene.valid());
            try (var _ = start(renewed, port)) {
                assertEquals(id, client.admin().describeCluster().clusterId());
            }
            Files.delete(own.key());
            try (var _ = start(renewed, port)) {
                assertEquals(id, client.admin().describeCluster().clusterId());
            }
        }
    }

    private static TestNode start(TlsScene scene, int port) throws Exception {
        Map<ConfigKey<?>, String> more =
                Map.of(SecurityKeys.TLS_CLIENT_AUTH, "required", NodeKeys.CLIENT_PORT, Integer.toString(port));
        var tls = scene.settings(scene.node("node", TlsScene.valid()));
        return TestNode.start(TlsScene.config(scene.folder().resolveSibling("data"), List.of(tls, more)));
    }
}
