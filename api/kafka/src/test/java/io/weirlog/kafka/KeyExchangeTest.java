package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.client.TlsOptions;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.tls.TlsKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// All ports for clients accept the JDK's groups, including those that BoringSSL lacks.
@Tag("slow")
class KeyExchangeTest {
    @AutoClose
    private static TestNode node;

    private static SSLContext client;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        var files = TestAuthority.in(folder).node();
        var own = files.own().orElseThrow();
        node = KafkaSetup.in(folder.resolve("data"))
                .with(SecurityKeys.TLS_MODE, "on")
                .with(SecurityKeys.TLS_CERTIFICATE, own.certificate().toString())
                .with(SecurityKeys.TLS_KEY, own.key().toString())
                .with(SecurityKeys.TLS_CA, files.authorities().toString())
                .with(SecurityKeys.TLS_CLIENT_AUTH, "none")
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_TLS, "true")
                .withClient(builder -> builder.tls(TlsOptions.trusting(files.authorities())))
                .start();
        client = SSLContext.getInstance("TLS");
        client.init(null, new TrustManager[] {TlsKeys.open(files).trustManager()}, null);
    }

    @ParameterizedTest
    @CsvSource({"x25519", "secp256r1", "secp384r1", "secp521r1", "x448", "ffdhe2048"})
    void aClientWithOneGroupConnects(String group) throws IOException {
        var disabled = Security.getProperty("jdk.tls.disabledAlgorithms");
        assumeTrue(!group.startsWith("ffdhe") || !disabled.contains("DiffieHellman"), "this JDK disables " + group);
        for (int port : List.of(
                node.clientPort(),
                KafkaSide.of(node).port(),
                node.node.httpPort().orElseThrow())) {
            try (var socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
                var parameters = socket.getSSLParameters();
                parameters.setNamedGroups(new String[] {group});
                parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
                socket.setSSLParameters(parameters);
                socket.setSoTimeout(30_000);
                socket.startHandshake();
                assertEquals("TLSv1.3", socket.getSession().getProtocol());
            }
        }
    }
}
