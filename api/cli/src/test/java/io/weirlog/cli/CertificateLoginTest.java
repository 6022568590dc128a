package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.ResourceType;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Clients that show a certificate at the gRPC port of a node with `auth.mode=on`.
@Timeout(60)
@Tag("slow")
class CertificateLoginTest {
    private static TlsScene scene;

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        scene = TlsScene.in(folder.resolve("tls"));
        Map<ConfigKey<?>, String> auth = Map.of(
                SecurityKeys.TLS_CLIENT_AUTH, "optional",
                SecurityKeys.AUTH_MODE, "on",
                SecurityKeys.AUTH_SUPER_USERS, "root",
                SecurityKeys.AUTH_CERTIFICATE_RULES, "RULE:^CN=app-(.*)$/$1/L");
        var tls = scene.settings(scene.node("node", TlsScene.valid()));
        node = TestNode.start(TlsScene.config(folder.resolve("data"), List.of(tls, auth)));
        try (var root = showing("app-root").build()) {
            root.admin().createTopic(new NewTopic("orders", 1, 1, Map.of()));
            var access = root.admin().access();
            access.createUser("ann", "secret".toCharArray());
            var rule = AccessRule.allow("ann", AccessOperation.WRITE, ResourceType.TOPIC, "orders");
            access.alterRules(List.of(), List.of(rule), false);
        }
    }

    private static WeirlogClient.Builder showing(String commonName) throws IOException {
        var own = scene.client(commonName, TlsScene.valid());
        return with(TlsOptions.trusting(scene.ca()).withCertificate(own.certificate(), own.key()));
    }

    private static WeirlogClient.Builder with(TlsOptions tls) {
        return WeirlogClient.builder().bootstrap(node.clientAddress()).tls(tls);
    }

    private static void assertWrites(WeirlogClient.Builder builder) {
        try (var client = builder.build();
                var producer = client.producer()) {
            var sent = producer.send(ProducerRecord.of("orders", "one")).join();
            assertTrue(sent.offset().isPresent());
        }
    }

    private static void assertRefused(WeirlogClient.Builder builder, ErrorReason reason, String message) {
        try (var client = builder.build()) {
            var admin = client.admin();
            var refused = assertThrows(WeirlogException.class, () -> admin.describeTopic("orders"));
            assertEquals(reason, refused.reason());
            assertTrue(String.valueOf(refused.getMessage()).contains(message), refused::toString);
        }
    }

    @Test
    void aCertificateHasTheRightsOfItsUser() throws IOException {
        assertWrites(showing("app-Ann"));
    }

    @Test
    void aUserWithoutTheRightIsRefused() throws IOException {
        assertRefused(
                showing("app-bob"),
                ErrorReason.ERROR_REASON_NOT_ALLOWED,
                "'bob' has no right to DESCRIBE topic orders");
    }

    @Test
    void aCertificateWithoutAMappingIsRefusedByItsSubject() throws IOException {
        assertRefused(
                showing("ann"),
                ErrorReason.ERROR_REASON_LOGIN_REFUSED,
                "the certificate of CN=ann maps to no user (auth.certificate.rules)");
    }

    @Test
    void aCertificateWithoutAMappingDoesNotHinderAPassword() throws IOException {
        assertWrites(showing("laptop").login("ann", "secret".toCharArray()));
    }

    @Test
    void tlsAloneIsNoLogin() {
        var anonymous = with(TlsOptions.trusting(scene.ca()));
        assertRefused(anonymous, ErrorReason.ERROR_REASON_NOT_LOGGED_IN, "this needs a login");
    }
}
