package io.weirlog.coordinator.assignment;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Spreads partitions so evenly that no partition could go to a subscriber that has two fewer than its owner.
///
/// In sticky mode, members first keep their previous partitions. Unassigned partitions then go to the least loaded
/// subscriber, starting with the topics that have the fewest subscribers. Finally, partitions move one by one from the
/// most loaded to the least loaded eligible member. Each move reduces the sum of the squared loads, so the loop
/// terminates. If all subscriptions are equal, this moves as few partitions as an even spread allows.
///
/// A move takes the topic in which the two members differ most, so that a new member relieves every busy topic.
final class BalancedAssignment {
    private static final Comparator<Share> LIGHTEST_FIRST =
            Comparator.comparingInt(Share::load).thenComparingInt(share -> share.place);
    /// A move compares at most this many topics. Otherwise the time would grow with the square of their number.
    private static final int COMPARED_TOPICS_MAX = 256;

    private final List<Share> shares = new ArrayList<>();
    private final NavigableSet<Share> byLoad = new TreeSet<>(LIGHTEST_FIRST);
    /// The subscribers of each topic, grouped by identical subscription. Usually there is only one group.
    private final Map<TopicId, List<NavigableSet<Share>>> subscribers = new HashMap<>();
    private final NavigableMap<TopicId, Integer> partitions;

    private static final class Share {
        private final Assignor.Member member;
        private final int place;
        /// The shares with the same subscription, including this one, sorted by load.
        private final NavigableSet<Share> likeMinded;
        private final NavigableMap<TopicId, NavigableSet<TopicPartition>> byTopic = new TreeMap<>();
        private final NavigableSet<Holding> largestFirst = new TreeSet<>(
                Comparator.comparingInt(Holding::partitions).reversed().thenComparing(Holding::topic));
        private int load;

        Share(Assignor.Member member, int place, NavigableSet<Share> likeMinded) {
            this.member = member;
            this.place = place;
            this.likeMinded = likeMinded;
        }

        int load() {
            return load;
        }

        int loadOf(TopicId topic) {
            var own = byTopic.get(topic);
            return own == null ? 0 : own.size();
        }

        void add(TopicPartition partition) {
            byTopic.computeIfAbsent(partition.topicId(), _ -> new TreeSet<>()).add(partition);
            count(partition.topicId(), 1);
        }

        /// Removes and returns this share's last partition of the topic.
        TopicPartition take(TopicId topic) {
            var own = byTopic.getOrDefault(topic, new TreeSet<>());
            var partition = own.removeLast();
            if (own.isEmpty()) {
                byTopic.remove(topic);
            }
            count(topic, -1);
            return partition;
        }

        private void count(TopicId topic, int change) {
            load += change;
            int now = loadOf(topic);
            largestFirst.remove(new Holding(topic, now - change));
            if (now > 0) {
                largestFirst.add(new Holding(topic, now));
            }
        }
    }

    private record Holding(TopicId topic, int partitions) {}

    private record Move(Share from, Share to, TopicId topic) {}

    BalancedAssignment(Assignor.Input input, boolean sticky) {
        this.partitions = input.partitions();
        Map<Set<TopicId>, NavigableSet<Share>> bySubscription = new HashMap<>();
        var kept = new HashSet<TopicPartition>();
        for (var member : input.members()) {
            var likeMinded = bySubscription.computeIfAbsent(member.topics(), this::subscribe);
            var share = new Share(member, shares.size(), likeMinded);
            shares.add(share);
            if (sticky) {
                keep(share, kept);
            }
        }
        shares.forEach(this::enter);
        distribute(kept);
    }

    private NavigableSet<Share> subscribe(Set<TopicId> topics) {
        var likeMinded = new TreeSet<>(LIGHTEST_FIRST);
        topics.forEach(topic ->
                subscribers.computeIfAbsent(topic, _ -> new ArrayList<>()).add(likeMinded));
        return likeMinded;
    }

    /// Adds the share to the sets sorted by load. Call `leave` before changing its load, and this method afterwards.
    private void enter(Share share) {
        byLoad.add(share);
        share.likeMinded.add(share);
    }

    private void leave(Share share) {
        byLoad.remove(share);
        share.likeMinded.remove(share);
    }

    private void give(TopicPartition partition, Share to) {
        leave(to);
        to.add(partition);
        enter(to);
    }

    NavigableMap<MemberId, NavigableSet<TopicPartition>> assign() {
        for (var move = nextMove(); move.isPresent(); move = nextMove()) {
            var from = move.get().from;
            leave(from);
            var partition = from.take(mostUneven(move.get()));
            enter(from);
            give(partition, move.get().to);
        }
        var assigned = new TreeMap<MemberId, NavigableSet<TopicPartition>>();
        for (var share : shares) {
            var own = new TreeSet<TopicPartition>();
            share.byTopic.values().forEach(own::addAll);
            assigned.put(share.member.id(), own);
        }
        return assigned;
    }

    private void keep(Share share, Set<TopicPartition> kept) {
        for (var partition : share.member.former()) {
            var topic = partition.topicId();
            if (share.member.topics().contains(topic)
                    && partition.partition() < partitions.getOrDefault(topic, 0)
                    && kept.add(partition)) {
                share.add(partition);
            }
        }
    }

    private void distribute(Set<TopicPartition> kept) {
        var narrowFirst = subscribers.entrySet().stream()
                .sorted(Comparator.<Map.Entry<TopicId, List<NavigableSet<Share>>>>comparingInt(entry ->
                                entry.getValue().stream().mapToInt(Set::size).sum())
                        .thenComparing(Map.Entry::getKey))
                .toList();
        for (var entry : narrowFirst) {
            for (int i = 0; i < partitions.getOrDefault(entry.getKey(), 0); i++) {
                var partition = new TopicPartition(entry.getKey(), i);
                if (!kept.contains(partition)) {
                    give(partition, lightest(entry.getKey()));
                }
            }
        }
    }

    /// Returns a move from the most loaded member that can give up a partition to the least loaded that can take it.
    private Optional<Move> nextMove() {
        Map<TopicId, Share> takers = new HashMap<>();
        for (var from : byLoad.descendingSet()) {
            if (from.load < byLoad.first().load + 2) {
                break;
            }
            var move = bestMove(from, takers);
            if (move.isPresent() && move.get().to.load + 2 <= from.load) {
                return move;
            }
        }
        return Optional.empty();
    }

    private Optional<Move> bestMove(Share from, Map<TopicId, Share> takers) {
        Optional<Move> best = Optional.empty();
        for (var topic : from.byTopic.keySet()) {
            var taker = takers.computeIfAbsent(topic, this::lightest);
            if (best.isEmpty() || LIGHTEST_FIRST.compare(taker, best.get().to) < 0) {
                best = Optional.of(new Move(from, taker, topic));
            }
            if (taker == byLoad.first()) {
                break; // No member has a lower load.
            }
        }
        return best;
    }

    /// Returns the topic in which the giver is furthest ahead of the taker. The move's own topic is one candidate.
    private static TopicId mostUneven(Move move) {
        var best = move.topic;
        int bestLead = move.from.loadOf(best) - move.to.loadOf(best);
        int compared = 0;
        for (var holding : move.from.largestFirst) {
            if (holding.partitions <= bestLead || ++compared > COMPARED_TOPICS_MAX) {
                break;
            }
            int lead = holding.partitions - move.to.loadOf(holding.topic);
            if (lead > bestLead && move.to.member.topics().contains(holding.topic)) {
                best = holding.topic;
                bestLead = lead;
            }
        }
        return best;
    }

    /// Returns the least loaded subscriber of the topic, which must have one.
    private Share lightest(TopicId topic) {
        return subscribers.getOrDefault(topic, List.of(byLoad)).stream()
                .map(NavigableSet::first)
                .min(LIGHTEST_FIRST)
                .orElseThrow();
    }
}
