package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionError;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/// A process that writes one transaction after the other: some batches, and in some runs offsets of a group. What is
/// not acknowledged in time it gives up, and with it the transaction.
///
/// ```
/// init -> begin -> batches, offsets -> commit or abort -> begin
///  ^                  refused, given up -> abort --+
///  +--- it keeps its epoch, and was in trouble ----+
/// ```
final class SimTransactionalProcess {
    final SimTransactor owner;
    final ClusterSim cluster;
    final Random random;
    private final SimWorld world;
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    /// What the coordinator was told of, if the producer keeps its epoch.
    private final Set<TopicPartition> joined = new HashSet<>();
    private int batchesLeft;
    /// Whether something was given up that may still be on its way.
    private boolean isTroubled;
    private boolean isBusy = true;

    SimTransactionalProcess(SimTransactor owner) {
        this.owner = owner;
        this.cluster = owner.cluster;
        this.world = cluster.world;
        this.random = owner.random;
    }

    /// Whether it still has something to do; one that has vanished has not.
    boolean isBusy() {
        return isBusy;
    }

    /// @param former given, only if the id is still this producer's
    void init(Optional<Producer> former) {
        if (owner.hasStopped()) {
            isBusy = false;
            return;
        }
        var request = new TransactionRequest.Init(
                new TransactionalId(owner.id),
                owner.timeoutMillis,
                former,
                Optional.of(new UUID(random.nextLong(), random.nextLong())),
                0,
                "ann");
        new SimCoordinatorStep<>(owner, request, TransactionReply.Initialized.class, SimStep.GIVE_UP_MICROS) {
            @Override
            boolean comesAgain() {
                return true;
            }

            @Override
            void done(TransactionReply.Initialized initialized) {
                isTroubled = false;
                sequences.clear();
                world.after(random.nextInt(50_000), () -> begin(initialized.producer()));
            }

            @Override
            void refused(Optional<TransactionError> why) {
                over();
            }

            @Override
            void givenUp() {
                init(former);
            }
        }.send();
    }

    /// Another process has taken over, or has to.
    private void over() {
        isBusy = false;
        if (owner.isLatest(this)) {
            owner.startAnother(1_000_000);
        }
    }

    private void begin(Producer producer) {
        if (owner.hasStopped()) {
            isBusy = false;
            return;
        }
        joined.clear();
        batchesLeft = 1 + random.nextInt(5);
        next(owner.begin(producer));
    }

    /// Goes on with a transaction.
    void next(SimTransaction transaction) {
        if (batchesLeft > 0) {
            batchesLeft--;
            var all = cluster.partitionIds();
            var partition = all.get(random.nextInt(all.size()));
            join(transaction, partition, () -> new SimTransactionalBatch(this, transaction, partition).send());
            return;
        }
        var coordinated = random.nextBoolean()
                ? cluster.transactions.coordinated(owner.group())
                : Optional.<TopicPartition>empty();
        if (coordinated.isPresent()) {
            var partition = coordinated.get();
            join(transaction, partition, () -> new SimTransactionalOffsets(this, transaction, partition).send());
        } else {
            finish(transaction, () -> {});
        }
    }

    /// A producer that keeps its epoch says before it writes where it is going to. For the others, leaders do.
    private void join(SimTransaction transaction, TopicPartition partition, Runnable then) {
        if (owner.rises || !joined.add(partition)) {
            then.run();
            return;
        }
        new SimStep<TransactionReply.Open>(world, random, SimStep.GIVE_UP_MICROS) {
            @Override
            void deliver(long lateMicros, Consumer<Result<TransactionReply.Open>> answer) {
                cluster.transactions.confirm(
                        transaction,
                        partition,
                        true,
                        0,
                        given -> answer.accept(SimCoordinatorStep.result(given, TransactionReply.Open.class)));
            }

            // Its connection keeps the order. What comes later would begin a transaction of which nobody knows.
            @Override
            boolean comesAgain() {
                return false;
            }

            @Override
            void done(TransactionReply.Open open) {
                then.run();
            }

            @Override
            void refused(Optional<TransactionError> why) {
                giveUp(transaction);
            }
        }.send();
    }

    /// For what is written in a transaction. Now and then it is given up while it is on its way.
    long patienceMicros() {
        return random.nextInt(10) == 0 ? random.nextInt(100_000) : SimStep.GIVE_UP_MICROS;
    }

    /// Of the first record of a batch.
    int nextSequence(TopicPartition partition, int records) {
        return sequences.merge(partition, records, Integer::sum) - records;
    }

    /// All is written. Sometimes the process ends here, or is late.
    ///
    /// @param seen told once readers see that the transaction is committed
    void finish(SimTransaction transaction, Runnable seen) {
        if (random.nextInt(25) == 0) {
            world.count("transactional process vanished");
            isBusy = false;
            transaction.isLeft = true;
            owner.startAnother(random.nextBoolean() ? 100_000 : 2_000 * owner.timeoutMillis);
            return;
        }
        var isLate = random.nextInt(25) == 0;
        world.after(
                isLate ? owner.timeoutMillis * 1_000L + random.nextInt(500_000) : random.nextInt(100_000),
                () -> end(transaction, random.nextInt(5) > 0 ? Outcome.COMMIT : Outcome.ABORT, seen));
    }

    void giveUp(SimTransaction transaction) {
        world.count("transaction given up");
        isTroubled = true;
        end(transaction, Outcome.ABORT, () -> {});
    }

    private void end(SimTransaction transaction, Outcome outcome, Runnable seen) {
        transaction.isLeft = true;
        var request = new TransactionRequest.End(
                new TransactionalId(owner.id), transaction.producer, outcome, owner.rises, random.nextInt(2) * 500L);
        new SimCoordinatorStep<>(owner, request, TransactionReply.Ended.class, Integer.MAX_VALUE) {
            // Only a new epoch tells an old request from the one that ends the next transaction.
            @Override
            boolean comesAgain() {
                return owner.rises;
            }

            @Override
            void done(TransactionReply.Ended ended) {
                transaction.told = Optional.of(outcome);
                world.say(() -> transaction + " goes on with " + ended);
                if (ended.isVisible() && outcome == Outcome.COMMIT) {
                    seen.run();
                }
                follow(transaction, ended.next());
            }

            @Override
            void refused(Optional<TransactionError> why) {
                endRefused(transaction, why.orElseThrow());
            }
        }.send();
    }

    /// After a transaction that has ended as its producer wanted.
    private void follow(SimTransaction transaction, Producer next) {
        var isNew = !next.equals(transaction.producer);
        if (!owner.rises && (isTroubled || isNew)) {
            init(Optional.of(next));
            return;
        }
        if (isNew) {
            sequences.clear();
        }
        world.after(random.nextInt(200_000), () -> begin(next));
    }

    private void endRefused(SimTransaction transaction, TransactionError reason) {
        world.count("end of a transaction refused: " + reason);
        if (reason == TransactionError.ABORTED) {
            end(transaction, Outcome.ABORT, () -> {});
            return;
        }
        ClusterOracle.check(
                !owner.rises || reason == TransactionError.FENCED,
                "P5: the end of %s is refused: %s",
                transaction,
                reason);
        over();
    }
}
