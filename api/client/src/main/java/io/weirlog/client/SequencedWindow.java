package io.weirlog.client;

import io.weirlog.common.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/// The send window of an idempotent producer. Batches have consecutive sequence numbers (KIP-98), so the leader appends
/// each once and in order. Any unacknowledged batch can therefore be resent.
///
/// ```
///            sent                 refused, unknown, out of sequence
///   new ─────────────▶ in flight ───────────────────────────────────▶ waiting ─── resent ─▶ in flight
///                         │    │                                         │
///                appended ▼    ▼ rejected, or told after its time        ▼ expired
///                           done ◀───────────────────────────────────────┘
/// ```
///
/// A waiting batch is resent when no later batch is in flight. New batches are sent only when none is waiting.
///
/// Abandoning a batch that is certainly not in the log leaves a sequence gap. Later batches are then *stranded*: no
/// leader accepts them. All batches are stranded if the oldest is out of sequence, because its predecessor was lost, or
/// abandoned with an unknown outcome. When only stranded batches remain, they are renumbered in the producer's next
/// epoch (KIP-360), which fences any delayed attempts. Batches with an unknown outcome fail instead, because they may
/// be in the log under their old sequence.
final class SequencedWindow<B> extends AbstractSendWindow<B, SequencedWindow.Entry<B>> {
    private final ToIntFunction<B> recordCount;
    private Optional<ProducerIdentity> producer = Optional.empty();
    private int nextSequence;
    /// Whether a sequence gap precedes the next new batch. The stranded entries, if any, are at the end of the list.
    private boolean gap;
    /// Whether the identity is retired, because another producer may have the same id.
    private boolean renounced;

    SequencedWindow(int sizeMax, ToIntFunction<B> recordCount) {
        super(sizeMax);
        this.recordCount = recordCount;
    }

    @Override
    public boolean mayTakeNew() {
        return producer.isPresent() && !gap && !renounced && super.mayTakeNew();
    }

    @Override
    public void sent(B batch) {
        Invariant.check(mayTakeNew(), "a batch was sent past the window of %s", sizeMax);
        var entry = new Entry<>(batch, recordCount.applyAsInt(batch));
        number(entry);
        entries.add(entry);
    }

    private void number(Entry<B> entry) {
        entry.sequence = nextSequence;
        nextSequence = entry.nextSequence();
    }

    @Override
    public Optional<B> nextToResend() {
        return firstWaiting().filter(entry -> !entry.stranded).map(entry -> entry.batch);
    }

    @Override
    public Optional<ProducerNumbers> numbers(B batch) {
        return producer.map(identity -> new ProducerNumbers(identity, find(batch).sequence));
    }

    @Override
    public List<Ended<B>> appended(B batch) {
        entries.remove(find(batch));
        return List.of();
    }

    @Override
    public List<Ended<B>> unknown(B batch) {
        var entry = find(batch);
        entry.uncertain = true;
        return waits(entry);
    }

    @Override
    public List<Ended<B>> refused(B batch) {
        return waits(find(batch));
    }

    private List<Ended<B>> waits(Entry<B> entry) {
        entry.inFlight = false;
        return entry.expired ? giveUp(entry) : List.of();
    }

    @Override
    public List<Ended<B>> rejected(B batch) {
        return giveUp(find(batch));
    }

    @Override
    public boolean maySplit(B batch) {
        return !find(batch).expired;
    }

    /// The parts take over the batch's sequence range, so later batches keep their sequences. If a copy of the whole
    /// batch is or gets in the log, the leader appends no part, and their outcome stays unknown.
    @Override
    public void split(B batch, List<B> parts) {
        var whole = find(batch);
        var place = entries.indexOf(whole);
        entries.remove(place);
        var sequence = whole.sequence;
        for (var i = 0; i < parts.size(); i++) {
            var entry = new Entry<>(parts.get(i), recordCount.applyAsInt(parts.get(i)));
            entry.inFlight = false;
            entry.uncertain = whole.uncertain;
            entry.stranded = whole.stranded;
            entry.sequence = sequence;
            sequence = entry.nextSequence();
            entries.add(place + i, entry);
        }
        Invariant.check(sequence == whole.nextSequence(), "P1: the parts of %s have other numbers", batch);
    }

    @Override
    public List<Ended<B>> outOfSequence(B batch) {
        var entry = find(batch);
        if (entry.equals(entries.get(0))) {
            strandFrom(entry);
        }
        return waits(entry);
    }

    private List<Ended<B>> giveUp(Entry<B> entry) {
        if (!entry.uncertain) {
            if (entry.nextSequence() == nextSequence && !entry.stranded) {
                // No later batch has a sequence yet, so this batch's sequence numbers can be reused.
                nextSequence = entry.sequence;
            } else {
                strandFrom(entry);
            }
        }
        entries.remove(entry);
        return List.of(new Ended<>(entry.batch, entry.uncertain ? Fate.UNKNOWN : Fate.NOT_APPENDED));
    }

    private void strandFrom(Entry<B> first) {
        gap = true;
        var reached = false;
        for (var entry : entries) {
            reached |= entry.equals(first);
            entry.stranded |= reached;
        }
    }

    @Override
    public boolean needsProducer() {
        return producer.isEmpty()
                || (renounced && entries.isEmpty())
                || (gap && !anyInFlight() && (entries.isEmpty() || entries.get(0).stranded));
    }

    @Override
    public Optional<ProducerIdentity> producer() {
        return renounced ? Optional.empty() : producer;
    }

    @Override
    public void renounce() {
        renounced = producer.isPresent();
    }

    @Override
    public void strand() {
        renounce();
        entries.stream().findFirst().ifPresent(this::strandFrom);
    }

    @Override
    public List<Ended<B>> begin(ProducerIdentity next) {
        Invariant.check(needsProducer(), "P1: %s begins while batches of %s may be appended", next, producer);
        Invariant.check(renounced || !producer.equals(Optional.of(next)), "P1: %s begins again", next);
        producer = Optional.of(next);
        renounced = false;
        nextSequence = 0;
        gap = false;
        var ended = new ArrayList<Ended<B>>();
        for (var iterator = entries.iterator(); iterator.hasNext(); ) {
            var entry = iterator.next();
            if (entry.uncertain) {
                iterator.remove();
                ended.add(new Ended<>(entry.batch, Fate.UNKNOWN));
            } else {
                entry.stranded = false;
                number(entry);
            }
        }
        return ended;
    }

    static final class Entry<B> extends AbstractSendWindow.Entry<B> {
        private final int records;
        private int sequence;
        /// Whether an attempt had an unknown outcome, so that a copy may be in the log or still reach it.
        private boolean uncertain;
        private boolean stranded;

        Entry(B batch, int records) {
            super(batch);
            this.records = records;
        }

        int nextSequence() {
            return (sequence + records) & Integer.MAX_VALUE;
        }
    }
}
