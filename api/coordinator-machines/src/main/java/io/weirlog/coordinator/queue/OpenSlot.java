package io.weirlog.coordinator.queue;

/// A slot with the facts that are kept in memory only.
///
/// @param dueMillis when its lease or wait ends; in other states, when it entered them
/// @param recipients the calls that have its latest lease, also after that has expired
record OpenSlot(Slot slot, Source source, long dueMillis, Recipients recipients) {
    Slot.Span span() {
        return slot.span();
    }

    long start() {
        return slot.span().start();
    }

    long end() {
        return slot.span().end();
    }

    int count() {
        return slot.span().count();
    }

    Slot.Lease lease() {
        return slot.lease().orElseThrow();
    }

    /// Continues the lease. The expiry of one that seemed undelivered has counted no crash, so none is taken back.
    Slot resumed() {
        var resumed = slot.resumed(lease());
        return recipients.seemsUndelivered() ? resumed.withCrashes(slot.crashes()) : resumed;
    }

    OpenSlot with(Slot changed, long newDueMillis) {
        return new OpenSlot(changed, source, newDueMillis, recipients);
    }

    OpenSlot with(Recipients changed) {
        return new OpenSlot(slot, source, dueMillis, changed);
    }

    OpenSlot part(int number, long from, long to) {
        return new OpenSlot(slot.with(number, span().part(from, to)), source, dueMillis, recipients);
    }
}
