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
    /// No other broker can be reached.
    ReplicaTransport NONE = (leader, listener) -> {
        listener.ended("this broker has no transport to other brokers");
        return new Outbound<>() {
            @Override
            public void send(List<ToLeader> messages) {
                // The listener has been told that there is no stream.
            }

            @Override
            public void close(String why) {
                // It never was open.
            }
        };
    };

    /// A timer for what streams have to say a few milliseconds later. Where one of the transport's own threads asks,
    /// that
    /// thread does it: it is awake more often than others, and has the connections.
    ///
    /// @param otherwise for whoever else asks
    default DelayedTasks timer(DelayedTasks otherwise) {
        return otherwise;
    }

    /// Opens a stream to the broker of some leaders. Does not wait for it: if it cannot be had, it ends.
    Outbound<ToLeader> connect(BrokerId leader, Listener listener);

    /// Asks another replica for batches that this broker's copy has lost; see
    /// `ReplicaRepairs.readForRepair`.
    ///
    /// @return always completes normally, within the transport's deadline, on any thread
    default CompletableFuture<RepairAnswer> fetch(BrokerId replica, TopicPartition id, RepairRequest request) {
        return CompletableFuture.completedFuture(new RepairAnswer.Unavailable());
    }

    /// Told of what comes, by one thread at a time, in order.
    interface Listener {
        /// Whoever is told owns the memory of the batches.
        void received(FromLeader message);

        /// Nothing new has come, but the stream lives.
        void heartbeat();

        /// The last call.
        void ended(String why);
    }
}
