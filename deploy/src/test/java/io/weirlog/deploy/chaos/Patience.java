package io.weirlog.deploy.chaos;

import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;

/// Repeats calls through the outages of a fault, as an operator would.
final class Patience {
    /// The longest fault and the healing after it fit in several times.
    static final Duration MAX = Duration.ofMinutes(4);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private Patience() {}

    /// Waits for a condition. A failed call counts as false.
    static void until(String what, Callable<Boolean> condition) throws Exception {
        var timeout = await(condition);
        if (timeout.isPresent()) {
            throw new IllegalStateException("timed out until " + what + timeout.get());
        }
    }

    /// Returns nothing once the condition holds. After a timeout it returns a text with the last error, if any.
    static Optional<String> await(Callable<Boolean> condition) throws Exception {
        long startNanos = System.nanoTime();
        var lastError = "";
        while (System.nanoTime() - startNanos < MAX.toNanos()) {
            try {
                if (condition.call()) {
                    return Optional.empty();
                }
            } catch (WeirlogException | CompletionException | IOException e) {
                lastError = "; last error: " + e;
            }
            Thread.sleep(PAUSE);
        }
        return Optional.of(lastError);
    }

    /// Repeats a call until it succeeds, or fails in the way that shows that an earlier attempt has.
    static void ensure(String what, Nodes.Action call, ErrorReason... done) throws Exception {
        until(what, () -> {
            try {
                call.run();
            } catch (WeirlogException e) {
                if (!List.of(done).contains(e.reason())) {
                    throw e;
                }
            }
            return true;
        });
    }
}
