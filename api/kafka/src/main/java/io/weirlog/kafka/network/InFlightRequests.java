package io.weirlog.kafka.network;

import io.weirlog.kafka.api.ServedApi.Course;
import io.weirlog.kafka.network.Exchange.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// The requests of one connection that are being answered: which may join them, and whose answer is next. Used by the
/// connection's thread.
final class InFlightRequests {
    /// Of those that may be served at the same time.
    private static final int UNDER_WAY_MAX = 32;

    /// Not answered yet, or behind one that is not; in the order of the requests.
    private final Deque<Turn> waiting = new ArrayDeque<>();
    /// Answers that the network has not taken yet.
    private int unsent;
    /// Of all that is waiting or unsent.
    private Course course = Course.ONE_BY_ONE;

    /// One request, and what became of it.
    static final class Turn {
        private final Exchange exchange;
        private @Nullable Outcome outcome;

        private Turn(Exchange exchange) {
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
                || (course == Course.TOGETHER
                        && exchange.course() == Course.TOGETHER
                        && waiting.size() + unsent < UNDER_WAY_MAX);
    }

    /// To be called if it may.
    Turn begin(Exchange exchange) {
        var turn = new Turn(exchange);
        waiting.add(turn);
        course = exchange.course();
        return turn;
    }

    /// Whether a message of a login is being answered. It is alone then.
    boolean isLoggingIn() {
        var first = waiting.peek();
        var api = first == null ? null : first.exchange.key();
        return api == ApiKeys.SASL_HANDSHAKE || api == ApiKeys.SASL_AUTHENTICATE;
    }

    void answered(Turn turn, Outcome outcome) {
        turn.outcome = outcome;
    }

    /// The next outcome that no earlier request holds back.
    Optional<Outcome> next() {
        var first = waiting.peek();
        if (first == null || first.outcome == null) {
            return Optional.empty();
        }
        waiting.remove();
        return Optional.of(first.outcome);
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
        List.copyOf(waiting).forEach(turn -> turn.exchange.context().hurry().complete(null));
    }

    /// Ends all waiting: the connection ends.
    void stop() {
        List.copyOf(waiting).forEach(turn -> turn.exchange.context().stop());
    }

    /// The connection has ended: whatever is answered is dropped.
    void end() {
        stop();
        for (var turn : waiting) {
            if (turn.outcome != null) {
                turn.outcome.drop();
            }
        }
        waiting.clear();
    }
}
