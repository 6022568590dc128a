package io.weirlog.deploy.room;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.Supplier;

/// The node has refused a request for lack of room, and has told the client to try again.
final class Refusal extends RuntimeException {
    Refusal(String message) {
        super(message);
    }

    /// Repeats a gRPC call while the node is not ready for it. A lack of room is not tried again.
    static <T> T orAnswer(Supplier<T> call) {
        var answers = new ArrayList<T>();
        var last = new Problem[1];
        await(() -> "a call succeeds; it got " + last[0], SmallNode.PATIENCE, () -> {
            try {
                return answers.add(call.get());
            } catch (StatusRuntimeException e) {
                last[0] = Problems.fromThrowable(e);
                assertTrue(last[0].hasRetryDelay(), () -> "the error is not retriable: " + e);
                if (isOfRoom(last[0])) {
                    throw new Refusal(last[0].getMessage());
                }
                return false;
            }
        });
        return answers.getFirst();
    }

    static boolean isOfRoom(Problem problem) {
        return switch (problem.getReason()) {
            case ERROR_REASON_OVERLOADED,
                    ERROR_REASON_QUOTA_FULL,
                    ERROR_REASON_QUOTA_EXCEEDED,
                    ERROR_REASON_DISK_FULL -> true;
            default -> false;
        };
    }

    boolean names(String... words) {
        return Arrays.stream(words).allMatch(String.valueOf(getMessage())::contains);
    }
}
