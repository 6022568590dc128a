package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PasswordLoginTest {
    private static final Duration TWELVE_HOURS = Duration.ofHours(12);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static TestLogins logins(PasswordMechanism mechanism, Duration lifetime) {
        return new TestLogins(mechanism, "pencil", lifetime);
    }

    private static TestLogins logins() {
        return logins(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256, TWELVE_HOURS);
    }

    private static WeirlogClient client(InMemoryBroker broker, String password) {
        return WeirlogClient.builder()
                .bootstrap(broker.address())
                .login("ann, the \"=\"", password.toCharArray())
                .build();
    }

    @Test
    void oneLoginServesManyCallsWhateverTheClocksSay() {
        var logins = logins(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256, Duration.ofHours(-1));
        try (var broker = InMemoryBroker.start(logins);
                var client = client(broker, "pencil")) {
            for (var i = 0; i < 10; i++) {
                client.admin().listTopics();
            }
            assertEquals(1, logins.logins());
        }
    }

    /// As of a user whom Kafka's tools have made.
    @Test
    void aUserMayBeKnownByTheOtherMechanismOnly() {
        var logins = logins(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_512, TWELVE_HOURS);
        try (var broker = InMemoryBroker.start(logins);
                var client = client(broker, "pencil")) {
            assertEquals(List.of(), client.admin().listTopics());
        }
    }

    @Test
    void aRefusedLoginSaysWhy() {
        try (var broker = InMemoryBroker.start(logins());
                var client = client(broker, "crayon")) {
            var refused =
                    assertThrows(WeirlogException.class, () -> client.admin().listTopics());
            assertEquals(ErrorReason.ERROR_REASON_LOGIN_REFUSED, refused.reason());
        }
    }

    @Test
    void aProducerWaitsForABrokerAtWhichTooManyLogIn() throws Exception {
        var logins = logins();
        logins.refuse(Problems.retryAfterMillis(
                Problems.problem(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, "too many"), 10));
        try (var broker = InMemoryBroker.start(logins);
                var client = client(broker, "pencil");
                var producer = client.producer()) {
            broker.createTopic("t", 1);
            producer.send(ProducerRecord.of("t", "one")).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertEquals(List.of("one"), broker.values("t", 0));
        }
    }

    @Test
    void aLoginThatTheBrokerHasForgottenIsRenewed() {
        var logins = logins();
        try (var broker = InMemoryBroker.start(logins);
                var connections = Loopback.connections(
                        broker, Optional.of(ClientLogin.password("ann", "pencil".toCharArray())))) {
            var calls = new UnaryCalls(connections);
            for (var i = 0; i < 3; i++) {
                var answer = calls.callAt(
                        Address.parse(broker.address()),
                        ClusterServiceGrpc.getDescribeClusterMethod(),
                        DescribeClusterRequest.getDefaultInstance(),
                        PATIENCE);
                assertEquals(InMemoryBroker.CLUSTER_ID, answer.getClusterId());
                logins.forgetAll();
            }
        }
    }

    @Test
    void aTokenIsAskedForAgainForEachCall() {
        var logins = logins();
        var token = new AtomicReference<>("first");
        try (var broker = InMemoryBroker.start(logins);
                var client = WeirlogClient.builder()
                        .bootstrap(broker.address())
                        .token(token::get)
                        .build()) {
            logins.know("first");
            client.admin().listTopics();
            logins.forgetAll();
            logins.know("second");
            token.set("second");
            client.admin().listTopics();

            // A call asks for a better token until its time is over.
            try (var hasty = WeirlogClient.builder()
                    .bootstrap(broker.address())
                    .token(() -> "not one")
                    .requestTimeout(Duration.ofSeconds(3))
                    .build()) {
                var refused =
                        assertThrows(WeirlogException.class, () -> hasty.admin().listTopics());
                assertTrue(refused.getMessage().contains("a token must be ASCII without spaces"), refused.getMessage());
            }
        }
    }
}
