package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionError;
import io.weirlog.server.group.CoordinatorPort;
import io.weirlog.server.partition.OpenTransactions.Confirmation;
import java.util.Optional;
import java.util.function.Consumer;

/// Commits an offset of a group in a transaction: the transaction's ordinal.
final class SimTransactionalOffsets extends SimStep<Boolean> {
    private final SimTransactionalProcess process;
    private final ClusterSim cluster;
    private final SimTransaction transaction;
    private final TopicPartition coordinated;

    /// @param coordinated the partition that the group lies in
    SimTransactionalOffsets(SimTransactionalProcess process, SimTransaction transaction, TopicPartition coordinated) {
        super(process.cluster.world, process.random, process.patienceMicros());
        this.process = process;
        this.cluster = process.cluster;
        this.transaction = transaction;
        this.coordinated = coordinated;
    }

    private TopicPartition read() {
        return cluster.partitionIds().getFirst();
    }

    private Optional<SimLife> coordinator() {
        return cluster.transactions.leader(coordinated).flatMap(SimNode::life).filter(SimLife::isOpen);
    }

    @Override
    boolean comesAgain() {
        return true;
    }

    /// The broker that is asked confirms the transaction, and passes the commit on.
    @Override
    void deliver(long lateMicros, Consumer<Result<Boolean>> answer) {
        coordinator().ifPresent(asked -> {
            var producer = transaction.producer;
            var _ = cluster.transactions
                    .confirmations(asked, transaction, isHasty)
                    .confirm(transaction.id, producer.id(), producer.epoch(), coordinated, transaction.rises)
                    .thenAccept(confirmation -> {
                        switch (confirmation) {
                            case Confirmation.Open(var number) ->
                                cluster.world.after(lateMicros + cluster.network.delay(), () -> commit(number, answer));
                            case Confirmation.NotOpen _, Confirmation.Fenced _ ->
                                answer.accept(new Result.Refused<>(Optional.empty()));
                            case Confirmation.Unavailable _ -> answer.accept(new Result.Again<>());
                        }
                    });
        });
    }

    private void commit(int number, Consumer<Result<Boolean>> answer) {
        var isLate = cluster.transactions.hasEndedInGroups(coordinated, transaction.producer.id(), number);
        coordinator()
                .ifPresent(life -> life.here(() -> {
                    var _ = life.coordinators()
                            .commitWith(
                                    transaction.producer.id(),
                                    number,
                                    coordinated,
                                    process.owner.group(),
                                    read(),
                                    transaction.ordinal)
                            .thenAccept(isDone -> {
                                if (life.isAlive()) {
                                    if (isLate) {
                                        checkRefused(life, isDone);
                                    }
                                    cluster.world.after(
                                            cluster.network.delay(),
                                            () -> answer.accept(
                                                    isDone ? new Result.Done<>(true) : new Result.Again<>()));
                                }
                            });
                }));
    }

    /// No marker follows offsets that arrive after the end, so they would stay pending. The producer's next transaction
    /// clears them, which hides the harm from a check at the end of the run.
    private void checkRefused(SimLife life, boolean isAccepted) {
        cluster.world.count("offset after the end of its transaction");
        ClusterOracle.check(!isAccepted, "P5: %s accepts offsets of %s after its end", life, transaction);
    }

    @Override
    void done(Boolean isCommitted) {
        transaction.isAcknowledged = true;
        process.finish(transaction, () -> {
            cluster.world.count("offset committed in a transaction");
            process.owner.offsetsCommitted = Math.max(process.owner.offsetsCommitted, transaction.ordinal);
        });
        look();
    }

    @Override
    void refused(Optional<TransactionError> why) {
        process.giveUp(transaction);
    }

    /// Whoever asks is told what the last transaction has committed that is over, or a later one.
    private void look() {
        if (process.owner.hasStopped()) {
            return;
        }
        cluster.world.after(process.random.nextInt(400_000), () -> {
            var least = process.owner.offsetsCommitted;
            coordinator()
                    .ifPresent(life -> life.here(() -> {
                        var _ = life.coordinators()
                                .fetch(coordinated, process.owner.group(), read(), process.random.nextBoolean())
                                .thenAccept(told -> {
                                    if (life.isAlive() && told instanceof CoordinatorPort.Committed.At(var offset)) {
                                        check(life, least, (int) offset.orElse(0));
                                    }
                                });
                    }));
        });
    }

    private void check(SimLife life, int least, int told) {
        cluster.world.count("offset of a transaction told");
        ClusterOracle.check(
                told >= least && process.owner.mayHaveCommitted(told),
                "P5: %s says that %s has committed %s, it was %s at least",
                life,
                process.owner.group(),
                told,
                least);
    }
}
