package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.balance.BalanceMachine.Placement;
import io.weirlog.metadata.balance.BalancePlan.DiskMove;
import io.weirlog.metadata.image.RebalanceImage.Work;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// The planned moves between the disks of brokers. A broker forgets them when it restarts, so each is requested again
/// until a report shows the replica in its place.
final class DiskQueue {
    private final Set<DiskMove> waiting = new LinkedHashSet<>();
    private final List<DiskMove> inFlight = new ArrayList<>();
    private final Durations<DiskMove> obstructed = new Durations<>();
    private int dropped;

    void replace(List<DiskMove> moves) {
        dropped = 0;
        waiting.clear();
        waiting.addAll(moves);
    }

    boolean isBusy(BrokerId broker) {
        return inFlight.stream().anyMatch(move -> move.broker().equals(broker));
    }

    boolean isIdle() {
        return inFlight.isEmpty();
    }

    /// Returns the size of the largest move in flight. No sum is needed, because a broker copies one replica at a time.
    long largestBytes() {
        return inFlight.stream().mapToLong(DiskMove::sizeBytes).max().orElse(0);
    }

    Work left() {
        return work(waiting).plus(work(inFlight));
    }

    /// Drops the moves in flight that have finished or have become impossible, and returns the finished work.
    Work settle(BalanceMachine.Input now) {
        var survey = now.survey();
        var finished =
                inFlight.stream().filter(move -> isIn(survey, move, move.to())).toList();
        inFlight.removeAll(finished);
        Predicate<DiskMove> obsolete = move -> now.image()
                .partition(move.partition())
                .filter(partition -> partition.replicas().contains(move.broker()))
                .isEmpty();
        inFlight.removeIf(obsolete);
        waiting.removeIf(obsolete);
        // Do not give up at once: reports omit a replica while it changes disks, and while its broker restarts.
        obstructed.update(
                inFlight.stream().filter(move -> !isPossible(survey, move)).toList(), now.millis());
        drop(obstructed.since(now.millis() - now.settings().patienceMillis())::contains);
        return work(finished);
    }

    boolean refused(Placement placement) {
        return drop(move ->
                move.broker().equals(placement.broker()) && move.partition().equals(placement.partition()));
    }

    private boolean drop(Predicate<DiskMove> impossible) {
        dropped += (int) inFlight.stream().filter(impossible).count();
        return inFlight.removeIf(impossible);
    }

    int dropped() {
        return dropped;
    }

    void start(int perBroker) {
        var busy = new HashMap<BrokerId, Integer>();
        inFlight.forEach(move -> busy.merge(move.broker(), 1, Integer::sum));
        for (var move : waiting) {
            if (busy.merge(move.broker(), 1, Integer::sum) <= perBroker) {
                inFlight.add(move);
            }
        }
        inFlight.forEach(waiting::remove);
    }

    List<Placement> requests() {
        return inFlight.stream()
                .map(move -> new Placement(move.broker(), move.partition(), move.to()))
                .toList();
    }

    /// Returns the requests that cancel the moves in flight, by naming each replica's current directory.
    List<Placement> cancels() {
        return inFlight.stream()
                .map(move -> new Placement(move.broker(), move.partition(), move.from()))
                .toList();
    }

    private static boolean isPossible(Survey survey, DiskMove move) {
        return isIn(survey, move, move.from())
                && survey.disks(move.broker()).stream()
                        .anyMatch(disk -> disk.path().equals(move.to()) && disk.isOpen() && disk.freeBytes() > 0);
    }

    private static boolean isIn(Survey survey, DiskMove move, String path) {
        return survey.replica(move.broker(), move.partition())
                .filter(replica -> replica.disk().equals(path))
                .isPresent();
    }

    private static Work work(Collection<DiskMove> moves) {
        return new Work(
                moves.size(), moves.stream().mapToLong(DiskMove::sizeBytes).sum());
    }
}
