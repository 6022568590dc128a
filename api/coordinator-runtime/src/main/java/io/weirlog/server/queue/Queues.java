package io.weirlog.server.queue;

import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.AlterQueueResponse;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.CreateQueueResponse;
import io.weirlog.v1.DeleteQueueResponse;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.KickQueueResponse;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.ListQueuesResponse;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.SeekQueueResponse;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/// The cluster's queues, at any broker and for any protocol. Thread-safe; no method blocks or checks rights.
///
/// A call looks for the coordinator for up to ten seconds beyond its own wait, and may be delivered twice. Callbacks on
/// the results must not block. Results fail with a [io.weirlog.server.request.ProblemException]. Only [#create] creates
/// the topic `__queues`.
public interface Queues {
    /// A take in flight.
    interface Taking {
        CompletableFuture<QueueReply.Taken> result();

        /// The number of the call that has got the result. Valid once the result is done.
        long call();

        /// Ends the wait early. The result still has the outcomes of the settlements, and may have leases.
        void endWait();

        /// Reports that the result reaches no worker: the wait ends, and leases are given back. The returned future
        /// completes when that is done or has failed.
        CompletableFuture<Void> abandon();
    }

    /// As [QueueRequest.Take]. The caller reads the leased records.
    Taking take(String queue, UUID request, String holder, List<Settlement> settlements, QueueRequest.Wish wish);

    /// Returns one outcome for each settlement.
    CompletableFuture<List<Settlement.Outcome>> settle(String queue, List<Settlement> settlements);

    CompletableFuture<Void> settleHeld(QueueRequest.SettleHeld request);

    /// As [QueueRequest.GiveBackAfter].
    CompletableFuture<Void> giveBackAfter(String queue, UUID request);

    /// Fails with `STALE_RECEIPT`, with `TRANSACTION_IN_PROGRESS` if another transaction holds a record, or with
    /// `TRANSACTION_NOT_OPEN`.
    CompletableFuture<Void> hold(QueueRequest.Hold request, long waitMillisMax);

    /// Unlike the RPC, this accepts a queue without topics, and topics that do not exist yet. It fails with
    /// `INVALID_QUEUE` if a consumer group has the name.
    ///
    /// @param client the client whose rights authorize dead letters, and who is charged for the queue's memory
    CompletableFuture<CreateQueueResponse> create(CreateQueueRequest request, ClientIdentity client);

    /// Unlike the RPC, this accepts topics that do not exist yet.
    ///
    /// @param check gets the settings before and after the change, and may throw. The change fails with
    ///     `OVERLOADED` if a concurrent one would make it hold a topic that this check has not seen.
    CompletableFuture<AlterQueueResponse> alter(
            AlterQueueRequest request, ClientIdentity client, BiConsumer<QueueSettings, QueueSettings> check);

    default CompletableFuture<AlterQueueResponse> alter(AlterQueueRequest request, ClientIdentity client) {
        return alter(request, client, (_, _) -> {});
    }

    /// Returns the coordinator's view of the queue. The partitions' end offsets may be a few seconds old.
    CompletableFuture<DescribeQueueResponse> describe(String queue);

    /// As [#describe], but asks the partitions' leaders for their current end offsets.
    CompletableFuture<DescribeQueueResponse> measure(String queue);

    /// Returns one page for the whole cluster.
    CompletableFuture<ListQueuesResponse> list(ListQueuesRequest request);

    CompletableFuture<SeekQueueResponse> seek(SeekQueueRequest request);

    CompletableFuture<KickQueueResponse> kick(KickQueueRequest request);

    CompletableFuture<DeleteQueueResponse> delete(String queue);
}
