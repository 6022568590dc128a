package io.weirlog.coordinator.group;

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
/// First everyone keeps what it had (if that counts), then what nobody has goes to whoever has least, topics with few
/// subscribers first; then partitions move one by one from the fullest member that can give to the emptiest that can
/// take. Each move makes the sum of the squares smaller, so there is an end. Where all subscribe to the same topics,
/// this moves as few partitions as an even spread allows.
final class BalancedAssignment {
    private static final Comparator<Share> LIGHTEST_FIRST =
            Comparator.comparingInt(Share::load).thenComparingInt(share -> share.place);

    private final List<Share> shares = new ArrayList<>();
    private final NavigableSet<Share> byLoad = new TreeSet<>(LIGHTEST_FIRST);
    /// Those who subscribe to the same topics stand together: mostly that is everybody.
    private final Map<TopicId, List<NavigableSet<Share>>> subscribers = new HashMap<>();
    private final NavigableMap<TopicId, Integer> partitions;

    private static final class Share {
        private final Assignor.Member member;
        private final int place;
        /// With itself, by load.
        private final NavigableSet<Share> likeMinded;
        private final NavigableMap<TopicId, NavigableSet<TopicPartition>> byTopic = new TreeMap<>();
        private int load;

        Share(Assignor.Member member, int place, NavigableSet<Share> likeMinded) {
            this.member = member;
            this.place = place;
            this.likeMinded = likeMinded;
        }

        int load() {
            return load;
        }

        void add(TopicPartition partition) {
            byTopic.computeIfAbsent(partition.topicId(), _ -> new TreeSet<>()).add(partition);
            load++;
        }

        /// Gives the topic's last partition away.
        TopicPartition take(TopicId topic) {
            var own = byTopic.getOrDefault(topic, new TreeSet<>());
            var partition = own.removeLast();
            if (own.isEmpty()) {
                byTopic.remove(topic);
            }
            load--;
            return partition;
        }
    }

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

    /// A share whose load changes has to leave before and enter again.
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
            var partition = from.take(move.get().topic);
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

    /// From the fullest member that can give, to the emptiest that can take.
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
                break; // There is none better.
            }
        }
        return best;
    }

    /// Of those who subscribe to the topic: somebody does.
    private Share lightest(TopicId topic) {
        return subscribers.getOrDefault(topic, List.of(byLoad)).stream()
                .map(NavigableSet::first)
                .min(LIGHTEST_FIRST)
                .orElseThrow();
    }
}
