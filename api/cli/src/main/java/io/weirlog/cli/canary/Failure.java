package io.weirlog.cli.canary;

import io.grpc.Status;
import io.weirlog.client.WeirlogException;
import java.util.Locale;
import java.util.Set;

/// A reason why the canary fails.
record Failure(Cause cause, String detail) {
    enum Cause {
        /// A record that was acknowledged or read is no longer at its offset, or the log is damaged beyond repair.
        LOST,
        /// A record has two offsets.
        DUPLICATED,
        /// An acknowledged record follows one that was sent after it.
        REORDERED,
        /// A record was read although its write failed with `NOT_APPENDED`.
        PHANTOM,
        /// Brokers answer, but a check has not succeeded in time.
        UNAVAILABLE,
        /// No broker answers.
        UNREACHABLE,
        /// The login or a right is missing.
        DENIED,
        /// A signal stopped a run with `--for` before its end.
        INTERRUPTED;

        static final Set<Cause> ANOMALIES = Set.of(LOST, DUPLICATED, REORDERED, PHANTOM);

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Failure of(WeirlogException error) {
        var isDenial = error.code() == Status.Code.PERMISSION_DENIED || error.code() == Status.Code.UNAUTHENTICATED;
        return new Failure(isDenial ? Cause.DENIED : Cause.UNAVAILABLE, error.getMessage());
    }

    boolean isDenial() {
        return cause == Cause.DENIED;
    }

    String line() {
        return cause.label() + ": " + detail;
    }
}
