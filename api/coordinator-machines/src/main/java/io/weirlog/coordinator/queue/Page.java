package io.weirlog.coordinator.queue;

import io.weirlog.common.Invariant;

/// Parked jobs of one partition that differ only in their offsets. They wait for their key, for a retry or for a mover,
/// and get slots again when their turn comes.
///
/// @param first the first job as a slot, with the number of the page. Its size is the average of all jobs, and its
///     timestamp stands for all of them.
/// @param sequence orders the pages of one key and topic
public record Page(Slot first, long sequence, OffsetSet offsets) {
    public Page {
        Invariant.check(
                offsets.count() > 0
                        && offsets.first() == first.span().start()
                        && first.lease().isEmpty(),
                "Q10: page %d does not match its first job",
                first.number());
    }

    /// @param like a slot whose state the jobs share
    static Page of(int number, Slot like, long sequence, OffsetSet offsets) {
        return new Page(like.with(number, like.span().part(offsets.first(), offsets.first() + 1)), sequence, offsets);
    }

    public int number() {
        return first.number();
    }

    Page with(OffsetSet changed) {
        return of(number(), first, sequence, changed);
    }

    Page in(Slot.State state) {
        return new Page(first.in(state), sequence, offsets);
    }

    Page plus(OffsetSet more, int bytesEach) {
        var span = first.span();
        double weight = (double) more.count() / (offsets.count() + more.count());
        int average = span.bytesEach() + (int) Math.round(weight * (bytesEach - span.bytesEach()));
        return of(number(), first.with(number(), span.sized(average)), sequence, offsets.union(more));
    }
}
