package io.weirlog.server.coordinator;

import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.ExpiryPause;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.MalformedRecordException;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The state machine of one partition of an internal topic. Used by one thread at a time.
///
/// Only records change the durable state, and they do so identically in a step and in a replay. All other state is lost
/// with the machine. A machine that throws an [io.weirlog.common.InvariantViolation] is discarded, and a new one is
/// loaded.
///
/// @param <Q> the request type
/// @param <R> the reply type, which includes refusals
public interface CoordinatorMachine<Q, R> {
    /// The end of the log that is not committed yet.
    ///
    /// @param isLate whether a replica holds up commits, or too few are in sync
    record Backlog(long records, boolean isLate) {}

    /// Called first, with the pause that this broker's machines of the partition share.
    default void inherit(ExpiryPause pause) {}

    /// Applies one record of the log. All records are replayed in order before the first step.
    ///
    /// @throws MalformedRecordException if the record cannot be parsed; the partition then has no coordinator
    void replay(KeyedRecord record) throws MalformedRecordException;

    /// Called before the first step. The machine may ask for the backlog during its steps.
    default void follow(Supplier<Backlog> backlog) {}

    Decision<R> step(CoordinatorEvent<Q> event);

    /// Returns whether the request's step would now take less than about a millisecond, and never block. Such a step
    /// may run on a network thread or a sync thread, and so may the callbacks of its answer.
    default boolean isShort(Q request) {
        return false;
    }

    /// Returns whether the answer depends on a change in this image of which the machine has yet to be told.
    default boolean lagsBehind(MetadataImage image, Q request) {
        return false;
    }

    /// Called once when the coordinator becomes ready. A machine uses it to receive the results of its effects.
    ///
    /// @param inbox takes requests for this very machine, from any thread, and drops their replies
    default void began(Consumer<Q> inbox) {}

    /// Returns when the next [CoordinatorEvent.Tick] is due on the monotonic clock, if any. Called after each step.
    OptionalLong nextTickMillis();

    /// Returns the metadata index that the machine's records were written with, while the machine has seen only older
    /// metadata. The coordinator serves no request until this broker reaches that index.
    default OptionalLong metadataIndexNeeded() {
        return OptionalLong.empty();
    }
}
