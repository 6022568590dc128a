package io.weirlog.client;

import java.time.Duration;
import java.util.function.Consumer;

/// Lets an interrupted thread close things in order. An interrupt is the usual way to end a task, whose `try` block
/// then closes with the flag still set. Every wait would end at once, and buffered records and results would be lost.
final class Closing {
    /// Enough for healthy brokers to answer. A further interrupt ends this wait too.
    static final Duration GRACE = Duration.ofSeconds(3);

    private Closing() {}

    /// Passes the timeout to `close`. An interrupted thread gets at most [#GRACE], and has its flag again afterwards.
    static void within(Duration timeout, Consumer<Duration> close) {
        if (!Thread.interrupted()) {
            close.accept(timeout);
            return;
        }
        try {
            close.accept(timeout.compareTo(GRACE) < 0 ? timeout : GRACE);
        } finally {
            Thread.currentThread().interrupt();
        }
    }
}
