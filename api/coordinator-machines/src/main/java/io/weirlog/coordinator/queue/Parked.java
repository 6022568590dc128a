package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.Offer;
import java.util.Comparator;

/// A page with the facts that are kept in memory only.
///
/// @param dueMillis when its wait ends or has ended; 0 for jobs that only wait for their key
record Parked(Page page, Source source, long dueMillis) {
    static final Comparator<Parked> BY_START =
            Comparator.comparingLong(Parked::start).thenComparingInt(Parked::number);

    static final Comparator<Parked> BY_DUE_TIME =
            Comparator.comparingLong(Parked::dueMillis).thenComparing(BY_START);

    int number() {
        return page.number();
    }

    Slot first() {
        return page.first();
    }

    OffsetSet offsets() {
        return page.offsets();
    }

    long start() {
        return page.offsets().first();
    }

    long keyHash() {
        return page.first().span().keyHash();
    }

    boolean hasKey() {
        return keyHash() != Offer.Run.NO_KEY;
    }

    boolean isWaiting() {
        return page.first().state() instanceof Slot.Waiting;
    }

    boolean isDying() {
        return page.first().death().isPresent();
    }

    /// The number of jobs that can leave the page as one slot.
    long available() {
        return hasKey() ? 1 : page.offsets().firstRunLength();
    }

    Parked with(Page changed) {
        return new Parked(changed, source, dueMillis);
    }
}
