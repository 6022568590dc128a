package io.weirlog.replication.partition;

import io.weirlog.common.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Routes a partition's tasks to the shard that owns it. Each data directory has its own shards, so a move to another
/// disk changes the owner. Tasks keep their order across that change, and never run on two shards at once.
///
/// Thread-safe. The lock covers only the queueing: waking a shard may run its turn.
public final class ShardBinding {
    private volatile Shard shard;
    /// The tasks that wait for the next owner; null unless the owner is changing.
    private @Nullable List<Runnable> held;

    ShardBinding(Shard shard) {
        this.shard = shard;
    }

    public Shard current() {
        return shard;
    }

    /// See [Shard#execute].
    public void execute(Runnable task) {
        Shard owner;
        synchronized (this) {
            if (held != null) {
                held.add(task);
                return;
            }
            owner = shard;
            owner.enqueue(task);
        }
        owner.wake();
    }

    /// As [#execute], but returns false if the shard is closing.
    public boolean executeIfAlive(Runnable task) {
        try {
            execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /// Runs `work`, which concerns `member`, on the owner thread.
    public void executeFor(Shard.Member member, Runnable work) {
        execute(() -> shard.runFor(member, work));
    }

    /// Makes `next` the owner once the current owner has run its queued tasks. The partition must have no role.
    public void moveTo(Shard next, Shard.Member member) {
        var former = shard;
        synchronized (this) {
            Invariant.check(held == null, "the owner of %s is changing already", member.name());
            former.enqueue(() -> {
                former.forget(member);
                bind(next);
                next.wake();
            });
            // The partition enters the next owner's schedule of ticks by waking.
            held = new ArrayList<>(List.of(member::wake));
        }
        former.wake();
    }

    private synchronized void bind(Shard next) {
        var tasks = Objects.requireNonNull(held);
        held = null;
        shard = next;
        tasks.forEach(next::enqueue);
    }
}
