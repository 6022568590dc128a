package io.weirlog.server.security;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Limits one kind of costly check, which any client can trigger, to half of the processors. Thread-safe.
final class LoginLimiter {
    private static final int WAITING_MAX = 200;
    private static final long WAIT_SECONDS_MAX = 5;

    private final String proof;
    private final Semaphore working;

    @FunctionalInterface
    interface Check<T> {
        T run() throws LoginRefused;
    }

    /// @param proof the kind of credential, for the error message, such as "password"
    LoginLimiter(String proof) {
        this(proof, Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    LoginLimiter(String proof, int atOnceMax) {
        this.proof = proof;
        this.working = new Semaphore(atOnceMax, true);
    }

    /// Runs the check once a permit is free. Fails with `OVERLOADED` if too many checks are waiting or the wait times
    /// out.
    <T> T run(Check<T> check) throws LoginRefused {
        try {
            if (working.getQueueLength() >= WAITING_MAX || !working.tryAcquire(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                throw new LoginRefused(
                        LoginRefused.Cause.OVERLOADED, "too many logins by " + proof + " at the moment: try again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LoginRefused(LoginRefused.Cause.OVERLOADED, "the node stops");
        }
        try {
            return check.run();
        } finally {
            working.release();
        }
    }
}
