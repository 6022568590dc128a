package io.weirlog.kafka.records;

import io.weirlog.replication.ReplicaManager;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;

/// The partitions of a fetch: those that the request lists, or those of its [FetchSession].
interface FetchScope {
    /// Returns the partitions to read now, in order.
    List<FetchTopic> due();

    /// Returns whether the fetch has partitions to wait for beyond the `read` ones that were due.
    default boolean hasMoreThan(int read) {
        return false;
    }

    /// Runs `wake` once a partition has become due since the last call of [#due].
    default ReplicaManager.Watch watch(Runnable wake) {
        return () -> {};
    }

    /// Takes note of a result that ends the wait. A quota may still withhold it.
    default void found(FetchTopic topic, FetchedPartition result) {}

    /// Completes the response that the client will get.
    default void sending(FetchResponseData response) {}
}
