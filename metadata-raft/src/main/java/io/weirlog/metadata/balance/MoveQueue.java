package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.RebalanceImage.Move;
import io.weirlog.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The planned moves between brokers that have not started. A move leaves the queue only when the metadata show it in
/// flight, so a lost proposal loses nothing.
final class MoveQueue {
    final Spacing spacing = new Spacing();
    private final Map<TopicPartition, Move> waiting = new LinkedHashMap<>();

    void replace(List<Move> moves) {
        waiting.clear();
        moves.forEach(move -> waiting.put(move.partition(), move));
    }

    void started(List<Move> inFlight) {
        inFlight.forEach(move -> waiting.remove(move.partition(), move));
    }

    Collection<Move> moves() {
        return waiting.values();
    }

    /// Returns the moves that can start beside those in flight.
    ///
    /// @param directories an output list that receives the data directory of each new replica
    List<Move> next(
            BalanceMachine.Input now, List<Move> inFlight, int perBroker, List<BalanceMachine.Placement> directories) {
        var busy = new HashMap<BrokerId, Integer>();
        var arriving = new HashMap<BrokerId, Long>();
        inFlight.forEach(move -> occupy(now.image(), move, busy, arriving));
        var next = new ArrayList<Move>();
        var placed = new HashMap<Survey.Disk, Long>();
        for (var move : waiting.values()) {
            if (inFlight.size() + next.size() == MetadataLimits.REBALANCE_MOVES_IN_FLIGHT_MAX
                    || !spacing.isDue(now.millis())) {
                break;
            }
            if (workers(now.image(), move).allMatch(broker -> busy.getOrDefault(broker, 0) < perBroker)
                    && now.image()
                            .partition(move.partition())
                            .filter(move::canStartAt)
                            .isPresent()
                    && obstacle(now, move).isEmpty()
                    && move.adding().stream()
                            .allMatch(broker ->
                                    fits(now, broker, move.sizeBytes() + arriving.getOrDefault(broker, 0L)))) {
                next.add(move);
                spacing.started(move, now.millis());
                occupy(now.image(), move, busy, arriving);
                move.adding().forEach(broker -> place(now, move, broker, placed).ifPresent(directories::add));
            }
        }
        return next;
    }

    /// Returns why the move cannot finish now.
    static Optional<String> obstacle(BalanceMachine.Input now, Move move) {
        for (var broker : move.adding()) {
            if (now.image()
                    .broker(broker)
                    .filter(one -> ClusterLoad.role(one, now.survey(), List.of()) == ClusterLoad.Role.OPEN)
                    .isEmpty()) {
                return Optional.of("broker " + broker + " takes no replicas");
            }
            if (now.survey().disks(broker).stream()
                    .noneMatch(disk -> disk.isOpen()
                            && disk.freeBytes() > 0
                            && !disk.isOverfull(now.settings().diskPercent()))) {
                return Optional.of("the disks of broker " + broker + " are full");
            }
        }
        return now.image()
                .partition(move.partition())
                .filter(partition -> !ClusterLoad.isInSync(partition, move.removing()))
                .map(_ -> name(now.image(), move) + " lacks an in-sync replica");
    }

    static String name(MetadataImage image, Move move) {
        return image.topic(move.partition().topicId()).map(TopicImage::name).orElse("") + "-"
                + move.partition().partition();
    }

    /// Returns the broker that sends the copies.
    static BrokerId sender(MetadataImage image, Move move) {
        return image.partition(move.partition())
                .flatMap(PartitionImage::leader)
                .orElse(move.from().getFirst());
    }

    /// Returns the sum of a value for each sender of copies.
    static Map<BrokerId, Long> bySender(MetadataImage image, List<Move> moves, ToLongFunction<Move> perCopy) {
        var sums = new HashMap<BrokerId, Long>();
        moves.forEach(move -> sums.merge(
                sender(image, move), perCopy.applyAsLong(move) * move.adding().size(), Long::sum));
        return sums;
    }

    static Stream<BrokerId> workers(MetadataImage image, Move move) {
        return Stream.concat(move.adding().stream(), Stream.of(sender(image, move)));
    }

    private static void occupy(
            MetadataImage image, Move move, Map<BrokerId, Integer> busy, Map<BrokerId, Long> arriving) {
        workers(image, move).forEach(broker -> busy.merge(broker, 1, Integer::sum));
        move.adding().forEach(broker -> arriving.merge(broker, move.sizeBytes(), Long::sum));
    }

    /// Whether the bytes still fit on one of the broker's disks, which may have filled since the plan was made.
    private static boolean fits(BalanceMachine.Input now, BrokerId broker, long bytes) {
        return now.survey().disks(broker).stream()
                .anyMatch(disk -> disk.isOpen() && disk.roomBytes(now.settings().diskPercent()) >= bytes);
    }

    static Optional<BalanceMachine.Placement> place(
            BalanceMachine.Input now, Move move, BrokerId broker, Map<Survey.Disk, Long> placed) {
        var disks =
                now.survey().disks(broker).stream().filter(Survey.Disk::isOpen).toList();
        if (disks.size() < 2) {
            return Optional.empty();
        }
        var roomiest = Collections.max(
                disks,
                Comparator.comparingLong(
                        disk -> disk.roomBytes(now.settings().diskPercent()) - placed.getOrDefault(disk, 0L)));
        // The extra byte spreads empty replicas over the disks too.
        placed.merge(roomiest, move.sizeBytes() + 1, Long::sum);
        return Optional.of(new BalanceMachine.Placement(broker, move.partition(), roomiest.path()));
    }
}
