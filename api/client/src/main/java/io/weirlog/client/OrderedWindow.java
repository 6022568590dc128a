package io.weirlog.client;

import io.weirlog.common.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The send window of a non-idempotent producer. The leader cannot detect duplicates, so a batch that may be in the log
/// is never resent.
///
/// ```
///            sent                    refused
///   new ─────────────▶ in flight ──────────────▶ refused ──┬─ resent ─▶ in flight
///                         │    │                           └─ a later one is, or may be, in the log: overtaken, done
///                appended ▼    ▼ notAppended
///                           done
/// ```
///
/// A refused batch is resent only when no later batch is in flight. New batches wait until all refused ones are resent.
final class OrderedWindow<B> extends AbstractSendWindow<B, OrderedWindow.Entry<B>> {

    OrderedWindow(int sizeMax) {
        super(sizeMax);
    }

    @Override
    public void sent(B batch) {
        Invariant.check(mayTakeNew(), "a batch was sent past the window of %s", sizeMax);
        entries.add(new Entry<>(batch));
    }

    @Override
    public Optional<B> nextToResend() {
        return firstWaiting().map(entry -> entry.batch);
    }

    @Override
    public Optional<ProducerNumbers> numbers(B batch) {
        return Optional.empty();
    }

    /// Also fails the earlier batches that await a retry, because resending them would reorder records.
    @Override
    public List<Ended<B>> appended(B batch) {
        var overtaken = new ArrayList<Ended<B>>();
        for (var iterator = entries.iterator(); iterator.hasNext(); ) {
            var entry = iterator.next();
            if (entry.batch.equals(batch)) {
                iterator.remove();
                return overtaken;
            }
            entry.overtaken = true;
            if (!entry.inFlight) {
                iterator.remove();
                overtaken.add(new Ended<>(entry.batch, Fate.OVERTAKEN));
            }
        }
        throw missing();
    }

    @Override
    public List<Ended<B>> unknown(B batch) {
        var ended = new ArrayList<Ended<B>>();
        ended.add(new Ended<>(batch, Fate.UNKNOWN));
        ended.addAll(appended(batch));
        return ended;
    }

    @Override
    public List<Ended<B>> refused(B batch) {
        var entry = find(batch);
        if (entry.overtaken || entry.expired) {
            entries.remove(entry);
            return List.of(new Ended<>(batch, entry.overtaken ? Fate.OVERTAKEN : Fate.NOT_APPENDED));
        }
        entry.inFlight = false;
        return List.of();
    }

    @Override
    public List<Ended<B>> rejected(B batch) {
        entries.remove(find(batch));
        return List.of(new Ended<>(batch, Fate.NOT_APPENDED));
    }

    @Override
    public boolean maySplit(B batch) {
        var entry = find(batch);
        return !entry.overtaken && !entry.expired;
    }

    @Override
    public void split(B batch, List<B> parts) {
        var place = entries.indexOf(find(batch));
        entries.remove(place);
        for (var i = 0; i < parts.size(); i++) {
            var entry = new Entry<>(parts.get(i));
            entry.inFlight = false;
            entries.add(place + i, entry);
        }
    }

    @Override
    public List<Ended<B>> outOfSequence(B batch) {
        return rejected(batch);
    }

    @Override
    public boolean needsProducer() {
        return false;
    }

    @Override
    public Optional<ProducerIdentity> producer() {
        return Optional.empty();
    }

    @Override
    public List<Ended<B>> begin(ProducerIdentity next) {
        throw new IllegalStateException("batches without numbers have no producer");
    }

    @Override
    public void renounce() {
        // These batches carry no producer id.
    }

    @Override
    public void strand() {
        // A batch with an unknown outcome has failed already.
    }

    static final class Entry<B> extends AbstractSendWindow.Entry<B> {
        private boolean overtaken;

        Entry(B batch) {
            super(batch);
        }
    }
}
