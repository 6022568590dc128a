package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A broker that the client has used begins to refuse everything, as one does that restarts and cannot join.
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class RefusingBrokerTest {
    private final InMemoryBroker first = InMemoryBroker.start();
    private final InMemoryBroker second = InMemoryBroker.start();
    private final WeirlogClient client = WeirlogClient.connect(first.address(), second.address());

    @AfterEach
    void close() {
        client.close();
        first.close();
        second.close();
    }

    /// The refusals of a starting broker, of this version and of earlier ones.
    static Stream<ErrorReason> reasons() {
        return Stream.of(ErrorReason.ERROR_REASON_SHUTTING_DOWN, ErrorReason.ERROR_REASON_NO_LEADER);
    }

    private static Optional<Problem> refusal(ErrorReason reason) {
        return Optional.of(Problems.problem(Status.Code.UNAVAILABLE, reason, "the broker is starting"));
    }

    @ParameterizedTest
    @MethodSource("reasons")
    void aFormerCoordinatorIsLeft(ErrorReason reason) {
        first.createTopic("t", 1);
        first.transactions().isAt(second.address());
        var producer = client.transactions("billing");
        second.refuseAll(refusal(reason));
        producer.run(transaction -> transaction.send("t", "a"));
        assertEquals(List.of("init 0", "commit 0"), first.transactions().asked());
    }

    @ParameterizedTest
    @MethodSource("reasons")
    void aProducerLeavesAFormerLeader(ErrorReason reason) {
        first.createTopic("t", 1);
        second.createTopic("t", 1);
        try (var producer = client.producer()) {
            producer.send("t", "a").join();
        }
        first.refuseAll(refusal(reason));
        try (var producer = client.producer()) {
            producer.send("t", "b").join();
        }
        assertEquals(List.of("b"), second.values("t", 0));
    }

    @ParameterizedTest
    @MethodSource("reasons")
    void aLoginGoesToAnotherBroker(ErrorReason reason) {
        var logins = new TestLogins(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256, "secret", Duration.ofHours(1));
        try (var starting = InMemoryBroker.start(logins);
                var guarded = InMemoryBroker.start(logins);
                var user = WeirlogClient.builder()
                        .bootstrap(starting.address(), guarded.address())
                        .login("ann", "secret".toCharArray())
                        .build()) {
            starting.refuseAll(refusal(reason));
            assertEquals(List.of(), user.admin().listTopics());
            assertEquals(1, guarded.connectionsSeen());
        }
    }

    /// Each refusal discards the channel that the other threads are about to use.
    @Test
    void allCallsWaitForTheOnlyBroker() {
        first.refuseAll(refusal(ErrorReason.ERROR_REASON_SHUTTING_DOWN));
        try (var alone = WeirlogClient.connect(first.address())) {
            var calls = Stream.generate(() ->
                            CompletableFuture.supplyAsync(alone.admin()::listTopics, task -> new Thread(task).start()))
                    .limit(16)
                    .toList();
            Await.until("they were refused", () -> alone.metrics().retries() >= 48);
            first.refuseAll(Optional.empty());
            calls.forEach(call -> assertEquals(List.of(), call.join()));
        }
    }
}
