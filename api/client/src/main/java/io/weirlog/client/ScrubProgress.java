package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.util.List;

/// The progress and findings of a [TopicScrub].
///
/// @param done whether all brokers that answered have finished
/// @param silentBrokers have replicas, but are out of service, did not answer, or run a version that cannot scrub
public record ScrubProgress(boolean done, List<AtBroker> brokers, List<BrokerId> silentBrokers) {
    public ScrubProgress {
        brokers = List.copyOf(brokers);
        silentBrokers = List.copyOf(silentBrokers);
    }

    /// One broker's part.
    ///
    /// @param damage the first 100 of `damageTotal`
    /// @param unread partitions whose replicas are out of service on this broker
    public record AtBroker(
            BrokerId broker,
            int replicasLeft,
            long readBytes,
            List<Damage> damage,
            long damageTotal,
            List<PartitionRef> unread) {
        public AtBroker {
            damage = List.copyOf(damage);
            unread = List.copyOf(unread);
        }
    }

    /// A damaged segment, with the offsets from `baseOffset` up to `nextOffset`.
    ///
    /// @param indexOnly the batches are sound, and the broker rebuilds the index
    public record Damage(PartitionRef partition, long baseOffset, long nextOffset, boolean indexOnly, String message) {}
}
