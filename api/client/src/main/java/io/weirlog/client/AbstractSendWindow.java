package io.weirlog.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The base of both send windows. It keeps the batches in order, each in flight or waiting to be resent.
abstract sealed class AbstractSendWindow<B, E extends AbstractSendWindow.Entry<B>> implements SendWindow<B>
        permits OrderedWindow, SequencedWindow {
    final int sizeMax;
    final List<E> entries = new ArrayList<>();

    static class Entry<B> {
        final B batch;
        boolean inFlight = true;
        /// Whether the batch's records have already failed with the delivery timeout.
        boolean expired;

        Entry(B batch) {
            this.batch = batch;
        }
    }

    AbstractSendWindow(int sizeMax) {
        this.sizeMax = sizeMax;
    }

    @Override
    public final boolean isEmpty() {
        return entries.isEmpty();
    }

    @Override
    public final boolean anyInFlight() {
        return inFlightCount() > 0;
    }

    private int inFlightCount() {
        var count = 0;
        for (var entry : entries) {
            count += entry.inFlight ? 1 : 0;
        }
        return count;
    }

    @Override
    public boolean mayTakeNew() {
        return entries.size() < sizeMax && inFlightCount() == entries.size();
    }

    /// Returns the first batch that waits, unless a later one is in flight.
    final Optional<E> firstWaiting() {
        var inFlight = inFlightCount();
        if (inFlight == entries.size() || inFlight >= sizeMax) {
            // A split can leave more than sizeMax entries, but a leader remembers only a limited number of batches.
            return Optional.empty();
        }
        var waiting = Optional.<E>empty();
        for (var entry : entries) {
            if (!entry.inFlight && waiting.isEmpty()) {
                waiting = Optional.of(entry);
            } else if (entry.inFlight && waiting.isPresent()) {
                return Optional.empty();
            }
        }
        return waiting;
    }

    @Override
    public final void resent(B batch) {
        find(batch).inFlight = true;
    }

    @Override
    public final List<Ended<B>> expired(B batch) {
        var entry = find(batch);
        if (!entry.inFlight) {
            return rejected(batch);
        }
        entry.expired = true;
        return List.of(new Ended<>(batch, Fate.UNKNOWN));
    }

    @Override
    public final List<B> waiting() {
        return batches(false);
    }

    @Override
    public final List<B> inFlight() {
        return batches(true);
    }

    private List<B> batches(boolean inFlight) {
        var batches = new ArrayList<B>(entries.size());
        for (var entry : entries) {
            if (entry.inFlight == inFlight) {
                batches.add(entry.batch);
            }
        }
        return batches;
    }

    final E find(B batch) {
        for (var entry : entries) {
            if (entry.batch.equals(batch)) {
                return entry;
            }
        }
        throw missing();
    }

    static IllegalStateException missing() {
        return new IllegalStateException("the batch is not in the window");
    }
}
