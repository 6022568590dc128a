package io.weirlog.coordinator.queue.message;

import java.util.Optional;
import java.util.OptionalLong;

/// The outcome that a caller reports for leased records.
public sealed interface LeaseVerdict {
    LeaseVerdict DONE = new Done();
    LeaseVerdict GIVE_BACK = new GiveBack(Optional.empty());
    LeaseVerdict GONE = new Gone();
    LeaseVerdict UNREADABLE = new Unreadable(Optional.empty());

    /// The call of a take that has not delivered the records.
    ///
    /// @param isAwaited whether its client still waits for it, and so has hardly got the records from another call
    record Call(long number, boolean isAwaited) {}

    record Done() implements LeaseVerdict {}

    /// The attempt has failed. After its last attempt the record dies.
    ///
    /// @param afterMillis empty for the queue's backoff
    /// @param reason goes into the dead letter if this was the last attempt; may be empty
    record Retry(OptionalLong afterMillis, String reason) implements LeaseVerdict {}

    /// The record dies without further attempts.
    record Bury(String reason) implements LeaseVerdict {}

    /// The lease lasts for `millis` from now; if empty, for its own duration.
    ///
    /// @param holdMillisMax the settlement is stale once the record's stored delivery is this old
    record Extend(OptionalLong millis, OptionalLong holdMillisMax) implements LeaseVerdict {
        public Extend(OptionalLong millis) {
            this(millis, OptionalLong.empty());
        }
    }

    /// The worker has not survived the attempt, which counts as a crash.
    record Lost(Retry retry) implements LeaseVerdict {
        /// Makes the record ready at once.
        public Lost(String reason) {
            this(new Retry(OptionalLong.of(0), reason));
        }
    }

    /// No worker has begun the record. It is ready at once, and the attempt does not count.
    ///
    /// @param call present if only this call of a take has not delivered the record. The lease then stays while
    ///     another call may have done so.
    record GiveBack(Optional<Call> call) implements LeaseVerdict {}

    /// The record cannot be read now. It is given back, and its partition pauses, so that takes get other records.
    ///
    /// @param call as in [GiveBack]
    record Unreadable(Optional<Call> call) implements LeaseVerdict {}

    /// The log no longer has the record, or has one of another leader epoch at its offset.
    record Gone() implements LeaseVerdict {}
}
