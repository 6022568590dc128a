package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.replication.append.MarkerAppendResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Watches the markers that reach leaders, loses some answers, and brings copies of markers much later. All markers of
/// a transaction must say the same, whichever coordinator sends them (P5).
final class SimMarkers {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final TransactionDeadlines deadlines;
    private final Map<Key, Outcome> outcomes = new HashMap<>();
    private final Set<GroupsEnd> groupsEnds = new HashSet<>();
    private final Set<Long> producersInAbort = new HashSet<>();

    /// How markers name a transaction.
    private record Key(long producerId, int number) {}

    /// The coordinator of a partition of `__offsets` has acknowledged the end of a transaction.
    private record GroupsEnd(TopicPartition coordinated, long producerId, int number) {}

    record Sent(TopicPartition partition, TransactionMarker marker, boolean epochRises) {}

    SimMarkers(ClusterSim cluster, TransactionDeadlines deadlines) {
        this.cluster = cluster;
        this.deadlines = deadlines;
        this.world = cluster.world;
        this.random = world.random("markers");
    }

    /// How a transaction has ended; empty if it has not.
    Optional<Outcome> outcome(long producerId, int number) {
        return Optional.ofNullable(outcomes.get(new Key(producerId, number)));
    }

    /// Whether the groups in a partition of `__offsets` have acknowledged the end of a transaction.
    boolean hasEndedInGroups(TopicPartition coordinated, long producerId, int number) {
        return groupsEnds.contains(new GroupsEnd(coordinated, producerId, number));
    }

    /// An operator's abort in one partition repeats the number of the producer's last marker, whatever that said.
    CompletableFuture<Void> operatorAborts(long producerId, Supplier<CompletableFuture<Void>> abort) {
        producersInAbort.add(producerId);
        return abort.get().whenComplete((_, _) -> producersInAbort.remove(producerId));
    }

    /// @param write gives the marker to the broker
    CompletableFuture<MarkerAppendResult> arrives(
            SimLife life, Sent sent, Supplier<CompletableFuture<MarkerAppendResult>> write) {
        note(sent.marker());
        if (!cluster.isCalm() && random.nextInt(4) == 0) {
            // An early copy tends to meet the producer's next transaction.
            world.after(
                    random.nextBoolean()
                            ? random.nextInt(400_000)
                            : cluster.plan.scaled(500_000 + random.nextInt(8_000_000)),
                    () -> cluster.node(life.number())
                            .life()
                            .filter(SimLife::isOpen)
                            .ifPresent(later -> repeat(later, sent)));
        }
        return write.get().thenApply(outcome -> {
            world.count("marker: " + outcome.getClass().getSimpleName());
            if (life.isAlive()) {
                noteAnswer(life, sent, outcome);
            }
            return !cluster.isCalm() && random.nextInt(15) == 0 ? new MarkerAppendResult.Unknown() : outcome;
        });
    }

    private void repeat(SimLife life, Sent sent) {
        world.count("late copy of a marker");
        life.spawn(() -> {
            var _ = life.broker()
                    .markers()
                    .appendMarker(
                            sent.partition(), sent.marker(), sent.epochRises(), (world.nowMicros() + 1_000_000) * 1000);
        });
    }

    private void note(TransactionMarker marker) {
        if (marker.outcome() == Outcome.ABORT && producersInAbort.contains(marker.producerId())) {
            return;
        }
        var key = new Key(marker.producerId(), marker.coordinatorEpoch());
        var before = outcomes.putIfAbsent(key, marker.outcome());
        if (before == null) {
            world.count("transaction ended: " + marker.outcome());
            world.say(() -> "the first marker of a transaction: " + marker);
        }
        ClusterOracle.check(
                before == null || before == marker.outcome(), "P5: the end of %s was %s, now %s", key, before, marker);
    }

    private void noteAnswer(SimLife life, Sent sent, MarkerAppendResult outcome) {
        if (outcome instanceof MarkerAppendResult.AlreadyWritten && isForGroups(sent)) {
            var marker = sent.marker();
            groupsEnds.add(new GroupsEnd(sent.partition(), marker.producerId(), marker.coordinatorEpoch()));
        }
        if (isFinal(outcome)) {
            var marker = sent.marker();
            deadlines.ended(marker.producerId(), marker.coordinatorEpoch(), sent.partition(), world.nowMicros());
        }
        if (isFinal(outcome) && !isForGroups(sent)) {
            cluster.oracle.writers.markerAcknowledged(life, sent.partition(), sent.marker());
        }
    }

    /// Not the product's own judgement, which a known bug replaces.
    private static boolean isFinal(MarkerAppendResult outcome) {
        return switch (outcome) {
            case MarkerAppendResult.Written _,
                    MarkerAppendResult.AlreadyWritten _,
                    MarkerAppendResult.Late _,
                    MarkerAppendResult.CoordinatorFenced _ -> true;
            case MarkerAppendResult.NotLeader _, MarkerAppendResult.Unknown _, MarkerAppendResult.Failed _ -> false;
        };
    }

    private boolean isForGroups(Sent sent) {
        return !cluster.partitionIds().contains(sent.partition());
    }
}
