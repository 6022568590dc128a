package io.weirlog.server.grpc.auth;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.weirlog.client.Access;
import io.weirlog.client.NewTopic;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The Java producer fails records promptly with the broker's refusal, and works again once it is allowed to.
@Timeout(60)
@Tag("slow")
class ProducerRightsTest {
    private static final AclRule WRITE = rule(AclOperation.ACL_OPERATION_WRITE, "mail");
    private static final char[] PASSWORD = "the-first-password".toCharArray();

    private final TestNode running;

    @AutoClose
    private final Callers node;

    private final Access access;

    ProducerRightsTest(@TempDir Path folder) throws Exception {
        running = NodeSetup.secured(folder, "on")
                .withClient(client -> client.token(NodeSetup.ADMIN_TOKEN))
                .start();
        node = new Callers(running);
        running.client().admin().createTopic(new NewTopic("mail", 1, 1, Map.of()));
        access = running.client().admin().access();
        access.createUser("eve", PASSWORD);
    }

    private static AclRule rule(AclOperation operation, String topic) {
        return Callers.rule("eve", operation, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, topic);
    }

    private WeirlogClient.Builder client() {
        return WeirlogClient.builder().bootstrap(running.clientAddress());
    }

    private static long send(Producer producer, String topic) throws Exception {
        return producer.send(ProducerRecord.of(topic, "text"))
                .get(10, TimeUnit.SECONDS)
                .offset()
                .orElseThrow();
    }

    private static WeirlogException failure(Producer producer, String topic) {
        var thrown = assertThrows(ExecutionException.class, () -> send(producer, topic));
        return assertInstanceOf(WeirlogException.class, thrown.getCause());
    }

    /// The first record may be in flight when the stream ends, so only the later ones have a certain outcome.
    private static void assertRefused(Producer producer, Status.Code code, ErrorReason reason) {
        for (int i = 0; i < 4; i++) {
            var failure = failure(producer, "mail");
            assertEquals(reason, failure.reason(), "record " + i + ": " + failure.getMessage());
            assertEquals(code, failure.code());
            if (i > 0) {
                assertEquals(Optional.of(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED), failure.outcome());
            }
        }
    }

    private static void assertNotAllowed(Producer producer) {
        assertRefused(producer, Status.Code.PERMISSION_DENIED, ErrorReason.ERROR_REASON_NOT_ALLOWED);
    }

    /// An open stream outlives its login by up to a second.
    private static void assertLoginRefusedSoon(Producer producer) {
        await(() -> producer.send(ProducerRecord.of("mail", "text"))
                .handle((_, failure) -> failure != null)
                .orTimeout(10, TimeUnit.SECONDS)
                .join());
        assertRefused(producer, Status.Code.UNAUTHENTICATED, ErrorReason.ERROR_REASON_LOGIN_REFUSED);
    }

    @Test
    void theOnlyRightIsWithdrawnAndGivenBack() throws Exception {
        node.allow(WRITE);
        try (var client = client().login("eve", PASSWORD).build();
                var producer = client.producer()) {
            assertEquals(0, send(producer, "mail"));
            node.withdraw(WRITE);
            assertNotAllowed(producer);
            node.allow(WRITE);
            assertEquals(1, send(producer, "mail"));
        }
    }

    @Test
    void aForbiddenTopicDiffersFromAMissingOne() throws Exception {
        node.allow(rule(AclOperation.ACL_OPERATION_WRITE, "missing"));
        try (var client = client().login("eve", PASSWORD).build();
                var producer = client.producer()) {
            assertEquals(
                    ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                    failure(producer, "missing").reason());
            assertNotAllowed(producer);
            node.allow(WRITE);
            assertEquals(0, send(producer, "mail"));
        }
    }

    @Test
    void aRefusedProducerIdDoesNotFailLaterRecords() throws Exception {
        node.allow(rule(AclOperation.ACL_OPERATION_DESCRIBE, "mail"));
        try (var client = client().login("eve", PASSWORD).build();
                var producer = client.producer()) {
            assertNotAllowed(producer);
            node.allow(WRITE);
            assertEquals(0, send(producer, "mail"));
        }
    }

    @Test
    void theTokenIsRevokedAndReplaced() throws Exception {
        node.allow(WRITE);
        var first = access.createToken("eve", Duration.ofHours(1), "");
        var token = new AtomicReference<>(first.text());
        try (var client = client().token(token::get).build();
                var producer = client.producer()) {
            send(producer, "mail");
            access.revokeToken(first.listing().id());
            assertLoginRefusedSoon(producer);
            token.set(node.token("eve"));
            send(producer, "mail");
        }
    }

    @Test
    void thePasswordIsChangedAndChangedBack() throws Exception {
        node.allow(WRITE);
        try (var client = client().login("eve", PASSWORD).build();
                var producer = client.producer()) {
            send(producer, "mail");
            access.changePassword("eve", "the-next-password".toCharArray());
            assertLoginRefusedSoon(producer);
            access.changePassword("eve", PASSWORD);
            send(producer, "mail");
        }
    }
}
