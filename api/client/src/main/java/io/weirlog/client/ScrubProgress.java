package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.util.List;

/// The progress and findings of a [TopicScrub].
///
/// @param done whether all brokers that answered have finished
/// @param silentBrokers the brokers with replicas that are out of service, did not answer, or are too old to scrub
public record ScrubProgress(boolean done, List<AtBroker> brokers, List<BrokerId> silentBrokers) {
    public ScrubProgress {
        brokers = List.copyOf(brokers);
        silentBrokers = List.copyOf(silentBrokers);
    }

    /// The scrub's progress on one broker.
    ///
    /// @param damage the first 100 damaged segments; `damageTotal` counts all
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
    /// @param indexOnly whether only the index is damaged, which the broker rebuilds
    public record Damage(PartitionRef partition, long baseOffset, long nextOffset, boolean indexOnly, String message) {}
}
