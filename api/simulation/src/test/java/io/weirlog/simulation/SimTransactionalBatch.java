package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionError;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.partition.GatePort;
import io.weirlog.wire.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A batch of a transaction, on its way to its partition's leader.
final class SimTransactionalBatch extends SimStep<Boolean> {
    private final SimTransactionalProcess process;
    private final ClusterSim cluster;
    private final SimTransaction transaction;
    private final TopicPartition partition;
    private final SimProducers.Batch content;
    private final ByteBuffer bytes;

    SimTransactionalBatch(SimTransactionalProcess process, SimTransaction transaction, TopicPartition partition) {
        super(process.cluster.world, process.random, process.patienceMicros());
        this.process = process;
        this.cluster = process.cluster;
        this.transaction = transaction;
        this.partition = partition;
        var builder = cluster.producers.newBuilder();
        var first = cluster.producers.nextValue();
        var records = cluster.producers.fill(builder, process.random);
        var producer = transaction.producer;
        cluster.producers.sends(producer.id(), partition, first, records);
        cluster.transactions.writes(transaction, first, records);
        builder.producer(producer.id(), producer.epoch(), process.nextSequence(partition, records));
        builder.transactional();
        bytes = builder.build();
        content = new SimProducers.Batch(producer.id(), first, records, bytes);
    }

    @Override
    boolean comesAgain() {
        return true;
    }

    @Override
    void deliver(long lateMicros, Consumer<Result<Boolean>> answer) {
        var node = cluster.likelyLeader(partition, process.random);
        var copy = ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
        cluster.world.after(
                lateMicros + cluster.network.delay(),
                () -> node.life()
                        .filter(SimLife::isOpen)
                        .ifPresent(life ->
                                life.here(() -> life.partitions().append(partition, command(life, copy, answer)))));
    }

    private AppendCommand command(SimLife life, ByteBuffer copy, Consumer<Result<Boolean>> answer) {
        return new AppendCommand(
                Payload.of(copy),
                content.records,
                Acks.ALL,
                Optional.empty(),
                Optional.empty(),
                false,
                (cluster.world.nowMicros() + 400_000 + process.random.nextInt(2_000_000)) * 1000,
                result -> {
                    if (life.isAlive()) {
                        var _ = judge(life, result)
                                .thenAccept(outcome ->
                                        cluster.world.after(cluster.network.delay(), () -> answer.accept(outcome)));
                    }
                },
                Optional.of(GatePort.of(
                        cluster.transactions.confirmations(life, transaction, isHasty),
                        transaction.id,
                        transaction.producer.id(),
                        transaction.producer.epoch(),
                        partition,
                        transaction.rises)),
                false,
                Optional::empty);
    }

    private CompletableFuture<Result<Boolean>> judge(SimLife life, AppendResult result) {
        return switch (result) {
            case AppendResult.Appended appended -> {
                cluster.oracle.writers.acknowledged(life, partition, content, Optional.of(appended.baseOffset()));
                yield CompletableFuture.completedFuture(new Result.Done<>(true));
            }
            case AppendResult.Repeated _ -> CompletableFuture.completedFuture(new Result.Done<>(true));
            case AppendResult.Unknown _ -> CompletableFuture.completedFuture(new Result.Again<>());
            case AppendResult.NotAppended(var refusal) -> {
                cluster.world.count(
                        "batch of a transaction refused: " + refusal.getClass().getSimpleName());
                yield isFinal(refusal)
                        ? leads(life).thenApply(leads -> leads ? hopeless(life, refusal) : new Result.Again<>())
                        : CompletableFuture.completedFuture(new Result.Again<>());
            }
        };
    }

    /// What a former leader says of its log counts for nothing.
    private CompletableFuture<Boolean> leads(SimLife life) {
        return life.view(partition).orElse(null) instanceof PartitionView.Leading leading
                ? life.partitions().confirmLeader(partition, leading.epoch(), Duration.ofSeconds(1))
                : CompletableFuture.completedFuture(false);
    }

    /// The transaction was confirmed before the log was asked: then the one before is over everywhere.
    private Result<Boolean> hopeless(SimLife life, AppendRefusal refusal) {
        ClusterOracle.check(
                !(refusal instanceof AppendRefusal.OutsideTransaction) || cluster.oracle.isForgetful(partition),
                "P4: an earlier transaction than %s hangs in %s at %s",
                transaction,
                partition,
                life);
        return new Result.Refused<>(Optional.empty());
    }

    private static boolean isFinal(AppendRefusal refusal) {
        return switch (refusal) {
            case AppendRefusal.NotLeader _,
                    AppendRefusal.NotEnoughReplicas _,
                    AppendRefusal.Overloaded _,
                    AppendRefusal.Paused _,
                    AppendRefusal.TimedOut _,
                    AppendRefusal.StorageFailed _,
                    AppendRefusal.ShuttingDown _,
                    AppendRefusal.TransactionUnconfirmed _ -> false;
            case AppendRefusal.UnexpectedOffset _,
                    AppendRefusal.OutOfOrderSequence _,
                    AppendRefusal.UnknownProducer _,
                    AppendRefusal.ProducerFenced _,
                    AppendRefusal.OutsideTransaction _,
                    AppendRefusal.ByBroker _,
                    AppendRefusal.Importing _,
                    AppendRefusal.Closed _,
                    AppendRefusal.Sealed _,
                    AppendRefusal.MorePartitions _,
                    AppendRefusal.NotImporting _,
                    AppendRefusal.TransactionNotOpen _ -> true;
        };
    }

    @Override
    void done(Boolean isWritten) {
        transaction.isAcknowledged = true;
        cluster.world.tookEffect(Workload.TRANSACTIONS);
        process.next(transaction);
    }

    @Override
    void refused(Optional<TransactionError> why) {
        process.giveUp(transaction);
    }
}
