package io.weirlog.replication.append;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/// The appends that a shard has been offered and has not answered. If the shard waits for a hung disk and another
/// broker leads by now, another thread answers them, so that their writers go on and their memory is freed.
///
/// ```
/// queued --the shard takes it--> taken --the shard answers--> answered
///    |                             +----abandoned: unknown--> answered; the shard still closes the batch
///    +--abandoned: not appended--> answered; the shard skips it
/// ```
///
/// Thread-safe.
///
/// @param <M> a partition, as the shard knows it
public final class UnansweredAppends<M> {
    private final Set<Entry> entries = ConcurrentHashMap.newKeySet();

    private final AtomicLong numbers = new AtomicLong();

    private enum State {
        QUEUED,
        TAKEN,
        ANSWERED
    }

    /// One append, with the completion callback that the shard uses for it.
    public final class Entry implements AppendProgress {
        private final M member;
        private final AppendCommand original;
        private final long number = numbers.incrementAndGet();
        private final AtomicReference<State> state = new AtomicReference<>(State.QUEUED);

        private Entry(M member, AppendCommand original) {
            this.member = member;
            this.original = original;
        }

        public M member() {
            return member;
        }

        /// Returns the command for the shard, or nothing if it was abandoned.
        public Optional<AppendCommand> take() {
            return state.compareAndSet(State.QUEUED, State.TAKEN)
                    ? Optional.of(original.answeredThrough(this))
                    : Optional.empty();
        }

        /// Withdraws an append that the shard has no room for. Returns false if it was abandoned, and so answered.
        public boolean withdraw() {
            entries.remove(this);
            return state.compareAndSet(State.QUEUED, State.ANSWERED);
        }

        @Override
        public void written(long begunNanos, long writtenNanos) {
            if (state.get() == State.TAKEN) {
                original.written(begunNanos, writtenNanos);
            }
        }

        @Override
        public void accept(AppendResult result) {
            if (state.compareAndSet(State.TAKEN, State.ANSWERED)) {
                entries.remove(this);
                original.complete(result);
            }
        }

        private void abandon(AppendRefusal refusal) {
            if (withdraw()) {
                original.refuse(refusal);
            } else {
                accept(new AppendResult.Unknown(
                        AppendResult.UnknownCause.LEADERSHIP_LOST,
                        "the leader's disk does not answer, and another broker leads now"));
            }
        }
    }

    public Entry add(M member, AppendCommand command) {
        var entry = new Entry(member, command);
        entries.add(entry);
        return entry;
    }

    /// Answers, in their order, the appends of all partitions for which there is a refusal.
    public void abandon(Function<M, Optional<AppendRefusal>> refusals) {
        entries.stream()
                .sorted(Comparator.comparingLong(entry -> entry.number))
                .forEach(entry -> refusals.apply(entry.member).ifPresent(entry::abandon));
    }
}
