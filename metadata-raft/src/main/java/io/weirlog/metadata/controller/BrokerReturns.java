package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand.RegisterBroker;
import io.weirlog.metadata.core.PreviousShutdown;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/// Remembers how the previous run of each broker ended. Brokers register before the raise to the floor, and below
/// feature level 4 the metadata show only that a replica is no longer complete, not whether it lost its page cache or
/// its disk.
///
/// A controller that missed a registration assumes a crash, unless it has seen that incarnation in service.
final class BrokerReturns {
    /// @param powerCuts the page-cache partitions of which the broker was a complete replica when it lost power,
    ///     each with the leader epoch in which it has been leaderless since
    private record Return(UUID incarnation, boolean crashed, Map<TopicPartition, LeaderEpoch> powerCuts) {}

    private final Map<BrokerId, Return> returns = new HashMap<>();
    private final Set<BrokerId> starting = new HashSet<>();
    /// The incarnation in which each broker was last seen in service.
    private final Map<BrokerId, UUID> served = new HashMap<>();

    /// The brokers that came back from an older copy, and those that came back without a directory. Each stays here
    /// until it has caught up.
    private final Set<BrokerId> copies = new HashSet<>();

    private final Set<BrokerId> emptied = new HashSet<>();

    /// The copies that have caught up. Each still counts for the partitions that have been leaderless ever since.
    private final Map<BrokerId, Set<TopicPartition>> formerCopies = new HashMap<>();

    private long followedIndex;

    /// @param image the metadata from before the registration, which may still fail or be repeated
    void registers(MetadataImage image, RegisterBroker next) {
        var id = next.brokerId();
        var former = image.broker(id).orElse(null);
        if (former == null) {
            returns.put(id, new Return(next.incarnation(), false, Map.of()));
            return;
        }
        if (former.incarnation().equals(next.incarnation())) {
            return;
        }
        var end = PreviousShutdown.of(image.state(), former, next);
        var powerCuts = new HashMap<TopicPartition, LeaderEpoch>();
        if (!next.directories().containsAll(former.directories())) {
            emptied.add(id);
        } else if (end == PreviousShutdown.PARTLY_WIPED) {
            copies.add(id);
        } else {
            Optional.ofNullable(returns.get(id))
                    .filter(last ->
                            Set.of(former.incarnation(), next.incarnation()).contains(last.incarnation()))
                    .ifPresent(last -> powerCuts.putAll(last.powerCuts()));
            powerCuts.keySet().removeIf(partition -> image.partition(partition).isEmpty());
            if (end == PreviousShutdown.UNCLEAN) {
                image.topics().forEach(topic -> addPowerCuts(topic, id, powerCuts));
            }
        }
        boolean crashed = !next.cleanlyStopped().equals(Optional.of(former.epoch()));
        returns.put(id, new Return(next.incarnation(), crashed, powerCuts));
        starting.add(id);
    }

    private static void addPowerCuts(TopicImage topic, BrokerId id, Map<TopicPartition, LeaderEpoch> powerCuts) {
        if (TopicConfigs.effective(topic.configs()).durability() == Durability.FSYNC) {
            return;
        }
        for (var partition : topic.partitions()) {
            if (LogChoice.isComplete(partition, id)
                    && partition.leader().stream().allMatch(id::equals)) {
                // At feature level 1 the registration itself may end the leadership, so record the next epoch then.
                var epoch = partition.leaderEpoch();
                powerCuts.put(
                        new TopicPartition(topic.id(), partition.partition()),
                        partition.leader().isPresent() ? epoch.next() : epoch);
            }
        }
    }

    void asksToServe(MetadataImage image, BrokerId id) {
        image.broker(id)
                .filter(broker ->
                        of(image, id).isEmpty() && !broker.incarnation().equals(served.get(id)))
                .ifPresent(broker -> {
                    returns.put(id, new Return(broker.incarnation(), true, Map.of()));
                    starting.add(id);
                });
    }

    void follow(MetadataImage image) {
        served.keySet().removeIf(id -> image.broker(id).isEmpty());
        image.brokers().stream()
                .filter(broker -> !broker.fenced())
                .forEach(broker -> served.put(broker.id(), broker.incarnation()));
        returns.keySet().removeIf(id -> image.broker(id).isEmpty());
        starting.removeIf(id -> !returns.containsKey(id) || (of(image, id).isPresent() && LogChoice.isLive(image, id)));
        if (image.index() != followedIndex) {
            followedIndex = image.index();
            var leaderless = image.state().topics().leaderless();
            for (var id : List.copyOf(copies)) {
                if (hasCaughtUp(image, id)) {
                    copies.remove(id);
                    formerCopies.put(id, new HashSet<>(leaderless));
                }
            }
            formerCopies.values().forEach(waiting -> waiting.retainAll(leaderless));
            formerCopies.values().removeIf(Set::isEmpty);
            emptied.removeIf(id -> hasCaughtUp(image, id));
        }
    }

    private boolean hasCaughtUp(MetadataImage image, BrokerId id) {
        return !starting.contains(id)
                && image.partitions(each -> each.replicas().contains(id) && !LogChoice.isComplete(each, id))
                        .isEmpty();
    }

    /// Whether the broker has registered and is on its way into service.
    boolean isStarting(MetadataImage image, BrokerId id) {
        return starting.contains(id)
                && of(image, id).isPresent()
                && image.broker(id)
                        .filter(broker -> broker.fenced() && !broker.draining())
                        .isPresent();
    }

    boolean isStartingAfterCrash(MetadataImage image, BrokerId id) {
        return isStarting(image, id) && of(image, id).filter(Return::crashed).isPresent();
    }

    /// Whether one of the last complete replicas still has its disk, and so everything that it had synced.
    boolean lostOnlyPower(MetadataImage image, TopicPartition id, PartitionImage partition) {
        return partition.replicas().stream()
                .flatMap(replica -> of(image, replica).stream())
                .anyMatch(
                        back -> partition.leaderEpoch().equals(back.powerCuts().get(id)));
    }

    /// Whether the cluster was put back from copies, and the partition's replicas are among them. A single copy or a
    /// missing disk may be a mistake, which an operator can still put right.
    boolean areCopies(TopicPartition id, PartitionImage partition) {
        long former = formerCopies.entrySet().stream()
                .filter(copy ->
                        !copies.contains(copy.getKey()) && copy.getValue().contains(id))
                .count();
        return copies.size() + former > 1
                && partition.replicas().stream().anyMatch(copies::contains)
                && partition.replicas().stream().noneMatch(emptied::contains);
    }

    private Optional<Return> of(MetadataImage image, BrokerId id) {
        return image.broker(id)
                .flatMap(broker -> Optional.ofNullable(returns.get(id))
                        .filter(back -> back.incarnation().equals(broker.incarnation())));
    }
}
