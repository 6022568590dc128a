package io.weirlog.server.grpc.produce;

import io.weirlog.server.partition.BatchAppends;
import io.weirlog.server.partition.CheckedBatch;
import java.util.function.Consumer;

/// Takes appends to the leaders of their partitions.
interface AppendRoute extends AutoCloseable {
    /// Returns the route into this broker's own partitions, which forwards nothing.
    static AppendRoute of(BatchAppends appends) {
        return (batch, _, answers) ->
                appends.append(batch, batch.append().batch(), outcome -> answers.accept(new LeaderAnswer.Own(outcome)));
    }

    /// Appends the batch and takes ownership of it.
    ///
    /// @param leaderOnly whether to refuse the batch instead of forwarding it if another broker leads
    /// @param answers always called exactly once, on any thread; must not block
    void append(CheckedBatch batch, boolean leaderOnly, Consumer<LeaderAnswer> answers);

    /// Drops the appends that have not been sent to a leader. Called when the writer no longer waits for answers.
    @Override
    default void close() {}
}
