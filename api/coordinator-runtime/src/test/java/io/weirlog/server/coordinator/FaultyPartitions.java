package io.weirlog.server.coordinator;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/// Real partitions, but for the faults that a test asks for.
public final class FaultyPartitions implements CoordinatorPartitions {
    /// The next append is in the log, and its writer is told that nobody knows.
    public final AtomicBoolean losesNextAnswer = new AtomicBoolean();
    /// The next append is refused.
    public final AtomicBoolean refusesNext = new AtomicBoolean();
    /// Whoever looks at a partition next fails.
    public final AtomicBoolean failsNextView = new AtomicBoolean();
    /// Too few replicas are in sync.
    public final AtomicBoolean lacksReplicas = new AtomicBoolean();
    /// Nobody can tell who leads.
    public final AtomicBoolean lacksProof = new AtomicBoolean();
    /// Nobody hears of a commit any more.
    public final AtomicBoolean isSilent = new AtomicBoolean();
    /// The thread of each append.
    public final Queue<Thread> appenders = new ConcurrentLinkedQueue<>();

    private final CoordinatorPartitions real;

    FaultyPartitions(CoordinatorPartitions real) {
        this.real = real;
    }

    @Override
    public long wallMillis() {
        return real.wallMillis();
    }

    @Override
    public Optional<PartitionView> view(TopicPartition partition) {
        if (failsNextView.getAndSet(false)) {
            throw new IllegalStateException("the log is closed");
        }
        return real.view(partition);
    }

    @Override
    public boolean isUnderMinInSync(TopicPartition partition) {
        return lacksReplicas.get() || real.isUnderMinInSync(partition);
    }

    @Override
    public void append(TopicPartition partition, AppendCommand command) {
        appenders.add(Thread.currentThread());
        if (refusesNext.getAndSet(false)) {
            command.completion().accept(new AppendResult.NotAppended(new AppendRefusal.NotEnoughReplicas(1, 2)));
            return;
        }
        var forgotten = new AppendResult.Unknown(AppendResult.UnknownCause.LEADERSHIP_LOST, "forgotten");
        var isLost = losesNextAnswer.getAndSet(false);
        real.append(
                partition,
                new AppendCommand(
                        command.batch(),
                        command.offsetCount(),
                        command.acks(),
                        command.expectedBaseOffset(),
                        command.epoch(),
                        command.imported(),
                        command.deadlineNanos(),
                        result -> command.completion().accept(isLost ? forgotten : result),
                        Optional.empty(),
                        false,
                        Optional::empty));
    }

    @Override
    public void watch(TopicPartition partition, Offset at, Runnable wake) {
        real.watch(partition, at, () -> {
            if (!isSilent.get()) {
                wake.run();
            }
        });
    }

    @Override
    public CompletableFuture<Boolean> confirmLeader(TopicPartition partition, LeaderEpoch epoch, Duration timeout) {
        return lacksProof.get()
                ? CompletableFuture.completedFuture(false)
                : real.confirmLeader(partition, epoch, timeout);
    }
}
