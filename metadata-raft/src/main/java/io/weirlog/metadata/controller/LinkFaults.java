package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Finds the brokers that explain the late links of one moment. A link has a direction: who calls whom.
final class LinkFaults {
    /// The factor by which the links between the other brokers must be faster than those of a slow one.
    private static final int FASTER = 8;

    private final LinkTimes times;
    private final int brokers;
    private final List<Link> links;
    private final Map<BrokerId, End> ends = new TreeMap<>();

    record Link(BrokerId from, BrokerId to, long waitMillis, long usualMillis) {
        boolean touches(BrokerId broker) {
            return from.equals(broker) || to.equals(broker);
        }
    }

    /// The bad links of one broker: the broken, suspect and slow ones.
    private static final class End {
        final Set<BrokerId> peers = new TreeSet<>();
        /// The other end of each slow link. A peer is named twice if both directions are slow.
        final List<BrokerId> slowPeers = new ArrayList<>();

        int inbound;
        boolean broken;
        long usualMillis = Long.MAX_VALUE;
    }

    /// @param brokers the number of brokers that report their links and are alive
    /// @param links the late links between those brokers
    LinkFaults(LinkTimes times, int brokers, List<Link> links) {
        this.times = times;
        this.brokers = brokers;
        this.links = links;
        for (var link : links) {
            if (link.waitMillis() >= times.suspectMillis() || link.usualMillis() >= times.slowMillis()) {
                add(link.from(), link.to(), link);
                add(link.to(), link.from(), link).inbound++;
            }
        }
    }

    private End add(BrokerId broker, BrokerId peer, Link link) {
        var end = ends.computeIfAbsent(broker, _ -> new End());
        end.peers.add(peer);
        end.broken |= link.waitMillis() >= times.brokenMillis();
        if (link.usualMillis() >= times.slowMillis()) {
            end.slowPeers.add(peer);
            end.usualMillis = Math.min(end.usualMillis, link.usualMillis());
        }
        return end;
    }

    /// Returns the number of brokers with which this one has a bad link in either direction.
    int badPeers(BrokerId broker) {
        var end = ends.get(broker);
        return end == null ? 0 : end.peers.size();
    }

    /// Returns the brokers that this one cannot call.
    List<BrokerId> brokenFrom(BrokerId broker) {
        return links.stream()
                .filter(link -> link.from().equals(broker) && link.waitMillis() >= times.brokenMillis())
                .map(Link::to)
                .toList();
    }

    /// Returns the brokers that explain the faults equally well, or none if the others are no better.
    ///
    /// Of a link that fails in one direction the callee is chosen: nobody needs to call a broker that leads
    /// nothing, and it can still follow.
    List<BrokerId> culprits() {
        var blame = Comparator.<End>comparingInt(end -> end.peers.size()).thenComparingInt(end -> end.inbound);
        var faulty = ends.entrySet().stream()
                .filter(end -> end.getValue().broken || isSlow(end.getValue()))
                .toList();
        return faulty.stream()
                .max(Map.Entry.comparingByValue(blame))
                .filter(worst -> areOthersBetter(worst.getKey(), worst.getValue()))
                .map(worst -> faulty.stream()
                        .filter(end -> blame.compare(end.getValue(), worst.getValue()) == 0)
                        .map(Map.Entry::getKey)
                        .toList())
                .orElse(List.of());
    }

    /// One slow connection proves nothing, because a busy network thread may be the cause. It takes both directions of
    /// a link, or most of the other brokers. Two brokers alone have nothing to be compared with.
    private boolean isSlow(End end) {
        int peers = Set.copyOf(end.slowPeers).size();
        return brokers > 2 && (peers < end.slowPeers.size() || 2 * peers > brokers - 1);
    }

    /// Whether most pairs of the other brokers have good links in both directions.
    private boolean areOthersBetter(BrokerId broker, End end) {
        Predicate<Link> isBad = link -> link.waitMillis() >= times.suspectMillis()
                || (!end.broken && link.usualMillis() > end.usualMillis / FASTER);
        long badPairs = links.stream()
                .filter(link -> !link.touches(broker) && isBad.test(link))
                .map(link -> Set.of(link.from(), link.to()))
                .distinct()
                .count();
        int pairs = (brokers - 1) * (brokers - 2) / 2;
        return badPairs == 0 || 2 * badPairs < pairs;
    }
}
