package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.server.transaction.TransactionPort;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The network between coordinators of transactions and the leaders of partitions: loses markers and answers, and
/// brings copies of markers much later. All markers of a transaction have to say the same, whoever sends them (P5).
final class SimMarkers {
    private static final long ANSWER_MICROS_MAX = 1_500_000;

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final TransactionDeadlines deadlines;
    private final Map<Key, Outcome> outcomes = new HashMap<>();
    private final Set<GroupsEnd> groupsEnds = new HashSet<>();

    /// How markers name a transaction.
    private record Key(long producerId, int number) {}

    /// The coordinator of a partition of `__offsets` has acknowledged the end of a transaction.
    private record GroupsEnd(TopicPartition coordinated, long producerId, int number) {}

    private record Sent(TopicPartition partition, TransactionMarker marker, boolean epochRises) {}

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

    /// A coordinator's way to leaders.
    TransactionPort.MarkerPath pathOf(SimLife from) {
        return (leader, partition, marker, rises) -> {
            note(marker);
            var to = cluster.node(leader.value());
            var sent = new Sent(partition, marker, rises);
            var answer = new CompletableFuture<MarkerAppendResult>();
            send(from, to, sent, 0, answer::complete);
            if (random.nextInt(8) == 0) {
                send(from, to, sent, 500_000 + random.nextInt(8_000_000), _ -> world.count("late copy of a marker"));
            }
            world.after(ANSWER_MICROS_MAX, () -> {
                if (!answer.isDone()) {
                    from.here(() -> answer.complete(new MarkerAppendResult.Unknown()));
                }
            });
            return answer;
        };
    }

    private void note(TransactionMarker marker) {
        var key = new Key(marker.producerId(), marker.coordinatorEpoch());
        var before = outcomes.putIfAbsent(key, marker.outcome());
        if (before == null) {
            world.count("transaction ended: " + marker.outcome());
            world.say(() -> "the first marker of a transaction: " + marker);
        }
        ClusterOracle.check(
                before == null || before == marker.outcome(), "P5: the end of %s was %s, now %s", key, before, marker);
    }

    private void send(SimLife from, SimNode to, Sent sent, long lateMicros, Consumer<MarkerAppendResult> answer) {
        var answerIsLost = random.nextInt(15) == 0;
        world.after(lateMicros + cluster.network.delay(), () -> {
            if (cluster.network.isCut(from.number(), to.number())) {
                return;
            }
            to.life()
                    .filter(SimLife::isOpen)
                    .ifPresent(life -> life.here(() -> {
                        var _ = take(life, sent).thenAccept(outcome -> {
                            world.count("marker: " + outcome.getClass().getSimpleName());
                            if (life.isAlive()) {
                                noteAnswer(life, sent, outcome);
                            }
                            if (life.isAlive() && !answerIsLost) {
                                world.after(cluster.network.delay(), () -> from.here(() -> answer.accept(outcome)));
                            }
                        });
                    }));
        });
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

    private CompletableFuture<MarkerAppendResult> take(SimLife life, Sent sent) {
        return isForGroups(sent)
                ? life.coordinators().end(sent.partition(), sent.marker())
                : life.partitions()
                        .appendMarker(
                                sent.partition(),
                                sent.marker(),
                                sent.epochRises(),
                                (world.nowMicros() + 1_000_000) * 1000);
    }
}
