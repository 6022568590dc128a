package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.LeaseVerdict;
import java.util.List;
import java.util.stream.Stream;

/// The calls of one take that have got a lease, and may have delivered its records.
///
/// A repeated take gets the same lease, so several calls may have it, and any of them may reach the worker. Only the
/// last one that gives the records back can end the lease (Q1). A call whose broker has died never does. Such a lease
/// runs out, and its attempt counts, because that call may have delivered it (Q6). [Delivery] only decides whether the
/// expiry also counts as a crash.
///
/// @param calls in the order of their arrival
/// @param areAll false if another coordinator has granted the lease, or the calls were too many. No call can end the
///     lease then.
record Recipients(List<Long> calls, boolean areAll, Delivery delivery) {
    static final Recipients UNKNOWN = new Recipients(List.of(), false, Delivery.POSSIBLE);
    static final int CALLS_MAX = 4;

    /// Whether a worker has got the records.
    enum Delivery {
        /// The newest call has given them back while its client seemed to wait for it. That is no proof: calls can
        /// overtake each other, and a broker may not know that its client has left.
        UNLIKELY,
        POSSIBLE,
        /// A worker has extended the lease. No later call changes that.
        CERTAIN
    }

    static Recipients of(long call) {
        return new Recipients(List.of(call), true, Delivery.POSSIBLE);
    }

    boolean isOnly(long call) {
        return areAll && calls.equals(List.of(call));
    }

    Recipients with(long call) {
        var earlier = others(call);
        boolean fits = earlier.size() < CALLS_MAX;
        var kept = Stream.concat(earlier.stream().skip(fits ? 0 : 1), Stream.of(call));
        return new Recipients(kept.toList(), areAll && fits, unlessCertain(Delivery.POSSIBLE));
    }

    Recipients without(LeaseVerdict.Call call) {
        boolean isNewest = calls.isEmpty() || calls.getLast() == call.number();
        var next = isNewest && call.isAwaited() ? unlessCertain(Delivery.UNLIKELY) : delivery;
        return new Recipients(others(call.number()), areAll, next);
    }

    Recipients delivered() {
        return delivery == Delivery.CERTAIN ? this : new Recipients(calls, areAll, Delivery.CERTAIN);
    }

    boolean seemsUndelivered() {
        return delivery == Delivery.UNLIKELY;
    }

    private Delivery unlessCertain(Delivery guess) {
        return delivery == Delivery.CERTAIN ? delivery : guess;
    }

    private List<Long> others(long call) {
        return calls.stream().filter(each -> each != call).toList();
    }
}
