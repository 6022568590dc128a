package io.weirlog.kafka.network;

import io.weirlog.kafka.api.ApiHandler.Pipelining;
import io.weirlog.kafka.network.Exchange.Result;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// The requests of one connection that are in flight. It decides whether another may start, and releases the responses
/// in order. Used by the connection's thread.
final class InFlightRequests {
    /// The maximum number of pipelined requests in flight.
    private static final int IN_FLIGHT_MAX = 32;

    /// Requests that are unanswered or queued behind an unanswered one, in request order.
    private final Deque<Entry> waiting = new ArrayDeque<>();
    /// The number of responses whose write has not completed.
    private int unsent;
    /// The mode shared by all requests that are waiting or unsent.
    private Pipelining pipelining = Pipelining.SERIAL;

    static final class Entry {
        private final Exchange exchange;
        private @Nullable Result result;

        private Entry(Exchange exchange) {
            this.exchange = exchange;
        }

        Exchange exchange() {
            return exchange;
        }
    }

    boolean isFree() {
        return waiting.isEmpty() && unsent == 0;
    }

    boolean awaitsAnswers() {
        return !waiting.isEmpty();
    }

    boolean hasUnsent() {
        return unsent > 0;
    }

    boolean mayBegin(Exchange exchange) {
        return isFree()
                || (pipelining == Pipelining.PIPELINED
                        && exchange.pipelining() == Pipelining.PIPELINED
                        && waiting.size() + unsent < IN_FLIGHT_MAX);
    }

    /// Registers a request as in flight. Call it only if `mayBegin` returned true.
    Entry begin(Exchange exchange) {
        var entry = new Entry(exchange);
        waiting.add(entry);
        pipelining = exchange.pipelining();
        return entry;
    }

    /// Returns whether a SASL request is in flight. No other request runs alongside one.
    boolean isLoggingIn() {
        return runs(ApiKeys.SASL_HANDSHAKE) || runs(ApiKeys.SASL_AUTHENTICATE);
    }

    /// Returns whether a request that acquires or acknowledges the records of a share group is in flight.
    boolean isSettling() {
        return runs(ApiKeys.SHARE_FETCH) || runs(ApiKeys.SHARE_ACKNOWLEDGE);
    }

    private boolean runs(ApiKeys api) {
        var first = waiting.peek();
        return first != null && first.exchange.key() == api;
    }

    /// Returns whether a request is in flight that may wait for records or for other clients. Appends do not.
    boolean mayWait() {
        return !waiting.isEmpty() && pipelining != Pipelining.PIPELINED;
    }

    void answered(Entry entry, Result result) {
        entry.result = result;
    }

    /// Removes and returns the result of the oldest request; empty if it has none yet.
    Optional<Result> next() {
        var first = waiting.peek();
        if (first == null || first.result == null) {
            return Optional.empty();
        }
        waiting.remove();
        return Optional.of(first.result);
    }

    /// Records that the write of a response has started.
    void sending() {
        unsent++;
    }

    /// Records that the write of a response has completed.
    void sent() {
        unsent--;
    }

    /// Asks all waiting handlers to respond with the data that they have.
    void hurry() {
        // Iterate over a copy: some requests are answered immediately, which modifies the queue.
        List.copyOf(waiting).forEach(entry -> entry.exchange.context().hurry().complete(null));
    }

    /// Makes all handlers stop waiting, because the connection is closing.
    void stop() {
        List.copyOf(waiting).forEach(entry -> entry.exchange.context().stop());
    }

    /// Stops all requests and releases their queued responses, because the connection has ended.
    void end() {
        stop();
        for (var entry : waiting) {
            if (entry.result != null) {
                entry.result.drop();
            }
        }
        waiting.clear();
    }
}
