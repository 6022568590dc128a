package io.weirlog.metadata.image;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import org.pcollections.TreePSet;

/// The transaction markers that came too late for a deleted topic's logs (ADR 107).
///
/// @param isComplete whether coordinators record each such marker here. It is false if the topic was deleted below
///     feature level 6, or once a marker has not fitted. The markers then never change again
public record TrashedMarkers(boolean isComplete, TreePSet<Marker> all) {
    public static final TrashedMarkers UNRECORDED = new TrashedMarkers(false, TreePSet.empty());
    public static final TrashedMarkers NONE_YET = new TrashedMarkers(true, TreePSet.empty());

    /// @param producerEpoch the epoch of the transaction's batches
    /// @param number counts the transactions of the producer id
    public record Marker(int partition, long producerId, int producerEpoch, int number, boolean commits)
            implements Comparable<Marker> {
        private static final Comparator<Marker> ORDER = Comparator.comparingInt(Marker::partition)
                .thenComparingLong(Marker::producerId)
                .thenComparingInt(Marker::producerEpoch)
                .thenComparingInt(Marker::number)
                .thenComparing(Marker::commits);

        @Override
        public int compareTo(Marker that) {
            return ORDER.compare(this, that);
        }
    }

    /// Adds all the markers, or stops recording if there would be more than `countMax`.
    public TrashedMarkers with(Collection<Marker> markers, int countMax) {
        if (!isComplete) {
            return this;
        }
        var more = all.plusAll(markers);
        return more.size() <= countMax ? new TrashedMarkers(true, more) : new TrashedMarkers(false, all);
    }

    /// Returns the marker that ends the transaction which a producer has open at the end of a partition's log.
    ///
    /// A producer may keep its epoch, so the numbers decide. A deposed coordinator may record a marker that the log
    /// already has, and one with stale metadata may add the partition to a later transaction.
    ///
    /// @param lastNumber the number in the producer's last marker in that log; 0 without one
    public Optional<Marker> ending(int partition, long producerId, int producerEpoch, int lastNumber) {
        return Optional.ofNullable(all.higher(new Marker(partition, producerId, producerEpoch, lastNumber, true)))
                .filter(next -> next.partition() == partition
                        && next.producerId() == producerId
                        && next.producerEpoch() == producerEpoch);
    }
}
