package io.weirlog.replication.link;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Carries streams to other brokers.
public interface ReplicaTransport {
    /// A transport that reaches no other broker.
    ReplicaTransport NONE = (leader, listener) -> {
        listener.ended("this broker has no transport to other brokers");
        return new Outbound<>() {
            @Override
            public void send(List<ToLeader> messages) {
                // The listener already knows that there is no stream.
            }

            @Override
            public void close(String why) {
                // The stream was never opened.
            }
        };
    };

    /// Returns a timer for messages that streams delay by a few milliseconds. Its tasks run on a transport thread,
    /// which is awake more often than others and owns the connections.
    ///
    /// @param otherwise the timer of a transport without threads
    default DelayedTasks timer(DelayedTasks otherwise) {
        return otherwise;
    }

    /// Returns whether a thread that reads streams from leaders is blocked. It is called at each tick of a silence.
    default boolean isReaderBlocked() {
        return false;
    }

    /// Opens a stream to a leader's broker without blocking. If the connection fails, the listener sees the stream end.
    Outbound<ToLeader> connect(BrokerId leader, Listener listener);

    /// Asks another replica for batches that this broker's copy has lost; see `ReplicaRepairs.readForRepair`.
    ///
    /// @return always completes normally, within the transport's deadline, on any thread
    default CompletableFuture<RepairAnswer> fetch(BrokerId replica, TopicPartition id, RepairRequest request) {
        return CompletableFuture.completedFuture(new RepairAnswer.Unavailable());
    }

    /// Receives a stream's events in order, on one thread at a time.
    interface Listener {
        /// Delivers a message. The listener takes ownership of the batches' memory.
        void received(FromLeader message);

        /// Reports that the stream is alive although no data has arrived.
        void heartbeat();

        /// Reports bytes that may be only a part of a message. On a narrow link, a large batch takes longer than a
        /// stream may be silent.
        default void arriving() {}

        /// Reports the end of the stream. No calls follow.
        void ended(String why);
    }
}
