package io.weirlog.server.quota;

import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.scheduler.TokenBucket;
import io.weirlog.server.Timers;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.MemoryBudget;
import io.weirlog.server.request.Throttle.Use;
import io.weirlog.server.request.Turn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Lets the requests of each account take turns, in the order of their arrival and whatever their protocol. The first
/// one goes on when the account owes nothing, and is charged at that moment. So an account is never overdrawn by more
/// than one request. A request with several uses passes their accounts one after the other.
///
/// Thread-safe. A request that finds neither a debt nor a queue takes no lock.
final class TurnQueues {
    private static final String TASK = "quota-turns";
    /// The minimum pause, so that small requests are released in batches. Credit that accrues meanwhile is not lost.
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);
    /// The maximum pause, because a refund may shorten the wait, and a queue stays in memory until its next check.
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final BiFunction<ClientIdentity, QuotaKey, Optional<TokenBucket>> accounts;
    private final LongSupplier nanoTime;
    private final QuotaMeters meters;
    private final Quotas.Waiting waiting;
    private final WaitingMemory memory;
    private final Map<TokenBucket, Queue> queues = new ConcurrentHashMap<>();

    private static final class Queue {
        private final SequencedSet<Waiter> waiters = new LinkedHashSet<>();
        /// The total amount that the queued requests will use.
        private long amount;

        void add(Waiter waiter) {
            waiters.add(waiter);
            amount += waiter.use().amount();
            waiter.queue = this;
        }

        void remove(Waiter waiter) {
            waiters.remove(waiter);
            amount -= waiter.use().amount();
            waiter.queue = null;
        }
    }

    private static final class Waiter {
        private final ClientIdentity client;
        private final List<Use> uses;
        private final CompletableFuture<Void> granted = new CompletableFuture<>();
        /// The index of the first use that is not charged yet.
        private int next;
        private @Nullable Queue queue;

        Waiter(ClientIdentity client, List<Use> uses) {
            this.client = client;
            this.uses = uses;
        }

        Use use() {
            return uses.get(next);
        }
    }

    /// @param accounts finds the account of a client; empty if it has no such quota
    TurnQueues(
            BiFunction<ClientIdentity, QuotaKey, Optional<TokenBucket>> accounts,
            LongSupplier nanoTime,
            QuotaMeters meters,
            Quotas.Waiting waiting) {
        this.accounts = accounts;
        this.nanoTime = nanoTime;
        this.meters = meters;
        this.waiting = waiting;
        this.memory = new WaitingMemory(waiting.memory());
    }

    Turn take(ClientIdentity client, List<Use> uses) {
        var waiter = new Waiter(client, uses);
        var blocked = advance(waiter);
        if (blocked.isEmpty()) {
            return Turn.NOW;
        }
        var place = memory.new Place(client);
        var turn = describe(waiter, place);
        var _ = waiter.granted.whenComplete((_, _) -> {
            place.close();
            leave(waiter);
        });
        join(blocked.get(), waiter);
        return turn;
    }

    private synchronized Turn describe(Waiter waiter, MemoryBudget place) {
        var quota = waiter.use().key();
        long longestNanos = 1;
        int ahead = 0;
        for (var use : waiter.uses.subList(waiter.next, waiter.uses.size())) {
            var rate = accounts.apply(waiter.client, use.key());
            long nanos = rate.map(this::waitNanos).orElse(0L);
            if (nanos > longestNanos) {
                longestNanos = nanos;
                quota = use.key();
            }
            ahead += rate.map(queues::get).map(queue -> queue.waiters.size()).orElse(0);
        }
        return new Turn(waiter.granted, quota, Duration.ofNanos(longestNanos), ahead, place);
    }

    /// Returns how long a request that came now would wait.
    synchronized long waitNanos(TokenBucket rate) {
        var queue = queues.get(rate);
        return rate.charge(nanoTime.getAsLong(), 0) + (queue == null ? 0 : rate.cost(queue.amount));
    }

    /// Charges the uses that need no wait. Returns the account of the first one that does.
    private Optional<TokenBucket> advance(Waiter waiter) {
        for (; waiter.next < waiter.uses.size(); waiter.next++) {
            var rate = accounts.apply(waiter.client, waiter.use().key());
            if (rate.isPresent() && (queues.containsKey(rate.get()) || !admit(rate.get(), waiter))) {
                return rate;
            }
        }
        return Optional.empty();
    }

    private boolean admit(TokenBucket rate, Waiter waiter) {
        long nowNanos = nanoTime.getAsLong();
        var use = waiter.use();
        if (rate.admit(nowNanos, use.amount()) > 0) {
            return false;
        }
        long owedNanos = rate.charge(nowNanos, 0);
        if (owedNanos > 0 && use.amount() > 0) {
            meters.delayed(waiter.client, use.key(), owedNanos, nowNanos);
        }
        return true;
    }

    private synchronized void join(TokenBucket rate, Waiter waiter) {
        if (waiter.granted.isDone()) {
            return;
        }
        // Quotas may have changed since the account was found, and `reassign` has then missed this waiter.
        if (!accounts.apply(waiter.client, waiter.use().key()).equals(Optional.of(rate))) {
            proceed(waiter);
            return;
        }
        var queue = queues.get(rate);
        if (queue == null) {
            queue = new Queue();
            // Schedule the check first: if that failed later, the queue would block its account forever.
            checkLater(rate, queue);
            queues.put(rate, queue);
        }
        queue.add(waiter);
    }

    private synchronized void leave(Waiter waiter) {
        var queue = waiter.queue;
        if (queue != null) {
            queue.remove(waiter);
            if (queue.waiters.isEmpty()) {
                accounts.apply(waiter.client, waiter.use().key()).ifPresent(rate -> queues.remove(rate, queue));
            }
        }
    }

    private synchronized void checkLater(TokenBucket rate, Queue queue) {
        long pauseNanos = Math.clamp(rate.charge(nanoTime.getAsLong(), 0), PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        try {
            var step = Scheduler.step(
                    TASK, () -> check(rate, queue).forEach(this::proceedOrGrant), () -> checkLater(rate, queue));
            var _ = waiting.timer().schedule(step, pauseNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            // The node is stopping, and ends its calls and connections.
        }
    }

    /// Releases the waiters whose turn has come after a refund to the account.
    void refunded(TokenBucket rate) {
        var queue = queues.get(rate);
        if (queue != null) {
            release(rate, queue).forEach(this::proceedOrGrant);
        }
    }

    private synchronized List<Waiter> check(TokenBucket rate, Queue queue) {
        var released = release(rate, queue);
        if (!queue.waiters.isEmpty()) {
            checkLater(rate, queue);
        }
        return released;
    }

    /// Charges the requests whose turn has come, and takes them out of the queue.
    private synchronized List<Waiter> release(TokenBucket rate, Queue queue) {
        var released = new ArrayList<Waiter>();
        while (!queue.waiters.isEmpty() && admit(rate, queue.waiters.getFirst())) {
            var first = queue.waiters.getFirst();
            queue.remove(first);
            first.next++;
            released.add(first);
        }
        if (queue.waiters.isEmpty()) {
            queues.remove(rate, queue);
        }
        return released;
    }

    /// Grants the turn if the waiter's remaining quotas throw. It has left its queue, so nothing else would wake it.
    private void proceedOrGrant(Waiter waiter) {
        Scheduler.step(TASK, () -> proceed(waiter), () -> grant(waiter)).run();
    }

    private void proceed(Waiter waiter) {
        var blocked = advance(waiter);
        if (blocked.isPresent()) {
            join(blocked.get(), waiter);
            return;
        }
        grant(waiter);
    }

    private void grant(Waiter waiter) {
        if (!Timers.tryExecute(waiting.executor(), () -> waiter.granted.complete(null))) {
            waiter.granted.cancel(false);
        }
    }

    /// Moves all waiters to their current accounts, keeping their order. Must be called after quotas change.
    synchronized void reassign() {
        var all = new ArrayList<Waiter>();
        for (var queue : queues.values()) {
            for (var waiter : List.copyOf(queue.waiters)) {
                queue.remove(waiter);
                all.add(waiter);
            }
        }
        queues.clear();
        all.forEach(this::proceedOrGrant);
    }
}
