package io.weirlog.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.security.RequiredPermission;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A port at which clients have to log in.
class LoginTest {
    private static final SomeRights RIGHTS = new SomeRights();
    private static final Duration LIFETIME = Duration.ofHours(1);

    @AutoClose
    private static TestNode node;

    private static String token;
    private static String another;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        RIGHTS.give(Set.of(
                new RequiredPermission.Some(Operation.DESCRIBE, ResourceType.TOPIC),
                new RequiredPermission.Some(Operation.READ, ResourceType.TOPIC),
                new RequiredPermission.Some(Operation.WRITE, ResourceType.TOPIC)));
        node = KafkaSetup.guarded(folder, RIGHTS).start();
        node.create(Samples.TOPIC, 1);
        var access = node.client().admin().access();
        access.createUser("ann", "secret".toCharArray());
        token = access.createToken("ann", LIFETIME, "").text();
        another = access.createToken("bob", LIFETIME, "").text();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512"})
    void kafkasClientsLogInByPassword(String mechanism) throws Exception {
        node.create(mechanism, 1);
        var login = Logged.scram(mechanism, "ann", "secret");
        try (var producer = KafkaClients.producer(node, login);
                var consumer = KafkaClients.consumer(node, login)) {
            producer.send(new ProducerRecord<>(mechanism, "hello")).get();
            consumer.assign(List.of(new TopicPartition(mechanism, 0)));
            assertEquals("hello", KafkaClients.poll(consumer, 1).getFirst().value());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "nobody"})
    void aWrongPasswordIsRefusedLikeAnUnknownUser(String user) {
        var login = Logged.scram("SCRAM-SHA-256", user, "wrong");
        try (var producer = KafkaClients.producer(node, login)) {
            var failure = assertThrows(
                    ExecutionException.class,
                    () -> producer.send(new ProducerRecord<>(Samples.TOPIC, "")).get());
            var refused = assertInstanceOf(SaslAuthenticationException.class, failure.getCause());
            assertEquals("the password is wrong, or there is no such user", refused.getMessage());
        }
    }

    @Test
    void nothingElseIsServedBefore() throws IOException {
        try (var client = Wire.to(node)) {
            client.ask(ApiKeys.API_VERSIONS, 4, Samples.request(ApiKeys.API_VERSIONS, 4));
            client.send(ApiKeys.METADATA, 12, Samples.request(ApiKeys.METADATA, 12));
            assertTrue(client.isClosed());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aTokenCountsUntilItExpires(int version) throws IOException {
        try (var client = Wire.to(node)) {
            Logged.handshake(client, 1, "OAUTHBEARER");
            var told = Logged.send(client, version, Logged.bearer(token));
            assertEquals(Errors.NONE, told.error(), told.errorMessage());
            // Version 0 does not tell.
            assertEquals(version > 0, told.sessionLifetimeMs() > 0);
            assertTrue(told.sessionLifetimeMs() <= LIFETIME.toMillis());
            assertSeesTopic(client);
            // Again, over the same connection.
            assertEquals(Errors.NONE, Logged.in(client, token).error());
            assertSeesTopic(client);
        }
    }

    private static void assertSeesTopic(Wire client) throws IOException {
        var answer = (MetadataResponse) client.ask(ApiKeys.METADATA, 12, Samples.request(ApiKeys.METADATA, 12));
        assertEquals(Map.of(), answer.errors());
    }

    /// As Kafka's brokers allow. What is sent together is read at once here.
    @Test
    void aRequestMayFollowTheLoginAtOnce() throws IOException {
        try (var client = Wire.to(node)) {
            Logged.handshake(client, 1, "OAUTHBEARER");
            var login = client.header(ApiKeys.SASL_AUTHENTICATE, 2);
            var lookup = client.header(ApiKeys.METADATA, 12);
            var together = new ByteArrayOutputStream();
            together.writeBytes(
                    Wire.framed(login, new SaslAuthenticateRequestData().setAuthBytes(Logged.bearer(token))));
            together.writeBytes(Wire.framed(lookup, Samples.request(ApiKeys.METADATA, 12)));
            client.send(together.toByteArray());
            assertEquals(Errors.NONE, ((SaslAuthenticateResponse) client.read(login)).error());
            assertEquals(Map.of(), ((MetadataResponse) client.read(lookup)).errors());
        }
    }

    @Test
    void aRevokedTokenEndsItsConnections() throws IOException {
        var access = node.client().admin().access();
        var revoked = access.createToken("ann", LIFETIME, "");
        try (var client = Wire.to(node)) {
            Logged.in(client, revoked.text());
            assertSeesTopic(client);
            access.createUser("eve", "of no concern".toCharArray());
            assertSeesTopic(client);
            access.revokeToken(revoked.listing().id());
            client.send(ApiKeys.METADATA, 12, Samples.request(ApiKeys.METADATA, 12));
            assertTrue(client.isClosed());
        }
    }

    @Test
    void aConnectionStaysWithItsUser() throws IOException {
        try (var client = Wire.to(node)) {
            assertEquals(Errors.NONE, Logged.in(client, token).error());
            assertEquals(
                    Errors.SASL_AUTHENTICATION_FAILED,
                    Logged.in(client, another).error());
            assertTrue(client.isClosed());
        }
    }

    /// As behind version 0 of the handshake, which clients before Kafka 1.0 send.
    @Test
    void messagesComeWithoutHeadersFromOldClients() throws IOException {
        try (var client = Wire.to(node)) {
            assertEquals(Errors.NONE, Logged.handshake(client, 0, "OAUTHBEARER").error());
            client.send(Wire.framed(ByteBuffer.wrap(Logged.bearer(token))));
            assertEquals(0, client.readFrame().remaining());
            assertSeesTopic(client);
        }
        try (var client = Wire.to(node)) {
            Logged.handshake(client, 0, "OAUTHBEARER");
            client.send(Wire.framed(ByteBuffer.wrap(Logged.bearer("unknown"))));
            assertTrue(client.isClosed());
        }
    }

    @Test
    void noPasswordIsAskedForWithoutTls() throws IOException {
        try (var client = Wire.to(node)) {
            var answer = Logged.handshake(client, 1, "PLAIN");
            assertEquals(Errors.UNSUPPORTED_SASL_MECHANISM, answer.error());
            assertEquals(List.of("SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"), answer.enabledMechanisms());
            assertEquals(
                    Errors.ILLEGAL_SASL_STATE,
                    Logged.send(client, 2, new byte[0]).error());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n", "n,,", "n,a=bob,\u0001auth=Bearer x\u0001\u0001", "y,,\u0001auth=Bearer x\u0001"})
    void nonsenseIsRefused(String message) throws IOException {
        for (var mechanism : List.of("OAUTHBEARER", "SCRAM-SHA-256")) {
            try (var client = Wire.to(node)) {
                Logged.handshake(client, 1, mechanism);
                assertEquals(
                        Errors.SASL_AUTHENTICATION_FAILED,
                        Logged.send(client, 2, message.getBytes(UTF_8)).error());
                assertTrue(client.isClosed());
            }
        }
    }

    /// It would take memory before anybody knows for whom.
    @Test
    void aLargeRequestIsNotWaitedFor() throws IOException {
        try (var client = Wire.to(node)) {
            client.send(ByteBuffer.allocate(Integer.BYTES).putInt(100_000).array());
            assertTrue(client.isClosed());
        }
    }
}
