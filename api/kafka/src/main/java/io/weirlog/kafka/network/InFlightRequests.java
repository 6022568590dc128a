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
    /// Of those that may be served at the same time.
    private static final int IN_FLIGHT_MAX = 32;

    /// Not answered yet, or behind one that is not; in the order of the requests.
    private final Deque<Entry> waiting = new ArrayDeque<>();
    /// Answers that the network has not taken yet.
    private int unsent;
    /// Of all that is waiting or unsent.
    private Pipelining pipelining = Pipelining.SERIAL;

    /// One request, and what became of it.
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

    boolean hasUnsent() {
        return unsent > 0;
    }

    boolean mayBegin(Exchange exchange) {
        return isFree()
                || (pipelining == Pipelining.PIPELINED
                        && exchange.pipelining() == Pipelining.PIPELINED
                        && waiting.size() + unsent < IN_FLIGHT_MAX);
    }

    /// To be called if it may.
    Entry begin(Exchange exchange) {
        var entry = new Entry(exchange);
        waiting.add(entry);
        pipelining = exchange.pipelining();
        return entry;
    }

    /// Whether a message of a login is being answered. It is alone then.
    boolean isLoggingIn() {
        var first = waiting.peek();
        var api = first == null ? null : first.exchange.key();
        return api == ApiKeys.SASL_HANDSHAKE || api == ApiKeys.SASL_AUTHENTICATE;
    }

    void answered(Entry entry, Result result) {
        entry.result = result;
    }

    /// The next result that no earlier request holds back.
    Optional<Result> next() {
        var first = waiting.peek();
        if (first == null || first.result == null) {
            return Optional.empty();
        }
        waiting.remove();
        return Optional.of(first.result);
    }

    /// An answer is written.
    void sending() {
        unsent++;
    }

    /// The network has taken one.
    void sent() {
        unsent--;
    }

    /// Ends what any of them waits for.
    void hurry() {
        // Some are answered at once, which changes the queue.
        List.copyOf(waiting).forEach(entry -> entry.exchange.context().hurry().complete(null));
    }

    /// Ends all waiting: the connection ends.
    void stop() {
        List.copyOf(waiting).forEach(entry -> entry.exchange.context().stop());
    }

    /// The connection has ended: whatever is answered is dropped.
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
