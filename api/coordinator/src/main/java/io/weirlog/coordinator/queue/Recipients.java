package io.weirlog.coordinator.queue;

import java.util.List;
import java.util.stream.Stream;

/// The calls of one take that have got a lease, and may have delivered its records.
///
/// A repeated take gets the same lease, so several calls may have it, and any of them may reach the worker. Only the
/// last one that gives the records back can end the lease (Q1).
///
/// @param calls empty if they are unknown: another coordinator has granted the lease, or they were too many. No call
///     can end the lease then.
record Recipients(List<Long> calls) {
    static final Recipients UNKNOWN = new Recipients(List.of());
    static final int CALLS_MAX = 4;

    static Recipients of(long call) {
        return new Recipients(List.of(call));
    }

    boolean isOnly(long call) {
        return calls.equals(List.of(call));
    }

    Recipients with(long call) {
        if (calls.isEmpty() || calls.contains(call)) {
            return this;
        }
        return calls.size() == CALLS_MAX
                ? UNKNOWN
                : new Recipients(Stream.concat(calls.stream(), Stream.of(call)).toList());
    }

    Recipients without(long call) {
        return new Recipients(calls.stream().filter(each -> each != call).toList());
    }
}
